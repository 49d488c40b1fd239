package io.quorumfence.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings by which the agent decides when a silent storage is an alert, and when it stops the VMs on it.
 *
 * @param warnAfter silence after which it is an alert; empty for the cell's own pace
 * @param lostAfter how long a disk there may fail before its VM is stopped (decision 0130); empty for never
 * @param maintenance nothing is told of it and nothing done
 * @param vmDisks files, devices or directories beside its mount that lie on the same storage
 */
public record StorageCare(
        Optional<Duration> warnAfter, Optional<Duration> lostAfter, boolean maintenance, List<String> vmDisks) {
    /** Longer than the stalls that storages get over by themselves. */
    public static final Duration LOST_AFTER = Duration.ofMinutes(3);

    /** Its silence is an alert and costs no VM anything. */
    public static final StorageCare PLAIN = new StorageCare(Optional.empty(), Optional.empty(), false, List.of());

    public StorageCare {
        vmDisks = List.copyOf(vmDisks);
    }
}
