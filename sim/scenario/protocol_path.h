/* protocol_path.h -- How a scenario or a schedule names the file of its protocol, and how that name finds the file.
 *
 * A file that zksim writes names the protocol from its own folder, so the two can be committed or moved together.  One
 * of zksim's examples is named by its path in the library, which is the same on every machine.
 */
#ifndef SIM_SCENARIO_PROTOCOL_PATH_H
#define SIM_SCENARIO_PROTOCOL_PATH_H

/* Takes over the path of the folder `scenarios` that came with zksim; NULL: there is none. */
void protocol_path_set_library(char *folder);

/* Returns the path of the file that `name` means in the scenario or schedule `file`, in a new string, or NULL.
 *
 * It looks beside `file`, in the working directory, and in the library.  If that fails, one of the two files was moved.
 * It then leaves out the name's leading folders, one after the other, and says on stderr what it has found.
 *
 * For `exec COMMAND` it returns the name with an absolute folder (sim/plugin/exec/exec.h). */
char *protocol_path_find(const char *file, const char *name);

/* Looks only beside `file` and in the library.  The working directory may be a student's, who must not choose a test. */
char *protocol_path_find_fixed(const char *file, const char *name);

/* Returns "echo.py" for "echo.c", and "MasterWorkers.java" for "master-workers.py", in a new string; or else NULL.
 *
 * The scenarios of a lab serve both of its languages.  So protocol_path_find() takes that file if the other is missing. */
char *protocol_path_translate(const char *name);

/* Returns the path of that file in the folder python/ or java/ beside `file` in a new string, or NULL. */
char *protocol_path_find_translation(const char *file, const char *name);

/* Returns a scenario as it has to be written to `file`, in a new string.  `text` names its protocol from
 * the working directory.  `file` is NULL where nobody knows it, as for standard output. */
char *protocol_path_relocate(const char *text, const char *file);

/* For a scenario that was copied from the library without the file `name`, which its line `raw` needs.  Returns the
 * end of a message that says how to get the file, or "", in a new string. */
char *protocol_path_advice(const char *file, const char *raw, const char *name);

/* Looks for a folder where a file would be.  Returns a new string, or NULL. */
char *protocol_path_find_folder(const char *file, const char *folder);

#endif
