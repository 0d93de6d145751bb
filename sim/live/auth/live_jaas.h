/* live_jaas.h -- Reads the SASL users and their passwords from a JAAS file, as Apache ZooKeeper's servers do.
 *
 *   Server {
 *       org.apache.zookeeper.server.auth.DigestLoginModule required
 *       user_ann="secret"
 *       user_super="very secret";
 *   };
 *
 * Other sections are skipped.  As in Java, a comment begins with a slash, and the last of two passwords for one user
 * counts.  Errors are SCENARIO_ERROR, as "FILE:LINE: ...".  They never quote the file, because the text may be a
 * password.
 */
#ifndef SIM_LIVE_AUTH_LIVE_JAAS_H
#define SIM_LIVE_AUTH_LIVE_JAAS_H

#include <glib.h>

#define JAAS_OCTETS_MAX (1U << 20)

/* Passwords by user; NULL with an error. */
GHashTable *jaas_read_file(const char *path, GError **error);

/* The same for a text; `name` is used in errors. */
GHashTable *jaas_read(const char *name, const char *text, GError **error);

#endif
