package io.quorumfence.agent.fencing.core.witness;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.detection.DetectorView;
import io.quorumfence.agent.fencing.core.detection.Fitness;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.Promise;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.RequestObservation.OpinionAsked;
import io.quorumfence.model.observation.RequestObservation.PromiseAsked;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Second opinions and promises for other claimers. A promise binds from the step that decides it, is on tmpfs before it
 * is sent (rule 16), and is released only when the record shows its token spent.
 */
public final class Witness {
    /** Where nobody waits for a promise. */
    private static final FenceToken NO_CLAIM = new FenceToken(Long.MAX_VALUE);

    private final CellConfig config;
    private final StartupFacts facts;
    private final AgentContext context;
    private final StorageView workers;
    private final NetworkView peers;
    private final RecordClient replica;
    private final HostView local;
    private final DetectorView detector;
    private final Fitness fitness;

    private final Map<FenceToken, Promise> bound = new LinkedHashMap<>();
    /** Asked, but the claim's record version is not applied here yet. */
    private final Map<ReplyId, PromiseAsked> waiting = new LinkedHashMap<>();
    /** Bound, but not on tmpfs yet; sent after that. */
    private final Map<FenceToken, Map<ReplyId, PromiseAsked>> storing = new HashMap<>();

    /**
     * Claims below were opened before this incarnation, or before its promises were lost: some may have been promised.
     */
    private long strangeBelow = Long.MAX_VALUE;

    public Witness(
            AgentContext context,
            StorageView workers,
            NetworkView peers,
            RecordClient replica,
            HostView local,
            DetectorView detector,
            Fitness fitness) {
        config = context.config();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.detector = detector;
        this.fitness = fitness;
        resume();
    }

    /**
     * A promise about this host itself is none: every claim below its token may have been promised before that
     * incarnation joined. It says so of the stored incarnation only, for a list that could not be written leaves an
     * older one.
     */
    private void resume() {
        for (Promise promise : facts.promises()) {
            if (!promise.suspect().equals(context.self())) {
                bound.put(promise.token(), promise);
            } else if (facts.stored()
                    .filter(own -> own.counter() == promise.suspectCounter())
                    .isPresent()) {
                strangeBelow = promise.token().value();
            }
        }
    }

    /** The same, and tells the claimer whether this host distrusts the suspect's fence device. */
    public void opinion(OpinionAsked asked, boolean confirmedDead, boolean distrustsDevice, long nowNs, Out out) {
        out.command(new ReplyCommand.ReplyOpinion(
                asked.reply(), judge(asked.suspect(), asked.life(), confirmedDead, nowNs), distrustsDevice));
    }

    private Opinion judge(HostId suspect, Incarnation incarnation, boolean confirmedDead, long nowNs) {
        if (isSeen(suspect, incarnation, nowNs)) {
            return Opinion.SEEN;
        }
        long limit = detector.suspectNs(suspect);
        boolean watchedTooShort = detector.networkAge(suspect, nowNs) < limit
                || (detector.storageAge(suspect, incarnation, nowNs) < limit
                        && !detector.isBeatOverdue(suspect, incarnation));
        if (watchedTooShort) {
            return Opinion.UNFIT; // a young process has seen nothing yet, neither incarnation nor silence
        }
        return fitness.unfitToWitness(suspect, confirmedDead, nowNs).isPresent() ? Opinion.UNFIT : Opinion.SILENT;
    }

    /** @param abstains the hosts in whose fencing this one takes no part */
    public void asked(PromiseAsked asked, Predicate<HostId> abstains, long nowNs, Out out) {
        asked.record().ifPresent(record -> replica.shown(record, nowNs));
        if (replica.known().isEmpty() || replica.knownVersion() < asked.recordVersion()) {
            replica.shownBy(asked.claim().claimer(), asked.recordVersion(), nowNs);
            waiting.put(asked.reply(), asked);
            return;
        }
        decide(asked, abstains, nowNs, out);
    }

    /** Lets go on what waited for a record version. */
    public void progress(Predicate<HostId> abstains, long nowNs, Out out) {
        if (waiting.isEmpty()) {
            return;
        }
        List<PromiseAsked> ready = waiting.values().stream()
                .filter(asked -> replica.knownVersion() >= asked.recordVersion())
                .toList();
        for (PromiseAsked asked : ready) {
            waiting.remove(asked.reply());
            decide(asked, abstains, nowNs, out);
        }
    }

