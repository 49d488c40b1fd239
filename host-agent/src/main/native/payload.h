/* The fields of datagrams and of the stand-in's brief, as Payload.java has them. Numbers are unsigned LEB128. */
#ifndef QF_PAYLOAD_H
#define QF_PAYLOAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NUMBER_BYTES 10 /* at most */

/* Bytes that belong to somebody else. */
struct span {
    const uint8_t *at;
    size_t length;
};

/* After the first field that is missing or out of range, `bad` stays set and every field reads as its lowest value. */
struct reader {
    struct span rest;
    bool bad;
};

uint64_t take_number(struct reader *from, uint64_t lowest, uint64_t highest);
uint8_t take_octet(struct reader *from, uint8_t lowest, uint8_t highest);
struct span take_fixed(struct reader *from, size_t length);
/* A length, then as many bytes. */
struct span take_bytes(struct reader *from, size_t lowest, size_t highest);

static inline bool is_read_whole(const struct reader *from) { return !from->bad && from->rest.length == 0; }

bool span_equals(struct span one, struct span other);

/* Each returns the place behind what it wrote. The caller has room for it. */
uint8_t *put_number(uint8_t *to, uint64_t value);
uint8_t *put_fixed(uint8_t *to, struct span value);
uint8_t *put_bytes(uint8_t *to, struct span value);

#endif
