/* Every decision of the stand-in (docs/internals/safety.md). Pure: no clock, file or socket. The simulator runs this
 * code, and passes the two structures of 64-bit words as arrays. */
#ifndef QF_STAND_IN_CORE_H
#define QF_STAND_IN_CORE_H

#include "stand_in_wire.h"

#define STAND_IN_TICK_MS 100
#define STAND_IN_ROUNDS 32
#define STAND_IN_PERMITS 32

/* What the caller saw after the datagram had arrived: first the clock, then the mark, the lock and the rest. */
struct stand_in_view {
    int64_t now_ns;
    int64_t agent; /* who holds the agent's lock; 0 for nobody */
    int64_t tripwire_intact;
    int64_t counter; /* this and the following are words of the keeper's page */
    int64_t latched;
    int64_t expiry_ns;
    int64_t lease_end_ns;
    int64_t moved_ns;
    int64_t shared;       /* that agent reads the stand-in's notes, and the stand-in can listen on its port */
    int64_t announced_ns; /* the end of a long lease that such an agent publishes, and may yet give to the keeper */
    int64_t empty_ns;     /* when the last finished search for VMs began, if it found none; otherwise 0 */
    int64_t agent_began;  /* an agent may have taken the lock since the last look */
    int64_t may_vote;     /* the agent that wrote the brief allows opinions and promises */
    int64_t agent_stopped; /* an operator has stopped that agent */
    int64_t unused_from;  /* no start was allowed under this permit or a later one; 0 if that is unknown */
    int64_t unused[STAND_IN_PERMITS]; /* nor under these earlier ones */
};

struct stand_in_orders {
    int64_t speak;        /* listen on the agent's UDP port; otherwise let it go */
    int64_t kill;         /* kill the agent of the view: how many in a row that makes */
    int64_t round;        /* send stand_in_request to every peer */
    int64_t answer_bytes; /* send the answer back; 0 for none */
    int64_t lease_end_ns; /* what a round has renewed; 0 for nothing */
    int64_t expiry_ns;
    int64_t extends;      /* those two replace the words of the view, if these are unchanged */
    int64_t acknowledges; /* the answer renews the peer's lease */
    int64_t search;       /* begin a search for VMs, unless one is under way */
    int64_t give_up;      /* send the answer only if this permit's marker was left while no agent could start */
    int64_t promise;      /* the same, once the brief and the promise for this claim are stored */
    int64_t suspect;      /* of that promise: a peer's number, its incarnation, and the version with the claim */
    int64_t suspect_counter;
    int64_t record_version;
    int64_t summon; /* ask systemd to start the agent */
};

struct stand_in_round {
    int64_t sent_ns; /* also its sequence number */
    int64_t left_ns; /* of the lease, when it was sent */
    uint8_t flags;
    bool renewed;
    bool acknowledged[BRIEF_PEERS_MAX];
};

/* The hosts that a later epoch than the brief's counts, as a peer has told them. */
struct stand_in_count {
    uint64_t epoch; /* 0 for none */
    size_t needed;
    bool counted[BRIEF_PEERS_MAX];
};

/* Begins as zeros. */
struct stand_in {
    bool briefed;
    int64_t step_ns;
    int64_t agent; /* with the next, as last seen */
    int64_t moved_ns;
    int64_t stalled_ns; /* for how long both were seen unchanged */
    bool condemned;     /* that agent is to be killed */
    int64_t kills;      /* in a row, and when the last was */
    int64_t killed_ns;
    int64_t searched_ns;
    int64_t summoned_ns;
    int looks_alone;   /* in a row, that found no trace of an agent; it stops at LOOKS_ALONE */
    int64_t alone_ns;  /* after so many: no agent has acknowledged a request that arrived later */
    int64_t awake_ns;  /* since when it has listened without a pause */
    int64_t heard_ns[BRIEF_PEERS_MAX]; /* the peer's last request */
    int64_t seen_ns[BRIEF_PEERS_MAX];  /* the last that was acknowledged, or echoed a recent answer */
    struct stand_in_count later;
    size_t rounds_sent;
    uint64_t nonces[BRIEF_PEERS_MAX];
    struct stand_in_round rounds[STAND_IN_ROUNDS];
    struct brief brief;
    size_t length;
    uint8_t text[BRIEF_BYTES_MAX];
};

size_t stand_in_size(void);

/* Replaces the brief. An empty or malformed one silences the stand-in. */
void stand_in_brief(struct stand_in *s, const uint8_t *text, size_t length);

/* A tick if `length` is 0, otherwise a datagram from the address of that peer. `answer` has DATAGRAM_BYTES_MAX. */
void stand_in_step(struct stand_in *s, const struct stand_in_view *view, size_t peer, const uint8_t *datagram,
                   size_t length, struct stand_in_orders *orders, uint8_t *answer);

/* The brief with the bars that the stand-in has added. `to` has BRIEF_BYTES_MAX. */
size_t stand_in_copy_brief(const struct stand_in *s, uint8_t *to);

/* The newest round's request to one peer. */
size_t stand_in_request(const struct stand_in *s, size_t peer, uint8_t *to);

#endif
