package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.fake.FakeChat;
import io.quorumfence.coordinator.fake.Rig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf alert test} against real coordinators. */
class AlertCommandTest {
    private final QfRun qf = new QfRun();

    @Test
    void eachCoordinatorIsTriedAndAFailureShowsInStatusUntilASuccess(@TempDir Path directory) throws IOException {
        try (Rig rig = new Rig(directory)) {
            FakeChat chat = new FakeChat(rig.vertx, directory);
            try (Coordinator sender = Coordinator.start(chat.addedTo(rig.config("sender.db")), Optional.empty())) {
                Map<String, String> one = Map.of("QF_COORDINATOR", Rig.url(sender));
                chat.isDown = true;
                assertThat(qf.run(one, "alert", "test")).isEqualTo(1);
                assertThat(qf.out).isEqualTo("FAIL  coordinator -> chat: the server answered HTTP 503\n");
                qf.run(one, "status");
                assertThat(qf.out).contains("Notifications to the receiver chat fail: the server answered HTTP 503.");

                chat.isDown = false;
                assertThat(qf.run(one, "alert", "test")).isZero();
                assertThat(chat.texts).singleElement().asString().startsWith("lab1 TEST: a test from coordinator\n");
                qf.run(one, "status");
                assertThat(qf.out).contains("lab1").doesNotContain("Notifications");

                assertThat(qf.run(Map.of("QF_COORDINATOR", rig.url() + "," + Rig.url(sender)), "alert", "test"))
                        .isEqualTo(1);
                assertThat(qf.out).containsSubsequence("has no receivers", "OK    coordinator -> chat");
                assertThat(qf.run(one, "alert", "test", "--cell", "other")).isEqualTo(64);
            }
        }
    }
}
