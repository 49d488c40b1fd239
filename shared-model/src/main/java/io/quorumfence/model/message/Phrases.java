package io.quorumfence.model.message;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Lists, counts and spans as they read in a sentence. */
public final class Phrases {
    private Phrases() {}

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

    /** A constant such as STILL_ALIVE, as "still alive". */
    public static String words(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** "3.2 s". */
    public static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }
}
