package io.quorumfence.coordinator.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Who starts or stops something, and why. */
final class AuditOptions {
    @Option(names = "--by", paramLabel = "NAME", description = "who does it; default: the current user")
    String by = System.getProperty("user.name", "unknown");

    @Option(names = "--why", paramLabel = "TEXT", description = "kept in the audit log and the history")
    @Nullable
    String why;
}
