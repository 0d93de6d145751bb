/* outage_text.h -- The longest outage of a run with its causes, as a line or as JSON. */
#ifndef CHECKER_EXPLANATIONS_OUTAGE_TEXT_H
#define CHECKER_EXPLANATIONS_OUTAGE_TEXT_H

#include "checker/explanations/outage_cause.h"

/* "longest outage: ...", as one line without a newline, in a new string. */
char *outage_text(const struct record *record);

/* The same, but without the causes if the outage lies within `told`, whose causes the reader has.  The length is
 * the longest of outage_lengths(). */
char *outage_text_beside(const struct record *record, struct period told, int64_t *length_ns);

/* "writes stopped for ...", in the same form; NULL if they did not.  The length is outage_of_writes_ns(). */
char *outage_of_writes_text(const struct record *record, int64_t *length_ns);

/* How long the outage of outage_text() is, and how long all waits of 100 ms or more are together. */
void outage_lengths(const struct record *record, int64_t *longest_ns, int64_t *total_ns);

/* The member "longest_outage". */
void outage_json(GString *out, const struct record *record);

/* The causes of any time in which requests waited: only writes, or only those of one client unless that is -1. */
struct outage_causes *outage_causes_between(const struct record *record, bool is_of_writes, int32_t client,
                                            struct period period);

#endif
