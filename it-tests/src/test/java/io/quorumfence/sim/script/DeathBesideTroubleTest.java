package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * I7 where it is needed most: one host is in some trouble already, and another one dies. Its VM has to get a permit all
 * the same. Left out is what no majority survives, and in a cell of three a host that the last one cannot reach.
 */
class DeathBesideTroubleTest {
    private static final int DEAD_FOR_GOOD_MS = 25_000;

    @TestFactory
    Stream<DynamicTest> theVmsOfTheDeadOneStart() {
        return Stream.of(3, 4, 5)
                .flatMap(hosts -> Stream.of(1, 3)
                        .flatMap(storages -> troubles(hosts, storages).entrySet().stream()
                                .map(trouble -> DynamicTest.dynamicTest(
                                        hosts + " hosts, " + storages + " storages: " + trouble.getKey(),
                                        () -> starts(hosts, storages, trouble.getValue())))));
    }

    private static Map<String, Consumer<Stage>> troubles(int hosts, int storages) {
        Map<String, Consumer<Stage>> all = new LinkedHashMap<>();
        all.put("none", stage -> {});
        all.put("h2 has no storage", stage -> stage.hangStorages(2, 1));
        all.put("libvirt hangs on h2", stage -> stage.h(2).vms.libvirtHangs = true);
        all.put("the agent of h2 is paused", stage -> stage.h(2).agent.pause(4_000 * SimCell.MILLI, 0));
        all.put("the agent of h2 has just restarted", stage -> {
            stage.h(2).agent.stop();
            stage.h(2).agent.start();
        });
        all.put("h2 is dead and proven", stage -> {
            stage.powerOff(2);
            stage.run(DEAD_FOR_GOOD_MS);
        });
        all.put("h2 was dead and is back", stage -> {
            stage.powerOff(2);
            stage.run(DEAD_FOR_GOOD_MS);
            stage.h(2).powerOn();
            stage.run(9_000);
        });
        if (storages == 3) {
            all.put("a storage is lost to all", stage -> {
                for (int host = 1; host <= hosts; host++) {
                    stage.hang(host, 0, 1);
                }
            });
            all.put("h2 has one storage of three", stage -> {
                stage.hang(2, 0, 1);
                stage.hang(2, 1, 1);
            });
        }
        if (hosts > 3) {
            all.put("h2 has no network", stage -> stage.cell.cutAll(stage.h(2), 1));
            all.put("h1 and h2 do not hear each other", stage -> stage.part(1, 2, 1));
        }
        return all;
    }

    private static void starts(int hosts, int storages, Consumer<Stage> trouble) {
        List<CellConfig> plain =
                Schedule.configs(hosts, storages, 1, Profile.FAST.deadlines(), SelfFenceAction.STOP_VMS, hosts, false);
        Stage stage = Stage.enforcing(plain).vmOn(hosts);
        for (int host = 1; host < hosts; host++) {
            stage.h(host).adopt(new VmId(new UUID(9, host)));
        }
        stage.run(4_000);
        trouble.accept(stage);
        stage.run(3_000);
        stage.powerOff(hosts);
        assertThat(stage.await(40_000, () -> stage.isProven(hosts)))
                .as("the dead host is proven")
                .isTrue();
        Claim claim = stage.claimOn(hosts).orElseThrow();
        assertThat(stage.await(
                        10_000,
                        () -> PermitAttacks.asked(stage, Stage.VM, hosts, 1, new PermitBasis.ProvenClaim(claim.token()))
                                .isPresent()))
                .as("its VM may start on h1")
                .isTrue();
        assertThat(stage.cell.oracle.violations).isEmpty();
    }
}
