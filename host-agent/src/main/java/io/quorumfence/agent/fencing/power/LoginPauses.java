package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Failed logins can lock an account, and a fence agent reports them like any other error. So routine checks leave an
 * account alone after two errors in a row, for a time that doubles with each further one. No other call waits for
 * that, and every answer ends it. Any thread.
 */
final class LoginPauses {
    private static final Duration FIRST = Duration.ofMinutes(2);
    private static final Duration LONGEST = Duration.ofMinutes(15);
    /** Checks come once a minute, and must not miss their turn by a moment. */
    private static final Duration ROUND = Duration.ofMinutes(1);

    /** @param failed the devices that have had an error since the account last answered */
    private record Pause(Duration length, long sinceNs, Set<PowerDevice> failed) {}

    private final List<PowerDevice> devices;
    private final Map<Object, Pause> byAccount = new HashMap<>();

    LoginPauses(PowerSpec spec) {
        devices = spec.levels().keySet().stream()
                .flatMap(host -> spec.devicesOf(host).stream())
                .toList();
    }

    /** An error may be that of one outlet. So it takes two to hold the others back, and those are then asked first. */
    synchronized boolean holdsBack(PowerDevice device, long nowNs) {
        Pause pause = byAccount.get(device.account());
        if (pause == null || pause.length().isZero()) {
            return false;
        }
        long leftNs = pause.sinceNs() + pause.length().minus(ROUND.dividedBy(2)).toNanos() - nowNs;
        if (!pause.failed().contains(device)) {
            return pause.failed().size() > 1 && leftNs > 0;
        }
        boolean yields = devices.stream()
                .anyMatch(other -> other.account().equals(device.account())
                        && !pause.failed().contains(other));
        return leftNs + (yields ? ROUND.toNanos() : 0) > 0;
    }

    synchronized void failed(PowerDevice device, long nowNs) {
        Pause last = byAccount.get(device.account());
        Set<PowerDevice> failed = new HashSet<>(Set.of(device));
        Duration length = Duration.ZERO;
        if (last != null) {
            failed.addAll(last.failed());
            length = last.length().isZero()
                    ? FIRST
                    : Collections.min(List.of(last.length().multipliedBy(2), LONGEST));
        }
        byAccount.put(device.account(), new Pause(length, nowNs, failed));
    }

    synchronized void answered(PowerDevice device) {
        byAccount.remove(device.account());
    }
}
