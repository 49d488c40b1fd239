package io.quorumfence.sim.script;

import static io.quorumfence.sim.schedule.Fault.Kind.AGENT_CRASH;
import static io.quorumfence.sim.schedule.Fault.Kind.CONFIG_CHANGE;
import static io.quorumfence.sim.schedule.Fault.Kind.CONFIRM_DEAD;
import static io.quorumfence.sim.schedule.Fault.Kind.DISARM;
import static io.quorumfence.sim.schedule.Fault.Kind.HOST_ADDED;
import static io.quorumfence.sim.schedule.Fault.Kind.HOST_REMOVED;
import static io.quorumfence.sim.schedule.Fault.Kind.MEMBERS_LISTED;
import static io.quorumfence.sim.schedule.Fault.Kind.UPGRADE;
import static io.quorumfence.sim.schedule.Fault.Kind.VM_IGNORED;
import static io.quorumfence.sim.schedule.Fault.Kind.VM_PROTECTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Injector;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.testkit.Extended;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The sibling of {@link DeathBesideTroubleTest}: something is being changed, and a host dies. Its VM has to start
 * within the published budget (I7), and nobody else may lose his. Left out is what decisions 0110 and 0198 leave to a
 * person: of three hosts one is in shadow mode, or is dead and had no VM.
 */
@Extended
class DeathBesideChangeTest {
    private static final long BUDGET_MS = 15_000;
    private static final long GAP_MS = 2_000;
    private static final Consumer<Stage> NOTHING = stage -> {};

    /** When the change begins, as seen from the death. The agent of h1 is told to make it. */
    private enum Death {
        OF_ANOTHER(-400),
        OF_H1(-60),
        OF_ANOTHER_BEFORE(5_000);

        final int changeMs;

        Death(int changeMs) {
            this.changeMs = changeMs;
        }
    }

    /** @param lateMs how long after its begin it may still put off the proof */
    private record Change(long lateMs, Consumer<Stage> before, Consumer<Stage> begin) {}

    @TestFactory
    Stream<DynamicTest> theVmsOfTheDeadOneStart() {
        return Stream.of(3, 4, 5)
                .flatMap(hosts -> changes(hosts).entrySet().stream()
                        .flatMap(change -> Stream.of(Death.values())
                                .filter(death -> hosts < 5 || death == Death.OF_ANOTHER_BEFORE)
                                .map(death -> DynamicTest.dynamicTest(
                                        hosts + " hosts, " + change.getKey() + ": death " + death,
                                        () -> starts(hosts, change.getValue(), death)))));
    }

    private static Map<String, Change> changes(int hosts) {
        Consumer<Stage> emptied = stage -> stage.h(2).vms.stop(vm(2));
        Consumer<Stage> dead = stage -> stage.powerOff(2);
        Consumer<Stage> removed = fault(HOST_REMOVED, 1, 1, 0);
        Consumer<Stage> ignored = fault(VM_IGNORED, 1, 1, 0);
        Map<String, Change> all = new LinkedHashMap<>();
        all.put("a host is added", new Change(0, listed(hosts), fault(HOST_ADDED, 1, hosts, 0)));
        all.put("h2 leaves", new Change(0, emptied, removed));
        all.put(
                "h2 has left, and is added",
                new Change(0, emptied.andThen(later(removed)), fault(HOST_ADDED, 1, 1, 0)));
        all.put("h2 is dead, and taken out", new Change(0, dead, removed));
        all.put("a VM is ignored", new Change(0, NOTHING, ignored));
        all.put("a VM is protected again", new Change(0, ignored, fault(VM_PROTECTED, 1, 1, 0)));
        all.put("h2 is disarmed, and armed", new Change(0, NOTHING, fault(DISARM, 2, 0, GAP_MS)));
        all.put("a VM moves from h1 to h2", new Change(0, NOTHING, stage -> move(stage, 1, 2)));
        all.put("a VM moves from h2", new Change(0, NOTHING, stage -> move(stage, 2, hosts)));
        all.put("a permit is not used", new Change(0, emptied, stage -> PermitAttacks.ask(stage, vm(2), 2, 1)));
        // Of three hosts everybody's promise is needed, and it counts from the start of his agent (decision 0007).
        long one = hosts == 3 ? GAP_MS : 0;
        all.put("h2 boots", new Change(one, dead, stage -> stage.h(2).powerOn()));
        all.put("the agent of h1 crashes", new Change(one, NOTHING, fault(AGENT_CRASH, 1, 0, 300)));
        all.put("the agent of h2 crashes", new Change(one, NOTHING, fault(AGENT_CRASH, 2, 0, 300)));
        all.put("the agent of h1 is upgraded", new Change(one, NOTHING, fault(UPGRADE, 1, 0, 300)));
        for (ConfigChange next : List.of(ConfigChange.LONGER, ConfigChange.SHORTER, ConfigChange.REBOOT)) {
            all.put("one after the other gets " + next, new Change(hosts * GAP_MS, NOTHING, rolling(hosts, next)));
        }
        if (hosts > 3) {
            all.put("h2 is called dead", new Change(0, emptied.andThen(later(dead)), fault(CONFIRM_DEAD, 2, 0, 0)));
            all.put("h2 gets shadow mode", new Change(0, NOTHING, config(2, ConfigChange.SHADOW)));
        }
        return all;
    }

