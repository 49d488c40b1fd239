/* The keeper's rule, as a function of what one tick has read. Pure: no clock, no memory of its own.
 * Countdown.tla is its model, and TakeoverTime.java computes from the same limits what the peers wait for. */
#ifndef QF_KEEPER_RULE_H
#define QF_KEEPER_RULE_H

#include <stdbool.h>
#include <stdint.h>

#define KEEPER_STEP_NS INT64_C(1000000000) /* devices count in seconds */

enum keeper_decision { KEEPER_FEED, KEEPER_HOLD, KEEPER_LATCH, KEEPER_SILENT };

/* Spans in nanoseconds. Those that are called `to_` count from now. */
struct keeper_view {
    int64_t to_expiry;
    int64_t lead;     /* with the full timeout, the feeding would end this long before the expiry */
    int64_t fresh;    /* this long before the expiry, the lease is one beat old */
    int64_t full;     /* the device's usual timeout */
    int64_t least;    /* the shortest to which it is lowered; `full` if it is not */
    int64_t to_reset; /* of the running countdown, at most */
};

static inline int64_t keeper_later(int64_t one, int64_t other) {
    return one > other ? one : other;
}

/* Until the reset that no accident has put off. The lead counts for one timeout at most, so that the watchdog does not
 * fire before the expiry. */
static inline int64_t keeper_to_ordinary_reset(const struct keeper_view *view) {
    return view->to_expiry + keeper_later(0, view->full - keeper_later(0, view->lead));
}

/* The longest timeout with which the device may be fed now; 0 if there is none.
 *
 * Two accidents put a reset off. The keeper may pause after this check, and feed as late as the running countdown
 * allows. And Linux feeds when the last process that holds the device is killed. Each costs at most the timeout of
 * this feed, so the timeout falls as the lease ages. A fresh lease always gets the full one. */
static inline int64_t keeper_allowed(const struct keeper_view *view) {
    int64_t ordinary = keeper_to_ordinary_reset(view);
    int64_t fresh = view->to_expiry - view->fresh;
    int64_t once = keeper_later(ordinary + view->least, fresh + 2 * view->full);
    int64_t ever = keeper_later(ordinary + 2 * view->least, fresh + 3 * view->full);
    int64_t running = keeper_later(0, view->to_reset);
    for (int64_t timeout = view->full; timeout >= view->least; timeout -= KEEPER_STEP_NS)
        if (timeout < ordinary && running + timeout <= once && 2 * timeout <= once && running + 2 * timeout <= ever)
            return timeout;
    return 0;
}

/* While no feed is allowed the watchdog counts down, and a renewal before the expiry still brings the feeding back.
 *
 * An expired lease never revives: once latched, no expiry however late brings the feeding back for this incarnation
 * or an earlier one; only a higher counter does. Counter 0 (no incarnation named yet) has a latch of its own, since
 * "latched 0" means "none". */
static inline enum keeper_decision keeper_decide(int64_t to_expiry, bool may_feed, uint64_t incarnation,
                                                 uint64_t latched, bool zero_latched) {
    if (incarnation == 0 ? zero_latched || latched > 0 : incarnation <= latched)
        return KEEPER_SILENT;
    return to_expiry <= 0 ? KEEPER_LATCH : may_feed ? KEEPER_FEED : KEEPER_HOLD;
}

#endif
