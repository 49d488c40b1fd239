package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabBoot;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual's UPS recipe under real systemd, with NUT's dummy driver. vm2 starts after vm1, and vm3 after vm2. */
@Nightly
class UpsShutdownTest {
    private static final String NUMBERS =
            "for vm in 1 2 3; do dd if=/srv/vms/vm$vm.raw iflag=direct skip=1 count=1 status=none"
                    + " | od -An -tu4 -N8; done | xargs";

    @Test
    void aLowBatteryTakesTheCellDownAndTwoHostsBringEveryVmBack() throws IOException {
        try (SystemdCell cell = SystemdCell.enforcing("ups-shutdown", 3)) {
            SystemdHost first = cell.host(1);
            SystemdHost second = cell.host(2);
            cell.onEach(host -> host.run("rm /root/.ssh/id_ed25519"));
            cell.onEach(UpsShutdownTest::bootGuest);
            first.await("qf vm policy vm1 --ready 5s && qf vm policy vm2 --after vm1 --ready 5s"
                    + " && qf vm policy vm3 --after vm2");
            followRecipe(cell);
            cell.awaitHealthy();
            assertThat(first.attempt("qf cell shutdown </dev/null").code()).isEqualTo(64);

            battery(first, "OB", 400);
            second.await("qf status | grep 'The cell is being shut down'");
            second.attempt("qf status; systemctl restart quorumfence-agent");
            LiveCell.await(
                    () -> cell.hosts().stream().noneMatch(SystemdHost::isOn), Duration.ofMinutes(4), "a host stays on");
            cell.onEach(SystemdHost::powerOff);

            LabBoot.together(List.of(second::powerOn, cell.host(3)::powerOn));
            second.await("qf recovery | grep 'vm1.*cell-starting'");
            second.attempt("qf status");
            assertThat(second.run(NUMBERS)).as("boots and clean shutdowns").isEqualTo("1 1 1 1 1 1\n");
            assertThat(second.run("ls -tr /srv/vms"))
                    .as("the order of the last writes")
                    .containsSubsequence("vm3", "vm2", "vm1");
            second.await("[ \"$(" + NUMBERS + ")\" = '2 1 2 1 2 1' ]");

            assertThat(second.run("ls -tr /srv/vms")).containsSubsequence("vm1", "vm2", "vm3");
            assertThat(cell.qemuPids()).hasSize(3).containsKeys("kvm2/vm2", "kvm3/vm3");
            assertThat(second.attempt("qf status; qf events").out()).contains("kvm1 was shut down");
            for (SystemdHost host : List.of(second, cell.host(3))) {
                assertThat(host.run("journalctl -b -1 -o cat -u 'quorumfence-*'"))
                        .contains("quorumfence-keeper.service: Deactivated successfully")
                        .doesNotContain("state=migrating");
            }

            second.run("qf cell shutdown --yes");
            LiveCell.await(
                    () -> cell.hosts().stream().noneMatch(SystemdHost::isOn),
                    Duration.ofMinutes(2),
                    "the agents do not power off");
        }
    }

    /** The agent of kvm2 is stopped, and that of kvm3 cannot start. vm1 ignores the power button. */
    @Test
    void hostsWithoutAnAgentShutTheirGuestsDownBySsh() {
        try (SystemdCell cell = SystemdCell.enforcing("agentless-shutdown", 3)) {
            SystemdHost first = cell.host(1);
            SystemdHost third = cell.host(3);
            List.of(cell.host(2), third).forEach(UpsShutdownTest::bootGuest);
            cell.awaitHealthy();
            breakAgent(third);
            third.run("systemctl stop ssh");
            first.await("qf status | grep 'agent of kvm3 is not running'");

            assertThat(first.attempt("qf cell shutdown --yes --wait 15s").out())
                    .containsOnlyOnce("has no agent")
                    .doesNotContain("has not reached")
                    .contains("kvm3 has no agent, and ssh to it fails: ssh: connect to host kvm3");
            first.attempt("qf cell shutdown --cancel");
            cell.host(2).await("virsh domstate vm2 | grep running");
            third.run("systemctl start ssh");
            cell.host(2).run("sleep 5; systemctl stop quorumfence-agent");
            first.await("qf status | grep 'agent of kvm2 is not running'");

            assertThat(first.attempt("qf cell shutdown --yes --deadline 80s").out())
                    .contains("kvm3 has no agent, so", "POWERING OFF: all guests have stopped")
                    .doesNotContain("kvm2 has no agent", "has not reached");
            awaitPowerCycle(cell);
            first.await("[ \"$(" + NUMBERS + " | cut -d' ' -f3-)\" = '3 2 2 1' ]");
            cell.awaitHealthy();
            assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/vm1", "kvm2/vm2", "kvm3/vm3");
            assertThat(third.run("journalctl -b -1 -o cat")).contains("Reached target poweroff.target");

            breakAgent(first);
            first.await("qf status | grep 'agent of kvm1 is not running'");
            first.attempt("qf cell shutdown --yes --deadline 15s");
            LiveCell.await(() -> !first.isOn(), Duration.ofMinutes(2), "kvm1 stays on");
            first.powerOff();
            first.powerOn();
            assertThat(first.run("journalctl -b -1 -o cat"))
                    .containsSubsequence("stopping the remaining guests by force", "Reached target poweroff.target");
        }
    }

    /** Until the next boot. */
    private static void breakAgent(SystemdHost host) {
        host.run("""
                mkdir /run/systemd/system/quorumfence-agent.service.d
                printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\nRestartSec=2\\n' \\
                    >/run/systemd/system/quorumfence-agent.service.d/broken.conf
                systemctl daemon-reload
                kill -KILL $(systemctl show --property MainPID --value quorumfence-agent)""");
    }

    private static void awaitPowerCycle(SystemdCell cell) {
        LiveCell.await(
                () -> cell.hosts().stream().noneMatch(SystemdHost::isOn), Duration.ofMinutes(2), "a host stays on");
        cell.onEach(SystemdHost::powerOff);
        cell.onEach(SystemdHost::powerOn);
    }

    private static void bootGuest(SystemdHost host) {
        host.run("""
                qf vm stop %1$s
                dd if=/shared/button-guest.bin of=/srv/vms/%1$s.raw conv=notrunc,fsync status=none
                virsh dumpxml %1$s | sed 's,</os>,&<features><acpi/></features>,' | virsh define /dev/stdin
                """.formatted(host.name().substring(1)));
        host.await("virsh start " + host.name().substring(1));
    }

    private static void followRecipe(SystemdCell cell) throws IOException {
        List<String> blocks = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(Checkout.find().home().resolve("docs/reference/power-down.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        cell.onEach(host -> host.run("dpkg -i /var/cache/spare/*.deb"));
        battery(cell.host(1), "OL", 1800);
        cell.host(1).run(blocks.get(0).replace("usbhid-ups", "dummy-ups").replace("= auto", "= battery.seq"));
        cell.host(2).await("upsc ups@192.0.2.11 ups.status | grep -x OL");
        cell.onEach(host ->
                host.run(blocks.get(1).replace("secondary", host.equals(cell.host(1)) ? "primary" : "secondary")));
    }

    private static void battery(SystemdHost host, String status, int runtimeS) {
        host.run("printf 'ups.status: %s\\nbattery.runtime: %d\\n' >/etc/nut/battery.seq".formatted(status, runtimeS));
    }
}
