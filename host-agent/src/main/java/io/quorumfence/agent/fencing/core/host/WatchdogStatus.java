package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.LocalObservation.WatchdogReported;
import java.util.Optional;

/** What the keeper last reported of its watchdog, which decides what reset this host may promise its peers. */
public final class WatchdogStatus {
    private final AgentContext context;

    private WatchdogReported reported = WatchdogReported.NOTHING;
    private boolean fed;
    private long timeoutNs;
    private long lateNs;
    private boolean leads;
    private Optional<Long> idleNumber = Optional.empty();
    private Optional<Long> leastNs = Optional.empty();

    public WatchdogStatus(AgentContext context) {
        this.context = context;
    }

    public WatchdogReported reported() {
        return reported;
    }

    /** Whether the keeper feeds a watchdog that runs. */
    public boolean isFed() {
        return fed && idleNumber.isEmpty();
    }

    /** Whether the keeper has the watchdog, which may idle. */
    public boolean isHeld() {
        return fed;
    }

    /** That of the last report; 0 if the watchdog ran. */
    public long idleNumber() {
        return idleNumber.orElse(0L);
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

    /** The timeout to which the keeper lowers the device's as the lease ages, if peers may count on that. */
    public Optional<Long> leastNs() {
        return leastNs.filter(any -> leads && lateNs == 0);
    }

    public void keeperSeen(LocalObservation.KeeperSeen seen) {
        fed = seen.feeding();
        timeoutNs = seen.watchdogNs();
        lateNs = seen.lateNs().orElse(0L);
        leads = seen.leads();
        idleNumber = seen.idleNumber();
        leastNs = seen.leastNs();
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
