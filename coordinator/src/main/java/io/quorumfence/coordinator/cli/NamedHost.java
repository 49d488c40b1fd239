package io.quorumfence.coordinator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which host a command is about, and where the coordinator knows it. */
final class NamedHost {
    @Parameters(paramLabel = "HOST")
    @SuppressWarnings("NullAway.Init")
    private String host;

    @Option(names = "--cell", paramLabel = "CELL", description = "needed when several cells have such a host")
    private @Nullable String cell;

    String name() {
        return host;
    }

    /** The host's path, with what lies below it. */
    String path(String below) {
        return "/v1/hosts/" + Text.encoded(host) + below + Text.inCell(cell);
    }
}
