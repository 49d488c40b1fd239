package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.HostId;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the report's scripts on a directory that stands for a host. Every secret contains PLANT. */
class ReportArchiveTest {
    private static final String AGENT = """
            host: kvm1 # PLANT-comment
            journal: DIR
            x-shared: &shared {name: PLANT-anchor}
            alerts:
              webhook: {url: "https://chat.example.org/hooks/PLANT-chat?k=PLANT-query", tokenFile: DIR/bearer}
              command: [/usr/bin/tell, -p, PLANT-argument, /etc/PLANT-like-a-path]
            health: {command: /usr/bin/check PLANT-line}
            storages:
              - {id: s1, kind: etcd, endpoints: ["https://ann:PLANT/etcd@192.0.2.1:2379"], tls: {key: /PLANT+pasted}}
              - {id: s2, kind: rados, keyring: DIR/keyring}
            power:
              hosts:
                - levels:
                    - devices:
                        - parameters: {ip: 192.0.2.9, password: PLANT-inline, id: PLANT-id, passwd:PLANT-typo}
                          passwordFile: DIR/bmc
                        - parameters: {password: ab,PLANT-comma, snmp_priv: 73737373}
                          passwordCommand: [/bin/echo, PLANT-echo]
            """;

    private static final String COORDINATOR = """
            cells:
              - cloudstack: {urls: [cloud/PLANT-bare], apiKey: PLANT-api, secretKeyFile: DIR/cloud}
                receivers: [{type: mail, password: PLANT-mail, urlFile: "https://example.org/PLANT-pasted"}]
            """;

    private static final String LOG = """
            kvm2 is fenced token=17
            files PLANT-mac PLANT-tls PLANT-bearer PLANT-ceph PLANT b.m*c PLANT-cloud PLANT-smtp PLANT-admin PLANT-mac
            settings PLANT-inline PLANT-argument PLANT-chat PLANT-api 73737373
            <graphics passwd='a PLANT1'/> passwd="a PLANT2" {"password":"PLANT3","xml":"passwd=\\"PLANT4\\""}
            https://a:PLANT5@example.org https://example.org/PLANT6 Bearer PLANT7777 apiKey=PLANT8 password: PLANT9
            AQPLANTaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa==
            -----BEGIN PRIVATE KEY-----
            PLANT-unknown
            -----END PRIVATE KEY-----
            the end
            """;

    @TempDir
    private Path directory;

