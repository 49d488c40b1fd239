package io.quorumfence.agent.journal;

import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The large values that a journal file already holds. Every read of a storage shows the VM list and the record of every
 * host, and few of them have changed: a value is written once under a number, and after that as that number. Confined
 * to the journal's thread.
 */
final class Repeats {
    /** Names the number of a value that is written out. */
    static final String AS = "#as";
    /** Stands for the value of that number. */
    static final String SAME = "#same";
    /** The elements of a list; with {@link #OF}, a pair of numbers is a run of that list: its start and its length. */
    static final String ITEMS = "#items";

    static final String OF = "#of";
    /** No number is used further back than this. */
    static final int REACH = 512;

    private static final int LARGE_LIST = 32;
    private static final int LARGE_CELL = 16;

    private final Map<Object, Long> numbers = new HashMap<>();
    private final Map<Class<?>, Numbered> lastLists = new HashMap<>();
    /** Most blocks of one read hold the very same record, which is costly to compare. */
    private @Nullable Object lastValue;

    private long lastNumber;
    private long next = 1;

    record Numbered(long number, List<?> list) {}

    static boolean isLarge(Object value) {
        return value instanceof List<?> list
                ? list.size() >= LARGE_LIST
                : value instanceof CellRecord record
                        && (record.members().size() >= LARGE_CELL || isLarge(record.permits()));
    }

    @SuppressWarnings("ReferenceEquality")
    OptionalLong numberOf(Object value) {
        Long number = value == lastValue ? Long.valueOf(lastNumber) : numbers.get(value);
        if (number == null) {
            return OptionalLong.empty();
        }
        lastValue = value;
        lastNumber = number;
        return OptionalLong.of(number);
    }

    /** The last list with elements of the same class, which this one may largely repeat. */
    Optional<Numbered> like(List<?> list) {
        return Optional.ofNullable(lastLists.get(list.get(0).getClass()));
    }

    /** Gives a value the next number, once it is written. */
    long add(Object value) {
        if (numbers.size() >= REACH) {
            forget();
        }
        numbers.put(value, next);
        if (value instanceof List<?> list) {
            lastLists.put(list.get(0).getClass(), new Numbered(next, list));
        }
        return next++;
    }

    /** What follows refers to nothing before it. */
    void forget() {
        numbers.clear();
        lastLists.clear();
        lastValue = null;
    }
}
