package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Terms;
import java.util.Optional;

/**
 * When a silent host's watchdog has surely ended its VMs, which is when {@link TimeMethod} can prove them gone.
 *
 * @param possible whether waiting can prove anything
 * @param opensNs when it does, on this host's clock; meaningful only if possible
 * @param reason why not, or what is waited for
 */
record WatchdogDeadline(boolean possible, long opensNs, String reason, Optional<Terms> terms) {
    static WatchdogDeadline none(String reason, Optional<Terms> terms) {
        return new WatchdogDeadline(false, 0, reason, terms);
    }
}
