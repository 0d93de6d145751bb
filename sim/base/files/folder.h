/* folder.h -- Removes a folder that zksim made, and tells what lies in one. */
#ifndef SIM_BASE_FILES_FOLDER_H
#define SIM_BASE_FILES_FOLDER_H

#include <glib.h>
#include <stdbool.h>

/* Returns the names of its entries in a new array, sorted, or NULL with an error. */
GPtrArray *folder_names(const char *path, GError **error);

/* Compares only the texts, so both must be absolute and without links. */
bool folder_holds(const char *folder, const char *path);

/* Removes all that is in it too.  What a symbolic link points at stays. */
void folder_remove(const char *path);

#endif
