package io.quorumfence.sim.schedule;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.sim.schedule.Fault.Kind;
import io.quorumfence.sim.world.IntentWatch;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Operators' {@code qf vm} commands, and owners' virsh between them. Drawn from its own sequence. In such a fault,
 * {@code host} is the destination, {@code forNs} how long the coordinator lives on, and {@code other} the VM's number
 * plus 100 times a number that decides the rest.
 */
public final class CommandDraw {
    private static final long SALT = 0x0c03_3a9d_0000_0001L;
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;
    private static final int VMS_MAX = 100;
    private static final List<Kind> FOR_RUNNING = List.of(
            Kind.QF_STOP, Kind.QF_SHUTDOWN, Kind.VIRSH_DESTROY, Kind.QF_MIGRATE, Kind.QF_MIGRATE, Kind.VIRSH_MIGRATE);
    private static final List<Kind> FOR_STOPPED =
            List.of(Kind.QF_START, Kind.QF_START, Kind.QF_START, Kind.VIRSH_START, Kind.QF_MIGRATE);

    private CommandDraw() {}

    public static boolean isIn(Schedule schedule) {
        return schedule.faults().stream()
                .anyMatch(fault -> FOR_RUNNING.contains(fault.kind()) || FOR_STOPPED.contains(fault.kind()));
    }

    /** Adds bursts of commands about one VM each. Most commands suit the state that the one before asked for. */
    static Schedule addedTo(Schedule plain) {
        SplittableRandom random = new SplittableRandom(plain.seed() ^ SALT);
        List<Fault> faults = new ArrayList<>(plain.faults());
        for (int bursts = 1 + random.nextInt(3); bursts > 0; bursts--) {
            int vm = 1 + random.nextInt(plain.vms());
            long atNs = Schedule.WARM_UP_NS
                    + random.nextLong(
                            random.nextBoolean() ? 4 * SECOND_NS : plain.faultsUntilNs() - Schedule.WARM_UP_NS);
            boolean runs = true;
            for (int left = 2 + random.nextInt(6); left > 0 && atNs < plain.faultsUntilNs(); left--) {
                List<Kind> kinds = runs == (random.nextInt(5) > 0) ? FOR_RUNNING : FOR_STOPPED;
                Kind kind = kinds.get(random.nextInt(kinds.size()));
                runs = kind == Kind.QF_MIGRATE || kind == Kind.VIRSH_MIGRATE ? runs : FOR_STOPPED.contains(kind);
                long livesNs = random.nextInt(5) == 0 ? random.nextLong(2 * SECOND_NS) : Fault.FOR_GOOD;
                faults.add(new Fault(
                        kind,
                        atNs,
                        livesNs,
                        random.nextInt(plain.configs().size()),
                        vm + VMS_MAX * random.nextInt(1_000)));
                atNs += random.nextLong((random.nextBoolean() ? 1 : 6) * SECOND_NS);
            }
        }
        return plain.with(List.copyOf(faults));
    }

    static Fault migration(Schedule plain, SplittableRandom random) {
        return new Fault(
                Kind.QF_MIGRATE,
                Schedule.WARM_UP_NS + random.nextLong(plain.faultsUntilNs() - Schedule.WARM_UP_NS),
                Fault.FOR_GOOD,
                random.nextInt(plain.configs().size()),
                1 + random.nextInt(plain.vms()) + VMS_MAX * random.nextInt(1_000));
    }

    /** One or two outside the cell. In half of the seeds another shares a host's networks, and dies with it. */
    public static void startCoordinators(long seed, SimCell cell, SimRecovery recovery) {
        SplittableRandom random = new SplittableRandom((seed ^ SALT) + 1);
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            recovery.intents.add(recovery.startCoordinator());
        }
        if (random.nextBoolean()) {
            SimHost host = cell.host(random.nextInt(cell.size()));
            killWith(cell, host, recovery.intents.add(recovery.startCoordinator(host.index)), recovery.intents);
        }
    }

    private static void killWith(SimCell cell, SimHost host, SimPlanner coordinator, IntentWatch intents) {
        if (host.powered) {
            cell.time.after(SECOND_NS / 10, () -> killWith(cell, host, coordinator, intents));
        } else {
            intents.kill(coordinator);
        }
    }

    static void happen(SimCell cell, SimHost host, Fault fault) {
        SimRecovery recovery = Objects.requireNonNull(cell.recovery);
        VmId vm = new VmId(new UUID(0, fault.other() % VMS_MAX));
        SplittableRandom random = new SplittableRandom(fault.other());
        Optional<SimHost> last =
                recovery.owners.lastHost(vm).filter(it -> it.up && it.responds() && !it.vms.libvirtHangs);
        // Without hooks, nothing keeps an owner from running a VM twice.
        Optional<SimHost> guarded = last.filter(
                any -> cell.hosts().stream().allMatch(it -> it.config.hook().isAsked()));
        switch (fault.kind()) {
            case VIRSH_DESTROY -> last.ifPresent(it -> it.vms.stop(vm));
            case VIRSH_START ->
                guarded.filter(it -> recovery.domains(it).stored(vm).isPresent())
                        .ifPresent(it -> it.vms.start(vm, SimCell.MILLI, SimCell.MILLI));
            case VIRSH_MIGRATE ->
                guarded.ifPresent(
                        it -> new SimMove(it, host, vm, SimCell.MILLI, SimCell.MILLI, random.nextLong(2 * SECOND_NS))
                                .begin());
            default -> {
                List<SimPlanner> living = recovery.intents.coordinators();
                SimPlanner taker = living.get(random.nextInt(living.size()));
                if (fault.kind() == Kind.QF_SHUTDOWN) {
                    recovery.stops.ignoredPresses.put(vm, random.nextInt(3) == 0 ? random.nextInt(8) : 0);
                }
                recovery.intents.ask(taker, vm, wish(fault.kind(), random.nextBoolean() ? host.id : null));
                cell.time.after(fault.forNs(), () -> {
                    if (recovery.intents.coordinators().contains(taker)) {
                        recovery.intents.kill(taker);
                        recovery.intents.add(recovery.startCoordinator());
                    }
                });
            }
        }
    }

    private static VmIntent.Wish wish(Kind kind, @Nullable HostId host) {
        return switch (kind) {
            case QF_SHUTDOWN -> new VmIntent.Wish(Goal.SHUT_DOWN, null, null, false, 20_000);
            case QF_STOP -> new VmIntent.Wish(Goal.STOP, null, null, false);
            default -> new VmIntent.Wish(kind == Kind.QF_START ? Goal.START : Goal.MIGRATE, host, null, false);
        };
    }
}
