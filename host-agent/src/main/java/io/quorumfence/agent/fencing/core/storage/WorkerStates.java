package io.quorumfence.agent.fencing.core.storage;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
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
 * The workers of all quorum storages. It tracks operations and their results; the caller decides what a worker does
 * next.
 */
public final class WorkerStates implements StorageView {
    private final Timing timing;
    private final AgentContext context;

    /** In the order of the configuration. */
    private final List<WorkerState> workers;

    public WorkerStates(AgentContext context) {
        timing = context.timing();
        this.context = context;
        workers = context.config().storageIds().stream().map(WorkerState::new).toList();
    }

    @Override
    public List<WorkerState> all() {
        return workers;
    }

    @Override
    public int size() {
        return workers.size();
    }

    @Override
    public @Nullable WorkerState get(StorageId id) {
        for (WorkerState worker : workers) {
            if (worker.id.equals(id)) {
                return worker;
            }
        }
        return null;
    }

    @Override
    public Optional<Beat> newestBeat(HostId host) {
        Optional<Beat> newest = Optional.empty();
        for (WorkerState worker : workers) {
            Sighting sighting = worker.sighting(host);
            if (sighting != null && (newest.isEmpty() || sighting.latest().isNewerThan(newest.get()))) {
                newest = Optional.of(sighting.latest());
            }
        }
        return newest;
    }

