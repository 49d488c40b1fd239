package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A cell under real systemd needs no special host. The tests share one cell, and each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostReplacementTest {
    private static SystemdCell cell;

    @BeforeAll
    static void setUp() {
        cell = SystemdCell.enforcing("host-replacement", 3);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void anotherHostChangesTheCellAndAnOutdatedFileIsRefused() {
        SystemdHost third = cell.host(3);
        third.run("mv /root/.ssh/id_ed25519 /root/away");
        assertThat(third.run("! qf cell apply"))
                .contains("ssh reaches no member")
                .doesNotContain("cell init");
        assertThat(third.run("qf doctor || [ $? = 1 ]")).contains("Only this host is checked");
        String said = cell.host(2).run("""
                        ssh-agent sh -ec 'ssh-add -q; ssh -A kvm3 "qf cell show >cell.yaml &&
                            sed -i s/^capacity:.*/capacity:\\ 9/ cell.yaml && qf cell apply cell.yaml"'""");
        assertThat(said).contains("keep revision 2-");
        third.run("mv /root/away /root/.ssh/id_ed25519");

        assertThat(cell.host(1).run("! qf cell apply " + SystemdCell.CELL_FILE))
                .contains("capacity (changed from kvm3)");
        String asked = third.run("""
                        sed -i /^recovery/d /root/cell.yaml
                        ! echo n | script -qec 'qf cell apply /root/cell.yaml' /dev/null""");
        assertThat(asked).contains("no longer restart by themselves", "[y/N]", "you did not agree");
        assertThat(third.run("cd; qf cell show --rebuild >rebuilt; qf cell apply rebuilt --dry-run"))
                .doesNotContain("Differences");
    }

    @Test
    @Order(2)
    void theFirstHostIsReplacedAlthoughTheKeysWereLostWithIt() {
        HostReplacement.replaceFirstHost(cell);
    }

    @Test
    @Order(3)
    void theFencingKeyIsRotatedThroughAnInterruption() {
        HostReplacement.rotateFencingKey(cell);
    }
}
