#include "stand_in_core.h"

#include <string.h>

#define NO_EXPIRY INT64_MAX
#define KILLS_FORGOTTEN_NS INT64_C(600000000000)
#define DOUBLINGS_MAX 3
#define SEARCH_BEATS 5
#define SUMMON_BEATS 3
#define LOOKS_ALONE 2
#define TICK_NS (INT64_C(1000000) * STAND_IN_TICK_MS)

size_t stand_in_size(void) { return sizeof(struct stand_in); }

void stand_in_brief(struct stand_in *s, const uint8_t *text, size_t length) {
    s->rounds_sent = 0; /* their acknowledgements were counted by the last brief */
    memset(s->nonces, 0, sizeof s->nonces);
    s->later.epoch = 0;
    s->looks_alone = 0; /* it may number the peers in another way */
    s->length = length <= sizeof s->text ? length : 0;
    memcpy(s->text, text, s->length);
    s->briefed = brief_read(&s->brief, (struct span){s->text, s->length});
}

size_t stand_in_copy_brief(const struct stand_in *s, uint8_t *to) {
    memcpy(to, s->text, s->length);
    return s->length;
}

static int64_t later_of(int64_t one_ns, int64_t other_ns) { return one_ns > other_ns ? one_ns : other_ns; }

static bool is_recent(uint64_t echo, uint64_t limit_ns, int64_t now_ns) {
    return echo > 0 && echo <= (uint64_t)now_ns && (uint64_t)now_ns - echo <= limit_ns;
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

/* The clock of the first look without an agent may be older than that agent's last acknowledgement (Vote.tla). */
static void watch_absence(struct stand_in *s, const struct stand_in_view *view) {
    if (view->agent != 0 || view->agent_began)
        s->looks_alone = 0;
    if (s->looks_alone < LOOKS_ALONE)
        s->alone_ns = view->now_ns;
    if (s->looks_alone < LOOKS_ALONE && view->agent == 0 && !view->agent_began)
        s->looks_alone++;
    if (view->now_ns - s->step_ns > s->brief.beat_ns + TICK_NS)
        s->awake_ns = view->now_ns;
}

/* Whether it has listened alone for so long. */
static bool has_watched(const struct stand_in *s, const struct stand_in_view *view, int64_t span_ns) {
    return view->now_ns - later_of(s->alone_ns, s->awake_ns) >= span_ns;
}

/* Time that the stand-in slept through itself does not count: a frozen host has no stalled agent. */
static void watch_agent(struct stand_in *s, const struct stand_in_view *view) {
    int64_t passed_ns = view->now_ns - s->step_ns;
    bool unchanged = view->agent == s->agent && view->moved_ns == s->moved_ns;
    s->stalled_ns = unchanged ? s->stalled_ns + (passed_ns < 2 * TICK_NS ? passed_ns : 2 * TICK_NS) : 0;
    s->condemned = s->condemned && unchanged;
    s->kills = view->now_ns - s->killed_ns < KILLS_FORGOTTEN_NS ? s->kills : 0;
    s->step_ns = view->now_ns;
    s->agent = view->agent;
    s->moved_ns = view->moved_ns;
}

/* On a host that is short of CPU the successor stalls too, so each kill doubles the wait for the next. An agent beside
 * which the stand-in cannot speak must be dead before the lease ends. */
static bool is_hung(const struct stand_in *s, const struct stand_in_view *view) {
    const struct brief *brief = &s->brief;
    int64_t patience_ns = brief->patience_ns << (s->kills < DOUBLINGS_MAX ? s->kills : DOUBLINGS_MAX);
    bool ends_soon = view->expiry_ns != NO_EXPIRY && view->lease_end_ns <= view->now_ns + 3 * brief->beat_ns;
    bool urgent = !view->shared && ends_soon && s->stalled_ns >= 2 * brief->beat_ns;
    return patience_ns > 0 && (urgent || s->stalled_ns >= patience_ns);
}

static void replace_if_hung(struct stand_in *s, const struct stand_in_view *view, struct stand_in_orders *orders) {
    if (!s->condemned && is_hung(s, view)) {
        s->condemned = true;
        s->kills++;
        s->killed_ns = view->now_ns;
    }
    orders->kill = s->condemned ? s->kills : 0;
}

static void answer_request(struct stand_in *s, const struct stand_in_view *view, size_t peer,
                           struct datagram *request, struct stand_in_orders *orders, uint8_t *answer) {
    const struct brief *brief = &s->brief;
    bool barred = request->counter <= brief->peers[peer].barred;
    bool lives = view->now_ns < view->lease_end_ns;
    bool fit = lives && brief->acknowledges && request->joined && request->membership == brief->membership;
    request->answer = barred ? ANSWER_FENCED : fit ? ANSWER_ACKNOWLEDGED : ANSWER_ABSTAINED;
    orders->acknowledges = request->answer == ANSWER_ACKNOWLEDGED;
    s->heard_ns[peer] = view->now_ns;
    if (orders->acknowledges || (request->joined && is_recent(request->echo, request->silence_ns, view->now_ns)))
        s->seen_ns[peer] = view->now_ns;
    request->token = barred ? brief->peers[peer].token : 0;
    request->nonce = (uint64_t)view->now_ns;
    request->membership = brief->membership;
    orders->answer_bytes = (int64_t)datagram_answer(brief, peer, request, answer);
}

/* Rule 15: a claimer allows for every epoch from the published one on, so a majority of either count will do. */
static bool is_majority(const struct stand_in *s, const bool peers[BRIEF_PEERS_MAX]) {
    size_t by_brief = 0;
    size_t by_later = 0;
    for (size_t peer = 0; peer < s->brief.peer_count; peer++) {
        by_brief += peers[peer] && s->brief.peers[peer].counted;
        by_later += peers[peer] && s->later.counted[peer];
    }
    return by_brief >= s->brief.needed || (s->later.epoch != 0 && by_later >= s->later.needed);
}

static void take_count(struct stand_in *s, const struct datagram *count) {
    const struct brief *brief = &s->brief;
    bool mine = count->counter == brief->counter && count->membership == brief->membership;
    bool newer = count->epoch > brief->epoch && count->epoch > s->later.epoch;
    if (!mine || !newer || count->counted.length > brief->peer_count)
        return;
    s->later = (struct stand_in_count){.epoch = count->epoch};
    size_t hosts = 1;
    for (size_t peer = 0; peer < count->counted.length; peer++) {
        s->later.counted[peer] = count->counted.at[peer] != 0;
        hosts += s->later.counted[peer];
    }
    s->later.needed = hosts / 2;
}

/* A round counts from the time at which it was sent. */
static void renew(const struct stand_in *s, const struct stand_in_view *view, struct stand_in_round *round,
                  struct stand_in_orders *orders) {
    const struct brief *brief = &s->brief;
    int64_t end_ns = round->sent_ns + brief->lease_ns;
    if (!is_majority(s, round->acknowledged))
        return;
    round->renewed = true;
    orders->lease_end_ns = end_ns;
    orders->expiry_ns = view->expiry_ns == NO_EXPIRY ? NO_EXPIRY : end_ns + brief->act_ns;
    orders->extends = end_ns > view->lease_end_ns;
}

static void take_answer(struct stand_in *s, const struct stand_in_view *view, size_t peer,
                        const struct datagram *answer, struct stand_in_orders *orders) {
    const struct brief *brief = &s->brief;
    s->nonces[peer] = answer->nonce;
    bool mine = answer->counter == brief->counter && answer->membership == brief->membership;
    if (!mine || answer->answer != ANSWER_ACKNOWLEDGED)
        return;
    for (size_t i = 0; i < s->rounds_sent && i < STAND_IN_ROUNDS; i++) {
        struct stand_in_round *round = &s->rounds[i];
        if ((uint64_t)round->sent_ns == answer->sequence) {
            round->acknowledged[peer] = true;
            renew(s, view, round, orders);
        }
    }
}

static bool is_unused(const struct stand_in_view *view, int64_t permit) {
    bool listed = permit >= view->unused_from;
    for (size_t i = 0; i < STAND_IN_PERMITS; i++)
        listed |= view->unused[i] == permit;
    return permit > 0 && view->unused_from > 0 && listed;
}

/* A peer's acknowledgement may name a direct permit of this host. The same token, sent back, lets the peer end it. */
static void give_up_permit(const struct brief *brief, const struct stand_in_view *view, size_t peer,
                           struct datagram *asked, struct stand_in_orders *orders, uint8_t *answer) {
    int64_t permit = (int64_t)(asked->token % TOKEN_PERMIT);
    bool names = asked->answer == ANSWER_ACKNOWLEDGED && asked->token / TOKEN_PERMIT == 1;
    if (!names || asked->counter != brief->counter || view->agent != 0 || !is_unused(view, permit))
        return;
    asked->answer = ANSWER_ABSTAINED;
    asked->sequence = 0;
    asked->nonce = (uint64_t)view->now_ns;
    orders->give_up = permit;
    orders->answer_bytes = (int64_t)datagram_answer(brief, peer, asked, answer);
}

/* Beside a stalled agent it could not store a promise where that agent looks. */
static bool votes(const struct stand_in *s, const struct stand_in_view *view) {
    return view->may_vote && s->brief.acknowledges && s->looks_alone == LOOKS_ALONE;
}

static enum opinion judge(const struct stand_in *s, const struct stand_in_view *view, size_t suspect,
                          int64_t silence_ns) {
    if (view->now_ns - s->seen_ns[suspect] < silence_ns)
        return OPINION_SEEN;
    return view->now_ns < view->lease_end_ns && has_watched(s, view, silence_ns) ? OPINION_SILENT : OPINION_UNFIT;
}

/* Steps 2 and 5 for a peer that fences another. A question with a token asks for a promise. */
static void answer_question(struct stand_in *s, const struct stand_in_view *view, size_t peer,
                            const struct datagram *question, struct stand_in_orders *orders, uint8_t *answer) {
    size_t suspect = 0;
    while (suspect < s->brief.peer_count && !span_equals(s->brief.peers[suspect].host.name, question->suspect))
        suspect++;
    bool fresh = is_recent(question->echo, question->silence_ns, view->now_ns);
    if (!votes(s, view) || !fresh || suspect == s->brief.peer_count || suspect == peer)
        return;
    enum opinion opinion = judge(s, view, suspect, (int64_t)question->silence_ns);
    if (opinion == OPINION_SILENT && question->token != 0) {
        if (!brief_bar(&s->brief, s->text, &s->length, suspect, question->counter, question->token))
            return;
        orders->promise = (int64_t)question->token;
        orders->suspect = (int64_t)suspect;
        orders->suspect_counter = (int64_t)question->counter;
        orders->record_version = (int64_t)question->record_version;
    }
    int64_t age_ns = view->now_ns - later_of(s->alone_ns, s->seen_ns[suspect]);
    orders->answer_bytes = (int64_t)datagram_vote(&s->brief, peer, question, opinion, age_ns, answer);
}

/* Without a host majority, only an agent can renew the lease, on the storages. Peers that are heard and do not answer
 * mean to fence this host (rule 27), and an agent would undo that. */
static void summon_if_due(struct stand_in *s, const struct stand_in_view *view, struct stand_in_orders *orders) {
    int64_t span_ns = SUMMON_BEATS * s->brief.beat_ns;
    bool runs_out = view->expiry_ns != NO_EXPIRY && view->lease_end_ns - view->now_ns <= s->brief.lease_ns - span_ns;
    if (view->agent != 0 || !runs_out || view->now_ns - s->summoned_ns < s->brief.beat_ns)
        return;
    bool heard[BRIEF_PEERS_MAX];
    for (size_t peer = 0; peer < s->brief.peer_count; peer++)
        heard[peer] = view->now_ns - s->heard_ns[peer] < span_ns - s->brief.beat_ns / 2;
    orders->summon = has_watched(s, view, s->brief.beat_ns * 3 / 2) && !is_majority(s, heard);
    s->summoned_ns = orders->summon ? view->now_ns : s->summoned_ns;
}

/* A search says nothing once an agent has run again, or while the next one hangs. */
static bool has_no_vms(const struct brief *brief, const struct stand_in_view *view) {
    return view->empty_ns > view->moved_ns && view->now_ns - view->empty_ns < 2 * SEARCH_BEATS * brief->beat_ns;
}

static const struct stand_in_round *newest_round(const struct stand_in *s) {
    return &s->rounds[(s->rounds_sent - 1) % STAND_IN_ROUNDS];
}

/* Once a beat. Four times while no majority answers: peers whose agents restart listen only part of the time. */
static int64_t next_round_ns(const struct stand_in *s) {
    const struct stand_in_round *last = newest_round(s);
    int64_t pause_ns = last->renewed ? s->brief.beat_ns : s->brief.beat_ns / 4;
    return last->sent_ns + pause_ns;
}

/* Peers fence a host that reports no VMs, and libvirt may still finish a start. So it searches before each report. */
static void search_if_due(struct stand_in *s, const struct stand_in_view *view, struct stand_in_orders *orders) {
    /* An operator who has stopped the agent may stop the VMs next. */
    bool away = !view->agent_stopped && view->now_ns - view->moved_ns >= s->brief.lease_ns;
    bool confirms = s->rounds_sent > 0 && has_no_vms(&s->brief, view) && s->searched_ns <= newest_round(s)->sent_ns &&
                    view->now_ns + 2 * TICK_NS >= next_round_ns(s);
    orders->search = away && (confirms || view->now_ns - s->searched_ns >= SEARCH_BEATS * s->brief.beat_ns);
    s->searched_ns = orders->search ? view->now_ns : s->searched_ns;
}

static void send_if_due(struct stand_in *s, const struct stand_in_view *view, struct stand_in_orders *orders) {
    if (s->rounds_sent > 0 &&
        (view->now_ns + TICK_NS / 2 < next_round_ns(s) || view->now_ns == newest_round(s)->sent_ns))
        return;
    struct stand_in_round *round = &s->rounds[s->rounds_sent++ % STAND_IN_ROUNDS];
    int64_t end_ns = view->announced_ns > view->lease_end_ns ? view->announced_ns : view->lease_end_ns;
    int64_t left_ns = end_ns > view->now_ns ? end_ns - view->now_ns : 0;
    *round = (struct stand_in_round){.sent_ns = view->now_ns, .left_ns = left_ns};
    round->flags = (has_no_vms(&s->brief, view) ? REQUEST_NO_VMS : 0) | (votes(s, view) ? REQUEST_VOTES : 0);
    orders->round = true;
    renew(s, view, round, orders);
}

void stand_in_step(struct stand_in *s, const struct stand_in_view *view, size_t peer, const uint8_t *datagram,
                   size_t length, struct stand_in_orders *orders, uint8_t *answer) {
    *orders = (struct stand_in_orders){0};
    watch_absence(s, view);
    watch_agent(s, view);
    if (!has_lease_to_keep(s, view))
        return;
    if (view->agent != 0) {
        replace_if_hung(s, view, orders);
        /* An agent that reads no notes may wake and send a promise whose age is too high. */
        if (!view->shared || view->now_ns - view->moved_ns < 2 * s->brief.beat_ns)
            return;
    }
    orders->speak = true;
    struct datagram found;
    if (length == 0) {
        search_if_due(s, view, orders);
        send_if_due(s, view, orders);
        summon_if_due(s, view, orders);
    } else if (!datagram_read(&s->brief, peer, (struct span){datagram, length}, &found)) {
        return;
    } else if (found.kind == DATAGRAM_REQUEST) {
        answer_request(s, view, peer, &found, orders, answer);
    } else if (found.kind == DATAGRAM_QUESTION) {
        answer_question(s, view, peer, &found, orders, answer);
    } else if (found.kind == DATAGRAM_COUNT) {
        take_count(s, &found);
    } else if (found.kind == DATAGRAM_ANSWER) {
        take_answer(s, view, peer, &found, orders);
        give_up_permit(&s->brief, view, peer, &found, orders, answer);
    }
}

size_t stand_in_request(const struct stand_in *s, size_t peer, uint8_t *to) {
    const struct stand_in_round *round = newest_round(s);
    uint64_t sequence = (uint64_t)round->sent_ns;
    return datagram_request(&s->brief, peer, sequence, s->nonces[peer], round->left_ns, round->flags, to);
}
