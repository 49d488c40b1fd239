package io.quorumfence.agent.core;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.Slot;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.RegisterWant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Takes in what the lanes read; gives each idle lane its next operation: beat, mail, ballot, scan, in that order. */
final class StorageDesk {
    private StorageDesk() {}

    static void take(AgentState s, StorageObservation observation, long nowNs, Out out) {
        Lane lane = s.lanes.get(observation.storage());
        if (lane == null) {
            throw new IllegalStateException("an observation of the unknown storage " + observation.storage());
        }
        if (observation instanceof StorageObservation.LaneOpened opened) {
            s.register.blockHolds(opened.ballotRoom());
            lane.open = true;
            lane.busy = false;
            lane.detail = "";
        } else if (observation instanceof StorageObservation.LaneShut shut) {
            shut(s, lane, shut, nowNs, out);
        } else if (observation instanceof StorageObservation.BeatRoundDone done) {
            if (finished(s, lane, done.op(), done.io(), nowNs)) {
                readBeats(s, lane, done.beats(), done.io());
                readMail(lane, done.mail());
                countRenewal(s, lane, nowNs);
                Pill.landed(s, lane);
            }
        } else if (observation instanceof StorageObservation.BeatsScanned done) {
            if (finished(s, lane, done.op(), done.io(), nowNs)) {
                readBeats(s, lane, done.beats(), done.io());
            }
        } else if (observation instanceof StorageObservation.MailRoundDone done) {
            mailDone(s, lane, done, nowNs, out);
        } else if (observation instanceof StorageObservation.BallotsRead done) {
            ballotsRead(s, lane, done, nowNs);
        }
        LastWrites.tell(s, nowNs, out);
    }

    private static void shut(AgentState s, Lane lane, StorageObservation.LaneShut done, long nowNs, Out out) {
        String why = done.detail();
        if (done.forGood()) {
            lane.isOver = true;
            LastWrites.over(s, lane, nowNs);
        }
        if (lane.open) {
            out.event(new JournalEvent.StorageDropped(lane.id, why));
        }
        if (lane.busy && lane.purpose == Lane.Purpose.BALLOT) {
            s.register.laneFailed(lane.id, lane.ballotGeneration);
        }
        lane.open = false;
        lane.busy = false;
        lane.detail = why;
        // What was read before is no proof of what is there after the lane opens again.
        lane.mail = List.of();
        lane.mailUnreadable = true;
        lane.cleanStartNs = Timing.NEVER;
    }

    /** Frees the lane; false when the operation failed or is not the one in flight. */
    private static boolean finished(AgentState s, Lane lane, long op, IoResult io, long nowNs) {
        if (!lane.busy || lane.op != op) {
            return false;
        }
        lane.busy = false;
        lane.latencyNs = nowNs - lane.opStartedNs;
        LastWrites.finished(s, lane, io.ok(), nowNs);
        if (!io.ok()) {
            lane.detail = io.detail();
            lane.notBeforeNs = nowNs + s.timing.scanNs();
            return false;
        }
        lane.detail = "";
        lane.okEndNs = io.endNs();
        if (lane.writes) {
            StorageLatency.measure(s, lane);
        }
        return true;
    }

    private static void readBeats(AgentState s, Lane lane, Map<HostId, Slot<Beat>> beats, IoResult io) {
        lane.beatsReadNs = io.endNs();
        for (Map.Entry<HostId, Slot<Beat>> entry : beats.entrySet()) {
            Optional<Beat> beat = entry.getValue().value();
            if (beat.isPresent() && !entry.getKey().equals(s.self())) {
                see(s, lane, beat.get(), io.endNs());
            }
        }
    }

    private static void see(AgentState s, Lane lane, Beat beat, long endNs) {
        Sighting before = lane.sighting(beat.host());
        Sighting now = before == null ? Sighting.first(beat, endNs) : before.read(beat, endNs);
        if (now != before) {
            lane.sightings.put(beat.host(), now);
        }
        RecordDesk.heardOf(s, beat.recordVersion(), endNs);
    }

