/* subject.h -- Validates a certificate's subject name: "CN=ann,O=Example" and every other form that Java accepts.
 *
 * Source: X500Principal(String), RFC 2253, RFC 1779.
 */
#ifndef PROTOCOL_PIPELINE_SUBJECT_H
#define PROTOCOL_PIPELINE_SUBJECT_H

#include <stdbool.h>

#include "protocol/base/types.h"

bool subject_is_name(struct bytes text);

#endif
