package io.quorumfence.agent.core.storage;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.quorum.Quorum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The lanes of all quorum storages. It tracks operations and their results; the caller decides what a lane does next.
 */
public final class StorageLanes implements StorageView {
    private final Timing timing;
    private final AgentContext context;

    /** In the order of the configuration. */
    private final List<Lane> lanes;

    private StorageLanes(AgentContext context, List<Lane> lanes) {
        timing = context.timing();
        this.context = context;
        this.lanes = lanes;
    }

    public static StorageLanes start(AgentContext context) {
        return new StorageLanes(
                context, context.config().storageIds().stream().map(Lane::new).toList());
    }

    public StorageLanes copy(AgentContext context) {
        return new StorageLanes(context, lanes.stream().map(Lane::copy).toList());
    }

    @Override
    public List<Lane> all() {
        return lanes;
    }

    @Override
    public int size() {
        return lanes.size();
    }

    @Override
    public @Nullable Lane get(StorageId id) {
        for (Lane lane : lanes) {
            if (lane.id.equals(id)) {
                return lane;
            }
        }
        return null;
    }

    @Override
    public Optional<Beat> newestBeat(HostId host) {
        Optional<Beat> newest = Optional.empty();
        for (Lane lane : lanes) {
            Sighting sighting = lane.sighting(host);
            if (sighting != null && (newest.isEmpty() || sighting.latest().isNewerThan(newest.get()))) {
                newest = Optional.of(sighting.latest());
            }
        }
        return newest;
    }

