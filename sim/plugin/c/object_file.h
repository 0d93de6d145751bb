/* object_file.h -- Finds out whether a shared object is damaged, before the loader does: that trusts the file, and crashes. */
#ifndef SIM_PLUGIN_C_OBJECT_FILE_H
#define SIM_PLUGIN_C_OBJECT_FILE_H

#include <stdbool.h>

/* Whether the file is an ELF object that is as long as its headers say. */
bool object_file_is_whole(const char *path);

/* Calls `load` in a process of its own, without any output.  False if that crashes, exits or does not return. */
bool object_file_survives(void (*load)(void *self), void *self);

#endif
