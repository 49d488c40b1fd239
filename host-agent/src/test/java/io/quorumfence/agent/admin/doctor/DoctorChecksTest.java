package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.disk.Identities;
import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.fencing.local.WatchdogMeasurement;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorChecksTest {
    private static final Path SAMPLE = Path.of("src/test/resources/config-spellings/clean.yaml");
    private static final AgentConfig CONFIG = AgentConfigFile.read(SAMPLE);
    private static final String HEALTHY = """
            {"v": 1, "cell": "c", "host": "kvm1", "counter": 1, "bootId": "00000000-0000-0000-0000-000000000001",
             "phase": "ALIVE", "lease": {"live": true, "remainingMs": 1}, "storages": [],
             "vms": [], "vmsComplete": true,
             "terms": {"armed": false, "action": "reboot", "selfMs": 1, "actMs": 1, "watchdogMs": 1,
                       "watchdog": "device", "suspectMs": 1},
             "keeper": {"alive": true, "latched": false, "watchdogOpen": true,
                        "watchdog": {"timeoutMs": 5000, "trouble": "", "identity": "", "askedMs": 1,
                                     "nowayout": false, "lastResetByWatchdog": false}},
             "hosts": [{"host": "kvm2", "self": false, "counter": 1, "suspected": false, "suspectAfterMs": 3000,
                        "planes": {"management": 77}, "vms": [ ], "vmsComplete": true}],
             "alerts": [{"code": "no-time-proof", "text": "t"}]}
            """;

    private static StatusMessage status(String from, String to) {
        return AgentPages.message(new JsonObject(HEALTHY.replace(from, to)));
    }

    private static String problems(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> !finding.remedy().isEmpty())
                .map(finding -> finding.level() + " " + finding.check())
                .collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @CsvSource({
        "77, 78, ''",
        "77, null, FAIL udp",
        "77, 9000, FAIL udp",
        "5000, 30000, WARN watchdog",
        "Open\": true, Open\": false, FAIL watchdog",
        "no-time-proof, storage-lost, WARN alert"
    })
    void judgesTheAgentsStatus(String from, String to, String expected) {
        assertThat(problems(StatusChecks.of(CONFIG, status(from, to)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "rw - nfs4 a rw | nfs4 b vers=4.2 | WARN mounts",
                "rw - nfs4 a ro | xfs b rw | FAIL mounts",
                "ro shared:1 - nfs4 a rw | xfs b rw | FAIL mounts",
                "rw - ext4 a rw | xfs b rw | WARN mounts",
                "rw - nfs4 a rw | nfs b vers=3 | WARN mounts",
                "rw - nfs4 a rw | nfs b vers=3,nolock | ''"
            })
    void judgesMounts(String quorum, String disks, String expected) {
        Mounts table = Mounts.parse("2 1 0:2 / /srv/quorum1 " + quorum + "\n3 1 0:3 / /vm\\040disks rw - " + disks);
        assertThat(problems(MountChecks.of(CONFIG.cell(), table, List.of(Path.of("/vm disks/a")))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "etc/fstab | nas:/q /srv/quorum1/ nfs4 _netdev 0 0 | ''",
                "etc/fstab | nas:/q /srv/quorum1 nfs4 rw,noauto 0 0 | WARN mounts",
                "etc/fstab | #nas:/q /srv/quorum1 nfs4 defaults | WARN mounts",
                "etc/fstab | nas:/q /no\\000path nfs4 defaults | WARN mounts",
                "etc/fstab | nas:/q //srv/quorum1 nfs4 | ''",
                "etc/fstab | nas:/q /srv/quorum10 nfs4 defaults | WARN mounts",
                "etc/systemd/system/srv-quorum1.mount | Where = /srv/quorum1 | ''",
                "etc/systemd/system/srv.mount | Where=/srv | WARN mounts"
            })
    void warnsOfAQuorumMountThatNothingRestoresAtBoot(String file, String line, String expected, @TempDir Path root)
            throws IOException {
        Files.createDirectories(root.resolve("etc/systemd/system"));
        Files.writeString(root.resolve(file), line);
        Mounts table = Mounts.parse("2 1 0:2 / /srv/quorum1 rw - nfs4 a rw");
        assertThat(problems(MountChecks.atBoot(CONFIG.cell(), table, root))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"#dynamic_ownership = 0, true", "dynamic_ownership = 1, true", "dynamic_ownership=0 # NFS, false"})
    void warnsOfASoftMountWhoseOwnersLibvirtChanges(String line, boolean warns, @TempDir Path root) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc/libvirt")).resolve("qemu.conf"),
                "remember_owner = 0\n" + line);
        String yaml = Files.readString(SAMPLE) + "selfFence: {scope: lost-storage}";
        CellConfig cell = AgentConfigFile.parse("f", yaml, named -> AgentProperties.none())
                .config()
                .cell();
        Identities host = new Identities(Mounts.parse("3 1 0:3 / /vms rw - nfs4 nas:/ softerr"), root);

        assertThat(new Disks().advice(host, List.of("/vms/a"), cell).stream().anyMatch(Disks.Advice::isSerious))
                .isEqualTo(warns);
        assertThat(new Disks().advice(host, List.of("/vms/a"), cell).toString().contains("qemu.conf"))
                .isEqualTo(warns);
        Files.createDirectories(root.resolve("var/lib/zstack/virtualenv/kvm"));
        assertThat(new Disks().advice(host, List.of("/vms/a"), cell).toString())
                .as("ZStack owns that file")
                .doesNotContain("qemu.conf");
    }

    @ParameterizedTest
    @CsvSource({
        "libvirt, DENIED, true, WARN ceph-user, ceph auth caps client.libvirt",
        "zstack, DENIED, false, WARN ceph-user, set up cephBlocklist",
        "zstack, DENIED, true, '', the agent does that for it",
        "zstack, UNKNOWN, false, '', set up cephBlocklist",
        "zstack, NO_KEY, true, WARN ceph-user, since 12.1 it also encrypts"
    })
    void advisesNoChangeOfZStacksCephUser(
            String user, RbdLock.Right right, boolean isGuarded, String problems, String advice) {
        RbdLock lock = new RbdLock("vms/a", new DiskSource.Ceph(List.of(), "", user, "", ""));
        List<Finding> findings = CephUserCheck.of(List.of(lock), any -> right, isGuarded);
        assertThat(problems(findings).replace("NOTE ceph-user", "")).isEqualTo(problems);
        assertThat(findings.toString()).contains(advice).doesNotContain("caps client.zstack", "capabilities");
    }

    @ParameterizedTest
    @CsvSource({
        "'deadlines: {beat: 1000ms}', ''",
        "'hook: {mode: Off}', ''",
        "'rho: 900', WARN settings",
        "'ports: {http: 1}', FAIL settings"
    })
    void comparesEffectiveSettings(String line, String expected) throws IOException {
        String text = Files.readString(SAMPLE);
        List<HostReport> reports = Stream.of(text, text.replace("\nhost: kvm1", "\nhost: kvm2") + line)
                .map(yaml -> AgentConfigFile.parse("f", yaml, named -> AgentProperties.none()))
                .map(read -> new HostReport("h", List.of(), SettingsDrift.comparable(read)))
                .toList();
        assertThat(problems(SettingsDrift.between(reports))).isEqualTo(expected);
    }

    @Test
    void findsCloudStacksResetThoughAgentYamlDoesNotNameItsFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("agent.properties"), "guid=1");
        assertThat(SettingChecks.cloudStack(AgentProperties.none(), file).map(Finding::level))
                .contains(Finding.Level.WARN);
    }

    @ParameterizedTest
    @CsvSource({
        "'', NOTE",
        "#libvirt.events.enabled=true, NOTE",
        "libvirt.events.enabled=false, NOTE",
        "libvirt.events.enabled = True, OK",
        "libvirt.events.enabled=ture, WARN"
    })
    void notesThatCloudStackIgnoresLibvirtsEvents(String line, Finding.Level level, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("agent.properties"),
                "reboot.host.and.alert.management.on.heartbeat.timeout=false\n" + line);
        assertThat(SettingChecks.cloudStack(AgentProperties.none(), file).map(Finding::level))
                .contains(level);
    }

    @ParameterizedTest
    @CsvSource({
        "vms\": [], vms\": [{\"vm\": \"00000000-0000-0000-0000-000000000002\"}], VMs run",
        "Complete\": true, Complete\": false, cannot be listed",
        "armed\": false, armed\": true, still armed",
        "suspected\": false, suspected\": true, is silent"
    })
    void theWatchdogTestIsOnlyForAHostThatTheCellCanSpare(String from, String to, String why) {
        assertThatThrownBy(() -> WatchdogTrial.requireDispensable(Optional.of(status(from, to))))
                .hasMessageContaining(why);
    }

    @ParameterizedTest
    @CsvSource({
        "'', IPMI, 5000, 0, NOTE",
        "'', iTCO_wdt, 10000, 5000, NOTE",
        "'', iTCO_wdt, 5000, 5000, FAIL",
        "earlier 5000 4900, iTCO_wdt, 5000, 0, OK",
        "earlier 5000 4900 iTCO_wdt, iTCO_wdt, 5000, 0, OK",
        "earlier 5000 4900 Software Watchdog, iTCO_wdt, 10000, 5000, NOTE",
        "00000000-0000-0000-0000-000000000001 5000 4900, iTCO_wdt, 10000, 5000, NOTE",
        "earlier 5000 5300, IPMI, 5800, 800, OK",
        "earlier 5000 9900, IPMI, 10400, 5400, WARN",
        "earlier 5000 9900, IPMI, 5000, 5400, FAIL",
        "earlier 2000 3500, IPMI, 10000, 5000, WARN",
        "earlier 10000 12500, IPMI, 8000, 3000, WARN",
        "earlier 5000 3000, iTCO_wdt, 10000, 5000, WARN",
        "earlier 10000 800, IPMI, 5000, 0, FAIL",
        "earlier 0 800, IPMI, 5000, 0, NOTE",
        "survived 5000 0, IPMI, 5000, 0, FAIL"
    })
    void judgesTheLastWatchdogTest(String note, String device, long publishedMs, long lateMs, Finding.Level level) {
        WatchdogMeasurement measured = WatchdogMeasurement.parse(note + "  \n", new UUID(0, 1));
        assertThat(WatchdogMeasurement.parse(measured.line(), new UUID(0, 1))).isEqualTo(measured);
        assertThat(measured.lateMs(device, 5000)).isEqualTo(lateMs);
        assertThat(WatchdogTrial.judge(measured, device, 5000, publishedMs, new HostId("h"))
                        .level())
                .isEqualTo(level);
    }
}
