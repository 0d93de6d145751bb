/* lab_print.h -- Prints the points of a submission, and why some are missing. */
#ifndef SIM_CMD_LABS_LAB_PRINT_H
#define SIM_CMD_LABS_LAB_PRINT_H

#include "checker/labs/lab.h"

/* Appends the points of each test, and then the story of the first one that failed, or of each. */
void lab_add_text(const struct lab *lab, const struct lab_score *score, bool tells_all, GString *out);

/* Prints that text with one story, or JSON or JUnit with all. */
void lab_print(const struct lab *lab, const struct lab_score *score, enum format format);

/* Prints the outcome without points, after a failure of the machine.  As text, the error says it all. */
void lab_print_unjudged(const struct lab *lab, const struct lab_score *score, enum format format);

/* Writes the page of the first test that failed.  False if there is none, or with an error if that is impossible. */
bool lab_write_page(const struct lab *lab, const struct lab_score *score, const char *path, GError **error);

/* Writes a page into that folder for each test that has not passed: 1.html for the first test, and so on. */
bool lab_write_pages(const struct lab *lab, const struct lab_score *score, const char *folder, GError **error);

#endif
