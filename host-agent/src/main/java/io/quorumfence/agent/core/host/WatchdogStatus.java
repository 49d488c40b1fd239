package io.quorumfence.agent.core.host;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.WatchdogReported;

/** What the keeper last reported of itself and of its watchdog device. */
public final class WatchdogStatus {
    private final AgentContext context;

    private WatchdogReported reported = WatchdogReported.NOTHING;
    private boolean fed;
    private long timeoutNs;
    private long lateNs;
    private boolean leads;

    public WatchdogStatus(AgentContext context) {
        this.context = context;
    }

    public WatchdogStatus copy(AgentContext context) {
        WatchdogStatus twin = new WatchdogStatus(context);
        twin.reported = reported;
        twin.fed = fed;
        twin.timeoutNs = timeoutNs;
        twin.lateNs = lateNs;
        twin.leads = leads;
        return twin;
    }

    public WatchdogReported reported() {
        return reported;
    }

    /** Whether the keeper feeds the watchdog. */
    public boolean isFed() {
        return fed;
    }

    public long timeoutNs() {
        return timeoutNs;
    }

    /** The longest time from a feed to the reset. Some devices take longer than their timeout. */
    public long resetNs() {
        return timeoutNs + lateNs;
    }

    /** Whether the keeper stops feeding before the expiry. */
    public boolean leads() {
        return leads;
    }

    public void keeperSeen(LocalObservation.KeeperSeen seen) {
        fed = seen.feeding();
        timeoutNs = seen.watchdogNs();
        lateNs = seen.lateNs().orElse(0L);
        leads = seen.leads();
    }

    public void report(WatchdogReported now, Out out) {
        if (!now.trouble().isEmpty() && !now.trouble().equals(reported.trouble())) {
            out.event(new JournalEvent.WatchdogMissing(context.self(), now.trouble()));
        }
        if (!now.identity().isEmpty() && !now.identity().equals(reported.identity())) {
            out.event(new JournalEvent.WatchdogFound(
                    context.self(), now.identity(), now.askedMs(), now.nowayout(), now.lastResetByWatchdog()));
        }
        reported = now;
    }
}
