#include "protocol/wire/address.h"

/* Returns the index of the first such byte, or the length. */
static int32_t find(struct bytes text, uint8_t octet)
{
    int32_t at = 0;
    while (at < text.length && text.data[at] != octet) {
        at++;
    }
    return at;
}

static struct bytes skip(struct bytes text, int32_t count)
{
    count = count < text.length ? count : text.length;
    return (struct bytes){text.data + count, text.length - count};
}

bool address_take_field(struct bytes *rest, uint8_t separator, struct bytes *field)
{
    while (rest->length > 0 && rest->data[rest->length - 1] == separator) {
        rest->length--;
    }
    if (rest->length <= 0) {
        return false;
    }
    *field = (struct bytes){rest->data, find(*rest, separator)};
    *rest = skip(*rest, field->length + 1);
    return true;
}

size_t address_split(struct bytes text, struct bytes fields[ADDRESS_FIELDS_MAX])
{
    size_t count = 0;
    if (text.length > 0 && text.data[0] == '[') {
        int32_t end = find(text, ']') + 1;
        if (end >= text.length - 1) {
            return 0;
        }
        fields[count++] = (struct bytes){text.data, end};
        text = skip(text, end + 1); /* Apache does not check that it skips a colon */
    }
    while (count < ADDRESS_FIELDS_MAX && address_take_field(&text, ':', &fields[count])) {
        count++;
    }
    return text.length > 0 ? 0 : count;
}
