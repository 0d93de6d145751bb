#include "protocol/pipeline/subject.h"

#include <string.h>

#define END (-1)
#define DER_SHORT_LENGTH_MAX 127 /* longer values need more than one length byte */

struct name_reader {
    const uint8_t *at, *end;
};

static int next(const struct name_reader *reader)
{
    return reader->at < reader->end ? *reader->at : END;
}

static int take(struct name_reader *reader)
{
    return reader->at < reader->end ? *reader->at++ : END;
}

static void skip_blanks(struct name_reader *reader)
{
    while (next(reader) == ' ' || next(reader) == '\n') {
        reader->at++;
    }
}

static bool is_one_of(int octet, const char *characters)
{
    return octet > 0 && memchr(characters, octet, strlen(characters)) != NULL;
}

static int upper(int octet)
{
    return octet >= 'a' && octet <= 'z' ? octet - 'a' + 'A' : octet;
}

static bool is_hex(int octet)
{
    return is_one_of(upper(octet), "0123456789ABCDEF");
}

/* ---- keys ---- */

/* An OID has at least two numbers, and the first two have limited ranges. */
static bool is_object_identifier(struct bytes key)
{
    int32_t parts = 0, value = 0, first = 0, digits = 0;
    for (int32_t i = 0; i <= key.length; i++) {
        if (i < key.length && key.data[i] >= '0' && key.data[i] <= '9') {
            value = value > 1000 ? value : value * 10 + key.data[i] - '0';
            digits++;
            continue;
        }
        if ((i < key.length && key.data[i] != '.') || digits == 0 || (parts == 0 && value > 2) ||
            (parts == 1 && first < 2 && value >= 40)) {
            return false;
        }
        first = parts == 0 ? value : first;
        parts++;
        value = digits = 0;
    }
    return parts >= 2;
}

static bool is_key(struct bytes key)
{
    static const char *const names[] = {"CN",          "C",         "L",          "S",           "ST",
                                        "O",           "OU",        "T",          "IP",          "STREET",
                                        "DC",          "UID",       "DNQ",        "DNQUALIFIER", "SURNAME",
                                        "INITIALS",    "GIVENNAME", "GENERATION", "EMAIL",       "EMAILADDRESS",
                                        "SERIALNUMBER"};
    char word[16] = "";
    if (key.length >= (int32_t)sizeof word) {
        return is_object_identifier(key);
    }
    for (int32_t i = 0; i < key.length; i++) {
        word[i] = (char)upper(key.data[i]);
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(word, names[i]) == 0) {
            return true;
        }
    }
    return is_object_identifier(key);
}

static bool take_key(struct name_reader *reader)
{
    skip_blanks(reader);
    const uint8_t *begin = reader->at;
    while (next(reader) != '=' && next(reader) != END) {
        reader->at++;
    }
    const uint8_t *end = reader->at;
    while (end > begin && (end[-1] == ' ' || end[-1] == '\n')) {
        end--;
    }
    bool has_prefix = end - begin > 4 && upper(begin[0]) == 'O' && upper(begin[1]) == 'I' && upper(begin[2]) == 'D' &&
                      begin[3] == '.';
    struct bytes key = {begin, (int32_t)(end - begin)};
    struct bytes number = {begin + (has_prefix ? 4 : 0), key.length - (has_prefix ? 4 : 0)};
    return take(reader) == '=' && (has_prefix ? is_object_identifier(number) : is_key(key));
}

/* ---- values ---- */

/* Reads what follows a backslash. */
static bool take_escaped(struct name_reader *reader)
{
    int octet = take(reader);
    return is_one_of(octet, ",=+<>#;\"\\ \n") || (is_hex(octet) && is_hex(take(reader)));
}

/* Reads a DER value of any type, whose length must be correct. */
static bool take_encoded(struct name_reader *reader)
{
    int32_t digits = 0, length = 0;
    for (; is_hex(next(reader)); digits++) {
        int octet = upper(take(reader)), digit = octet <= '9' ? octet - '0' : octet - 'A' + 10;
        length = digits == 2 ? digit * 16 : digits == 3 ? length + digit : length;
    }
    return digits >= 4 && digits % 2 == 0 && (length > DER_SHORT_LENGTH_MAX || digits == 4 + 2 * length);
}

static bool take_quoted(struct name_reader *reader)
{
    for (int octet = take(reader); octet != '"'; octet = take(reader)) {
        if (octet == END || (octet == '\\' && !take_escaped(reader))) {
            return false;
        }
    }
    skip_blanks(reader);
    return true;
}

static bool take_plain(struct name_reader *reader)
{
    while (next(reader) != END && !is_one_of(next(reader), ",;+")) {
        int octet = take(reader);
        if (is_one_of(octet, "<>\"") || (octet == '\\' && !take_escaped(reader))) {
            return false;
        }
    }
    return true;
}

static bool take_value(struct name_reader *reader)
{
    skip_blanks(reader);
    if (next(reader) != '#' && next(reader) != '"') {
        return take_plain(reader);
    }
    bool is_well = take(reader) == '#' ? take_encoded(reader) : take_quoted(reader);
    return is_well && (next(reader) == END || is_one_of(next(reader), ",;+"));
}

bool subject_is_name(struct bytes text)
{
    struct name_reader reader = {text.data, text.data + bytes_size(text)};
    bool is_name = true;
    while (is_name && next(&reader) != END) {
        is_name = take_key(&reader) && take_value(&reader) && (take(&reader) == END || next(&reader) != END);
    }
    return is_name;
}
