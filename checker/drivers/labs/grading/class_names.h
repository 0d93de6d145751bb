/* class_names.h -- What the names in a class's folder say: whose file it is, and which file of a lab it stands for.
 *
 * Names are any bytes.  These functions look at no file.
 */
#ifndef CHECKER_DRIVERS_LABS_GRADING_CLASS_NAMES_H
#define CHECKER_DRIVERS_LABS_GRADING_CLASS_NAMES_H

#include <stdbool.h>

#include <glib.h>

struct exported_name {
    char *key;             /* the same for all that one student handed in */
    char *student;         /* for the row of grades */
    char *file;            /* what the student called it; "" for a folder */
    char *person, *number; /* the name and the platform's number apart; "" for what the export hides */
    bool is_late, is_of_moodle;
};

/* Reads a name that Moodle or Canvas made; false if it is neither.  exported_name_clear() frees the texts.
 *   Moodle   NAME_ID_assignsubmission_PLUGIN as a folder, or followed by _FILE
 *   Canvas   NAME[_LATE]_USER_ATTACHMENT_FILE, where anon_CODE may stand for the name and the user; only files */
bool exported_name_read(const char *name, bool is_folder, struct exported_name *read);
void exported_name_clear(struct exported_name *read);

/* Whether the name is `expected` or a variation of it: in other letter case, with blanks or _ for -, with .txt at the end, or with more words or a
 * number around it, as in "takeover (1).c". */
bool name_stands_for(const char *name, const char *expected);

/* "ann" of "ann_takeover.c" or "ann - takeover.c", in a new string; NULL if nothing stands in front of `expected`. */
char *name_in_front(const char *name, const char *expected);

/* Whether it ends as `other` does, in any letter case and perhaps followed by .txt. */
bool name_has_ending_of(const char *name, const char *other);

/* The length of the name without ".zip", ".tar.gz" and the like; 0 if it is no archive's. */
size_t name_of_archive(const char *name);

/* Whether a part of the path is what systems and tools leave behind, such as .git, __MACOSX and site-packages. */
bool path_is_hidden(const char *path);

/* The path that `name` means in `folder`, without "." and "..", in a new string; NULL if it is absolute or lies above the top. */
char *path_within(const char *folder, const char *name);

#endif
