#include "protocol/base/number.h"

#define NO_DIGIT 16U

static uint32_t value_of(uint8_t digit)
{
    if (digit >= '0' && digit <= '9') {
        return (uint32_t)digit - '0';
    }
    uint32_t lower = digit | 0x20U;
    return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : NO_DIGIT;
}

bool number_parse(struct bytes text, uint32_t base, int64_t *number)
{
    if (bytes_size(text) == 0) {
        return false;
    }
    bool is_negative = text.data[0] == '-';
    int32_t at = is_negative || text.data[0] == '+' ? 1 : 0;
    uint64_t sum = 0, most = (uint64_t)INT64_MAX + is_negative;
    if (at == text.length) {
        return false;
    }
    for (; at < text.length; at++) {
        uint32_t digit = value_of(text.data[at]);
        if (digit >= base || sum > (most - digit) / base) {
            return false;
        }
        sum = sum * base + digit;
    }
    *number = (int64_t)(is_negative ? 0 - sum : sum);
    return true;
}