    private void decide(PromiseAsked asked, Predicate<HostId> abstains, long nowNs, Out out) {
        Claim wanted = asked.claim();
        CellRecord record = replica.known().orElseThrow();
        Optional<Claim> claim = record.claim(wanted.token()).filter(Claim::isOpen);
        boolean genuine = claim.isPresent()
                && claim.get().suspect().equals(wanted.suspect())
                && claim.get().incarnation().equals(wanted.incarnation())
                && claim.get().claimer().equals(asked.asker())
                && !wanted.suspect().equals(context.self());
        boolean counts = local.incarnation() != null && record.isJoined(context.self(), local.incarnation());
        if (!genuine || !counts) {
            reply(asked.reply(), PromiseAnswer.of(PromiseAnswer.Kind.REFUSED), out);
            return;
        }
        if (abstains.test(wanted.suspect())) {
            out.event(new JournalEvent.WouldHave(
                    context.self(),
                    "support fence claim " + wanted.token() + " on " + wanted.suspect(),
                    context.whyShadow()));
            reply(asked.reply(), PromiseAnswer.of(PromiseAnswer.Kind.REFUSED), out);
            return;
        }
        // A promise younger than the suspicion time is no promise but a sign of life (rule 16).
        boolean promised = bound.containsKey(wanted.token());
        if (!promised && isSeen(wanted.suspect(), wanted.incarnation(), nowNs)) {
            reply(asked.reply(), PromiseAnswer.of(PromiseAnswer.Kind.SEEN), out);
            return;
        }
        if (!promised && !hasWatched(wanted.suspect(), wanted.incarnation(), nowNs)) {
            reply(asked.reply(), PromiseAnswer.of(PromiseAnswer.Kind.REFUSED), out);
            return;
        }
        bind(wanted, asked.recordVersion(), out);
        storing.computeIfAbsent(wanted.token(), token -> new LinkedHashMap<>()).put(asked.reply(), asked);
    }

    private boolean isSeen(HostId suspect, Incarnation incarnation, long nowNs) {
        long limit = detector.suspectNs(suspect);
        PeerView peer = peers.get(suspect);
        boolean heard = peer != null && nowNs - peer.lastSignNs() < limit;
        boolean beats = workers.all().stream()
                .map(worker -> worker.sighting(suspect))
                .anyMatch(sighting ->
                        sighting != null && sighting.moved() && nowNs - sighting.seenNs(incarnation) < limit);
        return heard || (beats && !detector.isBeatOverdue(suspect, incarnation));
    }

    /**
     * Whether this process was there for all of the silence, up to its last look at a storage: one that has just begun,
     * or slept, has seen neither incarnation nor silence. It is asked again soon, and knows better then. Where no
     * storage answers it speaks of the network alone, and has to have been awake all the time.
     */
    private boolean hasWatched(HostId suspect, Incarnation incarnation, long nowNs) {
        long limit = detector.suspectNs(suspect);
        long lookedNs =
                workers.all().stream().mapToLong(WorkerState::okEndNs).max().orElse(Timing.NEVER);
        boolean blind = nowNs - lookedNs >= limit;
        long untilNs = blind ? nowNs : lookedNs;
        return (!blind || nowNs - local.awakeSinceNs() >= limit)
                && detector.networkAge(suspect, untilNs) >= limit
                && detector.storageAge(suspect, incarnation, untilNs) >= limit;
    }

    /** The claimer is bound like everybody else in its blocking set. */
    public void bindSelf(Claim claim, long recordVersion, Out out) {
        bind(claim, recordVersion, out);
    }

    /**
     * The claimer takes its claim back. Nothing is proven by this work any more, and whoever takes the claim over asks
     * anew: so it acknowledges the suspect at once, though no storage may take the withdrawal for long.
     */
    public void releaseSelf(FenceToken token, Out out) {
        if (bound.remove(token) != null) {
            keep(token, out);
        }
    }

    private void bind(Claim claim, long recordVersion, Out out) {
        Promise promise =
                new Promise(claim.token(), claim.suspect(), claim.incarnation().counter(), recordVersion);
        bound.put(claim.token(), promise);
        keep(claim.token(), out);
    }

    /** For the next process of this boot, with what it has to know of the boots before ({@link #resume}). */
    private void keep(FenceToken newest, Out out) {
        List<Promise> all = new ArrayList<>(bound.values());
        if (local.isShown() && strangeBelow != Long.MAX_VALUE) {
            all.add(new Promise(
                    new FenceToken(strangeBelow),
                    context.self(),
                    local.requireIncarnation().counter(),
                    0));
        }
        out.command(new LocalCommand.StorePromises(all, newest));
    }

