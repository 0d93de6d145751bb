/* live_subject.h -- Formats a certificate's subject as Apache ZooKeeper's servers do: like Java's
 * X500Principal.getName(), RFC 2253.
 *
 *   CN=Ann\, Sales,OU=Sales,O=Example,1.2.840.113549.1.9.1=#160b616e6e4061636d652e6f7267
 *
 * GnuTLS's own format has another order and other keywords, and loses the types of values, which the # form keeps.
 */
#ifndef SIM_LIVE_AUTH_LIVE_SUBJECT_H
#define SIM_LIVE_AUTH_LIVE_SUBJECT_H

#include <gnutls/x509.h>

/* In a new string; NULL: it cannot be read. */
char *subject_of(gnutls_x509_crt_t certificate);

#endif
