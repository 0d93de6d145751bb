/* page_subjects.h -- What a message is about: the request of a client that it carries, answers or replicates.
 *
 * A request, its PROPOSAL, every ACK and COMMIT, and the reply have the same subject.
 * Memory: a few words for each operation and transaction of the record.
 */
#ifndef PLOTS_PAGE_PAGE_SUBJECTS_H
#define PLOTS_PAGE_PAGE_SUBJECTS_H

#include "plots/page/page_data.h"

struct page_subjects;

struct page_subjects *page_subjects_new(struct page_data *data);
void page_subjects_free(struct page_subjects *subjects);

/* The subject of a message, 0 if it has none, and the operation that a client's message belongs to, or NULL.  Messages have to come in the order
 * in which they were sent: a client with a new session may use an xid again. */
guint page_subject_of_message(struct page_subjects *subjects, const struct message_row *message,
                              const struct operation_row **operation);
guint page_subject_of_operation(struct page_subjects *subjects, const struct operation_row *operation);
guint page_subject_of_zxid(struct page_subjects *subjects, int64_t zxid);

/* Adds the array. */
void page_add_subjects(struct page_subjects *subjects);

#endif
