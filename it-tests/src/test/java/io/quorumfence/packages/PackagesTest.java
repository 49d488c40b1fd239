package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.model.Version;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a stranger does with the packages, by dpkg on a spare host: no systemd there, and no network. */
@Nightly
class PackagesTest {
    private static final Path HOME = Checkout.find().home();
    private static final String INSTALL = "dpkg --force-unsafe-io -i /run/packages/quorumfence-agent_*.deb\n";
    private static final String INSTALL_COORDINATOR =
            "dpkg --force-unsafe-io -i /run/packages/quorumfence-coordinator_*.deb\n";
    private static final String KEEPER_RUNS = "grep -sqx qf-keeper /proc/[0-9]*/comm";
    private static final String HOOK = "/etc/libvirt/hooks/qemu.d/quorumfence";
    private static final String VM = "6b1f6b0e-6f0e-4c56-9f0e-1d0a5b7a1c11";

    @TempDir
    private static Path packages;

    private SpareHost host;

    @BeforeAll
    static void build() {
        Facility.OVERLAY.require();
        assumeTrue(
                Files.exists(HOME.resolve("coordinator/target/coordinator.jar")),
                "skipped: nothing to pack before mvn package");
        build(packages);
    }

    private static void build(Path into) {
        Command.of("bash", HOME.resolve("packaging/build.sh"), into)
                .within(Duration.ofMinutes(3))
                .check("cannot build the packages");
    }

