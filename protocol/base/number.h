/* number.h -- Numbers in texts, as Java's Long.parseLong reads them: a sign if need be, then digits, and nothing else. */
#ifndef PROTOCOL_BASE_NUMBER_H
#define PROTOCOL_BASE_NUMBER_H

#include "protocol/base/types.h"

/* `base`: up to 16.  False: it is no number, or none that has 64 bits; `number` is then as before. */
bool number_parse(struct bytes text, uint32_t base, int64_t *number);

#endif
