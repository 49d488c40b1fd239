#include "keeper_loop.h"

#include <time.h>
#include <unistd.h>

#include "keeper_rule.h"
#include "keeper_spare.h"
#include "keeper_timeout.h"
#include "rawclock.h"

#define SUSPENDED_NS QF_NS_PER_S /* no suspend is shorter, and the takeover time has a margin */
#define COUNTDOWN_PERIOD_NS (10 * QF_NS_PER_MS)
#define FAR_NS (INT64_MAX / 8) /* sums of a few such spans do not overflow */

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

/* The spare was started before a suspend that we have dealt with, and would take it for a new one. */
static bool is_spare_stale;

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
    is_spare_stale |= suspended;
    return suspended;
}

static bool lowers(struct keeper_shm *shm) {
    return (atomic_load(&shm->flags) & KEEPER_FLAG_LOWERS) != 0;
}

static int64_t ns_of(uint64_t ms) {
    return (int64_t)ms * QF_NS_PER_MS;
}

static int64_t within_reach(int64_t span) {
    return span < 0 ? 0 : span > FAR_NS ? FAR_NS : span;
}

/* By the timeouts in the page, which are those that the peers are told. */
static struct keeper_view view_of(struct keeper_shm *shm, int64_t expiry, int64_t reset, int64_t now) {
    int64_t full = ns_of(atomic_load(&shm->wd_timeout_ms));
    int64_t least = lowers(shm) ? ns_of(atomic_load(&shm->least_ms)) : full;
    return (struct keeper_view){.to_expiry = within_reach(within_reach(expiry) - now),
                                .lead = within_reach(atomic_load(&shm->lead_ns)),
                                .fresh = within_reach(atomic_load(&shm->fresh_ns)),
                                .full = full,
                                .least = least < full ? least : full,
                                .to_reset = reset - now};
}

static void latch(struct keeper_shm *shm, uint64_t incarnation) {
    /* The time before the counter: whoever sees the latch finds its time already there. */
    atomic_store_explicit(&shm->latched_at_ns, raw_now(), memory_order_release);
    if (incarnation == 0)
        set_flag(shm, KEEPER_FLAG_ZERO_LATCHED, true);
    else
        atomic_store_explicit(&shm->latched, incarnation, memory_order_release);
}

struct verdict {
    enum keeper_decision decision;
    uint64_t timeout_ms; /* of the feed */
    bool is_fresh;       /* the lease is at most one beat old, or there is no expiry */
};

/* Latches if that is due. `reset_ns` is the latest end of the running countdown. */
static struct verdict decide(struct keeper_shm *shm, int64_t reset_ns) {
    /* The order of the three reads matters. The clock first: a pause after it is a pause between check and feed,
     * which the takeover time covers. Read last, it would turn the same pause into a latch although
     * the agent had renewed meanwhile. The incarnation before the expiry: the agent stores a new incarnation's expiry
     * BEFORE its counter, so whoever sees the new counter sees no expiry that belongs to the old one. */
    int64_t now = raw_now();
    uint64_t incarnation = atomic_load_explicit(&shm->incarnation, memory_order_acquire);
    int64_t expiry = atomic_load_explicit(&shm->expiry_ns, memory_order_acquire);
    uint64_t latched = atomic_load_explicit(&shm->latched, memory_order_relaxed); /* our own word */
    bool zero = (atomic_load_explicit(&shm->flags, memory_order_relaxed) & KEEPER_FLAG_ZERO_LATCHED) != 0;
    if (was_suspended() && expiry != KEEPER_NO_EXPIRY)
        expiry = now; /* whoever stayed awake has seen it pass */
    struct keeper_view view = view_of(shm, expiry, reset_ns, now);
    int64_t timeout = keeper_allowed(&view);
    bool may_feed = timeout > 0 || view.full == 0; /* without a watchdog, the feed does nothing */
    enum keeper_decision decision = keeper_decide(view.to_expiry, may_feed, incarnation, latched, zero);
    if (decision == KEEPER_LATCH)
        latch(shm, incarnation);
    return (struct verdict){decision, (uint64_t)(timeout / QF_NS_PER_MS), view.to_expiry >= view.fresh};
}

