package io.quorumfence.bench.peers;

import io.quorumfence.check.Downtime;
import io.quorumfence.check.Evidence;
import io.quorumfence.check.Judge;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one fault did to one setup. Times count from the fault.
 *
 * @param startSeconds until the victim's VM had a qemu process on another host; null if it never had
 * @param writeSeconds until all VMs wrote again; 0 if none paused for more than 3 s, null if one stayed down
 * @param healthyKilled VMs that were stopped although their host had not lost power
 * @param secondWriter whether a VM ran on two hosts at once
 * @param stallSeconds until the other hosts' VMs wrote again after a power loss; null if none paused for more than 3 s
 */
public record Trial(
        Setup setup,
        Fault fault,
        int run,
        @Nullable Double startSeconds,
        @Nullable Double writeSeconds,
        int healthyKilled,
        boolean secondWriter,
        @Nullable Double stallSeconds) {
    public Trial(
            Setup setup,
            Fault fault,
            int run,
            @Nullable Double startSeconds,
            @Nullable Double writeSeconds,
            int healthyKilled,
            boolean secondWriter) {
        this(setup, fault, run, startSeconds, writeSeconds, healthyKilled, secondWriter, null);
    }

    public Trial {
        Objects.requireNonNull(setup, "setup is missing");
        Objects.requireNonNull(fault, "fault is missing");
    }

    /** The hosts take turns, so that the victim is sometimes Pacemaker's designated controller and sometimes not. */
    static String victimOf(int run) {
        return "h" + ((run - 1) % HaSystem.HOME_OF_VM.size() + 1);
    }

    /** Judges a trial from the lab's observations alone, the same way for every system. */
    static Trial of(Setup setup, Fault fault, int run, Evidence seen, long faultNs, long endNs) {
        String victim = victimOf(run);
        long backNs = faultNs;
        long stallNs = faultNs;
        boolean stillDown = false;
        int killed = 0;
        for (Downtime vm : Downtime.of(seen.writes(), endNs)) {
            List<Downtime.Outage> outages = vm.outages().stream()
                    .filter(outage -> outage.untilNs() > faultNs)
                    .toList();
            boolean stopped = outages.stream().anyMatch(outage -> outage.end() != Downtime.End.RESUMED);
            boolean lostPower = fault.isPowerLoss() && victim.equals(HaSystem.HOME_OF_VM.get(vm.vm()));
            killed += stopped && !lostPower ? 1 : 0;
            if (fault.isPowerLoss() && !lostPower) {
                stallNs = outages.stream().mapToLong(Downtime.Outage::untilNs).reduce(stallNs, Math::max);
            }
            stillDown |= vm.isStillDown();
            backNs = outages.stream().mapToLong(Downtime.Outage::untilNs).reduce(backNs, Math::max);
        }
        Double start = seen.presences().stream()
                .filter(process -> victim.equals(HaSystem.HOME_OF_VM.get(process.vm())))
                .filter(process -> !process.host().equals(victim))
                .map(process -> seconds(process.fromNs() - faultNs))
                .min(Double::compare)
                .orElse(null);
        boolean twice = Objects.requireNonNull(Judge.judge(seen, -1).get("I1")).isViolated();
        return new Trial(
                setup,
                fault,
                run,
                start,
                stillDown ? null : seconds(backNs - faultNs),
                killed,
                twice,
                stallNs == faultNs ? null : seconds(stallNs - faultNs));
    }

    private static Double seconds(long ns) {
        return Math.round(ns / 1e7) / 100.0;
    }
}