    private static VmId vm(int host) {
        return new VmId(new UUID(0, host));
    }

    /** What the random schedules do, too. */
    private static Consumer<Stage> fault(Fault.Kind kind, int host, int other, long forMs) {
        return stage -> new Injector(stage.cell)
                .plan(List.of(new Fault(kind, stage.cell.time.nowNs(), forMs * SimCell.MILLI, host - 1, other)));
    }

    private static Consumer<Stage> config(int host, ConfigChange next) {
        return fault(CONFIG_CHANGE, host, next.ordinal(), 300);
    }

    private static Consumer<Stage> later(Consumer<Stage> what) {
        return stage -> {
            stage.run(3_000);
            what.accept(stage);
        };
    }

    private static Consumer<Stage> listed(int hosts) {
        return Stream.iterate(1, host -> host <= hosts, host -> host + 1)
                .map(host -> later(fault(MEMBERS_LISTED, host, hosts + 1, 200)))
                .reduce(NOTHING, Consumer::andThen);
    }

    private static Consumer<Stage> rolling(int hosts, ConfigChange next) {
        return stage -> Stream.iterate(1, host -> host <= hosts, host -> host + 1)
                .forEach(host -> stage.cell.time.after((host - 1) * GAP_MS * SimCell.MILLI, () -> {
                    if (stage.h(host).powered) {
                        config(host, next).accept(stage);
                    }
                }));
    }

    private static void move(Stage stage, int from, int to) {
        long soon = 20 * SimCell.MILLI;
        new SimMove(stage.h(from), stage.h(to), vm(from), soon, soon, 1_500 * SimCell.MILLI).begin();
    }

    /** One host more than the cell has waits to be added. */
    private static Stage stage(int hosts) {
        int storages = hosts == 3 ? 3 : 1;
        List<CellConfig> configs = new ArrayList<>();
        for (int cell = hosts; cell <= hosts + 1; cell++) {
            List<CellConfig> all = Schedule.configs(
                    cell, storages, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, hosts, false);
            configs.addAll(all.subList(configs.size(), cell));
        }
        Stage stage = Stage.enforcing(configs);
        for (int host = 1; host <= hosts; host++) {
            stage.h(host).adopt(vm(host));
        }
        stage.run(4_000);
        return stage;
    }

    private static void starts(int hosts, Change change, Death death) {
        Stage stage = stage(hosts);
        change.before().accept(stage);
        stage.run(stage.h(2).powered ? 4_000 : 20_000);
        stage.cell.time.after(
                Math.max(0, death.changeMs) * SimCell.MILLI,
                () -> change.begin().accept(stage));
        stage.run(Math.max(0, -death.changeMs));
        int dead = death == Death.OF_H1 ? 1 : hosts;
        int heir = dead == 1 ? hosts : 1;
        List<VmId> others = stage.cell.hosts().stream()
                .filter(host -> host != stage.h(dead))
                .flatMap(host -> host.vms.all().stream())
                .toList();
        stage.powerOff(dead);
        long budgetMs = BUDGET_MS + (change.lateMs() == 0 ? 0 : change.lateMs() + Math.max(0, death.changeMs));
        assertThat(stage.await(budgetMs, () -> stage.isProven(dead)))
                .as("the dead one is proven")
                .isTrue();
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(dead).orElseThrow().token());
        for (int ask = 0; ask < 5 && !stage.h(heir).vms.isRunning(vm(dead)); ask++) {
            PermitAttacks.asked(stage, vm(dead), dead, heir, proof);
            stage.h(heir).vms.start(vm(dead), 0, 0);
            stage.run(200);
        }
        assertThat(stage.h(heir).vms.isRunning(vm(dead))).as("its VM starts").isTrue();
        stage.run(3_000);
        assertThat(others).allMatch(vm -> stage.cell.hosts().stream().anyMatch(host -> host.vms.isRunning(vm)));
        assertThat(stage.cell.resets).isZero();
        assertThat(stage.cell.oracle.violations).isEmpty();
    }
}
