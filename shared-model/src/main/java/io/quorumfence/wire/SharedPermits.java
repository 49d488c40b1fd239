package io.quorumfence.wire;

import io.quorumfence.model.Permit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Lets the records that one reader decodes share their equal permits: many hosts' blocks may hold thousands of the
 * same. Confined to one thread.
 */
final class SharedPermits implements UnaryOperator<Permit> {
    /** More than a record of the largest room holds. */
    private static final int KEPT = 1 << 15;

    private final Map<Permit, Permit> known = new HashMap<>();

    @Override
    public Permit apply(Permit permit) {
        if (known.size() >= KEPT) {
            known.clear();
        }
        return known.computeIfAbsent(permit, Function.identity());
    }
}
