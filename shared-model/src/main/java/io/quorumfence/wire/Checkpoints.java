package io.quorumfence.wire;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Caches the checkpoints that one storage's ballot blocks are patches of, to spare reads. Confined to one thread. */
final class Checkpoints {
    /** Hosts converge on one checkpoint; the others serve while it is being replaced. */
    private static final int KEPT = 4;

    private final Layout layout;
    private final Map<Checkpoint.Id, Checkpoint> cache = new LinkedHashMap<>(2 * KEPT, 1, true);

    /** The storage did not answer. Unlike a checkpoint that is missing, this says nothing about the block. */
    static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1;
    }

    Checkpoints(Layout layout) {
        this.layout = layout;
    }

    Checkpoint keep(Checkpoint checkpoint) {
        cache.put(checkpoint.id(), checkpoint);
        if (cache.size() > KEPT) {
            cache.remove(cache.keySet().iterator().next());
        }
        return checkpoint;
    }

    /** Looks in the cache, then in both slots of the host. */
    <E extends Exception> Optional<Checkpoint> find(Checkpoint.Id id, int host, Ballots.Source<E> source)
            throws E, Unreadable {
        Optional<Checkpoint> found =
                Optional.ofNullable(id.equals(Checkpoint.NONE) ? Checkpoint.none() : cache.get(id));
        for (int copy = 0; found.isEmpty() && copy < Layout.COPIES; copy++) {
            found = read(id, host, copy, source).map(this::keep);
        }
        return found;
    }

    /** Empty when the slot holds something else. */
    <E extends Exception> Optional<Checkpoint> read(Checkpoint.Id id, int host, int copy, Ballots.Source<E> source)
            throws E, Unreadable {
        Layout.Range slot = layout.checkpoint(host, copy);
        if (id.length() == 0 || id.length() > slot.length()) {
            return Optional.empty();
        }
        byte[] bytes = new byte[id.length()];
        source.read(new Layout.Range(slot.offset(), Layout.padded(bytes.length)))
                .orElseThrow(Unreadable::new)
                .get(0, bytes);
        return Optional.of(new Checkpoint(bytes)).filter(found -> found.id().equals(id));
    }
}
