package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** qf-migration beside a systemctl that plays libvirt's modular daemons, which Debian does not ship. */
class MigrationScriptTest {

    private static final String HOST = """
            rm -rf /etc/pki /etc/libvirt
            mkdir -p /etc/pki/{,qemu/}quorumfence /etc/libvirt /etc/sysconfig
            touch /etc/pki/{,qemu/}quorumfence/{own.key,trusted.pem}
            install /run/packages/qf-migration /usr/sbin
            install /dev/stdin /usr/sbin/systemctl <<'END'
            #!/bin/sh
            echo "$*" >>/run/calls
            [ "$1" != restart ] || ! rm /run/broken 2>/dev/null
            END
            install /dev/stdin /usr/sbin/virsh <<'END'
            #!/bin/sh
            echo "<baselabel type='kvm'>system_u:system_r:svirt_t:s0</baselabel>"
            echo "<baselabel type='kvm'>+107:+108</baselabel>"
            END""";

    private SpareHost host;

    @BeforeEach
    void boot() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: namespaces need root");
        host = new SpareHost(Checkout.find().home().resolve("packaging/bin"));
        host.check(HOST);
    }

    @AfterEach
    void close() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void onlyTheProxyRestartsAndNothingStaysAfterwards() {
        assertThat(host.check("qf-migration enable 192.0.2.1 h1=192.0.2.1; qf-migration survey; cat /run/calls;"
                        + " stat -Lc %a:%g /etc/pki/qemu/server-key.pem"))
                .contains("migration listening", "enable virtproxyd-tls.socket", "restart virtproxyd", "640:108")
                .doesNotContain("libvirtd", "restart virtqemud", "foreign");
        assertThat(host.check("qf-migration disable; find /etc/pki ! -type d")).isEmpty();
    }

    @Test
    void theSocketGetsTheGivenAddresses() {
        String arguments = "192.0.2.1,2001:db8::1 h1=192.0.2.1,2001:db8::1 h2=192.0.2.2";
        String file = "/etc/systemd/system/virtproxyd-tls.socket.d/quorumfence.conf";
        assertThat(host.check("qf-migration enable " + arguments + "; qf-migration survey; cat " + file))
                .contains("migration-access " + arguments + "\n")
                .endsWith("""
                        FreeBind=yes
                        ListenStream=
                        ListenStream=192.0.2.1:16514
                        ListenStream=[2001:db8::1]:16514
                        IPAddressDeny=any
                        IPAddressAllow=192.0.2.1 2001:db8::1
                        IPAddressAllow=192.0.2.2
                        """);
        assertThat(host.check("! qf-migration enable; test -e " + file)).contains("needs the addresses");
        host.check("qf-migration enable " + arguments + "; qf-migration disable; test ! -e " + file);
    }

    @Test
    void aDaemonThatFailsWithTlsIsStartedWithoutIt() {
        assertThat(host.check("touch /run/broken; ! qf-migration enable 192.0.2.1 h1=192.0.2.1; cat /run/calls"))
                .containsSubsequence("runs without it", "disable --now virtproxyd-tls.socket", "restart virtproxyd");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /etc/pki/qemu/ca-cert.pem    | theirs                          | exists
            /etc/libvirt/virtproxyd.conf | \\ttls_no_verify_certificate=1\\r | sets tls_no_verify_certificate
            /etc/libvirt/virtproxyd.conf | max_clients = 9; ca_file = "x"  | sets ca_file
            /etc/libvirt/qemu.conf       | # \\xfc\\ndefault_tls_x509_verify=0 # \\xfc | sets default_tls_x509_verify
            /etc/sysconfig/virtproxyd    | VIRTPROXYD_ARGS="--listen"      | has --listen
            """)
    void aSitesOwnSetUpIsLeftAlone(String file, String text, String sign) {
        assertThat(host.check("printf '" + text + "' >" + file
                        + "; ! qf-migration enable 192.0.2.1 h1=192.0.2.1; find /etc/pki -type l"))
                .endsWith(file + " " + sign + "\n");
    }
}
