#include "stand_in_core.h"

#include <string.h>

#define NO_EXPIRY INT64_MAX
#define STARTING_NS INT64_C(60000000000)
#define TICK_NS (INT64_C(1000000) * STAND_IN_TICK_MS)

size_t stand_in_size(void) { return sizeof(struct stand_in); }

void stand_in_brief(struct stand_in *s, const uint8_t *text, size_t length) {
    s->rounds_sent = 0; /* their acknowledgements were counted by the last brief */
    memset(s->nonces, 0, sizeof s->nonces);
    size_t kept = length <= sizeof s->text ? length : 0;
    memcpy(s->text, text, kept);
    s->briefed = brief_read(&s->brief, (struct span){s->text, kept});
}

/* Whether the brief is the newest, and its incarnation can still renew. */
static bool has_lease_to_keep(const struct stand_in *s, const struct stand_in_view *view) {
    if (!s->briefed || !view->tripwire_intact)
        return false;
    bool same = (uint64_t)view->counter == s->brief.counter;
    bool latched = view->latched >= view->counter;
    /* The lease of a host that promised no end may live again, as it does for a restarted agent. */
    bool expired = view->expiry_ns != NO_EXPIRY && view->now_ns >= view->lease_end_ns;
    return same && !latched && !expired;
}

/* Time that the stand-in slept through itself does not count: a frozen host has no stalled agent. */
static void watch_agent(struct stand_in *s, const struct stand_in_view *view) {
    int64_t passed_ns = view->now_ns - s->step_ns;
    bool unchanged = view->agent == s->agent && view->moved_ns == s->moved_ns;
    s->stalled_ns = unchanged ? s->stalled_ns + (passed_ns < 2 * TICK_NS ? passed_ns : 2 * TICK_NS) : 0;
    s->started_ns = view->agent == s->agent ? s->started_ns : view->now_ns;
    s->step_ns = view->now_ns;
    s->agent = view->agent;
    s->moved_ns = view->moved_ns;
}

/* A JVM that starts on a busy host stalls while it loads classes, and so would its successor. It is spared until the
 * lease needs the stand-in. A hold does not add to that time: a released peer needs our acknowledgements. */
static bool is_stalled(const struct stand_in *s, const struct stand_in_view *view) {
    const struct brief *brief = &s->brief;
    bool spared = s->step_ns - s->started_ns < STARTING_NS;
    int64_t reserve_ns = 3 * brief->beat_ns;
    bool needed = view->lease_end_ns <= view->now_ns + reserve_ns || brief->lease_ns <= s->stalled_ns + reserve_ns;
    bool urgent = s->stalled_ns >= 2 * brief->beat_ns && needed;
    return brief->patience_ns > 0 && (urgent || (!spared && s->stalled_ns >= brief->patience_ns));
}

static void answer_request(const struct stand_in *s, const struct stand_in_view *view, size_t peer,
                           struct datagram *request, struct stand_in_orders *orders, uint8_t *answer) {
    const struct brief *brief = &s->brief;
    bool barred = request->counter <= brief->peers[peer].barred;
    bool lives = view->now_ns < view->lease_end_ns;
    bool fit = lives && brief->acknowledges && request->joined && request->membership == brief->membership;
    request->answer = barred ? ANSWER_FENCED : fit ? ANSWER_ACKNOWLEDGED : ANSWER_ABSTAINED;
    request->token = barred ? brief->peers[peer].token : 0;
    request->nonce = (uint64_t)view->now_ns;
    request->membership = brief->membership;
    orders->answer_bytes = (int64_t)datagram_answer(brief, peer, request, answer);
}

/* A round counts from the time at which it was sent. */
static void renew(const struct brief *brief, const struct stand_in_view *view, const struct stand_in_round *round,
                  struct stand_in_orders *orders) {
    int64_t end_ns = round->sent_ns + brief->lease_ns;
    if (round->count < brief->needed || end_ns <= view->lease_end_ns)
        return;
    orders->lease_end_ns = end_ns;
    orders->expiry_ns = view->expiry_ns == NO_EXPIRY ? NO_EXPIRY : end_ns + brief->act_ns;
}

static void take_answer(struct stand_in *s, const struct stand_in_view *view, size_t peer,
                        const struct datagram *answer, struct stand_in_orders *orders) {
    const struct brief *brief = &s->brief;
    s->nonces[peer] = answer->nonce;
    bool mine = answer->counter == brief->counter && answer->membership == brief->membership;
    if (!mine || answer->answer != ANSWER_ACKNOWLEDGED || !brief->peers[peer].counted)
        return;
    for (size_t i = 0; i < s->rounds_sent && i < STAND_IN_ROUNDS; i++) {
        struct stand_in_round *round = &s->rounds[i];
        if ((uint64_t)round->sent_ns == answer->sequence && !round->acknowledged[peer]) {
            round->acknowledged[peer] = true;
            round->count++;
            renew(brief, view, round, orders);
        }
    }
}

static const struct stand_in_round *newest_round(const struct stand_in *s) {
    return &s->rounds[(s->rounds_sent - 1) % STAND_IN_ROUNDS];
}

/* Once a beat. Four times while no majority answers: peers whose agents restart listen only part of the time. */
static void send_if_due(struct stand_in *s, const struct stand_in_view *view, struct stand_in_orders *orders) {
    if (s->rounds_sent > 0) {
        const struct stand_in_round *last = newest_round(s);
        int64_t pause_ns = last->count < s->brief.needed ? s->brief.beat_ns / 4 : s->brief.beat_ns;
        if (view->now_ns + TICK_NS / 2 < last->sent_ns + pause_ns || view->now_ns == last->sent_ns)
            return;
    }
    struct stand_in_round *round = &s->rounds[s->rounds_sent++ % STAND_IN_ROUNDS];
    int64_t left_ns = view->lease_end_ns > view->now_ns ? view->lease_end_ns - view->now_ns : 0;
    *round = (struct stand_in_round){.sent_ns = view->now_ns, .left_ns = left_ns};
    orders->round = true;
    renew(&s->brief, view, round, orders);
}

void stand_in_step(struct stand_in *s, const struct stand_in_view *view, size_t peer, const uint8_t *datagram,
                   size_t length, struct stand_in_orders *orders, uint8_t *answer) {
    *orders = (struct stand_in_orders){0};
    watch_agent(s, view);
    if (!has_lease_to_keep(s, view))
        return;
    if (view->agent != 0) {
        /* A stalled agent may wake and send a promise that it has prepared, so it must be dead before we speak. */
        orders->kill = is_stalled(s, view);
        return;
    }
    orders->speak = true;
    struct datagram found;
    if (length == 0)
        send_if_due(s, view, orders);
    else if (!datagram_read(&s->brief, peer, (struct span){datagram, length}, &found))
        return;
    else if (found.kind == DATAGRAM_REQUEST)
        answer_request(s, view, peer, &found, orders, answer);
    else
        take_answer(s, view, peer, &found, orders);
}

size_t stand_in_request(const struct stand_in *s, size_t peer, uint8_t *to) {
    const struct stand_in_round *round = newest_round(s);
    return datagram_request(&s->brief, peer, (uint64_t)round->sent_ns, s->nonces[peer], round->left_ns, to);
}
