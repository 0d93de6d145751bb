/* number.h -- Parses numbers like Java's Long.parseLong: an optional sign, then digits, and nothing else. */
#ifndef PROTOCOL_BASE_NUMBER_H
#define PROTOCOL_BASE_NUMBER_H

#include "protocol/base/types.h"

/* `base` is at most 16.  Returns false and leaves `number` unchanged if the text is not a 64-bit number. */
bool number_parse(struct bytes text, uint32_t base, int64_t *number);

#endif
