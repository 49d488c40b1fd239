package io.quorumfence.lab.scenario;

import java.util.function.Predicate;

/**
 * Something that is so or is not, as seen from outside.
 *
 * @param words how a failure speaks of it
 * @param holds whether it has become true
 * @param stays whether it is still true; this differs where a short gap in the evidence is no change yet
 */
record Condition(String words, Predicate<Stage> holds, Predicate<Stage> stays) {
    Condition(String words, Predicate<Stage> holds) {
        this(words, holds, holds);
    }
}
