package io.quorumfence.coordinator.cli;

import io.quorumfence.net.SshCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Runs a script as root, for a minute at most. It goes by standard input, and runs only if all arrives. Blocks. */
final class RootShell {

    private static final String AS_ROOT = "[ $(id -u) = 0 ] || set -- sudo -nH; exec \"$@\" sh -es 2>&1";

    private RootShell() {}

    /** With the operator's own ssh configuration. */
    static String overSsh(String login, String script) throws IOException {
        return run(script, SshCommand.of(login, 10, "sh -c '" + AS_ROOT + "'"));
    }

    static String here(String script) throws IOException {
        return run(script, List.of("sh", "-c", AS_ROOT));
    }

    private static String run(String script, List<String> command) throws IOException {
        Process shell = new ProcessBuilder(Stream.concat(Stream.of("timeout", "60"), command.stream())
                        .toList())
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = shell.getOutputStream()) {
            in.write(("{\n" + script + "\n} </dev/null\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException ended) {
            // Its output and exit code say why.
        }
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (shell.onExit().join().exitValue() != 0) {
            throw new IOException(
                    said.strip().lines().reduce((first, last) -> last).orElse("no answer"));
        }
        return said;
    }
}
