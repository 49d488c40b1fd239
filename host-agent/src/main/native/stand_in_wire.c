#include "stand_in_wire.h"

#include "hmac.h"

#define TAG_BYTES 16
#define FLAGS_OFFSET 7
#define FROM_STAND_IN 1
#define ROUNDED_LEASE 4
#define TAKES_MESSAGES 8
#define PHASE_JOINED 2
#define PHASES 3
#define ACTIONS 9
#define WATCHDOGS 4
#define WORDS_MAX 15

static const struct span magic_and_format = {(const uint8_t *)"QFDG\x01\x00", 6};

static bool is_sealed(const struct brief *brief, struct span key_id, struct span sealed) {
    for (size_t key = 0; key < brief->key_count; key++) {
        if (!span_equals(key_id, brief->key_ids[key]))
            continue;
        uint8_t digest[HMAC_BYTES];
        hmac_sha256(brief->keys[key].at, sealed.at, sealed.length, digest);
        volatile uint8_t difference = 0; /* takes the same time wherever they differ */
        for (size_t i = 0; i < TAG_BYTES; i++)
            difference |= digest[i] ^ sealed.at[sealed.length + i];
        return difference == 0;
    }
    return false;
}

static uint64_t take_any(struct reader *from) { return take_number(from, 0, UINT64_MAX); }

/* The stand-in fences nobody, so it needs nothing of a peer's terms but their form and the suspicion time. */
static void read_terms(struct reader *from, struct datagram *found) {
    (void)take_octet(from, 1, ACTIONS);    /* action */
    (void)take_number(from, 1, INT64_MAX); /* lease */
    (void)take_number(from, 0, INT64_MAX); /* time to act */
    (void)take_number(from, 0, INT64_MAX); /* watchdog timeout */
    (void)take_octet(from, 1, WATCHDOGS);  /* kind of watchdog */
    (void)take_octet(from, 0, 1);          /* armed */
    found->silence_ns = take_number(from, 1, INT64_MAX);
    (void)take_number(from, 0, INT64_MAX); /* margin */
}

static void read_request(struct reader *from, struct datagram *found) {
    found->counter = take_number(from, 1, INT64_MAX);
    (void)take_fixed(from, 16); /* boot id */
    found->joined = take_octet(from, 1, PHASES) == PHASE_JOINED;
    found->sequence = take_any(from);
    found->echo = take_any(from);
    (void)take_any(from); /* record version */
    found->membership = take_number(from, 0, INT32_MAX);
    (void)take_any(from); /* epoch */
    read_terms(from, found);
}

static void read_answer(struct reader *from, struct datagram *found) {
    found->counter = take_any(from);
    found->sequence = take_any(from);
    found->answer = take_octet(from, ANSWER_ACKNOWLEDGED, ANSWER_FROZEN);
    found->nonce = take_any(from);
    found->token = take_any(from);
    (void)take_any(from); /* record version */
    found->membership = take_number(from, 0, INT32_MAX);
}

static void read_question(struct reader *from, struct datagram *found) {
    found->echo = take_any(from);
    found->sequence = take_any(from);
    found->suspect = take_bytes(from, 1, NAME_MAX_BYTES);
    found->counter = take_number(from, 1, INT64_MAX);
    found->silence_ns = take_number(from, 1, INT64_MAX);
    found->token = take_number(from, 0, INT64_MAX);
    found->record_version = take_number(from, 0, INT64_MAX);
}

static void read_count(struct reader *from, struct datagram *found) {
    found->counter = take_any(from);
    found->membership = take_number(from, 0, INT32_MAX);
    found->epoch = take_any(from);
    found->counted = take_bytes(from, 1, BRIEF_PEERS_MAX);
}

static void read_changes(struct reader *from, struct datagram *found) {
    uint64_t count = take_number(from, 1, WORDS_MAX);
    found->words = from->rest;
    while (count-- > 0)
        (void)take_bytes(from, 1, WORD_BYTES_MAX);
}

bool datagram_read(const struct brief *brief, size_t peer, struct span bytes, struct datagram *found) {
    if (peer >= brief->peer_count || bytes.length < TAG_BYTES || bytes.length > DATAGRAM_BYTES_MAX)
        return false;
    const struct span sealed = {bytes.at, bytes.length - TAG_BYTES};
    struct reader from = {sealed, false};
    bool ours = span_equals(take_fixed(&from, magic_and_format.length), magic_and_format);
    *found = (struct datagram){.kind = take_octet(&from, DATAGRAM_REQUEST, DATAGRAM_CHANGES)};
    found->takes_changes = (take_octet(&from, 0, UINT8_MAX) & REQUEST_TAKES_CHANGES) != 0;
    ours &= span_equals(take_fixed(&from, brief->cell.length), brief->cell);
    if (!ours || !is_sealed(brief, take_fixed(&from, 4), sealed))
        return false;
    ours &= span_equals(take_bytes(&from, 1, DATAGRAM_BYTES_MAX), brief->peers[peer].host.name);
    ours &= span_equals(take_bytes(&from, 1, DATAGRAM_BYTES_MAX), brief->self.name);
    if (found->kind == DATAGRAM_REQUEST)
        read_request(&from, found);
    else if (found->kind == DATAGRAM_ANSWER)
        read_answer(&from, found);
    else if (found->kind == DATAGRAM_QUESTION)
        read_question(&from, found);
    else if (found->kind == DATAGRAM_COUNT)
        read_count(&from, found);
    else if (found->kind == DATAGRAM_CHANGES)
        read_changes(&from, found);
    else
        return false;
    return ours && is_read_whole(&from);
}

