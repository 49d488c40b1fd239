#include "payload.h"

#include <string.h>

static uint64_t in_range(struct reader *from, uint64_t value, uint64_t lowest, uint64_t highest) {
    from->bad |= value < lowest || value > highest;
    return from->bad ? lowest : value;
}

struct span take_fixed(struct reader *from, size_t length) {
    from->bad |= length > from->rest.length;
    struct span taken = {from->rest.at, from->bad ? 0 : length};
    from->rest.at += taken.length;
    from->rest.length -= taken.length;
    return taken;
}

uint8_t take_octet(struct reader *from, uint8_t lowest, uint8_t highest) {
    struct span one = take_fixed(from, 1);
    return (uint8_t)in_range(from, one.length == 1 ? one.at[0] : 0, lowest, highest);
}

uint64_t take_number(struct reader *from, uint64_t lowest, uint64_t highest) {
    uint64_t value = 0;
    for (unsigned i = 0; i < NUMBER_BYTES && !from->bad; i++) {
        /* The tenth byte has room for one bit, and a number with a trailing zero has a shorter form. */
        uint8_t next = take_octet(from, i > 0 ? 1 : 0, i == NUMBER_BYTES - 1 ? 1 : UINT8_MAX);
        value |= (uint64_t)(next & 0x7f) << 7 * i;
        if (next < 0x80)
            break;
    }
    return in_range(from, value, lowest, highest);
}

struct span take_bytes(struct reader *from, size_t lowest, size_t highest) {
    return take_fixed(from, (size_t)take_number(from, lowest, highest));
}

bool span_equals(struct span one, struct span other) {
    return one.length == other.length && memcmp(one.at, other.at, one.length) == 0;
}

uint8_t *put_number(uint8_t *to, uint64_t value) {
    for (; value >= 0x80; value >>= 7)
        *to++ = (uint8_t)(value | 0x80);
    *to++ = (uint8_t)value;
    return to;
}

uint8_t *put_fixed(uint8_t *to, struct span value) {
    memcpy(to, value.at, value.length);
    return to + value.length;
}

uint8_t *put_bytes(uint8_t *to, struct span value) { return put_fixed(put_number(to, value.length), value); }
