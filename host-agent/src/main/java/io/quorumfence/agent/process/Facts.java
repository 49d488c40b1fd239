package io.quorumfence.agent.process;

import io.quorumfence.agent.core.BootFacts;
import io.quorumfence.agent.effect.local.BootFacts.Life;
import io.quorumfence.agent.effect.local.KeeperWords;
import io.quorumfence.agent.effect.local.SelfFenceFile;
import io.quorumfence.agent.effect.local.TmpfsState;
import io.quorumfence.agent.journal.JournalStart;
import io.quorumfence.agent.probe.clock.KernelBoot;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What tmpfs and shared memory told, in the core's words. */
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
        io.quorumfence.agent.effect.local.BootFacts stored = tmpfs.load(words);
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
            io.quorumfence.agent.effect.local.BootFacts stored,
            long processStartNs,
            long bootAgeNs,
            Optional<CellRecord> record,
            SelfFenceFile.Found kept) {
        Optional<Incarnation> life = stored.life().map(Life::incarnation);
        boolean joined = stored.life().map(Life::joined).orElse(false);
        return new BootFacts(
                        stored.bootId(),
                        processStartNs,
                        bootAgeNs,
                        life,
                        joined,
                        stored.latchedCounter(),
                        stored.leaseEndNs().orElse(BootFacts.UNKNOWN_NS),
                        stored.endPromised(),
                        stored.promises(),
                        stored.promisesIntact(),
                        stored.barriers(),
                        record)
                .cleared(stored.clearedCounter())
                .with(kept.memory(), kept.intact());
    }
}
