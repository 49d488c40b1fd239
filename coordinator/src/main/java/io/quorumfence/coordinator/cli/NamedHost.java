package io.quorumfence.coordinator.cli;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Which host a command is about, and where the coordinator knows it. */
final class NamedHost {
    @Parameters(paramLabel = "HOST")
    @SuppressWarnings("NullAway.Init")
    private String host;

    @Mixin
    private CellOption cell = new CellOption();

    String name() {
        return host;
    }

    /** The host's path, with what lies below it. */
    String path(String below) {
        return "/v1/hosts/" + Text.encoded(host) + below + Text.inCell(cell.name);
    }
}
