package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A packaged cell whose management switch dies, and one of whose hosts misses changes. Each test can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NoBlindHostTest {
    private static final String FILE = SystemdCell.cellFile(3, 3)
            .replace("mode: restart", "mode: restart, migrationUnsafe: true, migrationPlane: management");

    private static SystemdCell cell;

    @BeforeAll
    static void install() {
        cell = SystemdCell.madeBy("no-blind-host", "no-blind-host", bare -> bare.setUp(SystemdCell.CURRENT, FILE));
        cell.onEach(host -> host.run("rm -f ~/.ssh/known_hosts*; sed -i s/accept-new/yes/ ~/.ssh/config"));
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void anyHostAdministersTheCellWithoutAcceptingHostKeys() {
        assertThat(cell.host(2).run("! ssh root@kvm1 true")).contains("Host key verification failed");
        assertThat(cell.host(2).run("qf cell apply")).contains("Nothing to do");
        assertThat(cell.host(3).run("qf cell reboot --dry-run")).contains("kvm1", "kvm2");
    }

    @Test
    @Order(2)
    void aDeadManagementSwitchChangesNothingButTheWarning() {
        SystemdHost first = cell.host(1);
        String silences = "qf events | grep -c 'does not answer' || true";
        String before = first.run(silences);
        cell.onEach(host -> host.cut("management"));
        try {
            first.await("qf status | grep -q management");
            for (SystemdHost host : cell.hosts()) {
                assertThat(host.run("! qf status"))
                        .contains("DEGRADED", "All 3 hosts are up. 3 VMs are running.", "3 coordinators are running")
                        .doesNotContain("confirm-dead");
            }
            first.run("qf vm migrate vm2 kvm3");
            assertThat(cell.qemuPids()).containsKey("kvm3/vm2");
            cell.host(3).run("qf vm migrate vm2 kvm2");
        } finally {
            cell.onEach(host -> host.mend("management"));
        }
        cell.awaitHealthy();
        assertThat(first.run(silences)).isEqualTo(before);
    }

    @Test
    @Order(3)
    void aHostThatWasAwayRefusesARevokedTokenAndNamesTheCommandForItsCellFile() {
        SystemdHost first = cell.host(1);
        SystemdHost third = cell.host(3);
        String whoami = "qf hosts --coordinator https://192.0.2.13:8080 --token-file /srv/vms/intern.token";
        first.run("qf token create intern --role operate >/srv/vms/intern.token");
        third.await(whoami);

        failOverWithoutTheManagementSwitch();
        assertThat(first.run("! qf token revoke intern")).contains("may still work", "as soon as it reaches this one");
        cell.writeCellFile(FILE + "coordinator: {permit: {ttl: 3m}}");
        assertThat(first.attempt("qf cell apply " + SystemdCell.CELL_FILE).out())
                .contains("kvm3 is down and was left out");
        third.powerOn();

        third.await(whoami + " 2>&1 | grep -q 'unknown or revoked'");
        third.run("grep -q '^intern ' /etc/quorumfence/tokens");
        first.await("qf status | grep -q 'kvm3 has revision'");
        assertThat(first.run("! qf status")).containsPattern("Run qf cell apply on kvm[12]");
        cell.host(2).run("qf cell apply");
        cell.awaitHealthy();
        third.run(
                "! grep -q '^intern ' /etc/quorumfence/tokens && grep -q 'ttl: 3m' /etc/quorumfence/coordinator.yaml");
    }

    @Test
    @Order(1)
    void idleClientsOfAnAgentLoseTheirOldestConnectionAndLockNobodyOut() {
        cell.host(1).run("""
                cd /etc/quorumfence/tls
                timeout 120 openssl s_client -quiet -connect 192.0.2.12:7443 -CAfile ca.pem -cert host.pem \\
                    -key host.key </dev/null >/tmp/idle 2>&1 &
                for n in $(seq 100); do grep -q depth=0 /tmp/idle && break; sleep 0.2; done
                kill -0 $!
                ulimit -n 8192
                for n in $(seq 6000); do exec {fd}<>/dev/tcp/192.0.2.12/7443; done
                wait $! || [ $? != 124 ]""");
        cell.awaitHealthy();
    }

    private static void failOverWithoutTheManagementSwitch() {
        List<SystemdHost> survivors = List.of(cell.host(1), cell.host(2));
        survivors.forEach(host -> host.cut("management"));
        cell.host(3).powerOff();
        for (SystemdHost host : survivors) {
            host.await("qf status | grep 'kvm3 failed .* and is fenced.* moved'");
            assertThat(host.run("! qf status")).doesNotContain("not be restarted", "confirm-dead", "unknown");
        }
        survivors.forEach(host -> host.mend("management"));
    }

    @Test
    @Order(4)
    void theGuidesPatchCommandKeepsAnEditedConfigurationFile() throws IOException {
        String command =
                Guide.page("docs/guide/maintenance.md").replaceFirst("(?s).*?qf cell reboot --run '([^']*)'.*", "$1");
        SystemdHost host = cell.host(3);
        host.run("""
        mkdir -p /opt/repo /opt/deb/DEBIAN /opt/deb/etc
        echo /etc/edited.conf >/opt/deb/DEBIAN/conffiles
        for version in 1 2; do
            printf 'Package: edited\\nVersion: %s\\nArchitecture: all\\nMaintainer: none\\nDescription: a test\\n' \\
                $version >/opt/deb/DEBIAN/control
            echo $version >/opt/deb/etc/edited.conf
            dpkg-deb --build /opt/deb /opt/repo/$version.deb
        done
        dpkg -i /opt/repo/1.deb
        echo mine >/etc/edited.conf
        cd /opt/repo
        { cat /opt/deb/DEBIAN/control; echo "Filename: ./2.deb"; stat -c 'Size: %s' 2.deb
          echo "SHA256: $(sha256sum <2.deb | cut -c-64)"; } >Packages
        rm -f /etc/apt/sources.list.d/*
        echo 'deb [trusted=yes] file:/opt/repo ./' >/etc/apt/sources.list""");

        host.run("{ " + command + "; } </dev/null");
        assertThat(host.run("dpkg-query -W -f '${Version} ${Status} ' edited; cat /etc/edited.conf"))
                .isEqualTo("2 install ok installed mine\n");
    }
}
