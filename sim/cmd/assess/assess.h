/* assess.h -- `zksim assess`: which failures an ensemble survives. */
#ifndef SIM_CMD_ASSESS_ASSESS_H
#define SIM_CMD_ASSESS_ASSESS_H

int command_assess(int argc, char **argv);

#endif
