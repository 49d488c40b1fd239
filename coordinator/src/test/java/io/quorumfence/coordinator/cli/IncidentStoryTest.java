package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeIncident;
import io.quorumfence.testkit.Extended;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator reads while a host fails, some of its VMs move and some stay down. */
class IncidentStoryTest {
    private final QfRun qf = new QfRun();

    /** Times and the planner's choice between two equal hosts vary. */
    private String shown(FakeIncident incident, int exit, String... args) {
        assertThat(qf.run(Map.of("QF_COORDINATOR", incident.url()), args))
                .as(qf.err)
                .isEqualTo(exit);

        return qf.out
                .replace(FakeIncident.LIBVIRT_REASON, "LIBVIRT")
                .replaceAll("\\d{4}-\\d\\d-\\d\\d [\\d:]{8}", "TIME")
                .replaceAll("\\b\\d+ s\\b", "N s")
                .replaceAll("(start on|restarted on|running on) h[23]([.,])", "$1 hN$2");
    }

    @Test
    @Extended
    void statusAndExplainTellTheSameStory(@TempDir Path directory) {
        try (FakeIncident incident = new FakeIncident(directory)) {
            incident.powerLoss();
            whileTheHostIsFenced(incident);
            incident.fencing();
            incident.starts();
            afterTheFailover(incident);
            theStoriesOfTheVms(incident);
            assertThat(shown(incident, 0, "vms"))
                    .containsPattern("h1 +db .* down ")
                    .containsPattern("h[23] +web1 .* running ")
                    .hasLineCount(6);
            incident.await("/metrics", "quorumfence_vms_down{cell=\"lab1\"} 2.0");
            assertThat(incident.get("/metrics"))
                    .contains(
                            "quorumfence_hosts{cell=\"lab1\",state=\"fenced\"} 1.0",
                            "quorumfence_verdict{cell=\"lab1\"} 2.0",
                            "quorumfence_vms_running{cell=\"lab1\"} 3.0",
                            "quorumfence_finding{cell=\"lab1\",code=\"failover-unfinished\",severity=\"critical\"} 1.0",
                            "quorumfence_cell_alert{cell=\"lab1\",code=\"two-writers\",severity=\"critical\"} 0.0");
        }
    }

    private void whileTheHostIsFenced(FakeIncident incident) {
        assertThat(shown(incident, 2, "status")).startsWith("""
                CRITICAL  cell lab1: h1 failed N s ago. 4 VMs restart in about N s, 1 will not be restarted.
                  Next: Wait, and do not start its VMs by hand.

                Would stay down:
                  db (was on h1): It can run only on h1: its disk, path /local/db.img, is local to h1.
                    Next: Bring h1 back. The VM then starts there by itself.

                Hosts:
                  h1 has stopped sending heartbeats on every storage and network.
                    Next: Wait, and do not start its VMs by hand.
                """);
    }

    private void afterTheFailover(FakeIncident incident) {
        assertThat(shown(incident, 2, "status")).startsWith("""
                CRITICAL  cell lab1: h1 failed N s ago and is fenced. 3 VMs moved, 2 are down.
                  Next: Bring h1 back. The VM then starts there by itself.

                Down:
                  db (was on h1): It can run only on h1: its disk, path /local/db.img, is local to h1.
                    Next: Bring h1 back. The VM then starts there by itself.
                  mail (was on h1): LIBVIRT (failed 2 times on h2 and 2 times on h3). \
                If its definition is the cause, run qf vm edit mail as root on a host.
                    Next: Fix the cause that libvirt gives, then run qf vm retry mail.

                Hosts:
                  h1 is fenced: its watchdog deadline passed.
                    Next: Boot h1 when it is ready. It rejoins by itself.
                """);
    }

    private void theStoriesOfTheVms(FakeIncident incident) {
        assertThat(shown(incident, 0, "explain", "vm", "mail"))
                .startsWith("""
                mail is down. It last ran on h1.
                Reason: LIBVIRT (failed 2 times on h2 and 2 times on h3). \
                If its definition is the cause, run qf vm edit mail as root on a host.
                Next: Fix the cause that libvirt gives, then run qf vm retry mail.
                h1 is fenced: its watchdog deadline passed.

                What happened:
                  TIME  Incident h1-1: h1 failed.
                  TIME  No heartbeat from h1 on any storage or network.
                  TIME  h1 is fenced: its watchdog deadline passed.
                  TIME  It got a permit to start on hN.
                """)
                .containsSubsequence(
                        "TIME  The start on h2 failed: LIBVIRT.",
                        "TIME  The start on h3 failed: LIBVIRT.",
                        "TIME  It stays down. Reason: LIBVIRT");
        assertThat(shown(incident, 0, "explain", "vm", "web1")).startsWith("""
                web1 is running on hN.

                What happened:
                  TIME  Incident h1-1: h1 failed.
                  TIME  No heartbeat from h1 on any storage or network.
                  TIME  h1 is fenced: its watchdog deadline passed.
                  TIME  It got a permit to start on hN.
                  TIME  It was restarted on hN, because its host failed. It was on h1.
                """);
    }
}
