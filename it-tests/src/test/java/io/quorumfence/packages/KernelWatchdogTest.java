package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The kernel's softdog, below the keeper's real sandbox. */
@Nightly
class KernelWatchdogTest {
    private static final String DROP_IN = "/etc/systemd/system/quorumfence-keeper.service.d/override.conf";
    private static final String BLACKLIST = "/etc/modprobe.d/as-on-ubuntu.conf";

    @AfterEach
    void repair() throws IOException {
        KernelCell cell = KernelCell.shared();
        cell.repair();
        cell.host(3)
                .run("rm -f %s %s /var/lib/quorumfence/watchdog-test; systemctl daemon-reload"
                        .formatted(DROP_IN, BLACKLIST));
    }

    /** Earlier manuals gave the command without a "+". */
    @Test
    void theTestResetsTheHostAndAnOldDropInLoadsTheDriverAtTheBoot() throws IOException {
        SystemdHost host = KernelCell.shared().host(3);
        host.run("""
                echo 'blacklist softdog' >%s
                printf '[Service]\\nExecStartPre=/sbin/modprobe softdog\\n' >%s
                systemd-run sh -c 'for try in 1 2 3 4; do qf doctor --test-watchdog kvm3; sleep 15; done'
                """.formatted(BLACKLIST, DROP_IN));
        LiveCell.await(() -> !host.isOn(), Duration.ofMinutes(4), "the watchdog does not reset kvm3");
        host.powerOff();
        host.powerOn();

        host.assertHelpersAreInTheirUnits();
        assertThat(host.run("journalctl -b -u systemd-modules-load")).doesNotContain("Inserted module 'softdog'");
        assertThat(host.run("cat /proc/$(pgrep -x qf-keeper)/status")).contains("Seccomp:\t2", "NoNewPrivs:\t1");
        KernelCell.shared().repair();
        assertThat(host.attempt("qf-agent doctor").out())
                .contains("the keeper holds /dev/watchdog")
                .containsPattern("(OK|WARN) +watchdog-test +the host was reset after");
    }
}
