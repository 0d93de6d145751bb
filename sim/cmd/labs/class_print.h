/* class_print.h -- The grades of a class as they are printed, and in the folder of --output (class_out.c). */
#ifndef SIM_CMD_LABS_CLASS_PRINT_H
#define SIM_CMD_LABS_CLASS_PRINT_H

#include "checker/drivers/labs/grading/class.h"

/* What the student is told, in a new string. */
GString *student_text(const struct student *student);

/* `of_files` has a gap if the folder of --output could not be written. */
void class_print(const GPtrArray *students, const struct grading *grading, const struct check_outcome *of_files);

/* The labs (const struct lab *) that the class is graded by, in the order of their numbers. */
GArray *class_labs(const GPtrArray *students, const struct grading *grading);

/* In a new string. */
char *class_csv(const GPtrArray *students, const struct grading *grading);

/* The grades as Moodle's grading worksheet, in a new string; NULL if none is of a student from Moodle. */
char *class_worksheet(const GPtrArray *students);

/* Makes the folder of --output.  False with an error if a file that the grades may need cannot be written there. */
bool class_out_check(const GPtrArray *students, const struct grading *grading, GError **error);

/* Returns a path below that folder which does not exist yet, in a new string. */
char *class_out_unfinished(const char *output);

/* Writes them, and removes what is left of an earlier grading. */
bool class_out_write(const GPtrArray *students, const struct grading *grading, GError **error);

#endif
