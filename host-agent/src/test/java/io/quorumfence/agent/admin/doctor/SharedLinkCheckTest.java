package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With real interfaces and routes, in a network namespace of its own. */
@Nightly
class SharedLinkCheckTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String NETWORK = """
            mount -t sysfs none /sys
            ip link add eth0 type veth peer name port0
            ip link add eth1 type veth peer name port1
            ip link add br0 type bridge
            ip link set eth0 master br0
            ip link add san link br0 type macvlan
            for link in lo eth0 eth1 port0 port1 br0 san; do ip link set $link up; done
            ip address add 192.0.2.11/24 dev br0
            ip address add 198.51.100.11/24 dev san
            ip address add 203.0.113.11/24 dev eth1
            ip route add 198.51.100.200 nexthop via 192.0.2.1 nexthop via 203.0.113.1
            ip route add default via 203.0.113.1 table 7
            ip rule add from 192.0.2.11 to 192.0.2.77 table 7
            exec "$@"
            """;

    @TempDir
    Path directory;

    private final Map<String, String> expected = new LinkedHashMap<>();

    /** Runs in the namespace, and prints one finding for each configuration file. */
    public static void main(String[] files) throws InterruptedException {
        for (String file : files) {
            Finding found =
                    SharedLinkCheck.ofHost(AgentConfigFile.read(Path.of(file)).cell());
            System.out.println(found.level() + " " + found.text() + "; " + found.remedy());
        }
    }

    private static String config(String... storages) throws IOException {
        StringBuilder entries = new StringBuilder();
        for (int i = 0; i < storages.length; i++) {
            String place = storages[i].startsWith("/")
                    ? "block, path: " + storages[i]
                    : "etcd, endpoints: [" + storages[i] + "]";
            entries.append("  - {id: s" + (i + 1) + ", kind: " + place + "}\n");
        }
        return Files.readString(Path.of("src/test/resources/config-spellings/clean.yaml"))
                .replaceFirst("  - \\{id: s1.*\n", entries.toString());
    }

    private void expect(String pattern, String config) throws IOException {
        expected.put(
                Files.writeString(directory.resolve(expected.size() + ".yaml"), config)
                        .toString(),
                pattern);
    }

    @Test
    void warnsOnlyIfOneLinkIsKnownToCarryTheLease() throws IOException {
        Facility.BRIDGES.require();
        String shared = config("198.51.100.9, 203.0.113.11");
        expect(
                "WARN all planes and quorum storages leave through eth0,.*10s.*two switches.*hold.*freeze.*self",
                shared);
        expect("NOTE .*freezes its VMs", shared + "selfFence: {action: freeze}\n");
        expect("NOTE .*down for 3m", shared + "deadlines: {self: 3m}\n");
        expect("OK all planes leave through eth1", shared.replace("192.0.2.12", "192.0.2.77"));
        expect("NOTE not checked", shared.replace("192.0.2.12", "198.18.0.1"));
        expect(
                "OK the planes leave through eth0 and eth1",
                shared.replace("[management]", "[management, second]")
                        .replaceAll("192.0.2.(\\d+)", "$0, second: 203.0.113.$1"));
        for (String other : List.of("203.0.113.9", "198.51.100.200", "198.18.0.1", "/dev/mapper/fc")) {
            expect("OK all planes leave through eth0", config(other));
        }
        expect("OK", config("192.0.2.9", "203.0.113.9", "/dev/mapper/fc"));
        expect("WARN all planes and quorum storages s1 and s2", config("192.0.2.9", "198.51.100.9", "/dev/mapper/fc"));

        List<String> command = new ArrayList<>(List.of("unshare", "-m", "-n", "sh", "-ec", NETWORK, "sh"));
        command.addAll(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName()));
        command.addAll(expected.keySet());
        ProgramRun run = ProgramRun.of(command, "", LIMIT);

        assertThat(run.out().lines().toList())
                .as(run.err())
                .zipSatisfy(
                        expected.values(), (line, pattern) -> assertThat(line).matches(pattern + ".*"));
    }
}
