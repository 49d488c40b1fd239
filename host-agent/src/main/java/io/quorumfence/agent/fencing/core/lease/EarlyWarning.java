package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import java.util.List;

/**
 * Says long before a lease ends that it is going to: at half and at three quarters of the way, with what will happen at
 * its end and when. Decides nothing.
 */
final class EarlyWarning {
    static final int HALF = 50;
    static final int THREE_QUARTERS = 75;

    private EarlyWarning() {}

    static void check(LeaseState s, long nowNs, Out out) {
        int level = level(s, nowNs);
        if (level > s.leaseWarned) {
            out.event(new JournalEvent.LeaseWarned(
                    s.self(),
                    s.local.requireIncarnation().counter(),
                    level,
                    remainingMs(s, nowNs),
                    then(s),
                    planes(s, nowNs)));
        } else if (level < s.leaseWarned && s.leaseLives(nowNs)) {
            if (level > 0) {
                return; // it may come and go around a mark; only safety ends a warning
            }
            out.event(new JournalEvent.LeaseSafeAgain(
                    s.self(), s.local.requireIncarnation().counter(), s.leaseWarned));
        }
        s.leaseWarned = level;
    }

    /** The highest mark that was passed: 0, 50 or 75 percent of the way to the lease's end. */
    static int level(LeaseState s, long nowNs) {
        if (!s.leaseLives(nowNs)) {
            return 0; // its end is told as what it is
        }
        long used = s.selfNs() - (s.leaseEndNs() - nowNs);
        if (4 * used >= 3 * s.selfNs()) {
            return THREE_QUARTERS;
        }
        return 2 * used >= s.selfNs() ? HALF : 0;
    }

    static long remainingMs(LeaseState s, long nowNs) {
        return Math.max(0, (s.leaseEndNs() - nowNs) / Timing.MILLI);
    }

    /** What happens at the end, in words. */
    static String then(LeaseState s) {
        // What was promised is done, whatever is in force by now.
        SelfFenceAction acts = s.arming.bounded() ? s.config.action() : s.policy.inForce();
        String action = acts.word();
        String vms = s.inventory.vms().size() + " protected VM"
                + (s.inventory.vms().size() == 1 ? "" : "s") + (s.inventory.isComplete() ? "" : " or more");
        if (acts.isEnforceable() && s.config.freezes() && s.freeze.hindrance(s).isEmpty()) {
            return "selfFence.action " + s.config.wordOf(acts) + " pauses " + vms;
        }
        return acts.isEnforceable()
                ? "selfFence.action " + action + " stops " + vms
                : "selfFence.action " + action + " leaves " + vms + " running";
    }

    /** When the lease was last renewed, and what each storage is doing: what to look at. */
    static String planes(LeaseState s, long nowNs) {
        StringBuilder text = new StringBuilder("last renewed by storage ").append(age(s.renewals.storageNs, nowNs));
        text.append(", by network ").append(age(s.renewals.networkNs, nowNs));
        for (WorkerState worker : s.workers.all()) {
            text.append("; ").append(worker.id()).append(" answered ").append(age(worker.okEndNs(), nowNs));
            if (worker.isBusy()) {
                text.append(", pending for ")
                        .append((nowNs - worker.opStartedNs()) / Timing.MILLI)
                        .append(" ms");
            } else {
                text.append(", took ").append(worker.latencyNs() / Timing.MILLI).append(" ms");
            }
        }
        return text.toString();
    }

    private static String age(long sinceNs, long nowNs) {
        return sinceNs <= Timing.NEVER / 2 ? "never" : (nowNs - sinceNs) / Timing.MILLI + " ms ago";
    }

    static void alert(LeaseState s, long nowNs, List<StandingAlert> alerts) {
        int warned = level(s, nowNs);
        if (warned > 0) {
            alerts.add(new StandingAlert(
                    warned == HALF ? AlertCode.LEASE_HALF_USED : AlertCode.LEASE_NEARLY_USED,
                    s.self(),
                    s.self() + " has not renewed its lease for " + warned
                            + " % of the lease time. Unless a majority of the storages or of the hosts answers "
                            + "within another " + (100 - warned) * (s.selfNs() / Timing.MILLI) / 100 + " ms, " + then(s)
                            + "."));
        }
    }
}