    @BeforeEach
    void install() throws IOException {
        host = new SpareHost(packages);
        host.check(INSTALL);
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void theSameTreeGivesTheSameBytes(@TempDir Path again) throws IOException {
        build(again);

        assertThat(hashes(again)).hasSize(3).isEqualTo(hashes(packages));
    }

    private static Map<String, Long> hashes(Path directory) throws IOException {
        Map<String, Long> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                CRC32 sum = new CRC32();
                sum.update(Files.readAllBytes(file));
                hashes.put(file.getFileName().toString(), sum.getValue());
            }
        }
        return hashes;
    }

    @Test
    void whatIsInstalledSaysWhatItIsAndReadsItsConfiguration() {
        assertThat(host.check(INSTALL_COORDINATOR + "qf help --all")).contains("Usage: qf", "start-request");
        assertThat(host.check("cat /usr/share/doc/quorumfence-agent/third-party.txt"))
                .contains("com.hazelcast:hazelcast:", "org.libvirt:libvirt:")
                .doesNotContain("junit");
        assertThat(host.check("qf-agent")).contains("Usage: qf-agent", "storage-init");
        assertThat(host.check("cp /usr/share/doc/quorumfence-agent/examples/agent.yaml /etc/quorumfence\n"
                        + "qf-agent keys /run/keys kvm1 && cp -r /run/keys/kvm1/. /etc/quorumfence\n"
                        + "qf-agent --check; qf config explain"))
                .contains("/etc/quorumfence/agent.yaml: right", "selfFence.action");
        assertThat(host.check("source /usr/share/bash-completion/completions/qf\ncomplete -p qf"))
                .contains("-F _complete_qf");
        String recipe = "/usr/share/doc/quorumfence-coordinator/docs/integrations/virsh-failover.sh";
        assertThat(host.run("QF_CA=/missing " + recipe + " 1 kvm1 kvm2").err())
                .as("a recipe and the one that it calls")
                .contains("gate.sh: ", "must name readable files, not '/missing'");
        assertThat(host.check("readlink -e " + HOOK))
                .as("libvirtd's AppArmor profile has `/usr/sbin/* PUx`, and nothing for /usr/libexec/quorumfence")
                .isEqualTo("/usr/sbin/qf-hook\n");
        assertThat(host.check("cat /usr/lib/systemd/sleep.conf.d/quorumfence.conf"))
                .as("siblings take a host that sleeps for dead")
                .contains("\n[Sleep]\nAllowSuspend=no\nAllowHibernation=no\n");
        assertThat(host.check("cat /proc/[0-9]*/comm 2>/dev/null | grep ^qf- || true"))
                .as("installing starts nothing")
                .isEmpty();
    }

    /** The lines of a unit, as systemd would run them. */
    private static String unit(String name) {
        return "cp /usr/share/doc/quorumfence-agent/examples/agent.yaml /etc/quorumfence\n"
                + "sed -z 's/\\\\\\n *//g' /lib/systemd/system/quorumfence-" + name + ".service >/run/unit\n"
                + "line() { eval \"$(sed -n \"s/^$1=//p\" /run/unit)\"; }\n";
    }

    /** Made once, and then found to fit. */
    @Test
    void theClassesOfTheNextStartAreArchived() {
        host.check(unit("classes") + """
                line ExecCondition
                line ExecStart
                line ExecStartPost
                ! line ExecCondition""");
    }

    /** A process that it starts is the proof; the JVM's own help for that is of another Java after an upgrade. */
    @Test
    void anAgentStartsWithoutRoomInTmpAndOutlivesAnUpgradeOfJava() {
        host.check("qf-agent keys /run/keys kvm1; cp -r /run/keys/kvm1/. /etc/quorumfence\n" + unit("agent") + """
                sed -i 's/kind: device/kind: none/' /etc/quorumfence/agent.yaml
                mount -t tmpfs -o ro none /tmp
                mount -t tmpfs -o ro none /root
                cp /bin/false "$(dirname "$(readlink -f /usr/bin/java)")/../lib/jspawnhelper"
                line ExecStart >/run/log 2>&1 &
                for _ in $(seq 200); do
                """
                + KEEPER_RUNS + " && exit; sleep 0.1; done; cat /run/log; exit 1");
    }

    @Test
    void anUpgradeKeepsWhatWasEditedAndAPurgeLeavesNothing() {
        host.check(INSTALL_COORDINATOR + "qf-agent keys /run/keys kvm1 coordinator\n"
                + "cp -r /run/keys/*/. /etc/quorumfence; echo 'cell: mine' >/etc/quorumfence/agent.yaml\n"
                + "echo 'cells: []' >/etc/quorumfence/coordinator.yaml; touch /var/lib/quorumfence/hook\n" + INSTALL);
        assertThat(host.check("cat /etc/quorumfence/agent.yaml")).isEqualTo("cell: mine\n");

        host.check("dpkg -r quorumfence-agent quorumfence-coordinator");
        assertThat(host.check("cd /etc/quorumfence; ls agent.yaml coordinator.yaml mac.key tls/host.key"))
                .as("removed is not purged")
                .hasLineCount(4);
        assertThat(host.check("ls /var/lib/quorumfence; ls -A /etc/libvirt/hooks 2>/dev/null || true"))
                .as("without an agent nothing may refuse a start")
                .doesNotContain("hook", "qemu.d");

        host.check("dpkg -P quorumfence-agent quorumfence-coordinator");
        assertThat(host.check("cd /run/upper; find . -iname '*quorumfence*' ! -type c; getent passwd | grep quorumfence"
                        + " || true; grep -rl quorumfence etc/group etc/shadow var/lib/dpkg/statoverride || true"))
                .isEmpty();
    }

    /** The installed programs are played: each prints what it did in that release. */
    @Test
    void anAgentOlderThan06RefusesBothPackagesBeforeTheyChangeAnything() {
        String play = """
                play() { printf '#!/bin/sh\\ncat <<END\\n%b\\nEND\\n' "$2" >/usr/bin/$1; chmod 755 /usr/bin/$1; }
                hosts() { play qf "HOST STATE VMS LEASE VERSION\\nkvm1 up 3 0.5 s 0.6.0\\nkvm2 up 0 0.5 s $1"; }
                """;
        Map.of(
                        "play qf-agent 'Quorumfence 0.5.0'; hosts -", "this host",
                        "play qf-agent 'Quorumfence 0.6.0'; hosts 0.5.0", "kvm2",
                        "play qf-agent 'Quorumfence 0.1.0'; hosts 'before 0.4'", "this host, kvm2")
                .forEach((cell, old) -> {
                    host.check(play + cell);
                    for (String install : List.of(INSTALL, INSTALL_COORDINATOR)) {
                        assertThat(host.check("! " + install))
                                .contains("the agent on " + old + " is older than 0.6; upgrade it to 0.6.0 first");
                    }
                    host.check("grep -q END /usr/bin/qf; grep -q END /usr/bin/qf-agent");
                });

        host.check(play + "play qf-agent 'Quorumfence 0.6.0'; hosts -\n" + INSTALL + INSTALL_COORDINATOR);
        assertThat(host.check("qf --version; qf-agent --version")).isEqualTo((Version.LINE + "\n").repeat(2));
    }

    /** Keys come before agent.yaml, and who closes a directory means it. */
    @Test
    void neitherPackageTouchesWhatIsTheOthersOrWasClosed() {
        host.check(INSTALL_COORDINATOR + "qf-agent keys /run/keys kvm1 coordinator\n"
                + "cp -r /run/keys/*/. /etc/quorumfence; chmod 700 /etc/quorumfence /etc/quorumfence/tls\n"
                + INSTALL + INSTALL_COORDINATOR);
        assertThat(host.check("stat -c %a /etc/quorumfence /etc/quorumfence/tls"))
                .as("an upgrade opens nothing")
                .isEqualTo("700\n700\n");

        host.check("dpkg -P quorumfence-coordinator");
        assertThat(host.check("cd /etc/quorumfence; ls mac.key ssh.key tls/host.key fence/.ssh/authorized_keys"))
                .hasLineCount(4);

        host.check(INSTALL_COORDINATOR + "touch /etc/quorumfence/tls/coordinator.key; dpkg -P quorumfence-agent");
        host.check("ls /etc/quorumfence/tls/coordinator.key");
    }

    @Test
    void anArmedHostKeepsItsAgent() {
        String keeper = "/run/quorumfence/keeper";
        host.check("mkdir -m 700 /run/quorumfence\n/usr/libexec/quorumfence/qf-keeper --shm " + keeper
                + " --kind none --timeout-ms 1000 --daemon\n" + expiry("\\0\\0\\0\\0\\0\\0\\0\\017", keeper));

        Command.Output refused = host.run("dpkg -r quorumfence-agent");
        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains("not removed: this host is armed");
        assertThat(host.check(KEEPER_RUNS + "; ls /etc/libvirt/hooks/qemu.d\n" + INSTALL + KEEPER_RUNS))
                .as("nor does an upgrade touch the keeper")
                .contains("quorumfence");

        host.check(expiry("\\377\\377\\377\\377\\377\\377\\377\\177", keeper) + "dpkg -r quorumfence-agent");
        assertThat(host.run(KEEPER_RUNS).code()).as("stopped in order").isNotZero();
    }

    private static String expiry(String bytes, String keeper) {
        return "printf '" + bytes + "' | dd of=" + keeper + " bs=1 seek=48 conv=notrunc status=none\n";
    }

    @Test
    void aHostWithVmsKeepsItsAgent() {
        host.check("mkdir -m 700 /run/quorumfence\nsleep 100 >/dev/null 2>&1 & echo pid=$! >/run/quorumfence/agent\n"
                + qemu());

        assertThat(host.run("dpkg -r quorumfence-agent").err()).contains("not removed: VMs run here");

        host.check("kill $(sed s/pid=// /run/quorumfence/agent); sleep 0.1; dpkg -r quorumfence-agent");
    }

    /** A process that is a VM by all that the fence helper looks at, and another user's, as libvirt's are. */
    private static String qemu() {
        return "mkdir -p /opt/vm; cp /bin/bash /opt/vm/qemu-system-x86_64\n"
                + "setpriv --reuid 64055 --regid 64055 --clear-groups /opt/vm/qemu-system-x86_64"
                + " -c 'while :; do sleep 1; done' -uuid " + VM + " >/dev/null 2>&1 &\nsleep 0.3\n";
    }

    /** The account of the siblings, with the keys as they are made, by a real sshd that lets root in for nothing. */
    @Test
    void siblingsGetTheFenceHelperAndNothingElse() {
        host.check("(umask 077; qf-agent keys /run/keys kvm1); mkdir -m 700 /run/quorumfence\n"
                + "tar -C /run/keys/kvm1 -c . | tar -C /etc/quorumfence -x\n"
                + "(echo boot=$(cat /proc/sys/kernel/random/boot_id); echo counter=7)"
                + " >/run/quorumfence/incarnation\n"
                + "ssh-keygen -q -t ed25519 -N '' -f /run/hostkey\n"
                + "/usr/sbin/sshd -f /dev/null -o Port=2222 -o HostKey=/run/hostkey -o PermitRootLogin=no"
                + " -o UsePAM=no -o Subsystem='sftp internal-sftp'\n" + qemu());
        String fence = "echo \"fence v1 boot=$(cat /proc/sys/kernel/random/boot_id) counter=7 token=1 vms=all\" | ";

        assertThat(host.check(fence + ssh("", "")))
                .contains("\"verdict\":\"confirmedDead\",\"reason\":\"gone\"", VM, "\"detail\":\"killed\"");
        assertThat(host.run("readlink /proc/[0-9]*/exe | grep qemu-system").code())
                .isEqualTo(1);

        for (String login : List.of(ssh("", "id"), ssh("-t", ""), ssh("-s", "sftp"))) {
            Command.Output got = host.run("echo hello | " + login);
            assertThat(got.code()).as(login).isEqualTo(64); // the helper's, of a request that it does not understand
            assertThat(got.out()).isEmpty();
        }
        host.check("cp /run/keys/_cell/ssh.key.pub /etc/quorumfence/fence/.ssh/authorized_keys");
        assertThat(host.run("echo hello | " + ssh("", "id")).code())
                .as("its shell is the helper, whatever authorized_keys forgot")
                .isEqualTo(64);
        assertThat(host.run("su -s /bin/sh nobody -c /usr/libexec/quorumfence/qf-fence-shell")
                        .err())
                .as("nobody else on the host may use it")
                .contains("Permission denied");
    }

    private static String ssh(String options, String wish) {
        return "ssh -p 2222 -i /etc/quorumfence/ssh.key -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
                + " -o LogLevel=ERROR " + options + " quorumfence-fence@127.0.0.1 " + wish;
    }
}
