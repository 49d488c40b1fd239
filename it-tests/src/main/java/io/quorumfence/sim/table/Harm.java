package io.quorumfence.sim.table;

import java.util.Locale;

/** What a fault has cost beyond an ordinary failover. The worst comes last. */
enum Harm {
    /** A VM worked again only after more than two minutes. */
    LATE,
    /** A VM was still down or hanging when the run ended. */
    DOWN,
    /** A VM ran although an operator had stopped it or the cell, or it ran without its owner's edit. */
    UNDONE,
    /** The cell stopped a VM that no fault had hit. */
    STOPPED,
    /** The oracle found a broken invariant. */
    UNSAFE;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
