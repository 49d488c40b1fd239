package io.quorumfence.coordinator.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.testkit.Released;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The notification log as release 0.4 saved it. */
class ReleasedNoticesTest {
    @Test
    void itsMessagesStillWaitForTheirReceiver(@TempDir Path directory) throws IOException {
        Released.unpack("fe2305f0.zip", directory);
        Notifier notifier = new Notifier(
                new Notifier.Self("cell1", "coordinator-kvm1", "p2", 0), List.of(), MessageFormats::time, 0);
        Vertx vertx = Vertx.vertx();
        try {
            Waits.on(new NoticeFile(vertx, directory.resolve("notifications.json")).load(notifier));
        } finally {
            Waits.on(vertx.close());
        }

        assertThat(notifier.report("").notices())
                .allMatch(notice -> notice.pending().equals(List.of("ops"))
                        && notice.delivered().equals(List.of("chat")))
                .extracting(notice -> notice.content().title())
                .containsExactly("kvm2 failed, db is down", "network-lost on kvm3");
    }
}
