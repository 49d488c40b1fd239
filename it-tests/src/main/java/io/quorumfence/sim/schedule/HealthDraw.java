package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGuests;
import io.quorumfence.sim.world.SimGuests.Condition;
import io.quorumfence.sim.world.SimHardware.Defect;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;

/** What a seed decides about guests, uplinks and start order in a cell with recovery. Drawn from its own sequence. */
public final class HealthDraw {
    private static final long SALT = 0x4ea1_7400_0000_0001L;
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;

    private HealthDraw() {}

    /** In half of the seeds, hung guests are reset and the second VM starts after the first. */
    public static void setPolicies(long seed, SimGuests guests) {
        SplittableRandom random = new SplittableRandom(~seed ^ SALT);
        if (random.nextBoolean()) {
            guests.policies.put(vm(1), VmPolicy.ofGuest(null, null, random.nextBoolean() ? "agent" : "8s", "30s"));
            guests.policies.put(vm(2), VmPolicy.ofGuest(List.of(vm(1).toString()), "40s", null, "30s"));
        }
    }

    /** Hosts are degraded only where hooks ask, because the simulator has no other migrations. */
    static List<Fault> faults(long seed, List<CellConfig> configs, long untilNs) {
        SplittableRandom random = new SplittableRandom(seed ^ SALT);
        boolean migrates = configs.stream().allMatch(config -> config.hook().isAsked());
        List<Fault> faults = new ArrayList<>();
        for (int left = random.nextBoolean() ? 0 : 1 + random.nextInt(3); left > 0; left--) {
            long atNs = Schedule.WARM_UP_NS + random.nextLong(Math.max(1, untilNs - Schedule.WARM_UP_NS));
            long forNs = random.nextLong(20 * SECOND_NS, 60 * SECOND_NS);
            int host = random.nextInt(random.nextBoolean() ? Math.min(2, configs.size()) : configs.size());
            int defect = random.nextInt(random.nextBoolean() ? 2 : Defect.values().length);
            int condition = 1 + random.nextInt(random.nextBoolean() ? 2 : Condition.FROZEN.ordinal());
            faults.add(
                    switch (migrates ? random.nextInt(6) : 0) {
                        case 0, 1 -> new Fault(Fault.Kind.GUEST_AILS, atNs, forNs, host, condition);
                        case 2 -> new Fault(Fault.Kind.ALL_HOSTS_DEGRADED, atNs, forNs, host, defect);
                        case 3 -> new Fault(Fault.Kind.UPLINK_FLAPS, atNs, forNs, host, 2 + random.nextInt(8));
                        default -> new Fault(Fault.Kind.HOST_DEGRADED, atNs, forNs, host, defect);
                    });
        }
        return faults;
    }

    static long endNs(List<Fault> faults) {
        return faults.stream()
                .mapToLong(fault -> fault.atNs() + fault.forNs())
                .max()
                .orElse(0);
    }

    static void happen(SimCell cell, SimHost host, Fault fault) {
        SimRecovery recovery = Objects.requireNonNull(cell.recovery);
        switch (fault.kind()) {
            case GUEST_AILS ->
                host.vms.all().stream().findFirst().ifPresent(vm -> {
                    recovery.guests.set(vm, Condition.values()[fault.other()]);
                    cell.time.after(fault.forNs(), () -> recovery.guests.set(vm, Condition.WORKS));
                });
            case UPLINK_FLAPS -> {
                long eachNs = fault.other() * SECOND_NS;
                recovery.hardware.flap(host, Defect.NO_CARRIER, eachNs, (int) (fault.forNs() / eachNs / 2));
            }
            default ->
                cell.hosts().stream()
                        .filter(one -> one == host || fault.kind() == Fault.Kind.ALL_HOSTS_DEGRADED)
                        .forEach(one -> recovery.hardware.fail(one, Defect.values()[fault.other()], fault.forNs()));
        }
    }

    private static VmId vm(int number) {
        return new VmId(new UUID(0, number));
    }
}
