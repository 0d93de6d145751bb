/* live_jaas.h -- Who may authenticate by SASL, and by which password: the file that Apache ZooKeeper's servers are started with.
 *
 *   Server {
 *       org.apache.zookeeper.server.auth.DigestLoginModule required
 *       user_ann="secret"
 *       user_super="very secret";
 *   };
 *
 * Other sections are passed over.  As in Java, a comment begins with a slash, and of two passwords for one user the last counts.
 * Errors:  SCENARIO_ERROR, as "FILE:LINE: ..."; no text of the file stands in them, since it may be a password.
 */
#ifndef SIM_LIVE_AUTH_LIVE_JAAS_H
#define SIM_LIVE_AUTH_LIVE_JAAS_H

#include <glib.h>

#define JAAS_OCTETS_MAX (1U << 20)

/* Passwords by user; NULL with an error. */
GHashTable *jaas_read_file(const char *path, GError **error);

/* The same of a text, which `name` is the name of. */
GHashTable *jaas_read(const char *name, const char *text, GError **error);

#endif
