/* Who may authenticate by SASL, as a JAAS file says it. */
#include <string.h>

#include "protocol/base/random.h"
#include "sim/live/auth/live_jaas.h"
#include "tests/support/test.h"

#define MODULE "org.apache.zookeeper.server.auth.DigestLoginModule required "

static const char good[] = "// users\n"
                           "Client { x.Krb5LoginModule required useKeyTab=true; };\n"
                           "Server {\n"
                           "    " MODULE "\n"
                           "    user_ann=\"a secret; with } and = and \\\"\" /* she is\n"
                           "    new */ user_bob=plain7\n"
                           "    user_bob=\"the last counts\"\n"
                           "    \"user_zo\xc3\xab/host@REALM\"=\"\"\n"
                           "    debug=true;\n"
                           "};\n";

static void users(void)
{
    GError *error = NULL;
    GHashTable *passwords = jaas_read("x", good, &error);
    CHECK(error == NULL && passwords != NULL);
    CHECK_INT(g_hash_table_size(passwords), 3);
    CHECK_TEXT(g_hash_table_lookup(passwords, "ann"), "a secret; with } and = and \"");
    CHECK_TEXT(g_hash_table_lookup(passwords, "bob"), "the last counts");
    CHECK_TEXT(g_hash_table_lookup(passwords, "zo\xc3\xab/host@REALM"), "");
    g_hash_table_unref(passwords);
}

static void mistakes(void)
{
    static const struct {
        const char *text, *message;
    } cases[] = {
        {"", "x:1: there is no section 'Server"},
        {"Client { " MODULE "user_a=\"hidden\"; };", "x:1: there is no section 'Server"},
        {"# hidden\nServer {", "x:1: expected a section, such as 'Server {'; comments begin with //"},
        {"Server\n" MODULE "user_a=\"hidden\"; };", "x:2: expected '{'"},
        {"Server { " MODULE "; };", "x:1: the section 'Server' has no users"},
        {"Server { " MODULE "user_a=\"hidden\" };", "x:1: expected user_NAME=\"PASSWORD\", or ';'"},
        {"Server { " MODULE "user_a \"hidden\"; };", "x:1: expected '='"},
        {"Server { " MODULE "user_a=; };", "x:1: expected the value"},
        {"Server { " MODULE "\nuser_a=\"hidden; };", "x:2: a quote is opened"},
        {"Server { " MODULE "\nuser_a=\"hidden\nuser_b=\"hidden\"; };",
         "x:3: a quote that was opened on an earlier line"},
        {"Server { " MODULE "user_a=\xe2\x80\x9chidden\xe2\x80\x9d; };", "x:1: a typographic quote"},
        {"Server { " MODULE "user_a=\"${hidden}\"; };", "x:1: the password contains ${"},
        {"Server { " MODULE "user_=\"hidden\"; };", "x:1: expected user_NAME"},
        {"Server { " MODULE "\"user_a@b@c\"=\"hidden\"; };", "x:1: expected user_NAME"},
        {"Server { " MODULE "user_a=\"hidden\"; }", "x:1: expected ';' after the '}'"},
        {"Server { x.Krb5LoginModule required user_a=\"hidden\"; };",
         "x:1: clients can only authenticate with passwords"},
        {"Server { " MODULE "user_a=\"hidden\"; };\nServer { " MODULE "user_a=\"hidden\"; };", "x:2: a second section"},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(cases); i++) {
        GError *error = NULL;
        CHECK(jaas_read("x", cases[i].text, &error) == NULL && error != NULL);
        if (error != NULL && !g_str_has_prefix(error->message, cases[i].message)) {
            CHECK_TEXT(error->message, cases[i].message);
        }
        CHECK(error == NULL || strstr(error->message, "hidden") == NULL);
        g_clear_error(&error);
    }
}

/* Whatever is broken in it: users or a message, and never a password in that. */
static void damaged_files(void)
{
    struct random random;
    random_seed(&random, 7);
    for (int i = 0; i < 2000; i++) {
        char text[sizeof good];
        memcpy(text, good, sizeof good);
        for (uint64_t changes = 1 + random_below(&random, 4); changes > 0; changes--) {
            text[random_below(&random, sizeof good - 1)] = "\"{};=/ \n\\ua"[random_below(&random, 11)];
        }
        GError *error = NULL;
        GHashTable *passwords = jaas_read("x", text, &error);
        CHECK((passwords == NULL) == (error != NULL));
        CHECK(error == NULL || (strchr(error->message, '\n') == NULL && strstr(error->message, "secret") == NULL));
        g_clear_error(&error);
        g_clear_pointer(&passwords, g_hash_table_unref);
    }
}

static const struct test_case cases[] = {
    {"a file as Apache's servers take it", users},
    {"each mistake has its message, without passwords", mistakes},
    {"damaged files have users or a message", damaged_files},
    {NULL, NULL},
};

const struct test_suite test_suite_jaas = {"jaas", cases};
