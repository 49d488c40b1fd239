package io.quorumfence.coordinator.cli;

import picocli.CommandLine.Option;

/** The person in whose name a command changes something. */
final class ByOption {
    @Option(names = "--by", paramLabel = "NAME", description = "who does it; default: the current user")
    String name = System.getProperty("user.name", "unknown");
}
