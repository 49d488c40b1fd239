package io.quorumfence.coordinator.reboot.core;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * What the operator has asked for. Each host of the round stores a copy, and the highest revision counts. Immutable.
 *
 * @param begun the time of its start, which also identifies it
 * @param hosts none once it is cancelled
 * @param command empty for none
 * @param stopped names or UUIDs of VMs that may shut down with their host if they cannot move
 * @param ignored alert codes, hosts and VMs whose trouble does not halt it
 */
public record RebootRound(
        String begun, long revision, List<String> hosts, String command, List<String> stopped, List<String> ignored) {

    /** The reason of its drains. A drain with another reason is an operator's, and stays. */
    public static final String WHY = "qf cell reboot";

    public RebootRound {
        hosts = List.copyOf(hosts);
        stopped = List.copyOf(stopped);
        ignored = List.copyOf(ignored);
    }

    public boolean mayStop(String uuid, String name) {
        return stopped.contains(uuid) || stopped.contains(name);
    }

    /**
     * The hosts that are left: first one that has begun, and last the one that runs the command. None if no host shows
     * that the round is open, because a host that was reinstalled or is off says nothing about it.
     *
     * @param stages of the hosts that have stored this round
     */
    public List<String> remaining(Map<String, RebootStage> stages, RebootView cell, String self) {
        List<String> left = hosts.stream()
                .filter(host -> cell.host(host).isPresent() && stages.get(host) != RebootStage.DONE)
                .sorted(Comparator.<String, Boolean>comparing(host -> !cell.isDrainedForReboot(host))
                        .thenComparing(host -> stages.getOrDefault(host, RebootStage.DUE) == RebootStage.DUE)
                        .thenComparing(self::equals))
                .toList();
        return left.stream().anyMatch(host -> stages.containsKey(host) || cell.isDrainedForReboot(host))
                ? left
                : List.of();
    }
}
