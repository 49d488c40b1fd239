package io.quorumfence.sim.table;

import java.util.Locale;

/** What a fault has cost beyond an ordinary failover. The worst comes last. */
enum Harm {
    /** A VM worked again only after more than two minutes. */
    LATE,
    /** A VM was still down or hanging when the run ended. */
    DOWN,
    /** The cell stopped a VM that no fault had hit. */
    STOPPED,
    /** The oracle found a broken invariant. */
    UNSAFE;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
