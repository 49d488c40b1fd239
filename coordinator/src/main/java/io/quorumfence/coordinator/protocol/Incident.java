package io.quorumfence.coordinator.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host that has failed or was shut down, and what became of its VMs. It lasts until the host is back and recovery
 * has no VM of it left to start.
 *
 * @param agoMs since the host was last seen; null if no agent and not this coordinator saw it go
 * @param headline such as "kvm1 failed 14 s ago. 19 VMs restart in about 11 s." or "kvm1 failed 2 min ago and is
 *     fenced. 14 VMs moved, 5 are down."
 * @param restartInMs about how long until its VMs can start elsewhere; null if it is fenced already, or if waiting
 *     would not fence it
 * @param vms the VMs that it had, by their present state
 * @param moved how many of them run on another host
 * @param nextStep what an operator should do about the host; empty if nothing
 * @param id the host and the incarnation that ended, such as kvm1-7
 * @param planned the host was shut down in order, had been emptied by a drain or for its removal, or is silent on hold
 * @param vmIds the UUIDs of the VMs that it had
 * @param downMs the longest time until one of them ran again; null if none does
 * @param title the host and what happened to it, such as "kvm1 failed" or "kvm1 reset itself for hanging disks"
 */
public record Incident(
        String host,
        @Nullable Long agoMs,
        String headline,
        @Nullable Long restartInMs,
        VmCounts vms,
        int moved,
        String nextStep,
        String id,
        boolean planned,
        List<String> vmIds,
        @Nullable Long downMs,
        String title) {}
