package io.quorumfence.sim.schedule;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Long outages of agents, and cells without stand-ins. Drawn aside: the schedule stays as it is. */
public final class StandInDraw {
    private static final int ONE_IN = 8;
    private static final long SALT = 0x57A9D;

    private StandInDraw() {}

    /** Takes one agent, some or all away for up to three takeover times, sometimes while all storages hang. */
    static List<Fault> faults(long seed, Story story, List<Fault> faults, int hosts, long takeoverNs, long untilNs) {
        SplittableRandom aside = new SplittableRandom(seed * 37 + SALT);
        boolean drawn = story == Story.ANY && aside.nextInt(ONE_IN) == 0;
        if (!drawn) {
            return faults;
        }
        List<Fault> all = new ArrayList<>(faults);
        long fromNs = aside.nextLong(Schedule.WARM_UP_NS, Math.max(Schedule.WARM_UP_NS + 1, untilNs - takeoverNs));
        long forNs = Math.min(untilNs - fromNs, aside.nextLong(takeoverNs, 3 * takeoverNs));
        int first = aside.nextInt(hosts);
        int struck = aside.nextBoolean() ? hosts : 1 + aside.nextInt(hosts);
        boolean stall = aside.nextInt(3) == 0;
        for (int i = 0; i < struck; i++) {
            Fault.Kind kind = aside.nextInt(3) == 0 ? Fault.Kind.JVM_PAUSE : Fault.Kind.AGENT_CRASH;
            long lateNs = aside.nextLong(Math.max(1, forNs / 4));
            all.add(new Fault(kind, fromNs + lateNs, forNs - lateNs, (first + i) % hosts, aside.nextInt(3)));
        }
        for (int host = 0; stall && host < hosts; host++) {
            all.add(new Fault(Fault.Kind.STORAGES_HANG, fromNs, forNs, host, 0));
        }
        return all;
    }

    /** Some cells have no stand-ins, or agents that read no notes. */
    public static void apply(Schedule schedule, SimCell cell) {
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 41 + SALT);
        int kind = schedule.story() == Story.ANY && !schedule.installed() ? aside.nextInt(ONE_IN) : ONE_IN;
        cell.standIns &= kind != 0;
        if (schedule.story() == Story.ANY) {
            later(schedule, cell);
        }
        if (kind == 2) {
            cell.hosts().forEach(host -> host.standIn.nextAgentReadsNoNotes = aside.nextBoolean());
        }
    }

    /** In some cells, an operator stops agents. */
    private static void later(Schedule schedule, SimCell cell) {
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 43 + SALT);
        int kind = aside.nextInt(ONE_IN);
        // The oracle expects a host to be fenced if it loses its VMs while its agent stays away for good.
        boolean allReturn = schedule.faults().stream().noneMatch(fault -> fault.kind() == Fault.Kind.AGENT_STAYS_AWAY);
        for (SimHost host : cell.hosts()) {
            long oneNs = aside.nextLong(schedule.faultsUntilNs());
            long otherNs = aside.nextLong(schedule.faultsUntilNs());
            if (kind == 1
                    && allReturn
                    && aside.nextInt(cell.size()) < 2
                    && Math.min(oneNs, otherNs) > Schedule.WARM_UP_NS) {
                cell.time.after(Math.min(oneNs, otherNs), host.standIn::operatorStopsAgent);
                cell.time.after(Math.max(oneNs, otherNs), host.agent::start);
            }
        }
    }
}
