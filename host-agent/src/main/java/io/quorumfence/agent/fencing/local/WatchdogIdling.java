package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.fencing.core.CoreView;
import java.util.Optional;

/**
 * Asks the keeper to let the watchdog idle while the core needs none. The core must have stopped counting on the
 * watchdog before that (rule 4). So the reports from then on carry a number, and the keeper is asked only once the core
 * has taken one of them. The thread that reads the keeper uses it.
 */
public final class WatchdogIdling {

    /** For a watchdog that has not woken yet. */
    private static final long UNWANTED = -1;

    private long last;
    private boolean isWanted;

    /** What the keeper's page shall ask for. Store that before reading the page. */
    public boolean requests(CoreView view) {
        boolean wasWanted = isWanted;
        isWanted = view.needsNoWatchdog();
        last += isWanted && !wasWanted ? 1 : 0;
        return isWanted && view.own().idleNumber() == last;
    }

    /** For the report that follows {@link #requests}. */
    public Optional<Long> number(boolean isIdle) {
        return isWanted ? Optional.of(last) : Optional.of(UNWANTED).filter(any -> isIdle);
    }
}
