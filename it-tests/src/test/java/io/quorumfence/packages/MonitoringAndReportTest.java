package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Debian's Prometheus as docs/reference/monitoring.md sets it up, and {@code qf report} on an installed cell. */
@Nightly
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class MonitoringAndReportTest {
    private static final String PAGE = "docs/reference/monitoring.md";

    @Test
    void anOperatorSeesLostRedundancyAndReportsIt() throws IOException {
        List<Guide.Block> guide = Guide.blocks("docs/guide/install.md", "recovery: {mode: restart}\n").stream()
                .filter(block -> !block.script().contains("--reinstall"))
                .toList();
        try (SystemdCell cell = SystemdCell.madeBy("monitoring", "guide", bare -> Guide.follow(guide, bare))) {
            SystemdHost server = cell.host(2);
            Guide.follow(Guide.blocks(PAGE, ""), cell);
            installPrometheus(server);
            awaitQuery(server, "sum(up) == 6");
            assertCredentialsOnlyRead(server);

            // kvm3 still hears its peers there, so only they raise the alert.
            cell.host(3).run("ip route add blackhole 198.51.100.11; ip route add blackhole 198.51.100.12");
            cell.host(1).await("qf status | grep network-lost");
            assertThat(cell.host(1).attempt("qf status").out())
                    .startsWith("DEGRADED")
                    .containsOnlyOnce("[network-lost]");
            assertReportIsCompleteAndHasNoSecret(cell);
            awaitQuery(server, "count(ALERTS{alertstate=\"firing\",code=\"network-lost\"}) == 2");

            cell.host(1).run("systemctl stop quorumfence-coordinator");
            cell.host(3).run("virsh destroy vm3");
            String now = server.run("date +%s").strip();
            cell.host(3).shutDown();
            awaitQuery(server, "ALERTS{alertstate=\"firing\",code=\"too-few-coordinators\"}");
            assertThat(server.run("journalctl -u quorumfence-agent --since @" + now))
                    .contains("alert network-lost is over")
                    .doesNotContain("host-suspected");

            server.run("systemctl stop quorumfence-coordinator");
            assertThat(report(cell.host(1), 1))
                    .containsKeys("kvm1/log.txt", "kvm2/agent-status.json", "kvm2/journal.jsonl")
                    .hasEntrySatisfying(
                            "missing.txt", text -> assertThat(text).contains("kvm3/*: ssh", "kvm2/status.json: "));
        }
    }

    private static Path inRootsHome(SystemdHost host, String file) {
        return host.lab().resolve("boxes/" + host.name() + "/disk/upper/root/" + file);
    }

    private static String block(String start) throws IOException {
        return Guide.page(PAGE).split(start, 2)[1].split("```", 2)[0];
    }

    /** The hosts have no package source, so they get this machine's programs and unit. */
    private static void installPrometheus(SystemdHost server) throws IOException {
        Command.of(
                        "cp",
                        "/usr/bin/prometheus",
                        "/usr/bin/promtool",
                        "/lib/systemd/system/prometheus.service",
                        server.lab().resolve("shared"))
                .check("the package prometheus is not installed");
        server.run("""
                cp /shared/{prometheus,promtool} /usr/bin; cp /shared/prometheus.service /etc/systemd/system
                useradd --system --create-home --home-dir /var/lib/prometheus prometheus
                mkdir /etc/prometheus; touch /etc/default/prometheus
                cat >/etc/prometheus/prometheus.yml <<'END'
                """ + block("```yaml") + "END");
        server.run(block("# on the Prometheus server"));
    }

    private static void awaitQuery(SystemdHost server, String query) {
        server.await("promtool query instant http://127.0.0.1:9090 '" + query + "' | grep '=>'");
    }

    private static void assertCredentialsOnlyRead(SystemdHost server) {
        for (String target : List.of("kvm1:7443", "192.0.2.11:8080")) {
            assertThat(server.run("""
                    cd /etc/prometheus/quorumfence
                    printf '%s\\r\\n' 'POST /v1/hold HTTP/1.0' "Authorization: Bearer $(cat token)" \\
                        'Content-Type: application/json' 'Content-Length: 2' '' '{}' |
                        timeout 20 openssl s_client -quiet -CAfile ca.pem -cert client.pem -key client.key -connect \\
                    """ + target + " || true")).contains(" 403 ");
        }
    }

    private static void assertReportIsCompleteAndHasNoSecret(SystemdCell cell) throws IOException {
        cell.host(2).run("""
                cd /etc/quorumfence
                echo PLANTED-file >/root/hook
                cat >>agent.yaml <<END
                # PLANTED-comment
                alerts:
                  webhook: {url: "https://ann:PLANTED-url@127.0.0.1/PLANTED-path", tokenFile: /root/hook}
                  command: [/bin/true, PLANTED-argument]
                END
                virsh dumpxml vm2 | sed "s,</devices>,<graphics type='vnc' passwd='PLANTED'/>&," |
                    virsh define /dev/stdin
                cat mac.key ssh.key tls/*.key ~/.config/quorumfence/token >/root/secrets
                systemd-run --wait --unit quorumfence-leak sh -c 'echo leaked $(cat /root/hook); sleep 2'
                """);
        Map<String, String> files = report(cell.host(1), 0);
        assertThat(files.get("kvm2/log.txt")).contains("leaked (hidden)", "alert network-lost");
        assertThat(files.get("kvm2/versions.txt")).contains("quorumfence-agent", "libvirt");
        assertThat(files.get("kvm3/events.json")).contains("network-lost");
        assertThat(files.get("kvm3/journal.jsonl")).contains("HostJoined");
        List<String> secrets = new ArrayList<>(List.of("PLANTED"));
        secrets.addAll(Files.readAllLines(inRootsHome(cell.host(2), "secrets")));
        secrets.removeIf(line -> line.length() < 6 || line.startsWith("-----"));
        assertThat(files.keySet()).noneMatch(name -> secrets.stream().anyMatch(files.getOrDefault(name, "")::contains));
    }

    private static Map<String, String> report(SystemdHost host, int code) throws IOException {
        Command.Output said = host.attempt("qf report --file /root/report" + code + ".zip");
        Files.copy(
                inRootsHome(host, "report" + code + ".zip"),
                Path.of("target/report" + code + ".zip"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(said.code()).as("%s", said.out()).isEqualTo(code);
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile("target/report" + code + ".zip")) {
            for (ZipEntry entry : zip.stream().toList()) {
                files.put(
                        entry.getName().replace("qf-report/", ""),
                        new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
