#include "keeper_loop.h"

#include <time.h>

#include "keeper_rule.h"
#include "rawclock.h"

#define SUSPENDED_NS QF_NS_PER_S /* no suspend is shorter, and the takeover time has a margin */
#define COUNTDOWN_PERIOD_NS (10 * QF_NS_PER_MS)

int64_t keeper_period_ns(uint64_t timeout_ms) {
    uint64_t ms = timeout_ms / 4;
    if (ms > 250)
        ms = 250;
    return (int64_t)(ms < 1 ? 1 : ms) * QF_NS_PER_MS;
}

static void set_flag(struct keeper_shm *shm, uint64_t flag, bool on) {
    uint64_t flags = atomic_load(&shm->flags);
    uint64_t wanted = on ? flags | flag : flags & ~flag;
    if (wanted != flags)
        atomic_store(&shm->flags, wanted); /* load and store apart: nobody else writes this word */
}

static bool is_idle(struct keeper_shm *shm) {
    return (atomic_load(&shm->flags) & KEEPER_FLAG_IDLE) != 0;
}

static void show_open(struct keeper_shm *shm, const struct keeper_watchdog *watchdog) {
    set_flag(shm, KEEPER_FLAG_OPEN, watchdog->fd >= 0 && !is_idle(shm));
}

static int64_t now_of(clockid_t clock) {
    struct timespec t;
    return clock_gettime(clock, &t) == 0 ? t.tv_sec * QF_NS_PER_S + t.tv_nsec : 0;
}

/* Was the host suspended since the last look? RAW stands still meanwhile, and an expiry that others have waited for
 * would still lie ahead. These two clocks are slewed alike and differ by the suspended time alone. A pause between two
 * of the reads is none: it makes `most` larger and `least` smaller, never the other way round. */
static bool was_suspended(void) {
    static int64_t before = INT64_MAX; /* at the first look nothing is known */
    int64_t first = now_of(CLOCK_MONOTONIC);
    int64_t boot = now_of(CLOCK_BOOTTIME);
    int64_t least = boot - now_of(CLOCK_MONOTONIC);
    int64_t most = boot - first;
    bool suspended = least > before && least - before > SUSPENDED_NS;
    before = most;
    return suspended;
}

/* By the timeout in the page, which is the one that the peers are told. */
static int64_t feed_end(struct keeper_shm *shm, int64_t expiry) {
    return keeper_feed_end(expiry, atomic_load(&shm->lead_ns),
                           (int64_t)atomic_load(&shm->wd_timeout_ms) * QF_NS_PER_MS);
}

static enum keeper_decision decide(struct keeper_shm *shm, uint64_t *incarnation) {
    /* The order of the three reads matters. The clock first: a pause after it is a pause between check and feed,
     * which the takeover time covers. Read last, it would turn the same pause into a latch although
     * the agent had renewed meanwhile. The incarnation before the expiry: the agent stores a new incarnation's expiry
     * BEFORE its counter, so whoever sees the new counter sees no expiry that belongs to the old one. */
    int64_t now = raw_now();
    *incarnation = atomic_load_explicit(&shm->incarnation, memory_order_acquire);
    int64_t expiry = atomic_load_explicit(&shm->expiry_ns, memory_order_acquire);
    uint64_t latched = atomic_load_explicit(&shm->latched, memory_order_relaxed); /* our own word */
    bool zero = (atomic_load_explicit(&shm->flags, memory_order_relaxed) & KEEPER_FLAG_ZERO_LATCHED) != 0;
    if (was_suspended() && expiry != KEEPER_NO_EXPIRY)
        expiry = now; /* whoever stayed awake has seen it pass */
    return keeper_decide(now, feed_end(shm, expiry), expiry, *incarnation, latched, zero);
}

static void latch(struct keeper_shm *shm, uint64_t incarnation) {
    /* The time before the counter: whoever sees the latch finds its time already there. */
    atomic_store_explicit(&shm->latched_at_ns, raw_now(), memory_order_release);
    if (incarnation == 0)
        set_flag(shm, KEEPER_FLAG_ZERO_LATCHED, true);
    else
        atomic_store_explicit(&shm->latched, incarnation, memory_order_release);
}

bool keeper_may_open(struct keeper_shm *shm) {
    uint64_t incarnation = 0;
    enum keeper_decision decision = decide(shm, &incarnation);
    if (decision == KEEPER_LATCH)
        latch(shm, incarnation);
    return decision == KEEPER_FEED;
}

/* The feed follows its check without a second look: a pause in between lets one feed through, late by the length of
 * the pause. No check can close that, only shorten it; T_takeover allows one T_wd for it. The next tick checks
 * again, so it stays at one. */
static void feed(struct keeper_shm *shm, struct keeper_watchdog *watchdog) {
    bool fed = keeper_watchdog_feed(watchdog);
    show_open(shm, watchdog);
    if (!fed)
        return;
    atomic_store_explicit(&shm->last_feed_ns, raw_now(), memory_order_release);
    atomic_store_explicit(&shm->feeds, atomic_load_explicit(&shm->feeds, memory_order_relaxed) + 1,
                          memory_order_release);
}

