package io.quorumfence.sim.world;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One quorum storage: blocks that change at one instant, each with one writer. */
public final class SimStorage {
    public record Mailbox(HostId claimer, HostId suspect) {}

    private static final Slot<?> EMPTY = Slot.empty();

    public final StorageId id;
    final int index;
    private final SimCell cell;
    private final List<HostId> members;
    private final Map<HostId, Slot<Beat>> beats = new HashMap<>();
    private final Map<HostId, Beat> lastJoined = new HashMap<>();
    /** All beats, for the next reader; empty when it has to be put together. */
    private Map<HostId, Slot<Beat>> asTheyStand = Map.of();

    /** How many ballot blocks were read here. */
    public long blocksRead;

    /** False for a storage that the cell has yet to add. */
    boolean isReady = true;

    private boolean old;
    /** Who found it old and has left word of it there (decision 0192). */
    private final Set<HostId> foundOldBy = new HashSet<>();
    /** Whether anybody has left word since it came back last. */
    private boolean noticed;

    private final Map<Mailbox, Slot<MailEntry>> mail = new LinkedHashMap<>();
    private final Map<HostId, Slot<BallotBlock>> ballots = new LinkedHashMap<>();
    /** Which process of its host wrote the ballot block. */
    private final Map<HostId, Integer> writers = new HashMap<>();
    /** Whose beat nobody can read here, whatever is written. */
    private final Set<HostId> damaged = new HashSet<>();

    private final Set<HostId> damagedBallots = new HashSet<>();

    /** @param all everybody there will ever be; the first record may lack some */
    SimStorage(SimCell cell, StorageId id, int index, CellRecord first, List<HostId> all) {
        this.cell = cell;
        this.id = id;
        this.index = index;
        this.members = all;
        members.forEach(host -> ballots.put(host, Slot.of(BallotBlock.of(first))));
    }

    /** The beat by whose terms a peer that has watched all along judges the host. A latched one does not replace it. */
    Optional<Beat> lastJoined(HostId host) {
        return Optional.ofNullable(lastJoined.get(host));
    }

    /** It is added to the cell (rule 22). */
    void fill(CellRecord closed, Map<HostId, Beat> last) {
        cell.trace.note(cell.time.nowNs(), "### " + id + " is ready");
        last.forEach((host, beat) -> beats.put(host, Slot.of(beat)));
        ballots.put(members.get(0), Slot.of(BallotBlock.of(closed)));
        asTheyStand = Map.of();
        isReady = true;
    }

    /** The write half of an operation, sent at a true time by a process of its host; nothing for a read. */
    public void land(SimHost from, StorageCommand command, long sentNs, int process) {
        if (command instanceof StorageCommand.BeatRound c) {
            Optional<Beat> there = beat(from.id);
            if (there.isPresent() && there.get().isNewerThan(c.beat())) {
                overtaken(from, "beat " + c.beat().sequence());
            }
            beats.put(from.id, Slot.of(c.beat()));
            if (c.beat().phase() == HostPhase.JOINED) {
                lastJoined.put(from.id, c.beat());
            }
            asTheyStand = Map.of();
            if (cell.storages().contains(this)) {
                cell.oracle.beatLanded(from, this, c.beat(), sentNs);
            }
        } else if (command instanceof StorageCommand.MailRound c) {
            mail.put(new Mailbox(from.id, c.suspect()), Slot.of(c.entry()));
            if (c.entry().stage() == MailStage.EXECUTE) {
                cell.oracle.executeLanded(from, this, c.entry());
            }
        } else if (command instanceof StorageCommand.BallotRound c) {
            if (isTakenBack(from.id, c.block(), process)) {
                overtaken(from, "ballot block");
            }
            ballots.put(from.id, Slot.of(c.block()));
            writers.put(from.id, process);
        }
    }