    private void put(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text.replace("DIR", directory.toString()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @BeforeEach
    void plant() throws IOException {
        put("agent.yaml", AGENT);
        put("coordinator.yaml", COORDINATOR);
        put(
                AppliedFile.NAME,
                Json.encode(new AppliedFile("agent:\n" + AGENT.indent(2), List.of(), Map.of(), false, false)));
        put("mac.key", "PLANT-mac\n");
        put("tls/host.key", "PLANT-tls\n");
        put("bearer", "PLANT-bearer");
        put("keyring", "[client.qf]\n\tkey = PLANT-ceph\n");
        put("bmc", "PLANT b.m*c\r\n");
        put("cloud", "PLANT-cloud\n");
        put("receivers/cell1/ops.password", "PLANT-smtp\n");
        put(".config/quorumfence/token", "PLANT-admin\n");
        put(
                "journal-1.jsonl",
                "{\"kind\":\"event\",\"a\":\"PLANT-mac\"}\n{\"kind\":\"observation\",\"a\":\"PLANT\"}\n");
        put("log", LOG);
        for (String program : List.of("journalctl", "systemctl", "qf-agent", "java", "dpkg-query")) {
            put("bin/" + program, "cat DIR/log");
        }
        put("bin/qf", "echo no coordinator takes PLANT-admin >&2; exit 69");
    }

    private Map<String, String> report(Duration limit) throws IOException {
        Path file = directory.resolve("report.zip");
        String prelude = "HOME=" + Scripts.quoted(directory.toString()) + "; PATH=$HOME/bin:$PATH\n";
        new ReportArchive(
                        left -> (host, script) -> ReportArchive.localShell(left)
                                .run(
                                        host,
                                        host.login().equals("kvm2")
                                                ? "echo no route >&2; exit 1"
                                                : prelude + script.replace(GeneratedFiles.ETC, directory + "/")),
                        limit)
                .write(
                        file,
                        Stream.of("kvm1", "kvm2")
                                .map(name -> new CellFile.Host(new HostId(name), name, Map.of()))
                                .toList(),
                        "");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                files.put(
                        entry.getName().replace("qf-report/", ""),
                        new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(files.values().stream()
                        .flatMap(String::lines)
                        .filter(line -> line.contains("PLANT") || line.contains("73737373")))
                .isEmpty();
        return files;
    }

    private Map<String, String> report() throws IOException {
        return report(Duration.ofMinutes(2));
    }

    @Test
    void itHasTheFactsAndNoSecretAndNamesItsGaps() throws IOException {
        Map<String, String> files = report();
        assertThat(files.get("kvm1/agent.yaml"))
                .contains("host: kvm1", "ip: 192.0.2.9", "/usr/bin/tell", "https://chat.example.org/(hidden)");
        assertThat(files.get("kvm1/log.txt"))
                .startsWith("kvm2 is fenced token=17\n")
                .endsWith("the end\n");
        assertThat(files)
                .containsKeys("kvm1/cell.yaml", "kvm1/coordinator.yaml")
                .containsEntry("kvm1/journal.jsonl", "{\"kind\":\"event\",\"a\":\"(hidden)\"}\n");
        assertThat(files.get("missing.txt"))
                .contains("kvm2/*: no route", "kvm1/status.json: exit code 69: no coordinator");
    }

    @Test
    void aDamagedConfigurationIsLeftOut() throws IOException {
        put("agent.yaml", "password: \"PLANT");
        assertThat(report().get("missing.txt")).contains("kvm1/agent.yaml: it is not valid YAML");
    }

    @Test
    void aLongLogIsCutBetweenLines() throws IOException {
        put("bin/journalctl", "printf password=; yes PLANT | head -900000 | tr -d '\\n'; echo; echo newest");
        assertThat(report()).containsEntry("kvm1/log.txt", "(earlier lines are left out)\nnewest\n");
    }

    @Test
    void etcdsLogDisplacesNoOtherUnits() throws IOException {
        put("bin/journalctl", """
                for pattern; do :; done
                for unit in agent coordinator etcd; do case quorumfence-$unit in $pattern) echo $unit ;; esac; done
                """);
        assertThat(report())
                .containsEntry("kvm1/log.txt", "agent\ncoordinator\n")
                .containsEntry("kvm1/etcd-log.txt", "etcd\n");
    }

    @Test
    void aHostThatHangsCostsNoMoreThanTheLimit() throws IOException {
        put("bin/journalctl", "sleep 600");
        put("bin/qf-agent", "sleep 600");
        assertThat(report(Duration.ofSeconds(1)).get("missing.txt"))
                .containsPattern("kvm1/.*(the time was up|did not finish)");
    }

    @Test
    void anExistingFileIsKept() throws IOException {
        put("report.zip", "mine");
        assertThatThrownBy(this::report).isInstanceOf(FileAlreadyExistsException.class);
    }

    /** Fails for a new key until somebody has decided whether it may be shown. */
    @Test
    void theExamplesLoseOnlyAccountsHostKeysAndArguments() throws IOException {
        for (String file : List.of("../conf/agent.yaml", "../conf/coordinator.yaml")) {
            String shown = new Redaction()
                    .configuration(Files.readString(Path.of(file)))
                    .orElseThrow();
            assertThat(Pattern.compile("(\\S+): \\[?\\(hidden")
                            .matcher(shown.replace("{", ""))
                            .results()
                            .map(key -> key.group(1)))
                    .isSubsetOf("user", "username", "hostKey", "passwordName");
        }
    }
}
