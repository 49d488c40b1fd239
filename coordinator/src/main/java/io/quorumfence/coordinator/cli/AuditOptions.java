package io.quorumfence.coordinator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options {@code --by} and {@code --why}, so that the history can tell who started or stopped a VM, and why. */
final class AuditOptions {
    @Mixin
    ByOption by = new ByOption();

    @Option(names = "--why", paramLabel = "TEXT", description = "kept in the audit log and the history")
    @Nullable
    String why;
}