    /** Rule 5: a late landing that erases a newer block of the same writer took back what was counted on. */
    private void overtaken(SimHost from, String what) {
        cell.oracle.broken("LATE", "an old " + what + " of " + from.id + " lands over a newer one on " + id);
    }

    /**
     * A later process of the host reads a majority first, and may write over what an earlier one had brought to fewer
     * storages than that; nothing was counted on it.
     */
    private boolean isTakenBack(HostId host, BallotBlock block, int process) {
        BallotBlock there = ballot(host);
        if (there.compareTo(block) <= 0) {
            return false;
        }
        List<StorageId> quorum = StorageList.of(there.decided()).current();
        long holders = cell.storages().stream()
                .filter(storage -> quorum.contains(storage.id))
                .filter(storage -> storage.ballot(host).compareTo(there) >= 0)
                .count();
        return process <= writers.getOrDefault(host, 0) || holders >= Quorum.majority(quorum.size());
    }

    /** From now on the host's beats land here and cannot be read. */
    public void damage(HostId host) {
        damaged.add(host);
        asTheyStand = Map.of();
    }

    /** From now on nobody can read the host's ballot block here. */
    public void damageBallot(HostId host) {
        damagedBallots.add(host);
    }

    /** The newest beat of a host that stands here. */
    public Optional<Beat> beat(HostId host) {
        Slot<Beat> slot = beats.get(host);
        return slot == null ? Optional.empty() : slot.value();
    }

    /** All that stands here at one moment. */
    public record Image(
            Map<HostId, Slot<Beat>> beats,
            Map<Mailbox, Slot<MailEntry>> mail,
            Map<HostId, Slot<BallotBlock>> ballots,
            Set<HostId> foundOldBy) {}

    public Image image() {
        return new Image(
                Map.copyOf(beats), new LinkedHashMap<>(mail), new LinkedHashMap<>(ballots), Set.copyOf(foundOldBy));
    }

    /** Whether it came back old, noticed or not. Nobody initialises it again. */
    boolean isOld() {
        return old;
    }

    /** Whether somebody has left word there that it is. */
    boolean saysOld() {
        return !foundOldBy.isEmpty();
    }

    boolean isNoticed() {
        return noticed;
    }

    void sayOld(SimHost by) {
        noticed = true;
        if (foundOldBy.add(by.id)) {
            by.note("leaves word on " + id + " that it came back old");
        }
    }

    /** It comes back as it was (rule 19). What a host was told has landed, and is gone, its worker finds out. */
    public void goBack(Image before) {
        old = true;
        cell.trace.note(cell.time.nowNs(), "### " + id + " comes back as it was before");
        Set<HostId> losers = new HashSet<>(members);
        losers.removeIf(host -> Objects.equals(beats.get(host), before.beats().get(host)));
        foundOldBy.clear();
        foundOldBy.addAll(before.foundOldBy());
        noticed = false;
        beats.clear();
        beats.putAll(before.beats());
        mail.clear();
        mail.putAll(before.mail());
        ballots.putAll(before.ballots());
        asTheyStand = Map.of();
        cell.hosts().forEach(host -> host.workers.get(index).wentBack(losers.contains(host.id), ballot(host.id)));
    }

    /** The host's ballot block as it stands. */
    public BallotBlock ballot(HostId host) {
        return Objects.requireNonNull(ballots.get(host)).value().orElseThrow();
    }

    static boolean writes(StorageCommand command) {
        return command instanceof StorageCommand.BeatRound
                || command instanceof StorageCommand.MailRound
                || command instanceof StorageCommand.BallotRound;
    }

    /** The own mailbox row as it stands now. */
    public List<Slot<MailEntry>> row(HostId suspect) {
        SimHost reader = cell.host(suspect);
        List<Slot<MailEntry>> row = new ArrayList<>();
        mail.forEach((box, entry) -> {
            if (box.suspect().equals(suspect) && reader.looksAt(cell.host(box.claimer()).index)) {
                row.add(seen(entry));
            }
        });
        return row;
    }

