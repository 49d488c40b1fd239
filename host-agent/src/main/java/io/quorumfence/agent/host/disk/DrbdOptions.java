package io.quorumfence.agent.host.disk;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The options of one resource, from {@code drbdsetup show}, which leaves defaults out. It keeps no other option,
 * because the output has the shared secret.
 *
 * @param lines each an option and its value; one for each connection that has it
 * @param connections how many are configured
 */
record DrbdOptions(List<String> lines, long connections) {
    static final DrbdOptions NONE = new DrbdOptions(List.of(), 0);

    private static final Pattern RESOURCE = Pattern.compile("(?ms)^resource \"?([^\\s\"]+)\"? \\{(.*?)^}");
    private static final Pattern CONNECTION = Pattern.compile("(?m)^\\s*(connection|_remote_host) \\{");
    private static final Pattern OPTION = Pattern.compile("(?m)^\\s*(protocol|quorum|on-no-quorum|fencing|auto-promote"
            + "|allow-two-primaries|on-suspended-primary-outdated|on-no-data-accessible)\\s+\"?([\\w-]+)\"?;");

    /** By the resource's name. */
    static Map<String, DrbdOptions> parse(String output) {
        Map<String, DrbdOptions> all = new HashMap<>();
        RESOURCE.matcher(output)
                .results()
                .forEach(resource -> all.put(
                        resource.group(1),
                        new DrbdOptions(
                                OPTION.matcher(resource.group(2))
                                        .results()
                                        .map(option -> option.group(1) + " " + option.group(2))
                                        .toList(),
                                CONNECTION.matcher(resource.group(2)).results().count())));
        return all;
    }

    boolean has(String line) {
        return lines.contains(line);
    }

    /** With protocol A, the guest learns of a write's success before any peer has it. */
    boolean isAsynchronous() {
        return has("protocol A");
    }

    /** Whether only one part of a divided resource can write. */
    boolean hasQuorum() {
        return lines.stream()
                .anyMatch(line -> line.matches("quorum (majority|all)")
                        || (line.matches("quorum \\d{1,2}")
                                && 2L * Integer.parseInt(line.substring("quorum ".length())) > connections + 1));
    }

    /** How many of the nodes with a disk must be connected; 0 without DRBD's quorum. */
    long quorumOf(long voters) {
        return lines.stream()
                .filter(line -> line.matches("quorum (majority|all|\\d{1,2})"))
                .map(line -> line.substring("quorum ".length()))
                .map(value -> value.equals("majority")
                        ? voters / 2 + 1
                        : value.equals("all") ? voters : Long.parseLong(value))
                .findFirst()
                .orElse(0L);
    }

    boolean allowsTwoPrimaries() {
        return has("allow-two-primaries yes");
    }
}
