package io.quorumfence.coordinator.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Runs a script as root, for a minute at most. It goes by standard input, and runs only if all arrives. Blocks. */
final class RootShell {

    private static final String AS_ROOT = "[ $(id -u) = 0 ] || set -- sudo -nH; exec \"$@\" sh -es 2>&1";

    private RootShell() {}

    /** With the operator's own ssh configuration. */
    static String overSsh(String login, String script) throws IOException {
        return run(
                script,
                "timeout",
                "60",
                "ssh",
                "-T",
                "-oBatchMode=yes",
                "-oConnectTimeout=10",
                "-oLogLevel=ERROR",
                "--",
                login,
                "sh -c '" + AS_ROOT + "'");
    }

    static String here(String script) throws IOException {
        return run(script, "timeout", "60", "sh", "-c", AS_ROOT);
    }

    private static String run(String script, String... command) throws IOException {
        Process shell = new ProcessBuilder(command).redirectErrorStream(true).start();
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
