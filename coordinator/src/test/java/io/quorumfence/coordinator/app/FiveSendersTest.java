package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.FakeChat;
import io.quorumfence.coordinator.fake.FakeIncident;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five real coordinators tell of a failure that leaves two VMs down, while they end one after the other. */
@Nightly
class FiveSendersTest {
    private static final String MESSAGES = """
            lab1 CRITICAL: h1 failed with 5 VMs
            h1 failed at TIME. h1 has stopped sending heartbeats on every storage and network.
            It ran db, mail, web1 and 2 more. Restarts can begin in about N s. The outcome follows in another message.
            Next step: Wait, and do not start its VMs by hand.
            The cell is critical: h1 failed N s ago. 4 VMs restart in about N s, 1 will not be restarted.
            As of TIME, id `lab1.host-failed.h1-1.1`
            lab1 CRITICAL: h1 failed, 2 VMs are down
            h1 failed at TIME. h1 is fenced: its watchdog deadline passed.
            3 VMs are running again after N s: web1 on HOST, web2 on HOST and web3 on HOST.
            db is down: It can run only on h1: its disk, path `/local/db.img,` is local to h1. \
            Next step: Bring h1 back. The VM then starts there by itself.
            mail is down: Cannot access storage file `'/srv/vm/mail.qcow2':` Permission denied \
            (failed 2 times on h2 and 2 times on h3). If its definition is the cause, run qf vm edit mail as root \
            on a host. Next step: Fix the cause that libvirt gives, then run qf vm retry mail.
            Next step: Boot h1 when it is ready. It rejoins by itself.
            The cell is critical: h1 failed N s ago and is fenced. 3 VMs moved, 2 are down.
            As of TIME, id `lab1.host-failed.h1-1.2`
            """;

    @Test
    void eachMessageArrivesOnce(@TempDir Path directory) throws IOException {
        try (FakeIncident incident = new FakeIncident(directory);
                ListedCoordinators all = new ListedCoordinators(directory)) {
            Rig rig = incident.rig;
            FakeChat chat = new FakeChat(rig.vertx, directory);
            Consumer<String> start = name -> all.start(
                    name,
                    chat.addedTo(Configs.recovering(
                            rig.config(name + ".db"),
                            Map.of(FakeCell.CELL, RecoverySettings.standard(RecoverySettings.Mode.RESTART)))));
            Consumer<String> await = text -> Waits.until(
                    text,
                    () -> rig.send(all.url("e"), "GET", "/v1/notifications", "", "")
                            .body()
                            .contains(text));
            List.of("a", "b", "c", "d", "e").forEach(start);
            await.accept("\"ready\":true");

            all.stop("a");
            incident.powerLoss();
            await.accept("\"delivered\":[\"chat\"]");
            all.stop("b");
            chat.isDown = true;
            rig.cell.provenByTime("h1", "h2");
            Waits.until(
                    "four permits",
                    () -> Stream.of("web1", "web2", "web3", "mail")
                            .noneMatch(vm -> rig.cell
                                    .record()
                                    .openPermits(incident.vm(vm))
                                    .isEmpty()));
            incident.starts();
            await.accept("HTTP 503");
            List.of("c", "d", "e").forEach(all::stop);
            chat.isDown = false;
            start.accept("e");
            Waits.until("the outcome", () -> chat.texts.size() > 1);

            assertThat(String.join("\n", chat.texts)
                                    .replaceAll("\\d{4}-\\S+ \\S+ \\w+", "TIME")
                                    .replaceAll("\\d+ s\\b", "N s")
                                    .replaceAll("(web\\d) on h[23]", "$1 on HOST")
                                    .replaceAll("\\.\\w{6}`", "`")
                            + "\n")
                    .isEqualTo(MESSAGES);
        }
    }
}