static void sleep_ns(int64_t ns) {
    const struct timespec span = {.tv_sec = ns / QF_NS_PER_S, .tv_nsec = ns % QF_NS_PER_S};
    /* An interrupted sleep makes the next look early, which is harmless; hence no look at the result. */
    (void)clock_nanosleep(CLOCK_MONOTONIC, 0, &span, NULL);
}

/* The longest timeout that an earlier keeper can have left in the device. */
static uint64_t left_behind_ms(struct keeper_shm *shm) {
    return atomic_load(lowers(shm) ? &shm->device_ms : &shm->wd_timeout_ms);
}

bool keeper_may_open(struct keeper_shm *shm) {
    uint64_t device_ms = left_behind_ms(shm);
    int64_t reset_ns = raw_now() + ns_of(device_ms); /* the close has fed it */
    for (;; sleep_ns(COUNTDOWN_PERIOD_NS)) {
        struct verdict verdict = decide(shm, reset_ns);
        if (verdict.decision == KEEPER_LATCH || verdict.decision == KEEPER_SILENT)
            return false;
        if (verdict.decision == KEEPER_FEED && verdict.timeout_ms >= device_ms)
            return true;
    }
}

void keeper_inherit(struct keeper_shm *shm, struct keeper_watchdog *watchdog) {
    uint64_t device_ms = lowers(shm) ? left_behind_ms(shm) : watchdog->timeout_ms;
    if (lowers(shm)) {
        watchdog->least_ms = atomic_load(&shm->least_ms);
        watchdog->device_ms = 0; /* the page has only a bound, so the first feed sets the timeout */
    }
    watchdog->reset_ns = raw_now() + ns_of(device_ms);
}

/* The feed follows its check without a second look: a pause in between lets one feed through, late by the length of
 * the pause. No check can close that, only shorten it; keeper_allowed allows for it. The next tick checks again, so it
 * stays at one. */
static void feed(struct keeper_shm *shm, struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    if (timeout_ms > left_behind_ms(shm))
        atomic_store(&shm->device_ms, timeout_ms); /* first, for we may be killed at any moment */
    bool fed = keeper_watchdog_feed(watchdog, timeout_ms);
    int64_t now = raw_now();
    int64_t reset_ns = now + ns_of(timeout_ms);
    watchdog->reset_ns = fed ? reset_ns : keeper_later(reset_ns, watchdog->reset_ns); /* it may have got through */
    show_open(shm, watchdog);
    if (!fed)
        return;
    atomic_store(&shm->device_ms, timeout_ms);
    atomic_store_explicit(&shm->last_feed_ns, now, memory_order_release);
    atomic_store_explicit(&shm->feeds, atomic_load_explicit(&shm->feeds, memory_order_relaxed) + 1,
                          memory_order_release);
}

/* A lower timeout waits until it no longer shortens the countdown. The longer that runs, the longer a stall may be. */
static bool is_worth(const struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    return timeout_ms >= watchdog->device_ms || raw_now() + ns_of(timeout_ms) > watchdog->reset_ns;
}

/* Once for each device, when an agent has asked for it: sets each timeout from the full one down, until the driver
 * refuses one or reports another. Each of them feeds, so each has its own check. True: the device needs its full
 * timeout back at once. */
