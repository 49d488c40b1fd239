package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** What happens to hosts over the years, under real systemd. The tests share one cell, and each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostEventsTest {
    private static SystemdCell cell;

    @BeforeAll
    static void setUp() {
        cell = SystemdCell.enforcing("host-events", 3);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void aPowerLossMovesOnlyThatHostsVms() {
        Map<String, Long> first = cell.host(1).qemuPids();
        Map<String, Long> second = cell.host(2).qemuPids();
        cell.host(3).powerOff();
        cell.host(1).await("{ virsh list; ssh kvm2 virsh list; } | grep -q 'vm3.*running'");
        cell.host(3).powerOn();
        cell.awaitHealthy();
        assertThat(cell.host(3).qemuPids()).isEmpty();
        assertThat(cell.host(1).qemuPids()).containsAllEntriesOf(first);
        assertThat(cell.host(2).qemuPids()).containsAllEntriesOf(second);
    }
}
