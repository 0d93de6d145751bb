/* explain.h -- ZooKeeper's operations, events and transactions in words, for findings (checker/finding.h). */
#ifndef CHECKER_HISTORY_EXPLAIN_H
#define CHECKER_HISTORY_EXPLAIN_H

#include "checker/history/history.h"

/* These append to `story`. */
void explain_octets(GString *story, struct bytes octets); /* "x", cut after 40 octets */
void explain_error(GString *story, int32_t error);        /* NONODE */
void explain_stat(GString *story, const struct stat_row *stat);
/* setData /a "x" if version 3 */
void explain_call(GString *story, const struct record *record, const struct operation_row *operation);
/* What follows the error code of an answer: , data "x", version 4 */
void explain_returned(GString *story, const struct record *record, const struct operation_row *operation);

/* The same as parts of a finding's lines. */
const char *finding_bytes(struct finding *finding, struct bytes bytes);
const char *finding_error(struct finding *finding, int32_t error);
const char *finding_stat(struct finding *finding, const struct stat_row *stat);
/* 0x100000003 (setData of session 0x.., xid 7) */
const char *finding_transaction(struct finding *finding, const struct change *change);

/* Evidence with the line "client-1: setData /a "x" at 1.000000 s -> ok, zxid 0x100000003, at 1.002000 s". */
void finding_operation(struct finding *finding, int64_t index);
/* With "server-2 at 1.002000 s: delivered TRANSACTION". */
void finding_delivery(struct finding *finding, const struct observation_row *row, const struct change *change);
/* With "client-1: event NodeDataChanged /a at 1.002000 s, zxid 0x100000003". */
void finding_event(struct finding *finding, const struct event_row *event);
/* The same evidence without a line; returns "event NodeDataChanged /a". */
const char *finding_cite_event(struct finding *finding, const struct event_row *event);

#endif
