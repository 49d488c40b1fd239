package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks on which storages the suspect's mailbox has this fence claim, because a majority of them must have it. At the
 * stage {@code HOLD} the mail keeps the suspect from renewing by storage; at {@code EXECUTE} it must stop its VMs.
 */
final class Mailbox {
    private final FencingContext s;
    private final FenceWork work;
    private final Set<StorageId> held = new HashSet<>();
    private final Set<StorageId> raised = new HashSet<>();

    Mailbox(FencingContext s, FenceWork work) {
        this.s = s;
        this.work = work;
    }

    /** The entry to write there; empty when the storage has it. */
    Optional<MailEntry> missing(StorageId storage, MailStage stage) {
        return storagesAt(stage).contains(storage)
                ? Optional.empty()
                : Optional.of(new MailEntry(
                        s.self(),
                        work.suspect,
                        work.incarnation.counter(),
                        work.requireToken(),
                        stage,
                        work.claimVersion));
    }

    /** The entry was acknowledged there, and the suspect's slot was read after it (rule 6). */
    void written(StorageId storage, MailStage stage) {
        storagesAt(stage).add(storage);
    }

    boolean isOnMajority(MailStage stage) {
        return storagesAt(stage).size() >= Quorum.majority(s.workers.size());
    }

    /** Whether the slot holds a sign of life that the worker did not show before. */
    boolean showsNewBeat(Optional<Sighting> before, Slot<Beat> slot) {
        return slot.value()
                .filter(beat ->
                        before.isEmpty() || beat.isNewerThan(before.get().latest()))
                .filter(beat ->
                        beat.phase() == HostPhase.JOINED && beat.incarnation().equals(work.incarnation))
                .isPresent();
    }

    private Set<StorageId> storagesAt(MailStage stage) {
        return stage == MailStage.HOLD ? held : raised;
    }
}
