package io.quorumfence.agent.vm;

import io.quorumfence.model.VmId;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The settings and sources with which {@link HealthWatch} judges this host and its guests.
 *
 * @param command the site's health command; empty for none
 * @param timeout of one run of the command
 * @param hasDiskTrouble whether a VM's disks fail or stand still; must not block
 * @param anyDiskTrouble the same for any VM of this host
 */
public record HealthSpec(
        List<String> command, Duration timeout, Predicate<VmId> hasDiskTrouble, BooleanSupplier anyDiskTrouble) {
    public HealthSpec {
        command = List.copyOf(command);
    }
}
