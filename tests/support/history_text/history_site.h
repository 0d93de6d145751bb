/* history_site.h -- What a site of an atomic commit says, in a history written by hand: the words after `site N`. */
#ifndef TESTS_SUPPORT_HISTORY_TEXT_HISTORY_SITE_H
#define TESTS_SUPPORT_HISTORY_TEXT_HISTORY_SITE_H

#include "protocol/observation.h"
#include "tests/support/history_text/history_words.h"

/* Reads to the end of the line.  `at_ns` changes where the line says when; false: the site's process ended instead. */
bool history_site_read(struct words *words, int64_t site, struct observation *observation, int64_t *at_ns);

#endif
