package io.quorumfence.model.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** The rows of one kind in a {@link Catalog}, also ordered by change, so that other replicas can fetch only news. */
final class CatalogTable<K extends Comparable<K>, V> {
    /** Numbers the changes of all tables of a catalog. */
    static final class Sequence {
        private long last;

        long last() {
            return last;
        }

        long next() {
            return ++last;
        }
    }

    private record Row<V>(V value, long sequence) {}

    private final NavigableMap<Long, K> bySequence = new TreeMap<>();
    private final Map<K, Row<V>> rows = new HashMap<>();

    private long changedAt;
    private final Sequence sequence;
    private final Function<V, K> key;
    private final BinaryOperator<V> join;

    CatalogTable(Sequence sequence, Function<V, K> key, Comparator<V> order) {
        this(sequence, key, BinaryOperator.maxBy(order.thenComparing(RowOrder.BY_CONTENT)));
    }

    CatalogTable(Sequence sequence, Function<V, K> key, BinaryOperator<V> join) {
        this.sequence = sequence;
        this.key = key;
        this.join = join;
    }

    long changedAt() {
        return changedAt;
    }

    Optional<V> find(K of) {
        Row<V> row = rows.get(of);
        return row == null ? Optional.empty() : Optional.of(row.value);
    }

    List<V> of(Collection<K> ids) {
        List<V> found = new ArrayList<>();
        ids.forEach(id -> find(id).ifPresent(found::add));
        return Collections.unmodifiableList(found);
    }

    long sequenceOf(K id) {
        return Objects.requireNonNull(rows.get(id)).sequence;
    }

    boolean lacks(V value) {
        return find(key.apply(value))
                .map(old -> !old.equals(value) && !join.apply(old, value).equals(old))
                .orElse(true);
    }

    boolean merge(V value) {
        boolean isNews = lacks(value);
        if (isNews) {
            put(find(key.apply(value)).map(old -> join.apply(old, value)).orElse(value), sequence.next());
        }
        return isNews;
    }

    void repeat(K id) {
        find(id).ifPresent(value -> put(value, sequence.next()));
    }

    void put(V value, long at) {
        Row<V> old = rows.put(key.apply(value), new Row<>(value, at));
        if (old != null) {
            bySequence.remove(old.sequence);
        }
        bySequence.put(at, key.apply(value));
        changedAt = at;
    }

    void remove(K id) {
        Row<V> old = rows.remove(id);
        if (old != null) {
            bySequence.remove(old.sequence);
            changedAt = sequence.next();
        }
    }

    List<V> since(long seen) {
        return between(seen, sequence.last());
    }

    /** By key. */
    List<V> between(long seen, long end) {
        return changedAt <= seen || end <= seen
                ? List.of()
                : of(new TreeSet<>(bySequence.subMap(seen, false, end, true).values()));
    }

    /** The sequence up to which a page can have all rows of this table. */
    long pageEnd(long seen) {
        int count = 0;
        for (long at : bySequence.tailMap(seen, false).keySet()) {
            if (++count > Catalog.PAGE_ROWS) {
                return at - 1;
            }
        }
        return sequence.last();
    }
}
