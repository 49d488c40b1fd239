package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The placement rules in {@code qf vm policy}, through a real coordinator. */
class PlacementPolicyTest {
    private final QfRun qf = new QfRun();

    @TempDir
    Path directory;

    private int run(FakeRecovery cell, String line) {
        return qf.run(Map.of("QF_COORDINATOR", cell.url()), line.split(" "));
    }

    @Test
    void rulesAreSetAlsoIfRunningVmsBreakThem() {
        try (Rig rig = new Rig(directory);
                FakeRecovery cell = new FakeRecovery(rig)) {
            List<String> twins = List.of("dns1", "dns2");
            twins.forEach(name -> rig.cell.run("h1", cell.publish(name, "h1", List.of(), entry -> entry)));
            Waits.until("planning", () -> run(cell, "vm policy dns2") == 0);
            twins.forEach(name -> assertThat(run(cell, "vm policy " + name + " --apart twins"))
                    .as(qf.err)
                    .isZero());
            assertThat(run(cell, "plan --lose h1")).as(qf.err).isZero();

            run(cell, "vm policy dns1 --together a --spread b,c --prefer h3,h2 --maintenance STOP");
            assertThat(qf.out)
                    .as(qf.err)
                    .containsIgnoringWhitespaces("together [a] spread [b, c] prefer [h3, h2] maintenance stop");
            assertThat(run(cell, "vm policy dns1 --maintenance pause")).isNotZero();
            assertThat(qf.err).contains("must be migrate, restart or stop");
            assertThat(run(cell, "vm policy dns1 --prefer h9")).isNotZero();
            assertThat(qf.err).contains("h9 is not a host of this cell");
            run(cell, "vm policy dns1 --reset");
            assertThat(qf.out).containsIgnoringWhitespaces("together [] spread [] prefer [] maintenance migrate");
        }
    }
}