    public boolean hasNoMail() {
        for (Lane lane : lanes) {
            if (lane.mailUnreadable
                    || (!lane.mail.isEmpty() && !lane.mail.stream().allMatch(MailEntry::sealsStorage))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long slowRoundNs() {
        long slowestNs = 0;
        for (Lane lane : lanes) {
            slowestNs = Math.max(slowestNs, lane.open ? lane.slowRoundNs : 0);
        }
        return slowestNs;
    }

    @Override
    public long sightingDelayNs() {
        return StorageLatency.SIGHTING_ROUNDS * slowRoundNs();
    }

    @Override
    public long decisionDelayNs() {
        return StorageLatency.DECISION_ROUNDS * slowRoundNs();
    }

    @Override
    public long beatGapNs() {
        return StorageLatency.BEAT_GAP_ROUNDS * slowRoundNs();
    }

    @Override
    public long cleanMajorityStartNs() {
        long[] starts = new long[lanes.size()];
        for (int i = 0; i < starts.length; i++) {
            starts[i] = lanes.get(i).cleanStartNs;
        }
        Arrays.sort(starts);
        return starts[starts.length - Quorum.majority(starts.length)];
    }

    /** Whether a majority carries a clean beat with this version of the terms, or a later one. */
    public boolean carryTerms(long version) {
        int carrying = 0;
        for (Lane lane : lanes) {
            carrying += lane.okTermsVersion >= version ? 1 : 0;
        }
        return carrying >= Quorum.majority(lanes.size());
    }

    // --- starting operations

    /** Starts a mailbox or record operation on a lane that is ready. */
    public void run(Lane lane, Lane.Purpose purpose, StorageCommand command, long nowNs, Out out) {
        lane.busy = true;
        lane.op = command.op();
        lane.opStartedNs = nowNs;
        lane.purpose = purpose;
        lane.writes = purpose == Lane.Purpose.BEAT
                || command instanceof StorageCommand.MailRound
                || command instanceof StorageCommand.BallotRound;
        lane.opsSinceBeat = purpose == Lane.Purpose.BEAT ? 0 : lane.opsSinceBeat + 1;
        out.command(command);
    }

    public void writeBeat(Lane lane, Beat beat, long termsVersion, long nowNs, Out out) {
        lane.nextBeatNs = nowNs + timing.beatNs();
        lane.nextScanNs = nowNs + timing.scanNs();
        lane.beatCounter = beat.incarnation().counter();
        lane.beatTermsVersion = termsVersion;
        run(lane, Lane.Purpose.BEAT, new StorageCommand.BeatRound(lane.id, context.nextId(), beat), nowNs, out);
    }

    public void scanIfDue(Lane lane, long nowNs, Out out) {
        if (nowNs >= lane.nextScanNs) {
            lane.nextScanNs = nowNs + timing.scanNs();
            run(lane, Lane.Purpose.SCAN, new StorageCommand.ScanBeats(lane.id, context.nextId()), nowNs, out);
        }
    }

    /** Makes a beat due on every lane. */
    public void beatNow() {
        lanes.forEach(lane -> lane.nextBeatNs = Timing.NEVER);
    }

    public void pause(Lane lane, long untilNs) {
        lane.notBeforeNs = untilNs;
    }

    // --- results

    public void opened(Lane lane) {
        lane.open = true;
        lane.busy = false;
        lane.detail = "";
    }

    public void shut(Lane lane, StorageObservation.LaneShut shut, Out out) {
        lane.isOver |= shut.forGood();
        if (lane.open) {
            out.event(new JournalEvent.StorageDropped(lane.id, shut.detail()));
        }
        lane.open = false;
        lane.busy = false;
        lane.detail = shut.detail();
        lane.job.failed(shut.detail(), Timing.NEVER); // It is always due, so the time does not matter.
        // What was read before is no proof of what is there after the lane opens again.
        lane.mail = List.of();
        lane.mailUnreadable = true;
        lane.cleanStartNs = Timing.NEVER;
    }

    /** Frees the lane after the operation in flight has ended. */
    public void finish(Lane lane, IoResult io, long nowNs) {
        lane.busy = false;
        lane.latencyNs = nowNs - lane.opStartedNs;
        if (lane.writes) {
            lane.writeFailedNs = io.ok() ? Timing.NEVER : nowNs;
        }
        if (!io.ok()) {
            lane.detail = io.detail();
            lane.job.failed(io.detail(), nowNs);
            pause(lane, nowNs + timing.scanNs());
            return;
        }
        lane.detail = "";
        lane.okEndNs = io.endNs();
        // A read-only or full storage still answers the reads between two writes.
        if (nowNs - lane.writeFailedNs > timing.suspectNs()) {
            lane.job.succeeded(io.endNs());
        }
        if (lane.writes) {
            StorageLatency.measure(lane, timing.beatNs());
        }
    }

    /** The beats of all hosts were read on this lane. */
    public void scanned(Lane lane, long endNs) {
        lane.beatsReadNs = endNs;
    }

    /** @param begunNs the latest moment at which the beat can have begun */
    public void see(Lane lane, Beat beat, long begunNs, long endNs) {
        Sighting before = lane.sighting(beat.host());
        Sighting now = before == null ? Sighting.first(beat, endNs) : before.read(beat, begunNs, endNs);
        if (now != before) {
            lane.sightings.put(beat.host(), now);
        }
    }

    public void readMail(Lane lane, List<Slot<MailEntry>> row) {
        lane.mailUnreadable = false;
        if (row.isEmpty()) {
            lane.mail = List.of();
            return;
        }
        List<MailEntry> entries = new ArrayList<>();
        for (Slot<MailEntry> slot : row) {
            if (slot.value().isPresent()) {
                entries.add(slot.value().get());
            }
            lane.mailUnreadable |= slot.unknown();
        }
        lane.mail = List.copyOf(entries);
    }

    /**
     * Counts the beat that has just ended, if the mailbox behind it was read and clean. What was held never counts: the
     * claimer saw nothing of its beat, nor of the terms in it, and the lane may forget what it has read.
     */
    public void countBeat(Lane lane, boolean held) {
        lane.wasHeld = held;
        if (!lane.mailUnreadable && !lane.wasHeld) {
            lane.cleanStartNs = Math.max(lane.cleanStartNs, lane.opStartedNs);
            lane.okTermsVersion = Math.max(lane.okTermsVersion, lane.beatTermsVersion);
        }
    }

    /** No beat so far, finished or in flight, counts as having carried any terms. */
    public void forgetTerms() {
        for (Lane lane : lanes) {
            lane.beatTermsVersion = 0;
            lane.okTermsVersion = 0;
        }
    }

    /** The beats of an earlier incarnation do not count for the next one. */
    public void forgetBeats() {
        lanes.forEach(lane -> lane.cleanStartNs = Timing.NEVER);
        beatNow();
    }
}
