package io.quorumfence.lab.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.api.CoordinatorApi;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.watch.Timeline;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Three coordinators race to restart real VMs. The first dies with h1, and returns with it. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class SharedStoryLabTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @BeforeEach
    void runTheClassesUnderTest() {
        System.setProperty(
                "qf.classpath", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    }

    @AfterEach
    void forget() {
        System.clearProperty("qf.classpath");
    }

    @Test
    void theCoordinatorThatDiedTellsTheSameStory() throws IOException {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        LabPlan plan = new LabPlan(
                        Labs.freshId(),
                        3,
                        LabPlan.directories(3),
                        Profile.FAST,
                        Map.of(),
                        Map.of(),
                        3,
                        List.of("v1", "v2"),
                        "cycle",
                        Duration.ofSeconds(1),
                        true)
                .recovering(LabPlan.RESTART);
        try (LiveCell cell = LiveCell.boot(plan, Checkout.find(), new Timeline(), line -> {})) {
            List.of(1, 2, 3).forEach(cell.lab().coordinators()::link);
            cell.awaitJoined();
            cell.startFirst(Map.of("v1", "h1", "v2", "h1"));
            LiveCell.await(
                    () -> cell.gate()
                                    .coordinator(2)
                                    .plan("h1")
                                    .findValues("destination")
                                    .size()
                            == 2,
                    LIMIT,
                    "recovery does not know the VMs");
            try {
                failAndReturn(cell);
            } finally {
                Path kept =
                        Files.createDirectories(Path.of("target/shared-story").toAbsolutePath());
                Files.writeString(kept.resolve("story.json"), story(cell, 2));
                cell.lab().collect(kept);
            }
        }
    }

    private static void failAndReturn(LiveCell cell) {
        cell.lab().coordinators().kill(1);
        cell.ground().powerOff("h1");
        LiveCell.await(() -> story(cell, 2).contains("2 VMs were running again"), LIMIT, "the VMs do not restart");
        cell.lab().coordinators().start(1);
        cell.lab().box("h1").powerOn();
        CoordinatorApi returned = cell.gate().coordinator(1);
        LiveCell.await(
                () -> returned.read("/v1/incidents").at("/incidents/0/backMs").isNumber(), LIMIT, "h1 is not back");
        LiveCell.await(
                () -> Stream.of(1, 2, 3)
                                .map(number -> story(cell, number))
                                .distinct()
                                .count()
                        == 1,
                LIMIT,
                "the stories differ");

        assertThat(returned.read("/v1/incidents").findValuesAsText("outcome"))
                .singleElement()
                .asString()
                .matches("2 VMs were running again after [^.]+\\.");
        assertThat(returned.read("/v1/vms/v1").path("steps").findValuesAsText("kind"))
                .filteredOn(kind -> !kind.equals("vm-up"))
                .containsExactly("failed", "suspected", "fenced", "allow", "vm-moved");
        assertThat(story(cell, 1)).doesNotContain("permit-exists", "Stop the VM");
    }

    private static String story(LiveCell cell, int number) {
        CoordinatorApi api = cell.gate().coordinator(number);
        return List.of(
                        api.read("/v1/incidents"),
                        api.read("/v1/events?limit=1000"),
                        api.read("/v1/vms/v1").path("steps"))
                .toString();
    }
}
