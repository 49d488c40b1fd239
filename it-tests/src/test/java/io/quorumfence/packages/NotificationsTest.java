package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator receives from a packaged cell, whose hosts each run a coordinator. */
@Nightly
class NotificationsTest {
    private static final String FILE = SystemdCell.cellFile(3, 3);
    private static final String MAILS = """
            [cell1] CRITICAL: kvm1 failed with 1 VM
            kvm1 failed at TIME.
            It ran vm1. The outcome follows in another message.
            Next step: Wait, and do not start its VMs by hand.
            The cell is critical: kvm1 failed N s ago. 1 VM restarts in about N s.
            As of TIME, id cell1.host-failed.kvm1-N.1
            [cell1] RECOVERED: kvm1 failed, 1 VM is running again
            kvm1 failed at TIME. kvm1 is fenced: its watchdog deadline passed.
            1 VM is running again after N s: vm1 on HOST.
            Next step: Boot kvm1 when it is ready. It rejoins by itself.
            The cell is degraded: kvm1 failed N s ago and is fenced. 1 VM moved.
            As of TIME, id cell1.host-failed.kvm1-N.2
            [cell1] RESOLVED: kvm1 is back
            kvm1 is back. It had been away since TIME.
            Next step: Run qf host return kvm1 to bring back 1 VM that left it.
            The cell is healthy: All 3 hosts are up. 3 VMs are running.
            As of TIME, id cell1.host-failed.kvm1-N.3
            """;

    @Test
    void aPowerLossPagesThroughAnOutageOfTheReceiversAndPlannedWorkDoesNot() throws IOException {
        try (SystemdCell cell = SystemdCell.enforcing("notifications", 3);
                LabReceivers receivers = new LabReceivers(cell.host(3))) {
            receivers.start();
            configure(cell);
            loseTheSender(cell, receivers);
            doPlannedWork(cell);

            List<String> chat = receivers.chatHeadlines();
            // A host may boot before it is missed, so this one need not show in the chat.
            cell.host(2).reboot();
            cell.awaitHealthy();

            assertThat(steady(String.join("", receivers.mails()))).isEqualTo(MAILS);
            assertThat(chat)
                    .containsExactly(
                            "cell1 CRITICAL: kvm1 failed with 1 VM",
                            "cell1 RECOVERED: kvm1 failed, 1 VM is running again",
                            "cell1 RESOLVED: kvm1 is back",
                            "cell1 INFO: kvm1 was shut down",
                            "cell1 RESOLVED: kvm1 is back",
                            "cell1 INFO: kvm2 was shut down",
                            "cell1 RESOLVED: kvm2 is back");
            assertThat(receivers.firing()).isEmpty();
            cell.onEach(host -> assertThat(host.run("journalctl -t quorumfence-coordinator; qf cell show --local"))
                    .doesNotContain(receivers.secret));
        }
    }

    /** The coordinator on kvm1 restarts first, and so becomes the sender. */
    private static void configure(SystemdCell cell) {
        cell.writeCellFile(FILE + LabReceivers.SETTINGS);
        cell.host(1).run("cp /shared/receivers/{password,url,ca.pem} /root; qf cell apply " + SystemdCell.CELL_FILE);
        assertThat(cell.host(2).run("qf alert test").lines()).hasSize(9).allMatch(line -> line.startsWith("OK"));
        assertThat(cell.host(2).run("qf cell apply")).contains("Nothing to do");
        assertThat(cell.host(3)
                        .run("stat -c '%U %a' /etc/quorumfence/receivers/cell1/*")
                        .lines())
                .containsOnly("quorumfence 600");
    }

    private static void loseTheSender(SystemdCell cell, LabReceivers receivers) throws IOException {
        SystemdHost third = cell.host(3);
        cell.host(1).powerOff();
        third.await("grep -q CRITICAL /shared/receivers/mail.jsonl && grep -q CRITICAL /shared/receivers/chat.jsonl");
        receivers.stop();
        third.await("qf status | grep 'receiver ops fail'");
        third.attempt("qf status");
        assertThat(third.attempt("qf alert test").code()).isEqualTo(1);

        receivers.start();
        third.await("grep -q RECOVERED /shared/receivers/mail.jsonl");
        third.await("curl -s 192.0.2.13:9093/api/v2/alerts | grep 'running again'");
        third.await("! qf status | grep 'Notifications to'");
        // Alertmanager forgets its alerts in a restart.
        receivers.stop();
        receivers.start();
        third.await("curl -s 192.0.2.13:9093/api/v2/alerts | grep host-failed");
        assertThat(receivers.firing()).containsExactly("kvm1 failed, 1 VM is running again");
        cell.host(1).powerOn();
        third.await("grep -q RESOLVED /shared/receivers/mail.jsonl");
        cell.awaitHealthy();
    }

    private static void doPlannedWork(SystemdCell cell) {
        cell.host(3).run("systemctl restart quorumfence-agent; qf-agent cell await");
        cell.awaitHealthy();
        // kvm1 is empty. The VMs of kvm2 can neither migrate nor shut down, so it cannot record its end.
        for (SystemdHost host : List.of(cell.host(1), cell.host(2))) {
            host.shutDown();
            cell.host(3).await("grep -q '" + host.name() + " was shut down' /shared/receivers/chat.jsonl");
            host.powerOn();
            cell.host(3).await("tail -n 1 /shared/receivers/chat.jsonl | grep -q RESOLVED");
            cell.awaitHealthy();
        }
    }

    /** Without what differs from run to run. */
    private static String steady(String text) {
        return text.replaceAll("\n+", "\n")
                .replaceAll("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d \\w+", "TIME")
                .replaceAll(" kvm1 (has stopped sending|is being fenced).*| Restarts can begin in about \\d+ s\\.", "")
                .replaceAll("\\d+ (s|min)\\b", "N s")
                .replaceAll("vm1 on kvm[23]", "vm1 on HOST")
                .replaceAll("kvm1-\\d+(\\.\\d)\\.\\w+", "kvm1-N$1");
    }
}
