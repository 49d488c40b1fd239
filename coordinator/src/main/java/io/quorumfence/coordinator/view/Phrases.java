package io.quorumfence.coordinator.view;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parts of sentences for operators. */
public final class Phrases {
    private static final int NAMED_MAX = 4;

    private Phrases() {}

    /** "1 VM", "2 VMs". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** The form that agrees with the number. */
    public static String agreeing(long number, String singular, String plural) {
        return number == 1 ? singular : plural;
    }

    /** "h1", "h1 and h2", "h1, h2, h3 and 60 more". */
    public static String some(List<?> items) {
        List<String> names = items.stream().map(String::valueOf).toList();
        if (names.size() > NAMED_MAX) {
            return String.join(", ", names.subList(0, NAMED_MAX - 1)) + " and " + (names.size() - NAMED_MAX + 1)
                    + " more";
        }
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    /** A duration in its largest useful unit, without decimals. */
    public static String roughly(long ms) {
        long seconds = Math.max(1, Math.round(ms / 1_000.0));
        if (seconds < 120) {
            return seconds + " s";
        }
        long hours = seconds / 3_600;
        return hours < 2 ? seconds / 60 + " min" : hours < 48 ? hours + " h" : hours / 24 + " days";
    }

    /** Ends the clause with a full stop. Its first letter stays, because it may be that of a name. */
    public static String ended(String clause) {
        return clause.isEmpty() || clause.endsWith(".") || clause.endsWith("?") ? clause : clause + ".";
    }

    /** Joins the sentences that are not empty. */
    public static String joined(String... sentences) {
        return Stream.of(sentences).filter(sentence -> !sentence.isEmpty()).collect(Collectors.joining(" "));
    }

    /** A fencing method's code in words. */
    public static String fencingMethod(String code) {
        return switch (code) {
            case "time" -> "its watchdog deadline passed";
            case "sibling-ssh" -> "a peer stopped its VMs over SSH";
            case "power" -> "its fence device reported it off";
            case "poison-pill" -> "it stopped its own VMs and confirmed that on storage";
            case "operator" -> "an operator confirmed that it is off";
            case "reborn" -> "it has rebooted";
            case "host-says" -> "its agent confirmed the stop";
            default -> "fencing method " + code;
        };
    }
}
