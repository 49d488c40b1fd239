package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.StartupFacts;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.detection.DetectorView;
import io.quorumfence.agent.core.detection.Fitness;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.network.NetworkView;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.storage.StorageLanes;
import io.quorumfence.agent.core.witness.Witness;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.StorageId;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of {@link Fencing}, and the components that this package uses. */
final class FencingState {
    final CellConfig config;
    final Timing timing;
    final StartupFacts facts;
    final AgentContext context;
    final StorageLanes lanes;
    final NetworkView peers;
    final RecordClient replica;
    final HostView local;
    final PolicyView policy;
    final LeaseView lease;
    final DetectorView detector;
    final Fitness fitness;
    final Witness witness;

    final Map<HostId, FenceWork> works = new LinkedHashMap<>();
    final Map<HostId, Long> nextAttemptNs = new HashMap<>();
    final Map<HostId, String> lastRefusal = new HashMap<>();
    /** By suspect: when a peer last said that it sees it. */
    final Map<HostId, Long> seenByPeerNs = new HashMap<>();
    /** By suspect: since when another host holds the lock without a claim. */
    final Map<HostId, Long> lockRefusedNs = new HashMap<>();
    /** What operators have said of suspects. */
    final Map<HostId, OperatorWord> words = new LinkedHashMap<>();

    /** By suspect: siblings that a caller has vetted; nothing rests on it. */
    final Map<HostId, List<HostId>> vetted = new HashMap<>();

    /** By suspect: the newest shell that this host was asked to send for somebody else. */
    final Map<HostId, LentShell> lent = new HashMap<>();
    /** By host: what its fence devices lacked when they were last looked at; empty when nothing. */
    final Map<HostId, String> powerTrouble = new TreeMap<>();

    /** In shadow mode, by suspect: the start of the last suspicion for which this host said that it would claim. */
    final Map<HostId, @Nullable Long> shadowTold = new HashMap<>();
    /** By storage: the mailbox entry that was last written there. */
    final Map<StorageId, MailEntry> mailed = new HashMap<>();

    PowerIntents intents = new PowerIntents();
    PowerLooks powerLooks = new PowerLooks();

    FencingState(
            AgentContext context,
            StorageLanes lanes,
            NetworkView peers,
            RecordClient replica,
            HostView local,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            Fitness fitness,
            Witness witness) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.lanes = lanes;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.policy = policy;
        this.lease = lease;
        this.detector = detector;
        this.fitness = fitness;
        this.witness = witness;
    }

    /** Fills a new state with a copy of this one. */
    FencingState copyTo(FencingState twin) {
        works.forEach((host, work) -> twin.works.put(host, work.copy()));
        twin.nextAttemptNs.putAll(nextAttemptNs);
        twin.lastRefusal.putAll(lastRefusal);
        twin.seenByPeerNs.putAll(seenByPeerNs);
        twin.lockRefusedNs.putAll(lockRefusedNs);
        twin.words.putAll(words);
        twin.vetted.putAll(vetted);
        lent.forEach((host, shell) -> twin.lent.put(host, shell.copy()));
        twin.powerTrouble.putAll(powerTrouble);
        twin.shadowTold.putAll(shadowTold);
        twin.mailed.putAll(mailed);
        twin.intents = intents.copy();
        twin.powerLooks = powerLooks.copy();
        return twin;
    }

    HostId self() {
        return context.self();
    }

    long nextId() {
        return context.nextId();
    }

    Optional<CellRecord> record() {
        return replica.known();
    }

    /** Why this host may not act against the suspect now; empty when it may. */
    Optional<String> unfit(HostId suspect, long nowNs) {
        return fitness.unfit(suspect, words.containsKey(suspect), nowNs);
    }
}
