/* The datagrams, as DatagramCodec.java has them (docs/internals/storage-format.md). */
#ifndef QF_STAND_IN_WIRE_H
#define QF_STAND_IN_WIRE_H

#include "stand_in_brief.h"

#define DATAGRAM_BYTES_MAX 1200
/* Added to the number of a permit in the token of an answer. */
#define TOKEN_PERMIT (UINT64_C(1) << 62)

/* Flags of a request. */
#define REQUEST_NO_VMS 2
#define REQUEST_VOTES 16
#define REQUEST_TAKES_CHANGES 32

/* Of a report of changed VMs. */
#define WORD_BYTES_MAX 63

enum datagram_kind {
    DATAGRAM_REQUEST = 1,
    DATAGRAM_ANSWER = 2,
    DATAGRAM_QUESTION = 3,
    DATAGRAM_COUNT = 4,
    DATAGRAM_VOTE = 5, /* only sent */
    DATAGRAM_CHANGES = 7,
};
enum opinion { OPINION_SEEN = 1, OPINION_SILENT = 2, OPINION_UNFIT = 3 };
enum answer_kind { ANSWER_ACKNOWLEDGED = 1, ANSWER_FENCED = 2, ANSWER_ABSTAINED = 3, ANSWER_FROZEN = 4 };

/* The fields that the stand-in uses. */
struct datagram {
    enum datagram_kind kind;
    uint64_t counter;  /* of the host that asks for an acknowledgement; of a question's suspect; in a count, its own */
    uint64_t sequence; /* in a question, what the vote repeats */
    uint64_t membership;
    bool joined;             /* of a request, like the next */
    bool takes_changes;
    enum answer_kind answer; /* of an answer, like the two that follow */
    uint64_t nonce;
    uint64_t token;      /* also of a question: the claim to promise for, or 0 */
    uint64_t echo;       /* of a request or question, like the next */
    uint64_t silence_ns; /* below this, silence means nothing */
    struct span suspect; /* of a question, like the next */
    uint64_t record_version;
    uint64_t epoch;      /* of a count, like the next */
    struct span counted; /* a byte for each of the first peers, not 0 if it is counted */
    struct span words;   /* of a report of changes, each behind a byte with its length */
};

/* False unless it is sealed with a key of the cell, well formed, from that peer and for this host. */
bool datagram_read(const struct brief *brief, size_t peer, struct span bytes, struct datagram *found);

/* Each fills `to`, which has room for DATAGRAM_BYTES_MAX, and returns the length. A request publishes `left_ns`,
 * what is left of the lease, as a hold if the terms name a shorter lease. */
size_t datagram_request(const struct brief *brief, size_t peer, uint64_t sequence, uint64_t echo, int64_t left_ns,
                        uint8_t flags, uint8_t *to);
size_t datagram_answer(const struct brief *brief, size_t peer, const struct datagram *answer, uint8_t *to);
size_t datagram_vote(const struct brief *brief, size_t peer, const struct datagram *question, enum opinion opinion,
                     int64_t age_ns, uint8_t *to);
/* Takes as many words from the front of `words` as fit. */
size_t datagram_changes(const struct brief *brief, size_t peer, struct span *words, uint8_t *to);

#endif