static bool may_idle(struct keeper_shm *shm) {
    return atomic_load(&shm->idle_request) == 1 && atomic_load(&shm->expiry_ns) == KEEPER_NO_EXPIRY &&
           raw_now() >= atomic_load(&shm->tested_until_ns);
}

/* Both sides store first and look second, as for the orderly stop: an agent that has withdrawn its request and then
 * finds the OPEN flag has a watchdog that runs. One store exchanges the flags, so the agent always finds one. */
static void idle_or_wake(struct keeper_shm *shm, struct keeper_watchdog *watchdog, bool is_allowed) {
    uint64_t flags = atomic_load(&shm->flags);
    uint64_t exchanged = flags ^ (KEEPER_FLAG_OPEN | KEEPER_FLAG_IDLE);
    bool idles = is_allowed && may_idle(shm);
    if (idles && (flags & KEEPER_FLAG_OPEN) != 0) {
        atomic_store(&shm->flags, exchanged);
        if (may_idle(shm))
            keeper_watchdog_idle(watchdog);
        else
            atomic_store(&shm->flags, flags);
    } else if (!idles && is_idle(shm) && keeper_watchdog_wake(watchdog)) {
        atomic_store(&shm->flags, exchanged);
    }
}

/* Orderly stop. Race closed here: the agent arms (stores an expiry) while we are about to disarm. Both sides store
 * first and look second, sequentially consistent: we take the OPEN flag down and then read the expiry, the agent
 * stores the expiry and then reads the OPEN flag. At least one of the two sees the other; never do we leave while
 * the agent believes that it is guarded. */
static bool stop(struct keeper_shm *shm, struct keeper_watchdog *watchdog, bool latched) {
    if (atomic_load(&shm->stop_request) != 1 || atomic_load(&shm->expiry_ns) != KEEPER_NO_EXPIRY)
        return false;
    /* A driver that never disarms would reset a healthy host for our politeness. */
    if (watchdog->nowayout)
        return false;
    /* After a latch the reset is owed: an expiry set back to "none" and a stop must not buy it off. */
    if (latched && watchdog->kind != KEEPER_KIND_NONE)
        return false;
    set_flag(shm, KEEPER_FLAG_OPEN, false);
    atomic_thread_fence(memory_order_seq_cst);
    if (atomic_load(&shm->expiry_ns) == KEEPER_NO_EXPIRY && keeper_watchdog_disarm(watchdog)) {
        atomic_store(&shm->keeper_pid, 0);
        return true;
    }
    show_open(shm, watchdog);
    return false;
}

/* The longest time between two ticks: what pressure on the host does to the feeding, for people. A hand-over is a gap
 * like any other. */
static void note_tick(struct keeper_shm *shm) {
    int64_t now = raw_now();
    int64_t last = atomic_load_explicit(&shm->tick_ns, memory_order_relaxed);
    if (last != 0 && now - last > atomic_load_explicit(&shm->worst_gap_ns, memory_order_relaxed))
        atomic_store_explicit(&shm->worst_gap_ns, now - last, memory_order_relaxed);
    atomic_store_explicit(&shm->tick_ns, now, memory_order_release);
}

bool keeper_tick(struct keeper_shm *shm, struct keeper_watchdog *watchdog, bool hands_over) {
    uint64_t incarnation = 0;
    enum keeper_decision decision = decide(shm, &incarnation);
    if (decision == KEEPER_FEED)
        feed(shm, watchdog);
    else if (decision == KEEPER_LATCH)
        latch(shm, incarnation);
    idle_or_wake(shm, watchdog, decision == KEEPER_FEED && !hands_over);
    note_tick(shm);
    return stop(shm, watchdog, decision != KEEPER_FEED);
}

/* Around the end of the feeding the keeper ticks fast: the time for stopping the VMs is the watchdog's countdown, and
 * a late last feed or a slow look at the lifted expiry would shorten it. */
static struct timespec next_period(struct keeper_shm *shm, const struct keeper_watchdog *watchdog) {
    int64_t ns = keeper_period_ns(watchdog->timeout_ms);
    int64_t now = raw_now();
    int64_t expiry = atomic_load(&shm->expiry_ns);
    if (now < expiry && now + ns >= feed_end(shm, expiry) && ns > COUNTDOWN_PERIOD_NS)
        ns = COUNTDOWN_PERIOD_NS;
    return (struct timespec){.tv_sec = ns / QF_NS_PER_S, .tv_nsec = ns % QF_NS_PER_S};
}

void keeper_loop(const struct keeper_page *page, struct keeper_watchdog *watchdog, struct keeper_door *door) {
    while (!keeper_tick(page->shm, watchdog, door->guest >= 0)) {
        /* Behind the tick: the successor's first one comes a period later at most. */
        if (keeper_door_look(door, page, watchdog))
            return;
        const struct timespec period = next_period(page->shm, watchdog);
        /* An interrupted sleep makes the next tick early, which is harmless; hence no look at the result. */
        (void)clock_nanosleep(CLOCK_MONOTONIC, 0, &period, NULL);
    }
    keeper_door_close(door);
}
