package io.quorumfence.agent.journal;

import io.quorumfence.agent.core.BootFacts;
import io.quorumfence.config.CellConfig;

/**
 * Everything the core of one process began with. It holds no secret: keys are in files that it does not name.
 *
 * @param facts what tmpfs, shared memory and the kernel told
 * @param writesFirst whether a change of the record may begin without a read; false in journals of earlier releases
 * @param timesBeats whether the sequence of beats follows the clock; false in journals up to release 0.4
 * @param repeatsStatus whether fence devices are asked more than once outside a claim; false in earlier journals
 * @param forgetsVms whether ended VMs are forgotten, and a grant can rest on the process table; false in earlier ones
 */
public record JournalStart(
        CellConfig config,
        BootFacts facts,
        boolean writesFirst,
        boolean timesBeats,
        boolean repeatsStatus,
        boolean forgetsVms) {
    public JournalStart(
            CellConfig config, BootFacts facts, boolean writesFirst, boolean timesBeats, boolean repeatsStatus) {
        this(config, facts, writesFirst, timesBeats, repeatsStatus, repeatsStatus);
    }

    public JournalStart(CellConfig config, BootFacts facts, boolean writesFirst, boolean timesBeats) {
        this(config, facts, writesFirst, timesBeats, timesBeats);
    }

    public JournalStart(CellConfig config, BootFacts facts, boolean writesFirst) {
        this(config, facts, writesFirst, writesFirst);
    }

    public JournalStart(CellConfig config, BootFacts facts) {
        this(config, facts, true);
    }
}
