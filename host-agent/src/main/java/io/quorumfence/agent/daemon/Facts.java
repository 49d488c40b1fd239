package io.quorumfence.agent.daemon;

import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.agent.fencing.local.KeeperWords;
import io.quorumfence.agent.fencing.local.SelfFenceFile;
import io.quorumfence.agent.fencing.local.StoredBootFacts;
import io.quorumfence.agent.fencing.local.StoredBootFacts.StoredIncarnation;
import io.quorumfence.agent.fencing.local.TmpfsState;
import io.quorumfence.agent.host.clock.KernelBoot;
import io.quorumfence.agent.journal.JournalStart;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what earlier agents left on tmpfs, in the keeper's shared memory and on disk, as the state with which the
 * fencing core starts. A restarted agent thus keeps its predecessor's promises, and cannot revive an expired lease.
 */
final class Facts {
    private static final Logger LOG = LoggerFactory.getLogger(Facts.class);

    /** Only the first process of a boot waits for the disk, and it has nothing to renew yet. */
    private static final Duration MEMORY_PATIENCE = Duration.ofSeconds(2);

    private Facts() {}

    /** What a process goes on with. It must hold the agent's locks by {@code processStartNs} (rule 21). */
    static JournalStart read(
            CellConfig cell,
            long processStartNs,
            KernelBoot boot,
            TmpfsState tmpfs,
            KeeperWords words,
            SelfFenceFile memory)
            throws IOException {
        StoredBootFacts stored = tmpfs.load(words);
        stored.notes().forEach(LOG::warn);
        CellConfig held = tmpfs.holdTerms(cell, words);
        BootFacts facts = of(
                stored,
                processStartNs,
                boot.age().toNanos(),
                tmpfs.loadRecord(),
                memory.load(boot.bootId(), MEMORY_PATIENCE));
        return new JournalStart(held, facts);
    }

    static BootFacts of(
            StoredBootFacts stored,
            long processStartNs,
            long bootAgeNs,
            Optional<CellRecord> record,
            SelfFenceFile.Found kept) {
        Optional<Incarnation> incarnation = stored.life().map(StoredIncarnation::incarnation);
        boolean joined = stored.life().map(StoredIncarnation::joined).orElse(false);
        return new BootFacts(
                stored.bootId(),
                processStartNs,
                bootAgeNs,
                incarnation,
                joined,
                stored.latchedCounter(),
                stored.leaseEndNs().orElse(BootFacts.UNKNOWN_NS),
                stored.endPromised(),
                stored.promises(),
                stored.promisesIntact(),
                stored.barriers(),
                record,
                stored.clearedCounter(),
                kept.memory(),
                kept.intact());
    }
}
