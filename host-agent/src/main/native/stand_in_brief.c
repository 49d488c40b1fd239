#include "stand_in_brief.h"

#include <string.h>

#include "hmac.h"

#define FIELDS_MAX_BYTES 200
/* Two months: no sum of such spans and a reading of the clock overflows. */
#define SPAN_MAX_NS (UINT64_C(1) << 52)

static void read_host(struct reader *from, size_t planes, struct brief_host *host) {
    host->name = take_bytes(from, 1, NAME_MAX_BYTES);
    for (size_t plane = 0; plane < planes; plane++) {
        struct span address = take_bytes(from, 0, 16);
        from->bad |= address.length != 0 && address.length != 4 && address.length != 16;
        host->addresses[plane] = address;
    }
}

static uint64_t epoch_of(struct span behind_echo) {
    struct reader from = {behind_echo, false};
    (void)take_number(&from, 0, UINT64_MAX); /* record version */
    (void)take_number(&from, 0, UINT64_MAX); /* membership */
    return take_number(&from, 0, UINT64_MAX);
}

bool brief_read(struct brief *brief, struct span text) {
    struct reader from = {text, false};
    brief->counter = take_number(&from, 1, INT64_MAX);
    brief->membership = take_number(&from, 0, INT32_MAX);
    brief->lease_ns = (int64_t)take_number(&from, 1, SPAN_MAX_NS);
    brief->act_ns = (int64_t)take_number(&from, 0, SPAN_MAX_NS);
    brief->beat_ns = (int64_t)take_number(&from, 1, SPAN_MAX_NS);
    brief->patience_ns = (int64_t)take_number(&from, 0, SPAN_MAX_NS);
    brief->needed = take_number(&from, 0, BRIEF_PEERS_MAX);
    brief->acknowledges = take_octet(&from, 0, 1);
    brief->before_sequence = take_bytes(&from, 1, FIELDS_MAX_BYTES);
    brief->behind_echo = take_bytes(&from, 1, FIELDS_MAX_BYTES);
    brief->epoch = epoch_of(brief->behind_echo);

    brief->cell = take_fixed(&from, 8);
    brief->key_count = take_number(&from, 1, BRIEF_KEYS_MAX);
    for (size_t i = 0; i < brief->key_count; i++) {
        brief->key_ids[i] = take_fixed(&from, 4);
        brief->keys[i] = take_fixed(&from, HMAC_BYTES);
    }
    brief->port = (uint16_t)take_number(&from, 1, UINT16_MAX);
    brief->plane_count = take_number(&from, 0, BRIEF_PLANES_MAX);
    read_host(&from, brief->plane_count, &brief->self);

    brief->peer_count = take_number(&from, 0, BRIEF_PEERS_MAX);
    for (size_t i = 0; i < brief->peer_count; i++) {
        struct brief_peer *peer = &brief->peers[i];
        read_host(&from, brief->plane_count, &peer->host);
        peer->counted = take_octet(&from, 0, 1);
        peer->bar = from.rest;
        peer->barred = take_number(&from, 0, INT64_MAX);
        peer->token = take_number(&from, 0, INT64_MAX);
        peer->bar.length -= from.rest.length;
    }
    return is_read_whole(&from);
}

bool brief_bar(struct brief *brief, uint8_t *text, size_t *length, size_t peer, uint64_t counter, uint64_t token) {
    if (counter <= brief->peers[peer].barred)
        return true;
    uint8_t bar[2 * NUMBER_BYTES];
    size_t bytes = (size_t)(put_number(put_number(bar, counter), token) - bar);
    size_t before = (size_t)(brief->peers[peer].bar.at - text);
    size_t behind = *length - before - brief->peers[peer].bar.length;
    if (before + bytes + behind > BRIEF_BYTES_MAX)
        return false;
    memmove(text + before + bytes, text + *length - behind, behind);
    memcpy(text + before, bar, bytes);
    *length = before + bytes + behind;
    return brief_read(brief, (struct span){text, *length});
}
