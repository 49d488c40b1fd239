package io.quorumfence.coordinator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Who starts or stops something, and why. */
final class AuditOptions {
    @Mixin
    ByOption by = new ByOption();

    @Option(names = "--why", paramLabel = "TEXT", description = "kept in the audit log and the history")
    @Nullable
    String why;
}
