package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.model.HostId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Some devices take one session at a time. So routine checks take turns at each address, and give way to every other
 * call, which never waits for them. Any thread.
 */
final class DeviceTurns {
    private final Map<HostId, Set<Object>> addresses = new HashMap<>();
    private final Map<HostId, PowerCheck> checks = new HashMap<>();
    private final Map<HostId, Long> reservedUntilNs = new HashMap<>();

    DeviceTurns(PowerSpec spec) {
        spec.levels()
                .forEach((host, levels) -> addresses.put(
                        host,
                        levels.stream()
                                .flatMap(List::stream)
                                .map(PowerDevice::address)
                                .collect(Collectors.toSet())));
    }

    /** Whether the check may begin now. If so, {@link #end} must follow. */
    synchronized boolean begin(HostId host, PowerCheck check, long nowNs) {
        reservedUntilNs.values().removeIf(untilNs -> untilNs <= nowNs);
        if (checks.keySet().stream().anyMatch(other -> share(host, other))
                || reservedUntilNs.keySet().stream().anyMatch(other -> share(host, other))) {
            return false;
        }
        checks.put(host, check);
        return true;
    }

    synchronized void end(HostId host) {
        checks.remove(host);
    }

    /** Cancels the checks at this host's addresses, and admits none until then. */
    synchronized void reserve(HostId host, long untilNs) {
        reservedUntilNs.merge(host, untilNs, Math::max);
        checks.forEach((other, check) -> {
            if (share(host, other)) {
                check.cancel();
            }
        });
    }

    /** Ends that reservation early, unless a longer one has replaced it. */
    synchronized void release(HostId host, long untilNs) {
        reservedUntilNs.remove(host, untilNs);
    }

    private boolean share(HostId one, HostId other) {
        return !Collections.disjoint(addresses.getOrDefault(one, Set.of()), addresses.getOrDefault(other, Set.of()));
    }
}