    /** The read half; what it sees is what stands at this instant. The times are filled in when it completes. */
    Reading read(SimHost reader, StorageCommand command, List<Slot<MailEntry>> row) {
        if (command instanceof StorageCommand.BeatRound c) {
            Map<HostId, Slot<Beat>> slots = seenBy(reader, beatSlots());
            return io -> new StorageObservation.BeatRoundDone(id, c.op(), io, row, slots);
        } else if (command instanceof StorageCommand.ScanBeats c) {
            Map<HostId, Slot<Beat>> slots = seenBy(reader, beatSlots());
            return io -> new StorageObservation.BeatsScanned(id, c.op(), io, slots);
        } else if (command instanceof StorageCommand.MailRound c) {
            Slot<Beat> slot = beatOf(c.suspect());
            return io -> new StorageObservation.MailRoundDone(id, c.op(), io, slot);
        }
        if (command instanceof StorageCommand.ReadBallot c) {
            Map<HostId, Slot<BallotBlock>> one = Map.of(c.of(), ballotOf(c.of()));
            return io -> new StorageObservation.BallotsRead(id, c.op(), io, false, one);
        }
        Map<HostId, Slot<BallotBlock>> blocks = new LinkedHashMap<>();
        ballots.keySet().forEach(host -> blocks.put(host, ballotOf(host)));
        boolean wrote = command instanceof StorageCommand.BallotRound;
        Map<HostId, Slot<BallotBlock>> all = seenBy(reader, blocks);
        return io -> new StorageObservation.BallotsRead(id, command.op(), io, wrote, all);
    }

    /** A host reads the blocks of the members in its own configuration. */
    private <T> Map<HostId, Slot<T>> seenBy(SimHost reader, Map<HostId, Slot<T>> slots) {
        if (reader.looksAt(members.size() - 1)) {
            return slots;
        }
        Map<HostId, Slot<T>> fewer = new LinkedHashMap<>(slots);
        fewer.keySet().retainAll(reader.config.hosts());
        return fewer;
    }

    /** What a read gives once its times are known. */
    interface Reading {
        StorageObservation at(IoResult io);
    }

    Reading failed(StorageCommand command) {
        if (command instanceof StorageCommand.BeatRound c) {
            return io -> new StorageObservation.BeatRoundDone(id, c.op(), io, List.of(), Map.of());
        } else if (command instanceof StorageCommand.ScanBeats c) {
            return io -> new StorageObservation.BeatsScanned(id, c.op(), io, Map.of());
        } else if (command instanceof StorageCommand.MailRound c) {
            return io -> new StorageObservation.MailRoundDone(id, c.op(), io, Slot.unreadable());
        }
        return io -> new StorageObservation.BallotsRead(id, command.op(), io, false, Map.of());
    }

    /** Readers between two writes see the same, unless some of it is torn. */
    private Map<HostId, Slot<Beat>> beatSlots() {
        if (cell.faults.torn > 0 || asTheyStand.isEmpty()) {
            Map<HostId, Slot<Beat>> slots = new LinkedHashMap<>();
            members.forEach(host -> slots.put(host, beatOf(host)));
            asTheyStand = cell.faults.torn > 0 ? Map.of() : slots;
            return slots;
        }
        return asTheyStand;
    }

    @SuppressWarnings("unchecked")
    private Slot<Beat> beatOf(HostId host) {
        if (damaged.contains(host)) {
            return Slot.unreadable();
        }
        @Nullable Slot<Beat> slot = beats.get(host);
        return seen(slot == null ? (Slot<Beat>) EMPTY : slot);
    }

    private Slot<BallotBlock> ballotOf(HostId host) {
        blocksRead++;
        return damagedBallots.contains(host) ? Slot.unreadable() : seen(Objects.requireNonNull(ballots.get(host)));
    }

    private <T> Slot<T> seen(Slot<T> block) {
        return cell.chance(cell.faults.torn) ? Slot.unreadable() : block;
    }
}
