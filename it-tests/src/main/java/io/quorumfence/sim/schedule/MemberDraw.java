package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Cells that begin with fewer hosts than there are: operators reload the agents host after host, in any order, add the
 * others, take hosts out and add them again, while everything else goes wrong. Drawn from a sequence of its own, so
 * that the other seeds keep the schedules they had.
 */
final class MemberDraw {
    private static final long SALT = 0x3e3b_e250_0120_0001L;

    private final SplittableRandom random;
    private final boolean drawn;
    private final int old;

    /** @param simple whether the seed leaves out this draw */
    MemberDraw(long seed, Story story, boolean simple, int hosts) {
        random = new SplittableRandom(seed ^ SALT);
        drawn = story == Story.ANY && !simple && hosts > 2 && random.nextInt(3) == 0;
        old = drawn ? hosts - 1 - random.nextInt(hosts - 2) : hosts;
    }

    List<CellConfig> configs(List<CellConfig> plain) {
        List<CellConfig> configs = new ArrayList<>(plain);
        for (int i = 0; drawn && i < old; i++) {
            CellConfig config = plain.get(i);
            configs.set(i, ConfigChange.among(config, config.members().subList(0, old)));
        }
        return configs;
    }

    List<Fault> faults(List<Fault> plain, int hosts, long untilNs) {
        if (!drawn) {
            return plain;
        }
        List<Fault> faults = new ArrayList<>(plain);
        long begin = Schedule.WARM_UP_NS - 1_000 * SimCell.MILLI;
        for (int i = 0; i < old; i++) {
            long at = begin + random.nextLong((random.nextInt(4) == 0 ? 9_000 : 2_000) * SimCell.MILLI);
            faults.add(new Fault(Fault.Kind.MEMBERS_LISTED, at, random.nextLong(800 * SimCell.MILLI), i, hosts));
        }
        long left = Math.max(1, untilNs - begin);
        for (int host = old; host < hosts; host++) {
            for (int again = 0; again < 3; again++) {
                long at = begin + random.nextLong(again == 0 ? 4_000 * SimCell.MILLI : left);
                faults.add(new Fault(Fault.Kind.HOST_ADDED, at, 0, random.nextInt(old), host));
            }
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            int host = random.nextInt(hosts);
            long at = begin + random.nextLong(left);
            faults.add(new Fault(Fault.Kind.HOST_REMOVED, at, 0, random.nextInt(hosts), host));
            long back = at + random.nextLong(left);
            faults.add(new Fault(Fault.Kind.HOST_ADDED, back, 0, random.nextInt(hosts), host));
        }
        return faults;
    }

    /** What the operator does; he says that a host is off when it is. */
    static void happen(SimCell cell, SimHost host, Fault fault) {
        if (fault.kind() == Fault.Kind.MEMBERS_LISTED) {
            List<Member> all = cell.host(fault.other() - 1).first.members();
            host.listMembers(all, fault.forNs());
            return;
        }
        SimHost other = cell.host(fault.other());
        boolean adds = fault.kind() == Fault.Kind.HOST_ADDED;
        HostId id = other.id;
        cell.calls.call(
                cell.faults.gates(),
                host,
                reply -> new RequestObservation.MemberAsked(
                        reply, "coordinator", id, adds, !adds && !other.powered, "an operator", "drawn"),
                reply -> {});
    }
}
