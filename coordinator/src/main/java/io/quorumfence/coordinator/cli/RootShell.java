package io.quorumfence.coordinator.cli;

import io.quorumfence.net.SshCommand;
import io.quorumfence.net.SshWays;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs a script as root, here or over ssh, for the steps of {@code qf cell reboot}, {@code qf cell shutdown} and
 * {@code qf token} that no agent does. A script has a minute at most. It goes by standard input, and runs only if all
 * arrives. Blocks.
 */
final class RootShell {

    private static final String AS_ROOT = "[ $(id -u) = 0 ] || set -- sudo -nH; exec \"$@\" sh -es 2>&1";

    private record Ended(int code, String said) {
        String output() throws IOException {
            if (code != 0) {
                throw new IOException(
                        said.strip().lines().reduce((first, last) -> last).orElse("no answer"));
            }
            return said;
        }
    }

    private final SshWays ways = new SshWays();
    private final Function<String, List<String>> addresses;
    private final List<String> launcher;

    /**
     * @param addresses of the host with this login, on all its networks
     * @param launcher the words before those of ssh
     */
    RootShell(Function<String, List<String>> addresses, String... launcher) {
        this.addresses = addresses;
        this.launcher = List.of(launcher);
    }

    /** With the operator's own ssh configuration. */
    String overSsh(String login, String script) throws IOException {
        return ways.first(
                        login,
                        addresses.apply(login),
                        way -> run(
                                script,
                                launcher,
                                SshCommand.at(way, SshCommand.KNOWN_HOSTS, login, 10, "sh -c '" + AS_ROOT + "'")),
                        ssh -> ssh.code == 255 ? ssh.said : "")
                .output();
    }

    /** A script of this program's jar. */
    static String resource(String name) throws IOException {
        try (InputStream script = RootShell.class.getResourceAsStream("/" + name)) {
            return new String(Objects.requireNonNull(script).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Of this machine. */
    static String bootId() throws IOException {
        return Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).get(0);
    }

    static String here(String script) throws IOException {
        return run(script, List.of(), List.of("sh", "-c", AS_ROOT)).output();
    }

    private static Ended run(String script, List<String> launcher, List<String> command) {
        try {
            Process shell = new ProcessBuilder(Stream.of(List.of("timeout", "60"), launcher, command)
                            .flatMap(List::stream)
                            .toList())
                    .redirectErrorStream(true)
                    .start();
            try (OutputStream in = shell.getOutputStream()) {
                in.write(("{\n" + script + "\n} </dev/null\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException ended) {
                // Its output and exit code say why.
            }
            String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Ended(shell.onExit().join().exitValue(), said);
        } catch (IOException e) {
            return new Ended(-1, String.valueOf(e.getMessage()));
        }
    }
}
