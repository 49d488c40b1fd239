#include "helper_run.h"

#include <time.h>

#include "helper_blows.h"
#include "helper_drbd.h"
#include "helper_found.h"
#include "helper_incarnation.h"
#include "helper_late.h"
#include "helper_list.h"
#include "helper_proc.h"
#include "helper_sockets.h"
#include "helper_spawn.h"
#include "helper_targets.h"
#include "helper_verdict.h"
#include "rawclock.h"

#define VIRSH_NS (1 * QF_NS_PER_S)
#define DEATH_NS (2 * QF_NS_PER_S)
#define SETTLE_NS (150 * QF_NS_PER_MS)

#define CLOSING_NS (300 * QF_NS_PER_MS) /* for the last listings, after the wait for the deaths */

static struct listing listings[2];
static struct targets targets;

static int64_t earlier(int64_t a, int64_t b) { return a < b ? a : b; }

static bool give_up(struct fence_report *report, const char *reason) {
    report_end(report, VERDICT_AMBIGUOUS, reason);
    return false;
}

/* Twice: before anything is done, and again after each listing, right before its processes are killed. The second
 * look closes the race with an incarnation that joined while we were paused: whatever was listed before the look is
 * at most as new as the incarnation that we then saw, and what is killed is held by descriptor since the listing. */
static bool same_incarnation(const struct fence_plan *plan, struct fence_report *report) {
    switch (incarnation_check(plan->run, &plan->request, report)) {
    case INCARNATION_SAME: break;
    case INCARNATION_OTHER: return give_up(report, "incarnation");
    default: return give_up(report, "no-incarnation");
    }
    /* At both looks, too: a claim may be taken back while we are paused. */
    if (plan->self)
        return true;
    switch (token_spent(plan->run, plan->request.token)) {
    case SPENT_NO: return true;
    case SPENT_YES: return give_up(report, "spent");
    default: return give_up(report, "spent-unknown");
    }
}

/* A crashed agent that its supervisor has just restarted beats within a second: the sibling that suspects this host
 * sees it then, or asks again. Without this look a restart on a busy host costs the VMs their lives. So does an agent
 * that stands still within its lease (decision 0090), or whose successor takes as long as that (0181), and that is no
 * reason to end anything. */
static bool is_silent_for_good(const struct fence_plan *plan, struct fence_report *report) {
    if (plan->self)
        return true;
    if (agent_is_starting(plan->run))
        return give_up(report, "agent-starting");
    if (!agent_stands_still(plan->run))
        return true;
    return give_up(report, agent_is_there(plan->run) ? "agent-paused" : "agent-down");
}

static bool may_begin(const struct fence_plan *plan, struct fence_report *report) {
    for (unsigned i = 0; i < plan->request.count; i++)
        if (report_vm(report, plan->request.vms[i]) == NULL)
            return give_up(report, "too-many");
    if (!same_incarnation(plan, report) || !is_silent_for_good(plan, report))
        return false;
    /* The barrier before the first listing: what gets past it started before, and is there to be listed. */
    if (plan->request.token > 0 && !barrier_raise(plan->run, plan->request.token))
        return give_up(report, "barrier");
    if (proc_usable() != NULL)
        return give_up(report, "proc");
    found_recall(plan->run, &plan->request);
    return true;
}

/* Not for long, because libvirt's daemon may hang, and SIGKILL needs no libvirt. */
static void ask_libvirt(const struct fence_plan *plan) {
    static const char *victims[LISTING_MAX];
    const struct command destroy = {plan->virsh, {"virsh", "-c", plan->uri, "destroy"}, -1};
    for (unsigned i = 0; i < targets.count; i++)
        victims[i] = targets.items[i].identity.uuid;
    spawn_each(&destroy, victims, targets.count, earlier(raw_now() + VIRSH_NS, plan->deadline_ns));
}