static bool tries_lower_timeouts(struct keeper_shm *shm, struct keeper_watchdog *watchdog) {
    if (watchdog->least_ms != 0 || atomic_load(&shm->fresh_ns) <= 0 || !keeper_timeout_is_settable(watchdog) ||
        (atomic_load(&shm->flags) & KEEPER_FLAG_OPEN) == 0 || !decide(shm, watchdog->reset_ns).is_fresh)
        return false;
    watchdog->least_ms = watchdog->timeout_ms;
    for (uint64_t tried_ms = watchdog->timeout_ms; tried_ms >= 1000; tried_ms -= 1000) {
        struct verdict verdict = decide(shm, watchdog->reset_ns);
        if (verdict.decision != KEEPER_FEED || verdict.timeout_ms != watchdog->timeout_ms)
            break;
        bool is_taken = keeper_timeout_set(watchdog, tried_ms) && keeper_timeout_counts_from(watchdog, tried_ms);
        watchdog->reset_ns = raw_now() + ns_of(watchdog->timeout_ms);
        if (!is_taken)
            break;
        watchdog->least_ms = tried_ms;
    }
    atomic_store(&shm->least_ms, watchdog->least_ms);
    atomic_store(&shm->device_ms, watchdog->timeout_ms);
    set_flag(shm, KEEPER_FLAG_LOWERS, watchdog->least_ms < watchdog->timeout_ms);
    return true;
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
        watchdog->reset_ns = raw_now() + ns_of(watchdog->timeout_ms);
        atomic_store(&shm->device_ms, watchdog->timeout_ms);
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

bool keeper_tick(struct keeper_shm *shm, struct keeper_watchdog *watchdog, bool is_shared) {
    struct verdict verdict = decide(shm, watchdog->reset_ns);
    if (verdict.decision == KEEPER_FEED && is_worth(watchdog, verdict.timeout_ms))
        feed(shm, watchdog, verdict.timeout_ms);
    idle_or_wake(shm, watchdog, verdict.decision == KEEPER_FEED && !is_shared);
    note_tick(shm);
    return stop(shm, watchdog, verdict.decision != KEEPER_FEED);
}

/* Around the end of the feeding the keeper ticks fast: the time for stopping the VMs is the watchdog's countdown, and
 * a late last feed or a slow look at the lifted expiry would shorten it. */
static int64_t next_period_ns(struct keeper_shm *shm, const struct keeper_watchdog *watchdog) {
    int64_t ns = keeper_period_ns(watchdog->timeout_ms);
    struct keeper_view view = view_of(shm, atomic_load(&shm->expiry_ns), watchdog->reset_ns, raw_now());
    bool is_near = view.to_expiry > 0 && keeper_to_ordinary_reset(&view) - view.least <= ns;
    return is_near && ns > COUNTDOWN_PERIOD_NS ? COUNTDOWN_PERIOD_NS : ns;
}

/* A spare has the keeper's memory as it was at its start, so there is none while the watchdog may idle. There is none
 * during a handover either: it would feed beside the successor if we were killed at the end of it.
 * True in a spare that has just become the keeper. */
static bool minds_spare(struct keeper_shm *shm, struct keeper_watchdog *watchdog, struct keeper_spare *spare,
                        bool hands_over) {
    if (!lowers(shm) || hands_over || is_idle(shm) || may_idle(shm) || is_spare_stale) {
        is_spare_stale = false;
        set_flag(shm, KEEPER_FLAG_SPARE, false);
        keeper_spare_dismiss(spare);
        return false;
    }
    bool is_heir = keeper_spare_keep(spare);
    if (is_heir) {
        keeper_inherit(shm, watchdog);
        atomic_store(&shm->keeper_pid, (uint64_t)getpid());
    }
    set_flag(shm, KEEPER_FLAG_SPARE, spare->pid != 0);
    return is_heir;
}

void keeper_loop(const struct keeper_page *page, struct keeper_watchdog *watchdog, struct keeper_door *door) {
    struct keeper_shm *shm = page->shm;
    struct keeper_spare spare = {0};
    while (!keeper_tick(shm, watchdog, door->guest >= 0 || spare.pid != 0)) {
        if (door->guest < 0 && tries_lower_timeouts(shm, watchdog))
            continue;
        /* Behind the tick: the successor's first one comes a period later at most. */
        if (keeper_door_look(door, page, watchdog))
            return;
        if (!minds_spare(shm, watchdog, &spare, door->guest >= 0))
            sleep_ns(next_period_ns(shm, watchdog));
    }
    keeper_spare_dismiss(&spare); /* the device stops at the last close */
    keeper_door_close(door);
}
