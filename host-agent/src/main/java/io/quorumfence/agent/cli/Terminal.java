package io.quorumfence.agent.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Asks the operator, if there is one. Blocks. */
final class Terminal {
    private Terminal() {}

    /** True without a question unless standard input and output are both a terminal, so that no script waits. */
    static boolean confirms(String question) {
        if (!isTerminal(0) || !isTerminal(1)) {
            return true;
        }
        System.out.print(question + " [y/N] ");
        System.out.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            return false;
        }
    }

    /** Some versions of Java have a console even without a terminal. */
    private static boolean isTerminal(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString()
                    .matches("/dev/(pts/|tty|hvc|console).*");
        } catch (IOException e) {
            return false;
        }
    }
}
