package io.quorumfence.coordinator.cli;

import picocli.CommandLine.Option;

/** The option {@code --by}, which tells other operators who has ordered a change, such as a drain or a hold. */
final class ByOption {
    static final String USER = System.getProperty("user.name", "unknown");

    @Option(names = "--by", paramLabel = "NAME", description = "who does it; default: the current user")
    String name = USER;
}
