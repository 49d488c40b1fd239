package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.FullHosts;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hosts' memory and CPU in {@code qf hosts} and the API, through a real coordinator. */
class HostLoadsTest {
    private final QfRun qf = new QfRun();

    @TempDir
    Path directory;

    private void awaitRow(String url, String row) {
        Waits.until(
                row,
                () -> qf.run(Map.of("QF_COORDINATOR", url), "hosts") == 0
                        && qf.out.lines().anyMatch(line -> line.strip().matches(row)));
    }

    @Test
    void showsEachHostAndOnRequestItsVms() {
        try (Rig rig = new Rig(directory);
                FullHosts cell = new FullHosts(rig, 1)) {
            String url = cell.recovery.url();
            for (String host : List.of("h1", "h2", "h3")) {
                awaitRow(url, host + " .* [34]\\d\\.\\d of 512\\.0 GiB +32\\.0 GiB +\\d % of 64 CPUs");
            }
            assertThat(rig.send(url, "GET", "/v1/usage", "", "").body())
                    .contains("\"cpus\":64")
                    .doesNotContain("\"vms\"");
            assertThat(rig.send(url, "GET", "/v1/usage?vms=h2", "", "").body())
                    .containsOnlyOnce("\"memoryMiB\":32768,\"residentMiB\":");
            assertThat(rig.send(url, "GET", "/v1/usage?vms=h9", "", "").body()).contains("unknown-host");
            assertThat(rig.send(url, "GET", "/v1/usage?cell=other", "", "").statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void aHostHasNoCpuLoadBeforeItsFirstMeasurement() {
        try (Rig rig = new Rig(directory);
                FakeRecovery cell = new FakeRecovery(rig)) {
            awaitRow(cell.url(), "h1 .* 0\\.0 of 3\\.5 GiB +0 MiB +-");
        }
    }
}
