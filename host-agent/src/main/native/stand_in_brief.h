/* What the agent leaves for its stand-in, as StandInCodec.java writes it. Spans point into its text. */
#ifndef QF_STAND_IN_BRIEF_H
#define QF_STAND_IN_BRIEF_H

#include "payload.h"

#define BRIEF_BYTES_MAX 57336
#define BRIEF_PEERS_MAX 256
#define BRIEF_PLANES_MAX 8
#define BRIEF_KEYS_MAX 5
#define NAME_MAX_BYTES 63

struct brief_host {
    struct span name;
    struct span addresses[BRIEF_PLANES_MAX]; /* 4 or 16 bytes; none where the host is not on that plane */
};

struct brief_peer {
    struct brief_host host;
    bool counted;
    uint64_t barred; /* its incarnations up to this one get no acknowledgement; 0 for none */
    uint64_t token;  /* the claim that says so */
    struct span bar; /* the bytes of those two */
};

struct brief {
    uint64_t counter;
    uint64_t membership;
    uint64_t epoch;
    int64_t lease_ns;
    int64_t act_ns;
    int64_t beat_ns;
    int64_t patience_ns; /* how long a stalled agent is left alive; 0 for ever */
    size_t needed;       /* acknowledgements of counted peers that renew the lease */
    bool acknowledges;
    struct span before_sequence; /* the fields of a request that do not change */
    struct span behind_echo;
    struct span cell;
    size_t key_count;
    struct span key_ids[BRIEF_KEYS_MAX]; /* the first is the one to write with */
    struct span keys[BRIEF_KEYS_MAX];
    uint16_t port;
    size_t plane_count;
    struct brief_host self;
    size_t peer_count;
    struct brief_peer peers[BRIEF_PEERS_MAX];
};

/* False for an empty or malformed text. */
bool brief_read(struct brief *brief, struct span text);

/* Changes the text that `brief` was read from, so that it bars this incarnation of a peer too, and reads it again.
 * `text` has room for BRIEF_BYTES_MAX. False if the brief would not fit; nothing has changed then. */
bool brief_bar(struct brief *brief, uint8_t *text, size_t *length, size_t peer, uint64_t counter, uint64_t token);

#endif
