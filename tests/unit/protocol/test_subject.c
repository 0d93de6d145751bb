/* Which texts are names of subjects: what new X500Principal(text) of Java 17 says. */
#include <string.h>

#include "protocol/base/random.h"
#include "protocol/pipeline/subject.h"
#include "protocol/wire/jute.h"
#include "tests/support/test.h"

static const char *const names[] = {
    "",
    "CN=ann",
    "cn=ann",
    "CN=",
    "CN=a,O=b",
    "CN=a;O=b",
    "CN=a+OU=b",
    "1.2.3=a",
    "OID.1.2.3=a",
    "1.2=a",
    " CN = a , O = b ",
    "CN=a\\,b",
    "CN=\"a,b\"",
    "CN=a=b",
    "CN=\\41",
    "CN=\\C3\\BC",
    "CN=\xc3\xbc",
    "EMAILADDRESS=x",
    "EMAIL=a",
    "S=a",
    "T=a",
    "UID=a",
    "DNQ=a",
    "CN=a\nO=b",
    "CN=a#b",
    "CN=\\ a",
    "CN=a\\ ",
    "CN=\"a\" ,O=b",
    "CN=a O=b",
    "CN==",
    "DC=x,DC=y",
    "1.2.840.113549.1.9.1=#16016a",
};

static const char *const others[] = {
    "CN",    "ann",      "=x",       "CN=a,",   "CN=a,,O=b",      ",CN=a",        "CN=a+",    "XX=a",
    "1=a",   "3.2=a",    "1.50.3=a", "1.2.a=a", "CN=\"a",         "CN=a\"b",      "CN=#0401", "CN=#zz",
    "CN=#",  "CN=a\\",   "CN=\\zz",  "E=a",     "TITLE=a",        "CN=a<b",       "CN=a>b",   "CN=\"a\"b",
    "C N=a", "\"CN\"=a", "O=a+b",    "CN=a,O",  "CN=\\\"a,b\\\"", "POSTALCODE=1", "CN=#04",   "CN=#0c0161 ",
};

static void as_java_says(void)
{
    for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
        if (!subject_is_name(bytes_of(names[i]))) {
            CHECK_TEXT(names[i], "a name");
        }
    }
    for (size_t i = 0; i < ARRAY_LENGTH(others); i++) {
        if (subject_is_name(bytes_of(others[i]))) {
            CHECK_TEXT(others[i], "no name");
        }
    }
    CHECK(subject_is_name(bytes_null()));
}

/* Two names with a comma between them are a name, and with one that is none they are not. */
static void names_of_names(void)
{
    struct random random;
    random_seed(&random, 3);
    for (int i = 0; i < 5000; i++) {
        char text[200] = "", both[400];
        for (uint64_t parts = 1 + random_below(&random, 4); parts > 0; parts--) {
            static const char *const pieces[] = {"CN=", "a", "\\,", "\"", "\\", "#", "0", ",O=", "+", "=", " ", "1.2="};
            strcat(text, pieces[random_below(&random, ARRAY_LENGTH(pieces))]);
        }
        bool is_name = subject_is_name(bytes_of(text)) && *text != '\0';
        snprintf(both, sizeof both, "CN=x,%s", text);
        CHECK(subject_is_name(bytes_of(both)) == is_name);
    }
}

static const struct test_case cases[] = {
    {"names are what Java takes for them", as_java_says},
    {"a list of names is one", names_of_names},
    {NULL, NULL},
};

const struct test_suite test_suite_subject = {"subject", cases};
