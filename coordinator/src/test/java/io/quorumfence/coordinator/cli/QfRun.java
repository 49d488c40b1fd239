package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Runs {@code qf} in this process and keeps what it printed last. */
final class QfRun {
    /** A field's name, a constant, a parser's or Java's words, or two full stops. */
    private static final String INTERNALS = "field '[a-z]|[a-z] \\(?(?!QF_)[A-Z]{3,}_[A-Z_]{3,}\\b|is [A-Z]{5,}\\b"
            + "|Numeric value|\\ban int\\b|at index \\d|Exception\\b|\\w\\.\\.(?!\\.)\\s";

    String out = "";
    String err = "";

    int run(Map<String, String> environment, String... args) {
        StringWriter outText = new StringWriter();
        StringWriter errText = new StringWriter();
        CommandLine line = Qf.command(environment);
        line.setOut(new PrintWriter(outText, true)).setErr(new PrintWriter(errText, true));
        int exit = line.execute(args);
        out = outText.toString();
        err = errText.toString();
        if (!Qf.asksForJson(List.of(args)) && !List.of(args).contains("generate-completion")) {
            assertThat(out + err).as("what an operator reads").doesNotContainPattern(INTERNALS);
        }
        return exit;
    }
}
