/* address.h -- Splits the addresses in configurations and in the greeting of an election connection.
 *
 * Upstream: ConfigUtils.java (getHostAndPort), and Java's String.split, which keeps blanks and drops empty fields at
 * the end.
 */
#ifndef PROTOCOL_WIRE_ADDRESS_H
#define PROTOCOL_WIRE_ADDRESS_H

#include "protocol/base/types.h"

#define ADDRESS_PORT_MAX 65535
#define ADDRESS_FIELDS_MAX 4

/* Takes the field before the next separator from `rest`.  Returns false if only separators are left. */
bool address_take_field(struct bytes *rest, uint8_t separator, struct bytes *field);

/* Splits "host:field:..." at its colons; a host in brackets may contain colons.  Returns the number of fields with the
 * host, or 0 if there are too many or the brackets are wrong. */
size_t address_split(struct bytes text, struct bytes fields[ADDRESS_FIELDS_MAX]);

#endif
