/* gallery.h -- zksim report --gallery: an index, and a page for each classic failure and for its cure. */
#ifndef SIM_CMD_GALLERY_H
#define SIM_CMD_GALLERY_H

/* Returns an exit status.  It writes no page unless every classic breaks, every cure holds, and no foreign file is in the way. */
int gallery_write(const char *folder);

#endif
