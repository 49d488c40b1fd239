#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "hmac.h"
#include "stand_in_core.h"

#define TAG_BYTES 16
#define NOW_NS 1000

static struct stand_in core;

/* The length of a brief in two bytes, the brief, then a datagram without its MAC. The datagram is sealed here. */
void fuzz_stand_in(const uint8_t *data, size_t size) {
    size_t brief_bytes = size < 2 ? size : (size_t)(data[0] | data[1] << 8);
    if (size < 2 || brief_bytes > size - 2)
        return;
    stand_in_brief(&core, data + 2, brief_bytes);

    struct stand_in_view view = {
        .now_ns = NOW_NS, .tripwire_intact = 1, .counter = 1, .expiry_ns = NOW_NS + 2, .lease_end_ns = NOW_NS + 1};
    struct stand_in_orders orders;
    uint8_t *sent = malloc(DATAGRAM_BYTES_MAX);
    REQUIRE(sent != NULL);
    stand_in_step(&core, &view, 0, NULL, 0, &orders, sent);
    for (size_t peer = 0; orders.round && peer < core.brief.peer_count; peer++)
        REQUIRE(stand_in_request(&core, peer, sent) <= DATAGRAM_BYTES_MAX);

    if (orders.speak) {
        size_t length = size - 2 - brief_bytes;
        uint8_t digest[HMAC_BYTES];
        uint8_t *datagram = malloc(length + TAG_BYTES);
        REQUIRE(datagram != NULL);
        memcpy(datagram, data + 2 + brief_bytes, length);
        hmac_sha256(core.brief.keys[0].at, datagram, length, digest);
        memcpy(datagram + length, digest, TAG_BYTES);
        stand_in_step(&core, &view, 0, datagram, length + TAG_BYTES, &orders, sent);
        REQUIRE(orders.lease_end_ns == 0 || orders.lease_end_ns == NOW_NS + core.brief.lease_ns);

        datagram[length] ^= 1;
        stand_in_step(&core, &view, 0, datagram, length + TAG_BYTES, &orders, sent);
        REQUIRE(orders.answer_bytes == 0 && orders.lease_end_ns == 0);
        free(datagram);
    }
    free(sent);
}