/* DRBD may notice only during this wait that it has lost its peers, so it is asked again and again. */
static void await_deaths(const struct fence_plan *plan, int64_t until) {
    bool ended = false;
    do {
        ended = targets_await(&targets, earlier(raw_now() + SETTLE_NS, until));
        drbd_fail_requests(plan->run, &plan->request, plan->deadline_ns - CLOSING_NS);
    } while (!ended && raw_now() < until);
}

/* One look and one blow. False: the run is over, and the report says why. */
static bool strike(const struct fence_plan *plan, bool first, int64_t *until, struct fence_report *report) {
    static struct listing listing;
    const unsigned known = targets.count;
    if (!listing_read(&plan->request, false, &listing) || !targets_add(&targets, &listing))
        return give_up(report, "proc");
    if (!same_incarnation(plan, report))
        return false;
    found_keep(plan->run, &plan->request, &targets); /* before the blow: from then on nobody finds them */
    if (first && !is_silent_for_good(plan, report))
        return false;
    /* virsh destroy is a blow as well. */
    if (!late_watch(plan->run, &targets, known))
        return give_up(report, "late-unknown");
    sockets_discard(&targets, known);
    drbd_note(plan->run, &targets, known);
    for (unsigned i = known; i < targets.count; i++)
        blows_mark(plan->run, targets.items[i].identity.uuid, targets.items[i].identity.pid);
    if (targets.count > known)
        blows_add(plan->run);
    if (first) {
        if (!plan->only) /* there is no libvirt behind such VMs, and this machine's own has others */
            ask_libvirt(plan);
        *until = earlier(raw_now() + DEATH_NS, plan->deadline_ns - CLOSING_NS);
    }
    /* Whoever asked has stopped waiting by now: a helper that was frozen and wakes an hour later kills nobody. */
    if (raw_now() >= plan->deadline_ns)
        return give_up(report, "timeout");
    targets_kill(&targets);
    await_deaths(plan, *until);
    return true;
}

/* What is gone is looked for on and on while its last writes may be on their way. */
static bool is_over(const struct fence_plan *plan, unsigned clean, int64_t until) {
    if (clean < 2)
        return raw_now() >= until;
    return !late_left(plan->run, &plan->request) || raw_now() >= plan->deadline_ns - CLOSING_NS;
}

static void settle(void) {
    const struct timespec pause = {.tv_sec = 0, .tv_nsec = SETTLE_NS};
    (void)nanosleep(&pause, NULL); /* an early end is as good */
}

void fence_run(const struct fence_plan *plan, struct fence_report *report) {
    struct listing *last = &listings[0];
    struct listing *before = &listings[1];
    int64_t until = plan->deadline_ns;
    unsigned clean = 0;
    int64_t blows = 0; /* of all helpers, before the first of the clean listings */
    unsigned fresh = 0; /* where the targets of the last blow begin */
    if (!may_begin(plan, report))
        return;
    for (unsigned round = 0;; round++) {
        struct listing *swap = before;
        before = last;
        last = swap;
        fresh = targets.count;
        if (!strike(plan, round == 0, &until, report))
            return;
        /* What had to be killed after a clean listing was started in between: somebody restarts it, as quickly as it
         * ends, and each listing right behind a blow is clean. */
        if (targets.count > fresh)
            clean = 0;
        if (clean == 0)
            blows = blows_read(plan->run);
        if (!listing_read(&plan->request, true, last)) {
            report_end(report, VERDICT_AMBIGUOUS, "proc");
            return;
        }
        /* /proc is not read in one piece: a process that forks while it is read can be behind the reader with its old
         * pid and before it with its new one. Two clean listings in a row, some time apart and with nobody's blow
         * between them, or it is not proven. */
        clean = verdict_is_clean(&targets, last) && blows_read(plan->run) == blows ? clean + 1 : 0;
        if (round > 0 && is_over(plan, clean, until))
            break;
        settle();
    }
    verdict_reach(&targets, clean >= 2 ? targets.count : fresh, clean >= 2, last, before, report);
    late_judge(plan->run, &plan->request, report);
}
