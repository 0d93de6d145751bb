#include "sim/live/auth/live_trust.h"

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "sim/live/auth/live_subject.h"

#define NETSCAPE_TYPE "2.16.840.1.113730.1.1"
#define NETSCAPE_SSL_CLIENT 0x80U

static bool purpose_allows_client(gnutls_x509_crt_t certificate)
{
    for (unsigned i = 0;; i++) {
        char purpose[128];
        size_t size = sizeof purpose;
        int result = gnutls_x509_crt_get_key_purpose_oid(certificate, i, purpose, &size, NULL);
        if (result < 0 && result != GNUTLS_E_SHORT_MEMORY_BUFFER) {
            return i == 0 && result == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE;
        }
        if (result >= 0 && (strcmp(purpose, GNUTLS_KP_TLS_WWW_CLIENT) == 0 || strcmp(purpose, GNUTLS_KP_ANY) == 0)) {
            return true;
        }
    }
}

static bool key_may_sign(gnutls_x509_crt_t certificate)
{
    unsigned usage = 0;
    int result = gnutls_x509_crt_get_key_usage(certificate, &usage, NULL);
    return result == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE || (usage & GNUTLS_KEY_DIGITAL_SIGNATURE) != 0;
}

/* The extension is a bit string in DER: its tag, its length, the number of unused bits, and the bits. */
static bool netscape_type_allows_client(gnutls_x509_crt_t certificate)
{
    uint8_t type[8];
    size_t size = sizeof type;
    int result = gnutls_x509_crt_get_extension_by_oid(certificate, NETSCAPE_TYPE, 0, type, &size, NULL);
    return result == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE ||
           (result >= 0 && size >= 4 && (type[3] & NETSCAPE_SSL_CLIENT) != 0);
}

static const char *flaw_of_use(gnutls_x509_crt_t certificate)
{
    return !purpose_allows_client(certificate)         ? "is not for clients: its extendedKeyUsage lacks clientAuth"
           : !key_may_sign(certificate)                ? "is not for clients: its keyUsage lacks digitalSignature"
           : !netscape_type_allows_client(certificate) ? "is not for clients: its nsCertType lacks client"
                                                       : NULL;
}

static const char *flaw_of_chain(gnutls_session_t session)
{
    unsigned status = 0;
    if (gnutls_certificate_verify_peers2(session, &status) < 0) {
        return "cannot be verified";
    }
    return status == 0                                           ? NULL
           : (status & GNUTLS_CERT_SIGNER_NOT_FOUND) != 0        ? "is not signed by an authority of --client-ca"
           : (status & GNUTLS_CERT_EXPIRED) != 0                 ? "has expired, or that of its signer has"
           : (status & GNUTLS_CERT_NOT_ACTIVATED) != 0           ? "is not valid yet"
           : (status & GNUTLS_CERT_SIGNER_NOT_CA) != 0           ? "is signed by a certificate that is no authority"
           : (status & GNUTLS_CERT_INSECURE_ALGORITHM) != 0      ? "has a weak key or signature"
           : (status & GNUTLS_CERT_UNKNOWN_CRIT_EXTENSIONS) != 0 ? "has an unknown critical extension"
                                                                 : "is not valid";
}

char *trusted_subject(gnutls_session_t session, char **refusal)
{
    unsigned count = 0;
    const gnutls_datum_t *chain = gnutls_certificate_get_peers(session, &count);
    gnutls_x509_crt_t certificate = NULL;
    bool is_read = count > 0 && gnutls_x509_crt_init(&certificate) == GNUTLS_E_SUCCESS &&
                   gnutls_x509_crt_import(certificate, chain, GNUTLS_X509_FMT_DER) == GNUTLS_E_SUCCESS;
    char *subject = is_read ? subject_of(certificate) : NULL;
    const char *flaw = subject == NULL ? "is missing or cannot be read" : flaw_of_chain(session);
    flaw = flaw == NULL ? flaw_of_use(certificate) : flaw;
    if (flaw != NULL) {
        *refusal = g_strdup_printf("the client's certificate %s", flaw);
        g_clear_pointer(&subject, g_free);
    }
    gnutls_x509_crt_deinit(certificate);
    return subject;
}
