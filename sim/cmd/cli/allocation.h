/* allocation.h -- How the program's heap trades memory for speed. */
#ifndef SIM_CMD_CLI_ALLOCATION_H
#define SIM_CMD_CLI_ALLOCATION_H

/* From now on the heap has no huge pages, and gives back at once what is freed.  Otherwise it may hold tens of megabytes more than was asked for. */
void allocation_be_frugal(void);

#endif
