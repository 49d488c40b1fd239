package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Facility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The RPMs, installed by rpm on a spare host of this machine's distribution, and hosts that are set up differently. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class PlatformsTest {
    private static final String HOOK = "/etc/libvirt/hooks/qemu.d/quorumfence";

    @TempDir
    private static Path packages;

    private SpareHost host;

    @BeforeAll
    static void build() {
        Facility.OVERLAY.require();
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/rpmbuild")), "skipped: rpm is not installed");
        Command.of("bash", Checkout.find().home().resolve("packaging/build.sh"), packages, "rpm")
                .within(Duration.ofMinutes(5))
                .check("cannot build the packages");
    }

    @BeforeEach
    void install() throws IOException {
        host = new SpareHost(packages);
        host.check("rm /usr/bin/dpkg*; HOME=/root rpm -i --nodeps /run/packages/*.rpm");
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void anAgentOlderThan06RefusesTheRpms() {
        host.check("echo 'echo Quorumfence 0.5.0' >/usr/bin/qf-agent");

        for (String name : List.of("agent", "coordinator")) {
            assertThat(host.check("! HOME=/root rpm --reinstall --nodeps /run/packages/quorumfence-" + name + "-*.rpm"))
                    .contains("the agent on this host is older than 0.6; upgrade it to 0.6.0 first");
        }
        assertThat(host.check("qf-agent --version")).contains("0.5.0");
    }

    @Test
    void theRpmsSurviveAReinstallAndTakeTheHookAwayWhenErased() {
        host.check("HOME=/root rpm --reinstall --nodeps /run/packages/quorumfence-agent-*.rpm");
        assertThat(host.check("stat -c '%a %G' /usr/libexec/quorumfence/qf-fence-shell; id -gn quorumfence-fence"))
                .isEqualTo("4750 quorumfence-fence\nquorumfence-fence\n");
        assertThat(host.check("readlink -e " + HOOK + "; qf --help; qf-agent storage check /run"))
                .contains("/usr/sbin/qf-hook", "Usage: qf", "/run: fit");
        host.check("HOME=/root rpm -e quorumfence-agent quorumfence-coordinator quorumfence-integrations");
        assertThat(host.run("test -L " + HOOK + " -o -e /usr/share/quorumfence -o -e /usr/lib/quorumfence")
                        .code())
                .isEqualTo(1);
    }

    @Test
    void theProgramsAreBuiltForGlibc228() {
        assumeTrue(
                Command.of("sh", "-c", "command -v micromamba").run().code() == 0,
                "skipped: the nightly build for glibc 2.28 needs micromamba");
        assertThat(host.check("HOME=/root rpm -q --requires quorumfence-agent"))
                .containsPattern("glibc >= 2\\.(1\\d|2[0-8])\n");
        host.check("test /usr/sbin/qf-hook -ef /usr/libexec/quorumfence/qf-hook");
    }

    @Test
    void aBuildForANewerGlibcSaysSo(@TempDir Path into) {
        Path script = Checkout.find().home().resolve("packaging/build.sh");
        assertThat(Command.of("env", "QF_SYSROOT=/", "bash", script, into, "rpm")
                        .within(Duration.ofMinutes(5))
                        .run()
                        .err())
                .contains("WARNING: the agent's RPM needs glibc 2.");
    }

    /** SELinux's programs are played here. docs/platforms.md says what ran with the real ones. */
    @Test
    void theSelinuxModuleStaysThroughAReinstallAndGoesWithThePackage() {
        String calls = host.check("""
                mkdir -p /etc/selinux/targeted/policy /run/quorumfence
                echo SELINUXTYPE=targeted >/etc/selinux/config
                cd /usr/sbin
                rm -f semodule selinuxenabled restorecon
                printf '%s\\n' '#!/bin/sh' 'echo "${0##*/} $*" >>/run/calls; echo "200 quorumfence cil"' |
                    tee semodule selinuxenabled >restorecon
                chmod +x semodule selinuxenabled restorecon
                HOME=/root rpm --reinstall --nodeps /run/packages/quorumfence-agent-*.rpm
                test -s /usr/share/selinux/packages/quorumfence.cil
                cat /run/calls""");

        assertThat(calls)
                .containsSubsequence("semodule -X 200 -i /usr/share/selinux/", "restorecon -Ri /run/quorumfence")
                .doesNotContain("-r quorumfence", "/etc/pki/qemu");
        assertThat(host.check("HOME=/root rpm -e quorumfence-agent; cat /run/calls"))
                .contains("semodule -X 200 -r quorumfence");
    }

    @Test
    void javaIsFoundWhereAnOlderOneIsTheChosenAlternative() {
        assertThat(host.check("""
                mkdir -p /usr/lib/jvm/a-11/bin
                cp /bin/false /usr/lib/jvm/a-11/bin/java
                echo 'JAVA_VERSION="11.0.2"' >/usr/lib/jvm/a-11/release
                ln -sf /usr/lib/jvm/a-11/bin/java /usr/bin/java
                qf-agent --help""")).contains("Usage: qf-agent");
        assertThat(host.run("mount -t tmpfs none /usr/lib/jvm; qf --help").err())
                .contains("no Java 17 or later");
    }

    /** This Java, and each other one of the machine that the product supports. */
    static Set<Path> javas() throws IOException {
        Set<Path> homes =
                new TreeSet<>(Set.of(Path.of(System.getProperty("java.home")).toRealPath()));
        String find = "grep -lE '^JAVA_VERSION=.(1[7-9]|[2-9][0-9])' /usr/lib/jvm/*/release";
        for (String release : Command.of("sh", "-c", find).run().out().lines().toList()) {
            homes.add(Path.of(release).resolveSibling(".").toRealPath());
        }
        return homes;
    }

    /** The agent reads Java's trust store for its first alert, which may come months after its start. */
    @ParameterizedTest
    @MethodSource("javas")
    void servicesOutliveTheRemovalOfTheirJava(Path java) throws IOException {
        String steps = Files.readString(Checkout.find().home().resolve("it-tests/src/test/packages/java-upgrade.sh"));
        host.check(steps + "copy_java '" + java + "'; configure");
        host.check(steps + "start agent root 7443");
        host.check(steps + "start coordinator quorumfence 8080");

        host.check("rm -r /usr/lib/jvm/old");

        assertThat(host.check(steps + "first_alert")).contains("\"state\":\"raised\"");
        assertThat(host.check("qf status || true")).contains("h1", "h2");
        assertThat(host.check("cat /run/{agent,coordinator}.log"))
                .as("the JVM's own complaints")
                .doesNotContain("WARNING:", "VM warning", "[warning]", "[error]", "Error");
        assertThat(host.check("grep -sh /jvm/old/ /proc/[0-9]*/maps || true"))
                .as("removed files that a service runs from")
                .isEmpty();
    }

    @Test
    void twoAgentsFindEachOtherOverIpv6() {
        host.check("""
                qf-agent keys /run/keys h1 h2
                for n in 1 2; do
                ip addr add fd00::$n/64 dev lo nodad
                k=/run/keys/h$n
                cat >/run/h$n.yaml <<END
                {cell: six, host: h$n, run: /run/r$n, journal: /run/j$n, watchdog: {kind: none}, planes: [a],
                 members: [{host: h1, addresses: {a: 'fd00::1'}}, {host: h2, addresses: {a: 'fd00::2'}}],
                 storages: [{id: s1, path: /run/s1, mount: /run}], libvirt: {uri: 'test:///default'},
                 security: {macKeyFile: $k/mac.key,
                   tls: {ca: $k/tls/ca.pem, certificate: $k/tls/host.pem, key: $k/tls/host.key}}}
                END
                done
                qf-agent storage-init --config /run/h1.yaml
                unit=/usr/lib/systemd/system/quorumfence-agent.service
                start=$(sed -z 's/\\\\\\n *//g' $unit | sed -n 's/^ExecStart=//p')
                for n in 1 2; do ${start% *} /run/h$n.yaml >/run/log$n 2>&1 & done""");
        assertThat(host.check("""
                cd /run/keys/h2/tls
                while [ $SECONDS -lt 55 ]; do
                    curl -s -m 3 --cacert ca.pem --cert host.pem --key host.key --resolve 'h1:7443:[fd00::1]' \\
                        https://h1:7443/v1/status >/run/status || true
                    ss -tn | grep -q ']:5701' &&
                        jq '(.hosts[1].networkAgeMs // 9999) < 2000' /run/status | grep true && exit
                    sleep 1
                done
                cat /run/status /run/log1""")).isEqualTo("true\n");
    }
}