    public void stored(EffectObservation.PromiseStored stored, long nowNs, Out out) {
        Map<ReplyId, PromiseAsked> asked = storing.remove(stored.token());
        if (asked == null) {
            return;
        }
        for (PromiseAsked one : asked.values()) {
            if (stored.ok()) {
                send(one, nowNs, out);
            } else {
                reply(one.reply(), PromiseAnswer.of(PromiseAnswer.Kind.REFUSED), out);
            }
        }
    }

    private void send(PromiseAsked asked, long nowNs, Out out) {
        FenceToken token = asked.claim().token();
        HostId suspect = asked.claim().suspect();
        PeerView peer = peers.get(suspect);
        // Rule 2: what an earlier process of this host acknowledged is unknown, so the age is at most this one's.
        long last = Math.max(facts.processStartNs(), peer == null ? Timing.NEVER : peer.acknowledgedNs());
        long age = Math.max(0, nowNs - last);
        // Of another incarnation it knows terms and epochs, and they say nothing of this one.
        Incarnation incarnation = asked.claim().incarnation();
        Optional<AckRequest> acked = Optional.ofNullable(peer)
                .flatMap(view -> Optional.ofNullable(view.lastAcked()))
                .filter(request -> request.incarnation().equals(incarnation));
        Optional<ShownTerms> terms = acked.map(request -> new ShownTerms(request.sequence(), request.terms()));
        // Not that of a newer request: what was only heard says nothing of the count behind the last renewal.
        long epoch = acked.map(AckRequest::epoch).orElse(0L);
        out.event(new JournalEvent.PromiseMade(token, suspect, age));
        reply(asked.reply(), new PromiseAnswer(PromiseAnswer.Kind.PROMISED, age, terms, epoch), out);
    }

    private static void reply(ReplyId to, PromiseAnswer answer, Out out) {
        out.command(new ReplyCommand.ReplyPromise(to, answer));
    }

    /** Not where this boot's promises are all known, and which claims an earlier one may have promised. */
    public void recordFirstRead(Out out) {
        if (strangeBelow == Long.MAX_VALUE) {
            strangeBelow = replica.known().orElseThrow().nextNumber();
            if (local.isShown()) {
                keep(NO_CLAIM, out);
            }
        }
    }

    /** A spent token binds nobody (rule 8); a proven one binds until a later incarnation joined. */
    public void recordApplied(CellRecord record, Out out) {
        if (bound.isEmpty()) {
            return;
        }
        List<FenceToken> over = bound.values().stream()
                .filter(promise -> isSpent(promise, record))
                .map(Promise::token)
                .toList();
        if (!over.isEmpty()) {
            bound.keySet().removeAll(over);
            keep(over.get(over.size() - 1), out);
        }
    }

    private static boolean isSpent(Promise promise, CellRecord record) {
        if (record.version() < promise.recordVersion()) {
            return false;
        }
        return record.claim(promise.token())
                .map(claim -> !claim.isOpen() && !claim.isProven())
                .orElse(true);
    }

    /** Claims from before this join may have been promised by an earlier incarnation. */
    public void joined(CellRecord record, Out out) {
        strangeBelow = record.nextNumber();
        keep(NO_CLAIM, out);
    }

    public boolean hasPromised(FenceToken token) {
        return bound.containsKey(token);
    }

    /**
     * Token of the claim that forbids it, 0 if none: a promise, a proven claim, or an open one that an earlier process
     * or incarnation of this host may have promised (decision 0011).
     */
    long bindingToken(AckRequest request) {
        for (Promise held : bound.values()) {
            if (held.binds(request.from(), request.incarnation().counter())) {
                return held.token().value();
            }
        }
        if (replica.known().isEmpty()) {
            return 0;
        }
        for (Claim claim : replica.known().get().claims()) {
            if (bindsUnasked(claim) && claim.binds(request.from(), request.incarnation())) {
                return claim.token().value();
            }
        }
        return 0;
    }

    private boolean bindsUnasked(Claim claim) {
        long token = claim.token().value();
        boolean mayBePromised = claim.isOpen() && token < strangeBelow;
        return claim.isProven() || mayBePromised;
    }

    /** Everything for which {@link #bindingToken} finds a token. */
    List<Promise> binding() {
        List<Promise> all = new ArrayList<>(bound.values());
        for (Claim claim : replica.known().orElseThrow().claims()) {
            if (bindsUnasked(claim)) {
                all.add(new Promise(
                        claim.token(), claim.suspect(), claim.incarnation().counter(), 0));
            }
        }
        return all;
    }
}
