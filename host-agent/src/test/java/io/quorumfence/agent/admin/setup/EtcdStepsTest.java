package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The set-up commands with the real qf-etcd and real members on loopback. The agents and systemd are imitated. */
class EtcdStepsTest {
    private static final ApplyOptions PLAIN = options(false, false, Set.of());

    @TempDir
    private Path directory;

    private boolean hasMembers;

    @AfterEach
    void stopMembers() {
        for (int n = 1; hasMembers && n <= 6; n++) {
            systemctl("h" + n, "disable");
        }
    }

    @Test
    void oneWordStandsForThreeMembersOnTheLastNetwork() {
        CellFile file = FakeCell.parse("cell.yaml", """
                cell: c1
                storages: [etcd]
                hosts:
                  - {host: h1, addresses: {front: 192.0.2.1, back: '2001:db8::1'}}
                  - {host: h2, addresses: {front: 192.0.2.2, back: '2001:db8::2'}}
                  - {host: h3, addresses: {front: 192.0.2.3, back: '2001:db8::3'}}
                  - {host: h4, addresses: {front: 192.0.2.4, back: '2001:db8::4'}}
                """);

        assertThat(EtcdEntry.endpoints(StorageEntries.of(file)))
                .containsExactly(
                        "https://[2001:db8::1]:7379", "https://[2001:db8::2]:7379", "https://[2001:db8::3]:7379");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {kind: etcd, hosts: [h1, h2, h3, h4]} | needs three or five hosts, and has 4
            {kind: etcd, hosts: [h1, h2, H2]}     | needs three or five hosts, and has 2
            {kind: etcd, hosts: [h1, h2, h9]}     | names 'h9', which is not among the hosts
            {kind: etcd, network: san}            | is on the network 'san', but h1 has network management
            {kind: etcd, tls: {ca: /ca.pem}}      | has tls but no endpoints
            etcd, etcd                            | may be listed only once
            """)
    void namesWhatIsWrongWithTheEntry(String entry, String complaint) {
        assertThatThrownBy(() -> FakeCell.parse("cell.yaml", file(entry, 1, 2, 3, 4)))
                .hasMessageContaining("cell.yaml")
                .hasMessageContaining("storages: etcd " + complaint);
    }

    @Test
    void aSitesOwnEtcdIsLeftAlone() throws IOException {
        String text = file("{kind: etcd, endpoints: [127.0.0.1:2379]}", 1, 2, 3);
        FakeCell cell = new FakeCell(directory, text);

        assertThat(cell.said).noneMatch(line -> line.matches(".*(for|to|new) etcd.*"));
        assertThat(cell.file("h1", "tls/etcd.key")).doesNotExist();
    }

    @Test
    @Nightly
    @Timeout(400)
    void theDataOutlastsLostAndReplacedHostsAndNewKeys() throws IOException {
        String three = file("etcd", 1, 2, 3);
        FakeCell cell = init(three);
        ctl("h1", "put", "mark", "kept");
        Map<String, String> first = voters("h1");
        assertThat(first).containsOnlyKeys("h1", "h2", "h3");
        assertThat(cell.apply(three, PLAIN, false)).isTrue();
        assertThat(cell.said).singleElement().asString().contains("Nothing to do");
        assertThat(curl(cell, "tls/etcd.key", "tls/etcd.key").out()).contains("raftIndex");
        assertThat(curl(cell, "tls/host.pem", "tls/host.key").code()).isNotZero();

        loseData("h2");
        systemctl("h2", "enable");
        Await.until("the empty member refuses to start", () -> systemctl("h2", "is-active") != 0);
        assertThat(directory.resolve("h2/etcd.log")).content().contains("has lost its data");
        assertThat(cell.apply(three, PLAIN, false)).isTrue();
        assertThat(voters("h2")).hasSize(3).doesNotContainValue(first.get("h2"));

        systemctl("h1", "disable");
        cell.erase("h1");
        install("h1");
        CellFile parsed = FakeCell.parse("cell.yaml", three);
        new HostRejoin(parsed, cell.keys, cell, new Steps(false, cell.said::add, question -> true))
                .run(parsed.host("h1"), false);
        assertThat(voters("h1")).hasSize(3).doesNotContainValue(first.get("h1"));

        systemctl("h3", "disable");
        cell.down.put("h3", MachineState.OFF);
        assertThat(cell.apply(file("etcd", 1, 2, 4), options(false, false, Set.of("h3")), false))
                .isTrue();
        assertThat(voters("h4")).containsOnlyKeys("h1", "h2", "h4");

        String moved = file("etcd", 1, 4, 5);
        assertThat(cell.apply(moved, PLAIN, false)).isTrue();
        assertThat(voters("h5")).containsOnlyKeys("h1", "h4", "h5");
        assertThat(systemctl("h2", "is-active")).isNotZero();
        assertThat(cell.file("h2", "tls/etcd.key")).doesNotExist();

        renewAndReplaceKeys(cell, moved);
        assertThat(ctl("h5", "get", "mark")).contains("kept");
    }

    private void renewAndReplaceKeys(FakeCell cell, String text) throws IOException {
        String before = cell.read("h1", "tls/etcd.key");
        Files.writeString(cell.file("h1", "old.key"), before);
        assertThat(cell.apply(text, options(true, false, Set.of()), false)).isTrue();
        assertThat(directory.resolve("h1/run/quorumfence-etcd/etcd.key"))
                .content()
                .isNotEqualTo(before);
        assertThat(curl(cell, "old.key", "old.key").out()).contains("raftIndex");

        systemctl("h5", "disable");
        cell.down.put("h5", MachineState.OFF);
        cell.cutOff.add("h5");
        assertThat(cell.apply(text, options(false, true, Set.of()), false)).isFalse();
        assertThat(curl(cell, "old.key", "old.key").code()).isNotZero();
        cell.down.remove("h5");
        systemctl("h5", "enable");
        assertThat(cell.apply(text, PLAIN, false)).isTrue();
        ctl("h5", "endpoint", "health", "--cluster", "--command-timeout", "30s");
    }

    @Test
    @Nightly
    @Timeout(400)
    void fiveMembersOutlastTwoLossesAndAMinorityNeverStartsAnew() throws IOException {
        String five = file("{kind: etcd, hosts: [h1, h2, h3, h4, h5]}", 1, 2, 3, 4, 5);
        FakeCell cell = init(five);
        ctl("h1", "put", "mark", "kept");
        loseData("h1");
        loseData("h2");
        assertThat(cell.apply(five, PLAIN, false)).isTrue();
        assertThat(voters("h1")).hasSize(5);
        assertThat(ctl("h2", "get", "mark")).contains("kept");

        for (String host : List.of("h1", "h2", "h3")) {
            loseData(host);
        }
        assertThat(cell.apply(five, PLAIN, false)).isFalse();
        assertThat(cell.said).anyMatch(line -> line.contains("etcd has no majority"));
        assertThat(systemctl("h1", "is-active")).isNotZero();

        // As the manual says for a lost majority.
        assertThat(qfEtcd("h4", "retire").code()).isZero();
        assertThat(qfEtcd("h5", "retire").code()).isZero();
        assertThat(cell.apply(five, PLAIN, false)).isTrue();
        assertThat(voters("h5")).hasSize(5);
        assertThat(ctl("h5", "get", "mark")).isEmpty();
    }

    @Test
    @Extended
    @Timeout(120)
    void theMembersOfRelease05KeepTheirDataAndAcceptANewCertificate() throws IOException {
        Released.unpack("3d5ff5e7-etcd.zip", directory);
        installEverywhere();
        Stream.of("h1", "h2", "h3").forEach(host -> systemctl(host, "enable"));
        assertThat(ctl("h2", "get", "mark", "--dial-timeout", "40s", "--command-timeout", "40s"))
                .contains("kept");

        Path etc = directory.resolve("h2/etc/quorumfence");
        AppliedFile applied = AppliedFile.parse(Files.readString(etc.resolve(AppliedFile.NAME)));
        assertThat(applied.switchesOn()).isTrue();
        String script = EtcdAuthority.certifying(
                new CellKeys(directory.resolve("keys")),
                FakeCell.parse("cell.yaml", applied.text()).host("h2"));
        Files.writeString(
                etc.resolve("tls/etcd.key"),
                script.substring(script.indexOf("-----"), script.lastIndexOf("-----") + 5));
        assertThat(voters("h2")).containsOnlyKeys("h1", "h2", "h3");
    }

    @Test
    void anEtcdBefore34IsRefusedBeforeAnyChange() throws IOException {
        installEverywhere();
        Path old = Files.createDirectory(directory.resolve("old")).resolve("etcd");
        assertThat(Files.writeString(old, "#!/bin/sh\necho etcd Version: 3.3.25\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Path program = Path.of(program("h2", "qf-etcd"));
        Files.writeString(program, Files.readString(program).replace(" PATH=", " PATH=" + old.getParent() + ":"));
        assertThatThrownBy(() -> new FakeCell(directory, file("etcd", 1, 2, 3)))
                .hasMessageContainingAll("nothing was changed", "h2: install etcd 3.4 or later")
                .hasMessageNotContaining("h1");
    }

    private static ApplyOptions options(boolean renew, boolean replace, Set<String> off) {
        return new ApplyOptions(false, renew, false, off, Set.of(), replace, false);
    }

    private static String file(String entry, Integer... hosts) {
        return FakeCell.hosts(hosts).replace("/dev/q", entry);
    }

    private FakeCell init(String text) throws IOException {
        installEverywhere();
        return new FakeCell(directory, text);
    }

    private void installEverywhere() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/etcd")), "skipped: etcd-server is not installed");
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/etcdctl")), "skipped: etcd-client is not installed");
        for (int n = 1; n <= 6; n++) {
            install("h" + n);
        }
        hasMembers = true;
    }

    private void install(String host) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(host).resolve("usr/libexec/quorumfence"));
        String variables = "export QF_ROOT=%s QF_ETCD=%s PATH=%s:$PATH\n"
                .formatted(
                        Scripts.quoted(directory.resolve(host).toString()),
                        absolute("../packaging/bin/qf-etcd"),
                        absolute("src/test/resources/etcd"));
        Files.writeString(folder.resolve("systemctl"), variables + "exec systemctl \"$@\"\n");
        Path program = folder.resolve("qf-etcd");
        Files.writeString(program, "#!/bin/sh\n" + variables + "exec sh \"$QF_ETCD\" \"$@\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    private static String absolute(String path) {
        return Scripts.quoted(Path.of(path).toAbsolutePath().toString());
    }

    private void loseData(String host) throws IOException {
        systemctl(host, "disable");
        Path data = directory.resolve(host).resolve("var/lib/quorumfence-etcd");
        Files.move(data, Files.createTempDirectory(directory, "lost").resolve("data"));
    }

    /** The id of each voting member. */
    private Map<String, String> voters(String host) {
        Map<String, String> ids = new TreeMap<>();
        ctl(host, "member", "list").lines().map(line -> line.split(", ", -1)).forEach(fields -> {
            assertThat(fields[5]).as("is a learner").isEqualTo("false");
            ids.put(fields[2], fields[0]);
        });
        return ids;
    }

    /** Asks h1's JSON gateway, as an agent does. */
    private static ProgramRun curl(FakeCell cell, String certificate, String key) {
        return run(Stream.of(
                "curl",
                "--silent",
                "--noproxy",
                "*",
                "--data",
                "{}",
                "--cacert",
                cell.file("h1", "tls/etcd-ca.pem").toString(),
                "--cert",
                cell.file("h1", certificate).toString(),
                "--key",
                cell.file("h1", key).toString(),
                "https://127.0.0.1:7379/v3/maintenance/status"));
    }

    private String ctl(String host, String... words) {
        ProgramRun run =
                qfEtcd(host, Stream.concat(Stream.of("ctl"), Stream.of(words)).toArray(String[]::new));
        assertThat(run.code()).as(run.complaint()).isZero();
        return run.out();
    }

    private ProgramRun qfEtcd(String host, String... words) {
        return run(Stream.concat(Stream.of(program(host, "qf-etcd")), Stream.of(words)));
    }

    private int systemctl(String host, String verb) {
        return run(Stream.of("sh", program(host, "systemctl"), verb)).code();
    }

    private String program(String host, String name) {
        return directory.resolve(host + "/usr/libexec/quorumfence/" + name).toString();
    }

    private static ProgramRun run(Stream<String> words) {
        return ProgramRun.of(words.toList(), "", Duration.ofMinutes(1));
    }
}