    private static void readMail(Lane lane, List<Slot<MailEntry>> row) {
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

    /** A storage counts only if beat write and mailbox read both finished there, clean, for the present life. */
    private static void countRenewal(AgentState s, Lane lane, long nowNs) {
        for (MailEntry entry : lane.mail) {
            RecordDesk.shownBy(s, entry.claimer(), entry.recordVersion(), nowNs);
        }
        boolean ownLife = s.isJoined() && s.requireLife().counter() == lane.beatCounter;
        if (!ownLife) {
            return;
        }
        // What was held never counts: the claimer saw nothing of its beat, nor of the terms in it, and the lane may
        // forget what it has read.
        lane.wasHeld = Rounds.isHeld(s, lane);
        if (!lane.mailUnreadable && !lane.wasHeld) {
            lane.cleanStartNs = Math.max(lane.cleanStartNs, lane.opStartedNs);
            lane.okTermsVersion = Math.max(lane.okTermsVersion, lane.beatTermsVersion);
        }
        Rounds.renewByStorage(s, nowNs);
    }

    private static void mailDone(AgentState s, Lane lane, StorageObservation.MailRoundDone done, long nowNs, Out out) {
        if (!finished(s, lane, done.op(), done.io(), nowNs)) {
            return;
        }
        Optional<Sighting> before =
                done.suspectBeat().value().flatMap(beat -> Optional.ofNullable(lane.sighting(beat.host())));
        done.suspectBeat()
                .value()
                .ifPresent(beat -> see(s, lane, beat, done.io().endNs()));
        Mailing.read(s, lane, before, done.suspectBeat(), nowNs, out);
    }

    /** The block of somebody who knows a newer record, read by itself. */
    private static void looked(AgentState s, Lane lane, Collection<Slot<BallotBlock>> blocks, long nowNs) {
        if (!s.register.dropped().contains(lane.id)) {
            blocks.forEach(slot -> slot.value().ifPresent(block -> s.register.shown(block.decided(), nowNs)));
        }
    }

    private static void ballotsRead(AgentState s, Lane lane, StorageObservation.BallotsRead done, long nowNs) {
        boolean ok = finished(s, lane, done.op(), done.io(), nowNs);
        if (lane.purpose == Lane.Purpose.LOOK) {
            looked(s, lane, done.blocks().values(), nowNs);
        } else if (ok) {
            s.register.roundTakes(lane.slowRoundNs);
            s.register.laneRead(lane.id, lane.ballotGeneration, done.blocks(), nowNs);
            Tidings.spread(s, done, nowNs);
        } else {
            s.register.laneFailed(lane.id, lane.ballotGeneration);
        }
    }

    /** Gives every idle lane its next operation. */
    static void pump(AgentState s, long nowNs, Out out) {
        for (Lane lane : s.lanes.values()) {
            if (lane.open && !lane.busy && nowNs >= lane.notBeforeNs) {
                next(s, lane, nowNs, out);
            }
        }
    }

    private static void next(AgentState s, Lane lane, long nowNs, Out out) {
        boolean mayWrite = s.facts.bootAgeNs() + (nowNs - s.facts.processStartNs()) >= s.timing.flightNs();
        // A host that wakes under a claim may have little left of its lease when that is taken back.
        boolean freed = lane.wasHeld && s.isJoined() && !Rounds.isHeld(s, lane);
        boolean owed = freed || Pill.isBeatOwed(s, lane, nowNs) || LastWrites.isBeatOwed(s, lane, nowNs);
        boolean beatDue = mayWrite && s.isShown() && (nowNs >= lane.nextBeatNs || owed);
        if (beatDue && !mayDelayBeat(s, lane, owed, nowNs)) {
            beat(s, lane, nowNs, out);
            return;
        }
        Optional<StorageCommand> mail = mayWrite ? Mailing.next(s, lane, nowNs) : Optional.empty();
        if (mail.isPresent()) {
            start(lane, Lane.Purpose.MAIL, mail.get().op(), nowNs);
            out.command(mail.get());
            return;
        }
        Optional<RegisterWant> want = mayWrite ? s.register.want(lane.id) : Optional.empty();
        StorageCommand look = want.isPresent() ? null : Tidings.next(s, lane);
        if (want.isPresent()) {
            ballot(s, lane, want.get(), nowNs, out);
        } else if (look != null) {
            start(lane, Lane.Purpose.LOOK, look.op(), nowNs);
            out.command(look);
        } else if (beatDue) {
            beat(s, lane, nowNs, out);
        } else if (nowNs >= lane.nextScanNs) {
            lane.nextScanNs = nowNs + s.timing.scanNs();
            long op = s.nextId();
            start(lane, Lane.Purpose.SCAN, op, nowNs);
            out.command(new StorageCommand.ScanBeats(lane.id, op));
        }
    }

    /**
     * On slow storage a beat is due most of the time, so mailbox and record operations get a fixed share of the lane. A
     * beat with news waits for one of them at most. No beat waits when the lease would not survive that.
     */
    private static boolean mayDelayBeat(AgentState s, Lane lane, boolean owed, long nowNs) {
        int share = owed || lane.nextBeatNs == Timing.NEVER ? 1 : StorageLatency.OPS_BETWEEN_BEATS;
        if (lane.slowRoundNs == 0 || lane.opsSinceBeat >= share) {
            return false;
        }
        boolean renewedByPeers = nowNs - s.lease.networkNs <= 2 * s.timing.beatNs();
        boolean beatRenews = s.leaseLives(nowNs) && !Rounds.isHeld(s);
        long beatEndNs = nowNs + 2 * Math.max(lane.slowRoundNs, lane.lastWriteNs) + s.timing.scanNs();
        return renewedByPeers || !beatRenews || beatEndNs < s.leaseEndNs();
    }

    private static void beat(AgentState s, Lane lane, long nowNs, Out out) {
        long op = s.nextId();
        start(lane, Lane.Purpose.BEAT, op, nowNs);
        lane.nextBeatNs = nowNs + s.timing.beatNs();
        lane.nextScanNs = nowNs + s.timing.scanNs();
        lane.beatCounter = s.requireLife().counter();
        lane.beatTermsVersion = s.arming.termsVersion;
        Optional<FenceToken> obeyed = Pill.obeyed(s);
        lane.beatCleared = Latch.isCleared(s);
        lane.beatObeyed = Pill.number(obeyed);
        long version = s.storedVersion; // whoever waits until this host knows it needs its next agent to know it, too
        int membership = s.record().map(record -> record.membership()).orElse(0);
        out.command(new StorageCommand.BeatRound(
                lane.id,
                op,
                new Beat(
                        s.self(),
                        s.requireLife(),
                        s.phase,
                        ++s.sequence,
                        version,
                        membership,
                        s.storedEpoch,
                        PublishedTerms.of(s),
                        s.vmList,
                        obeyed)));
    }

    private static void ballot(AgentState s, Lane lane, RegisterWant want, long nowNs, Out out) {
        long op = s.nextId();
        start(lane, Lane.Purpose.BALLOT, op, nowNs);
        lane.ballotGeneration = want.generation();
        lane.writes = want instanceof RegisterWant.Round;
        out.command(
                want instanceof RegisterWant.Round round
                        ? new StorageCommand.BallotRound(lane.id, op, round.block())
                        : new StorageCommand.ReadBallots(lane.id, op));
    }

    private static void start(Lane lane, Lane.Purpose purpose, long op, long nowNs) {
        lane.busy = true;
        lane.op = op;
        lane.opStartedNs = nowNs;
        lane.purpose = purpose;
        lane.writes = purpose == Lane.Purpose.BEAT || purpose == Lane.Purpose.MAIL;
        lane.opsSinceBeat = purpose == Lane.Purpose.BEAT ? 0 : lane.opsSinceBeat + 1;
    }
}
