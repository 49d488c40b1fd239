package io.quorumfence.coordinator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The cell that a command is about. */
final class CellOption {
    @Option(names = "--cell", paramLabel = "CELL", description = "only this cell, if there are several")
    @Nullable
    String name;
}
