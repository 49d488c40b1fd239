package io.quorumfence.agent.disk;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The options of one resource, from {@code drbdsetup show}, which leaves defaults out. It keeps no other option,
 * because the output has the shared secret.
 *
 * @param lines each an option and its value; one for each connection that has it
 * @param peers the lines of each connection, by the peer's name; DRBD 8.4 has none
 */
record DrbdOptions(List<String> lines, Map<String, List<String>> peers) {
    static final DrbdOptions NONE = new DrbdOptions(List.of(), Map.of());

    /** Such a peer has no vote, and its replica serves no request. */
    static final String LEFT_OUT = "allow-remote-read no";

    private static final Pattern RESOURCE = Pattern.compile("(?ms)^resource \"?([^\\s\"]+)\"? \\{(.*?)^}");
    private static final Pattern CONNECTION = Pattern.compile("(?m)^\\s*connection \\{");
    private static final Pattern NAME = Pattern.compile("(?m)^\\s*_name\\s+\"?([^\\s\";]+)");
    private static final Pattern OPTION = Pattern.compile("(?m)^\\s*(protocol|quorum|quorum-minimum-redundancy|fencing"
            + "|on-no-quorum|on-no-data-accessible|on-suspended-primary-outdated|auto-promote|allow-two-primaries"
            + "|allow-remote-read|peer-tiebreaker|ping-int|ping-timeout)\\s+\"?([\\w-]+)\"?;");

    /** By the resource's name. */
    static Map<String, DrbdOptions> parse(String output) {
        Map<String, DrbdOptions> all = new HashMap<>();
        RESOURCE.matcher(output).results().forEach(resource -> {
            Map<String, List<String>> peers = new HashMap<>();
            CONNECTION.splitAsStream(resource.group(2)).skip(1).forEach(section -> {
                Matcher name = NAME.matcher(section);
                peers.put(name.find() ? name.group(1) : "#" + peers.size(), lines(section));
            });
            all.put(resource.group(1), new DrbdOptions(lines(resource.group(2)), peers));
        });
        return all;
    }

    private static List<String> lines(String section) {
        return OPTION.matcher(section)
                .results()
                .map(option -> option.group(1) + " " + option.group(2))
                .toList();
    }

    boolean has(String peer, String line) {
        return peers.getOrDefault(peer, peers.isEmpty() ? lines : List.of()).contains(line);
    }

    Optional<String> value(String option) {
        return value(lines, option);
    }

    /** A numeric option of each connection. */
    LongStream ofEachPeer(String option, long byDefault) {
        return peers.values().stream()
                .mapToLong(own -> value(own, option).map(Long::parseLong).orElse(byDefault));
    }

    private static Optional<String> value(List<String> lines, String option) {
        return lines.stream()
                .filter(line -> line.startsWith(option + " "))
                .map(line -> line.substring(option.length() + 1))
                .findFirst();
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
        long nodes = peers.size() + 1L;
        return 2 * needed("quorum", nodes) > nodes && !has(LEFT_OUT);
    }

    /** How many of the nodes with a disk this option asks for; 0 if it is off. */
    long needed(String option, long voters) {
        String value = value(option).orElse("off");
        return switch (value) {
            case "majority" -> voters / 2 + 1;
            case "all" -> voters;
            default -> value.matches("\\d{1,2}") ? Long.parseLong(value) : 0;
        };
    }
}
