package io.quorumfence.coordinator.cli;

import io.quorumfence.yaml.YamlSyntaxException;
import io.quorumfence.yaml.YamlValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets {@code qf cell reboot} and {@code qf cell shutdown} act on a host without its agent: it calls a shell function
 * there as root, with the login of the cell file. Blocks; any thread.
 */
final class HostLogins {
    /** What comes before it is the greeting of a login script. */
    private static final String MARKER = "quorumfence-output\n";

    private final Map<String, String> logins;
    private final String self;
    private final RootShell shell;

    /** @param self the host that this runs on; empty for none */
    HostLogins(String self) {
        this.self = self;
        String cellFile = keptCellFile();
        logins = logins(cellFile);
        shell = new RootShell(login -> addresses(cellFile, login));
    }

    /** Empty on a machine that keeps none. */
    private static String keptCellFile() {
        try {
            return Files.exists(Path.of("/etc/quorumfence/agent.yaml"))
                    ? RootShell.here("qf-agent cell show --local 2>/dev/null")
                    : "";
        } catch (IOException none) {
            return "";
        }
    }

    static Map<String, String> logins(String cellFile) {
        Map<String, String> logins = new HashMap<>();
        for (Map<?, ?> host : entries(cellFile)) {
            if (host.get("login") instanceof String login) {
                logins.put(String.valueOf(host.get("host")).toLowerCase(Locale.ROOT), login);
            }
        }
        return logins;
    }

    static List<String> addresses(String cellFile, String login) {
        return entries(cellFile).stream()
                .filter(host -> login.equalsIgnoreCase(
                        host.get("login") instanceof String own ? own : "root@" + host.get("host")))
                .flatMap(host -> host.get("addresses") instanceof Map<?, ?> planes
                        ? planes.values().stream()
                        : Stream.ofNullable(host.get("address")))
                .map(String::valueOf)
                .toList();
    }

    private static List<Map<?, ?>> entries(String cellFile) {
        try {
            return YamlValue.parse(cellFile).plain() instanceof Map<?, ?> top
                            && top.get("hosts") instanceof List<?> hosts
                    ? hosts.stream()
                            .filter(Map.class::isInstance)
                            .<Map<?, ?>>map(Map.class::cast)
                            .toList()
                    : List.of();
        } catch (YamlSyntaxException none) {
            return List.of();
        }
    }

    String login(String host) {
        return logins.getOrDefault(host.toLowerCase(Locale.ROOT), "root@" + host);
    }

    static String quoted(Stream<String> words) {
        return words.map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" "));
    }

    String call(String host, String functions, Stream<String> words) throws IOException {
        String script = functions + "echo " + MARKER + quoted(words);
        String said = host.equals(self) ? RootShell.here(script) : shell.overSsh(login(host), script);
        if (!said.contains(MARKER)) {
            throw new IOException("ssh ran no command there");
        }
        return said.split(MARKER, 2)[1].strip();
    }
}