static uint8_t *begin(const struct brief *brief, size_t peer, enum datagram_kind kind, uint8_t flags, uint8_t *at) {
    at = put_fixed(at, magic_and_format);
    *at++ = (uint8_t)kind;
    *at++ = flags;
    at = put_fixed(put_fixed(at, brief->cell), brief->key_ids[0]);
    return put_bytes(put_bytes(at, brief->self.name), brief->peers[peer].host.name);
}

static size_t seal(const struct brief *brief, const uint8_t *start, uint8_t *end) {
    uint8_t digest[HMAC_BYTES];
    hmac_sha256(brief->keys[0].at, start, (size_t)(end - start), digest);
    return (size_t)(put_fixed(end, (struct span){digest, TAG_BYTES}) - start);
}

/* Whether the terms after the lease have the mark of Terms.markedAlone. */
static bool is_marked_alone(struct reader from) {
    (void)take_any(&from);      /* time to act */
    (void)take_any(&from);      /* watchdog timeout */
    (void)take_fixed(&from, 2); /* kind of watchdog, armed */
    return take_any(&from) % 2 == 1;
}

/* Copies the fields behind the echo, as Terms.withHold and DatagramCodec.encode would change them. */
static uint8_t *put_with_hold(uint8_t *at, struct span fields, int64_t left_ns, uint8_t *flags) {
    struct reader from = {fields, false};
    at = put_number(at, take_any(&from));           /* record version */
    at = put_number(at, take_any(&from));           /* membership */
    at = put_number(at, take_any(&from));           /* epoch */
    *at++ = (uint8_t)take_octet(&from, 1, ACTIONS); /* action */
    int64_t lease_ns = (int64_t)take_number(&from, 1, INT64_MAX);
    if (left_ns > lease_ns)
        lease_ns = left_ns | 1;
    if (lease_ns % 2 == 1 && lease_ns < INT64_MAX && is_marked_alone(from)) {
        *flags |= ROUNDED_LEASE;
        lease_ns++;
    }
    return put_fixed(put_number(at, (uint64_t)lease_ns), from.rest);
}

size_t datagram_request(const struct brief *brief, size_t peer, uint64_t sequence, uint64_t echo, int64_t left_ns,
                        uint8_t flags, uint8_t *to) {
    flags |= FROM_STAND_IN | TAKES_MESSAGES | REQUEST_TAKES_CHANGES;
    uint8_t *at = put_fixed(begin(brief, peer, DATAGRAM_REQUEST, flags, to), brief->before_sequence);
    at = put_number(put_number(at, sequence), echo);
    return seal(brief, to, put_with_hold(at, brief->behind_echo, left_ns, &to[FLAGS_OFFSET]));
}

size_t datagram_answer(const struct brief *brief, size_t peer, const struct datagram *answer, uint8_t *to) {
    uint8_t *at = begin(brief, peer, DATAGRAM_ANSWER, 0, to);
    at = put_number(put_number(at, answer->counter), answer->sequence);
    *at++ = (uint8_t)answer->answer;
    at = put_number(put_number(at, answer->nonce), answer->token);
    at = put_number(at, 0); /* it knows no record */
    return seal(brief, to, put_number(at, answer->membership));
}

size_t datagram_vote(const struct brief *brief, size_t peer, const struct datagram *question, enum opinion opinion,
                     int64_t age_ns, uint8_t *to) {
    uint8_t *at = put_number(begin(brief, peer, DATAGRAM_VOTE, 0, to), question->sequence);
    at = put_number(put_bytes(at, question->suspect), question->token);
    *at++ = (uint8_t)opinion;
    return seal(brief, to, put_number(at, (uint64_t)age_ns));
}

size_t datagram_changes(const struct brief *brief, size_t peer, struct span *words, uint8_t *to) {
    struct reader from = {*words, false};
    uint64_t count = 0;
    for (; count < WORDS_MAX && from.rest.length > 0; count++)
        (void)take_bytes(&from, 1, WORD_BYTES_MAX);
    uint8_t *at = put_number(begin(brief, peer, DATAGRAM_CHANGES, 0, to), count);
    at = put_fixed(at, (struct span){words->at, from.bad ? 0 : words->length - from.rest.length});
    *words = from.bad ? (struct span){NULL, 0} : from.rest;
    return seal(brief, to, at);
}
