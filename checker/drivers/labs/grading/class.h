/* class.h -- The students of a class, from what they handed in to their grades.
 *
 *   class_read.c     finds the students and keeps their sources in memory
 *   class_choose.c   decides which lab and which files are a student's work
 *   grade.c          has their work checked
 */
#ifndef CHECKER_DRIVERS_LABS_GRADING_CLASS_H
#define CHECKER_DRIVERS_LABS_GRADING_CLASS_H

#include "checker/drivers/labs/grading/grade.h"
#include "checker/drivers/labs/grading/submission.h"

struct handed_file {
    char *path;       /* among the student's files, where an archive counts as a folder */
    const char *name; /* the last part of it */
    GBytes *octets;
};

struct student {
    char *name;            /* UTF-8 */
    bool is_exported;      /* Moodle or Canvas made the name */
    char *person, *number; /* the parts of such a name; otherwise NULL */
    bool is_of_moodle;
    bool is_late;     /* Canvas says so */
    GPtrArray *files; /* struct handed_file */
    GPtrArray *notes; /* sentences for the lecturer and the student */
    bool is_refused;  /* not all could be looked at; a note says why */
    unsigned entries, unread;
    uint64_t unpacked_octets, kept_octets;

    const struct lab *lab; /* NULL: there is nothing to check */
    enum lab_language language;
    GHashTable *chosen;            /* from paths in the folder that is checked to struct handed_file */
    struct submission *submission; /* NULL: not checked */
};

/* The students (struct student) in the folder or archive, in the order of their names; NULL with an error if there are none.  For Gradescope, all of
 * it is one student's. */
GPtrArray *class_read(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error);

void student_note(struct student *student, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Sets the students' `lab` and `chosen`.  A note tells of each choice among files that differ, and why there is nothing to check. */
void class_choose(GPtrArray *students, const GPtrArray *labs, const struct lab *wanted);

/* Writes the chosen files into the folder, which is made; false with an error. */
bool student_copy(const struct student *student, const char *folder, GError **error);

bool student_is_graded(const struct student *student);

/* Adds the outcomes of the student's tests, or a gap with that status if there is no grade. */
void student_outcome(const struct student *student, enum exit_status if_ungraded, struct check_outcome *outcome);

#define CLASS_TABLE "grades.csv"
#define CLASS_WORKSHEET "moodle.csv"

#endif
