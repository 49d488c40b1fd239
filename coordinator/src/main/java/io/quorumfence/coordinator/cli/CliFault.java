package io.quorumfence.coordinator.cli;

import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;

/** The command cannot be carried out: one clear line, an exit code, and a code for programs. */
final class CliFault extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exit;
    private final String code;

    CliFault(int exit, String line) {
        this(exit, "", line);
    }

    /** @param code of the API's refusal; empty if there is none */
    CliFault(int exit, String code, String line) {
        super(Text.printable(line), null, false, false);
        this.exit = exit;
        this.code = code;
    }

    int exit() {
        return exit;
    }

    /** The value of the field {@code error}, with {@code -o json}. */
    JsonObject json() {
        JsonObject error = JsonObject.of("code", code.isEmpty() ? kind() : code, "detail", getMessage());
        RefusalCode.of(code).ifPresent(known -> error.put("remedy", known.remedy()));
        return error.put("exitCode", exit);
    }

    private String kind() {
        return switch (exit) {
            case Exit.REFUSED -> "refused";
            case Exit.USAGE -> "usage";
            case Exit.UNAVAILABLE -> "unavailable";
            case Exit.SOFTWARE -> ApiRefusal.INTERNAL.code();
            case Exit.NOT_PERMITTED -> "not-permitted";
            case Exit.CONFIG -> "configuration";
            default -> "failed";
        };
    }

    /** Tells people on standard error, and programs on standard output. Returns the exit code. */
    int report(PrintWriter out, PrintWriter err, boolean asJson) {
        err.println("qf: " + getMessage());
        err.flush();
        if (asJson) {
            // On one line, because qf watch prints one document on each.
            out.println(JsonObject.of("error", json()).encode());
            out.flush();
        }
        return exit;
    }
}
