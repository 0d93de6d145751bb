/* acl_text.h -- An ACL as the record stores it: a line "SCHEME:ID:PERMISSIONS" for each entry, as zkCli writes them.
 *
 * Password hashes stay out of the record: "digest:ann:HASH" becomes "digest:ann:x".
 */
#ifndef SIM_RECORD_ACL_TEXT_H
#define SIM_RECORD_ACL_TEXT_H

#include <glib.h>

#include "protocol/wire/jute.h"

/* Returns a new string.  Returns NULL if the list is absent, or if a scheme or an id is absent or has a line break. */
GString *acl_text(struct acl_list acl);

#endif
