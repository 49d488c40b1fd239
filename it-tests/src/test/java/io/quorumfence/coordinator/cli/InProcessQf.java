package io.quorumfence.coordinator.cli;

import io.quorumfence.lab.ground.Command;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

/** Runs {@code qf} in the test's JVM, for the tests of other packages. */
public final class InProcessQf {
    private InProcessQf() {}

    /** @param port that of a coordinator on loopback */
    public static Command.Output run(int port, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Qf.command(Map.of("QF_COORDINATOR", "http://127.0.0.1:" + port), words)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words);
        return new Command.Output(code, out.toString(), err.toString());
    }
}