    public boolean hasNoMail() {
        for (WorkerState worker : workers) {
            if (worker.mailUnreadable
                    || (!worker.mail.isEmpty() && !worker.mail.stream().allMatch(MailEntry::sealsStorage))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long slowRoundNs() {
        long slowestNs = 0;
        for (WorkerState worker : workers) {
            slowestNs = Math.max(slowestNs, worker.open ? worker.slowRoundNs : 0);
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
        long[] starts = new long[workers.size()];
        for (int i = 0; i < starts.length; i++) {
            starts[i] = workers.get(i).cleanStartNs;
        }
        Arrays.sort(starts);
        return starts[starts.length - Quorum.majority(starts.length)];
    }

    /** Whether a majority carries a clean beat with this version of the terms, or a later one. */
    public boolean carryTerms(long version) {
        int carrying = 0;
        for (WorkerState worker : workers) {
            carrying += worker.okTermsVersion >= version ? 1 : 0;
        }
        return carrying >= Quorum.majority(workers.size());
    }

    // --- starting operations

    /** Starts a mailbox or record operation on a worker that is ready. */
    public void run(WorkerState worker, WorkerState.Purpose purpose, StorageCommand command, long nowNs, Out out) {
        worker.busy = true;
        worker.op = command.op();
        worker.opStartedNs = nowNs;
        worker.purpose = purpose;
        worker.writes = purpose == WorkerState.Purpose.BEAT
                || command instanceof StorageCommand.MailRound
                || command instanceof StorageCommand.BallotRound;
        worker.opsSinceBeat = purpose == WorkerState.Purpose.BEAT ? 0 : worker.opsSinceBeat + 1;
        out.command(command);
    }

    public void writeBeat(WorkerState worker, Beat beat, long termsVersion, long nowNs, Out out) {
        worker.nextBeatNs = nowNs + timing.beatNs();
        worker.nextScanNs = nowNs + timing.scanNs();
        worker.beatCounter = beat.incarnation().counter();
        worker.beatTermsVersion = termsVersion;
        run(
                worker,
                WorkerState.Purpose.BEAT,
                new StorageCommand.BeatRound(worker.id, context.nextId(), beat),
                nowNs,
                out);
    }

    public void scanIfDue(WorkerState worker, long nowNs, Out out) {
        if (nowNs >= worker.nextScanNs) {
            scan(worker, nowNs, out);
        }
    }

    public void scan(WorkerState worker, long nowNs, Out out) {
        worker.nextScanNs = nowNs + timing.scanNs();
        run(worker, WorkerState.Purpose.SCAN, new StorageCommand.ScanBeats(worker.id, context.nextId()), nowNs, out);
    }

    /** Makes a beat due on every worker. */
    public void beatNow() {
        workers.forEach(worker -> worker.nextBeatNs = Timing.NEVER);
    }

    public void pause(WorkerState worker, long untilNs) {
        worker.notBeforeNs = untilNs;
    }

    // --- results

    public void opened(WorkerState worker) {
        worker.open = true;
        worker.busy = false;
        worker.detail = "";
    }

    public void shut(WorkerState worker, StorageObservation.LaneShut shut, Out out) {
        worker.isOver |= shut.forGood();
        if (worker.open) {
            out.event(new JournalEvent.StorageDropped(worker.id, shut.detail()));
        }
        worker.open = false;
        worker.busy = false;
        worker.detail = shut.detail();
        worker.job.failed(shut.detail(), Timing.NEVER); // It is always due, so the time does not matter.
        // What was read before is no proof of what is there after the worker opens again.
        worker.mail = List.of();
        worker.mailUnreadable = true;
        worker.cleanStartNs = Timing.NEVER;
    }

    /** Frees the worker after the operation in flight has ended. */
    public void finish(WorkerState worker, IoResult io, long nowNs) {
        worker.busy = false;
        worker.latencyNs = nowNs - worker.opStartedNs;
        if (worker.writes) {
            worker.writeFailedNs = io.ok() ? Timing.NEVER : nowNs;
        }
        if (!io.ok()) {
            worker.detail = io.detail();
            worker.job.failed(io.detail(), nowNs);
            pause(worker, nowNs + timing.scanNs());
            return;
        }
        worker.detail = "";
        worker.okEndNs = io.endNs();
        // A read-only or full storage still answers the reads between two writes.
        if (nowNs - worker.writeFailedNs > timing.suspectNs()) {
            worker.job.succeeded(io.endNs());
        }
        if (worker.writes) {
            StorageLatency.measure(worker, timing.beatNs());
        }
    }

    /** The beats of all hosts were read on this worker. */
    public void scanned(WorkerState worker, long endNs) {
        worker.beatsReadNs = endNs;
    }

    /** @param begunNs the latest moment at which the beat can have begun */
    public void see(WorkerState worker, Beat beat, long begunNs, long endNs) {
        Sighting before = worker.sighting(beat.host());
        Sighting now = before == null ? Sighting.first(beat, endNs) : before.read(beat, begunNs, endNs);
        if (now != before) {
            worker.sightings.put(beat.host(), now);
        }
    }

    public void readMail(WorkerState worker, List<Slot<MailEntry>> row) {
        worker.mailUnreadable = false;
        if (row.isEmpty()) {
            worker.mail = List.of();
            return;
        }
        List<MailEntry> entries = new ArrayList<>();
        for (Slot<MailEntry> slot : row) {
            if (slot.value().isPresent()) {
                entries.add(slot.value().get());
            }
            worker.mailUnreadable |= slot.unknown();
        }
        worker.mail = List.copyOf(entries);
    }

    /**
     * Counts the beat that has just ended, if the mailbox behind it was read and clean. What was held never counts: the
     * claimer saw nothing of its beat, nor of the terms in it, and the worker may forget what it has read.
     */
    public void countBeat(WorkerState worker, boolean held) {
        worker.wasHeld = held;
        if (!worker.mailUnreadable && !worker.wasHeld) {
            worker.cleanStartNs = Math.max(worker.cleanStartNs, worker.opStartedNs);
            worker.okTermsVersion = Math.max(worker.okTermsVersion, worker.beatTermsVersion);
        }
    }

    /** No beat so far, finished or in flight, counts as having carried any terms. */
    public void forgetTerms() {
        for (WorkerState worker : workers) {
            worker.beatTermsVersion = 0;
            worker.okTermsVersion = 0;
        }
    }

    /** The beats of an earlier incarnation do not count for the next one. */
    public void forgetBeats() {
        workers.forEach(worker -> worker.cleanStartNs = Timing.NEVER);
        beatNow();
    }
}
