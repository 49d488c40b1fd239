package io.quorumfence.lab.chaos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The cell of a campaign, with one VM per host, and what earlier cycles did to it that healing does not undo. */
final class Cell {
    static final List<String> STORAGES = List.of("s1", "s2", "s3");
    /** Recovery holds a VM that crashes more often than its policy allows, three times by default. */
    private static final int CRASHES_MAX = 3;

    private final int size;
    private final Map<String, Integer> crashes = new HashMap<>();
    private @Nullable String restored;

    Cell(int size) {
        this.size = size;
    }

    List<String> hosts() {
        return numbered("h");
    }

    List<String> vms() {
        return numbered("v");
    }

    private List<String> numbered(String prefix) {
        return IntStream.rangeClosed(1, size).mapToObj(n -> prefix + n).toList();
    }

    /** No fault ends the last host's agent, so that its resource use shows what grows over the whole campaign. */
    boolean keepsItsAgent(String host) {
        return host.equals("h" + size);
    }

    /** How many hosts may be away while the others are still a majority. */
    int minority() {
        return (size - 1) / 2;
    }

    /** Counts a crash of the VM, unless recovery would give up on it. */
    boolean takeCrash(String vm) {
        return crashes.merge(vm, 1, Integer::sum) <= CRASHES_MAX;
    }

    /** The storage that was restored from an old copy. It stays out of the quorum. */
    Optional<String> restored() {
        return Optional.ofNullable(restored);
    }

    void restore(String storage) {
        restored = storage;
    }
}
