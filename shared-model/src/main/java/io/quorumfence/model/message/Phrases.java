package io.quorumfence.model.message;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words lists, counts and spans, so that alerts, refusals and command output read as sentences. */
public final class Phrases {
    private static final int NAMED_MAX = 4;

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}._-]*");

    private Phrases() {}

    /** Whether a name can stand in a command that an operator pastes into a shell. */
    public static boolean isPlainWord(String name) {
        return PLAIN_WORD.matcher(name).matches();
    }

    /** "h1", "h1 and h2", "h1, h2 and h3". */
    public static String list(Collection<?> items) {
        List<String> all = items.stream().map(String::valueOf).toList();
        int last = all.size() - 1;
        return last < 1 ? String.join("", all) : String.join(", ", all.subList(0, last)) + " and " + all.get(last);
    }

    /** "host h1", "hosts h1 and h2". */
    public static String named(String noun, Collection<?> items) {
        return items.isEmpty() ? "no " + noun : noun + (items.size() == 1 ? " " : "s ") + list(items);
    }

    /** "1 VM", "2 VMs". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** "1 VM is down", "2 VMs are down". */
    public static String vms(long number, String singular, String plural) {
        return count(number, "VM") + " " + agreeing(number, singular, plural);
    }

    /** A constant such as STILL_ALIVE, as "still alive". */
    public static String words(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** How the disks of two definitions differ, such as "A writes path /a, and B writes path /b". */
    public static String differentDisks(String one, List<String> disks, String other, List<String> otherDisks) {
        List<String> mine = without(disks, otherDisks);
        List<String> theirs = without(otherDisks, disks);
        if (mine.isEmpty() && theirs.isEmpty()) {
            return "both write the same disks";
        }
        return mine.isEmpty() || theirs.isEmpty()
                ? "only " + (mine.isEmpty() ? other : one) + " writes " + some(mine.isEmpty() ? theirs : mine)
                : one + " writes " + some(mine) + ", and " + other + " writes " + some(theirs);
    }

    private static List<String> without(List<String> all, List<String> others) {
        return all.stream().filter(item -> !others.contains(item)).toList();
    }

    /** "3.2 s". */
    public static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }

    /** The form that agrees with the number. */
    public static String agreeing(long number, String singular, String plural) {
        return number == 1 ? singular : plural;
    }

    /** "h1", "h1 and h2", "h1, h2, h3 and 60 more". */
    public static String some(List<?> items) {
        return items.size() <= NAMED_MAX
                ? list(items)
                : list(Stream.concat(
                                items.stream().limit(NAMED_MAX - 1), Stream.of(items.size() - NAMED_MAX + 1 + " more"))
                        .toList());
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
}
