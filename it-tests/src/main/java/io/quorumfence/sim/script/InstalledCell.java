package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimOwners;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A cell as the install guide leaves it: profile normal, three storages, enforcing hooks, stand-ins and recovery. Each
 * host runs one VM.
 */
final class InstalledCell {

    enum With {
        BMC,
        /** As in a new cell, hosts are switched on again. */
        SWITCH_ON,
        /** The devices' two statuses are 45 s apart. */
        LONG_GAP,
        FREEZE,
        /** The action graceful-reboot with its default time, SSH fencing, and shutdowns that only a script ends. */
        GRACEFUL
    }

    final Stage stage;
    final RecoveryStage recovery;

    InstalledCell(int hosts, With... options) {
        this(configs(hosts, List.of(options)));
        stage.cell.effects.deedsHang = List.of(options).contains(With.GRACEFUL);
    }

    InstalledCell(List<CellConfig> configs) {
        stage = new Stage(configs, 42, true);
        stage.cell.tickNs = 50 * SimCell.MILLI;
        recovery = new RecoveryStage(stage, SimOwners.Setup.PLAIN);
        stage.run(5_000);
    }

    private static List<CellConfig> configs(int hosts, List<With> with) {
        boolean isGraceful = with.contains(With.GRACEFUL);
        return DefaultCell.configs(hosts, Profile.NORMAL, SelfFenceAction.STOP_VMS, isGraceful).stream()
                .map(one -> isGraceful ? graceful(one) : one)
                .map(one -> with.contains(With.FREEZE) ? ConfigChange.freezing(one) : one)
                .map(one -> with.contains(With.BMC) ? one.climbing(bmcs(one.hosts(), with)) : one)
                .map(one -> one.hooked(DefaultCell.ENFORCE))
                .toList();
    }

    static CellConfig graceful(CellConfig plain) {
        Deadlines d = plain.deadlines();
        Duration act = DeadlineRules.GUESTS_SHUTDOWN;
        Deadlines longer = new Deadlines(d.beat(), d.suspect(), d.self(), act, d.watchdog(), d.margin());
        return plain.under(longer, SelfFenceAction.GRACEFUL_REBOOT, plain.watchdog());
    }

    static Attack attack(String name, String what, int hosts, Consumer<InstalledCell> script, With... options) {
        return new Attack(name, what, () -> {
            InstalledCell cell = new InstalledCell(hosts, options);
            script.accept(cell);
            return cell.stage.verdict();
        });
    }

    private static FenceLadder bmcs(List<HostId> hosts, List<With> with) {
        boolean exact = !with.contains(With.LONG_GAP);
        boolean switchOn = with.contains(With.SWITCH_ON);
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        hosts.forEach(host -> methods.put(
                host,
                new FenceLadder.Methods(true, FenceLadder.Span.ALWAYS, FenceLadder.Span.ALWAYS, exact, switchOn)));
        return new FenceLadder(methods, Duration.ofSeconds(exact ? 5 : 45), Duration.ofSeconds(20))
                .waitingForLease(true);
    }

    SimHost h(int number) {
        return stage.h(number);
    }

    void run(long ms) {
        stage.run(ms);
    }

    void isolateAll(int by) {
        stage.cell.hosts().forEach(host -> stage.isolate(host.index + 1, by));
    }

    /** The owner stops the host's VM. */
    void empty(int host) {
        h(host).vms.stop(DefaultCell.vmOf(host));
        run(15_000);
    }

    void shutDown(int host) {
        empty(host);
        h(host).shutDown(Long.MAX_VALUE / 4);
        run(10_000);
    }

    /** Puts every host on hold; 0 releases them. */
    void hold(long forMs) {
        new SimOperators(stage.cell).hold(forMs);
        run(4_000);
    }

    /** The first VM of this host has to run on another in time. */
    void mustMove(int host, long withinMs) {
        BooleanSupplier moved = () -> stage.cell.hosts().stream()
                .anyMatch(other -> other != h(host) && other.vms.isRunning(DefaultCell.vmOf(host)));
        stage.must(stage.await(withinMs, moved), "I7", "the VM of h" + host + " is down after " + withinMs + " ms");
    }

    /** The first VM of each of these hosts has to stay there, without a restart. */
    void mustKeepVms(long forMs, int... hosts) {
        int starts = recovery.recovery.starts;
        run(forMs);
        for (int host : hosts) {
            boolean kept = h(host).vms.isRunning(DefaultCell.vmOf(host)) && recovery.recovery.starts == starts;
            stage.must(kept, "STOP", "the VM of h" + host + " was stopped");
        }
    }
}
