package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.config.StorageSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What a host has before anything is changed, such as packages, addresses and keys. From it {@code qf cell init} and
 * {@code apply} decide whether the host can be set up, and what it still lacks.
 *
 * @param facts the lines of the survey's script, each a name and perhaps a value
 */
record HostSurvey(CellFile.Host host, List<String> facts) {
    private static final String SCRIPT = """
            echo "port ${4:-22}"
            ! command -v qf-agent >/dev/null || echo package agent
            ! command -v qf >/dev/null || echo package coordinator
            ip -o address | awk '{ sub("/.*", "", $4); print "address", $4 }'
            for key in /etc/ssh/ssh_host_ed25519_key.pub /etc/ssh/ssh_host_*_key.pub; do
                [ ! -e "$key" ] || echo "hostkey $(cut -d' ' -f1,2 "$key")"
            done
            for file in /etc/quorumfence/*; do echo "file $file"; done
            for file in mac.key tls/ca.pem; do
                [ ! -e /etc/quorumfence/$file ] || echo "$file $(sha256sum </etc/quorumfence/$file | cut -d' ' -f1)"
            done
            exists() { ! timeout -s KILL 20 test -e "$1" || printf 'exists %s\\n' "$1"; }
            mounted() { ! timeout -s KILL 20 mountpoint -q "$1/." || printf 'mounted %s\\n' "$1"; }
            used() {
                bytes=$(timeout -s KILL 20 head -c 1M "$1" 2>/dev/null | tr -d '\\0' | wc -c)
                [ "$bytes" = 0 ] || printf 'used %s\\n' "$1"
            }
            """;

    HostSurvey {
        facts = List.copyOf(facts);
    }

    /** @param more a script that prints further facts */
    static HostSurvey of(CellFile.Host host, CellFile cell, RemoteShell shell, String more) {
        GeneratedFiles files = new GeneratedFiles(cell);
        AgentConfig config = cell.hosts().contains(host) ? files.agentConfig(host) : files.agentConfig();
        List<String> script = new ArrayList<>(List.of(SCRIPT));
        config.watchdogPath().ifPresent(path -> script.add("exists " + Scripts.quoted(path.toString())));
        for (StorageSpec storage : withPaths(config)) {
            storage.mount().ifPresent(mount -> script.add("mounted " + Scripts.quoted(mount)));
            script.add("exists " + Scripts.quoted(storage.path()));
            script.add("used " + Scripts.quoted(storage.path()));
        }
        script.add(more);
        return new HostSurvey(
                host, shell.run(host, String.join("\n", script)).lines().toList());
    }

    /** The hosts that should run a coordinator. */
    static List<CellFile.Host> coordinators(CellFile cell, List<HostSurvey> surveys) {
        return cell.coordinatorsAmong(
                host -> surveys.get(cell.hosts().indexOf(host)).has("file", GeneratedFiles.COORDINATOR),
                host -> surveys.get(cell.hosts().indexOf(host)).has("package", "coordinator"));
    }

    /** The storages that a shell can look at. */
    static List<StorageSpec> withPaths(AgentConfig config) {
        return config.cell().storages().stream()
                .filter(storage -> storage.path().startsWith("/"))
                .toList();
    }

    boolean has(String name, Object value) {
        return facts.contains(name + " " + value);
    }

    List<String> values(String name) {
        return facts.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    boolean isConfigured() {
        return has("file", GeneratedFiles.AGENT);
    }

    String hostKey() {
        return values("hostkey").get(0);
    }

    int sshPort() {
        return Integer.parseInt(values("port").get(0));
    }

    /** What this host lacks for its part in the cell, each with the remedy. */
    List<String> lacks(CellFile cell, AgentConfig config) {
        List<String> lacks = new ArrayList<>();
        for (String name : cell.coordinators().contains(host) ? List.of("agent", "coordinator") : List.of("agent")) {
            if (!has("package", name)) {
                lacks.add("install the package quorumfence-" + name);
            }
        }
        if (values("hostkey").isEmpty()) {
            lacks.add("no public host key in /etc/ssh; run ssh-keygen -A");
        }
        host.addresses().values().stream()
                .filter(address -> !hasAddress(address))
                .forEach(address -> lacks.add("has no address " + address + "; correct the address or the login"));
        config.watchdogPath()
                .filter(path -> !isConfigured() && !has("exists", path))
                .ifPresent(
                        path -> lacks.add(path + " does not exist; load the watchdog's driver, or set agent.watchdog"));
        for (StorageSpec storage : withPaths(config)) {
            if (!storage.mount().map(mount -> has("mounted", mount)).orElseGet(() -> has("exists", storage.path()))) {
                lacks.add(storage.mount()
                                .map(mount -> "nothing is mounted at " + mount)
                                .orElse(storage.path() + " does not exist")
                        + "; attach storage " + storage.id());
            }
        }
        return lacks.stream().map(text -> host.id() + ": " + text).toList();
    }

    private boolean hasAddress(String address) {
        byte[] wanted = NetUtil.createByteArrayFromIpAddressString(address);
        return values("address").stream()
                .anyMatch(own -> Arrays.equals(wanted, NetUtil.createByteArrayFromIpAddressString(own)));
    }
}
