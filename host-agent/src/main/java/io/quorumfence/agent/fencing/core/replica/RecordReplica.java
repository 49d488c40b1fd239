package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.BlockRoom;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.Register;
import io.quorumfence.record.RegisterOutcome;
import io.quorumfence.wire.StorageBlocks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The newest cell record that this host knows, and its requests to the register behind it. The caller takes the
 * outcomes and hands each to the component that asked.
 */
public final class RecordReplica implements RecordClient {
    /** The open permits for this host in a record; a record never changes, so they are picked out once. */
    private record OwnPermits(@Nullable CellRecord of, List<Permit> permits) {}

    /** How full a version of the record is; to find that out, the record is encoded. */
    private record Usage(long version, int room, int percent) {}

    private record RefreshWanted() implements Pending {}

    /** No lambda, because a snapshot in the journal could not name that. */
    private enum BlockSize implements ToIntFunction<BallotBlock> {
        AS_STORED;

        @Override
        public int applyAsInt(BallotBlock block) {
            return StorageBlocks.bytesOf(block);
        }
    }

    private static final Pending REFRESH = new RefreshWanted();

    private final CellConfig config;
    private final Timing timing;
    private final StartupFacts facts;
    private final AgentContext context;
    private final StorageView workers;
    private final NetworkView peers;

    final Register register;
    final Tidings tidings = new Tidings();
    private final FirstSeenTimes views = new FirstSeenTimes();

    private final Map<Long, Pending> pending = new HashMap<>();

    private Capacity capacity = Capacity.UNKNOWN;
    private boolean recordRead;

    private long appliedVersion;
    /** The newest of them that is surely on tmpfs. */
    private long storedVersion;
    /** Its epoch: what beats and requests show, for a successor must not fall back behind it (decision 0003). */
    private long storedEpoch;
    /** When the applied record is to be kept once more, since that failed; {@link Long#MAX_VALUE} if it need not. */
    private long storeAgainNs = Long.MAX_VALUE;

    private long readAgainNs = Timing.NEVER;

    private OwnPermits ownPermits = new OwnPermits(null, List.of());
    private Usage usage = new Usage(-1, 0, 0);

    public RecordReplica(AgentContext context, StorageView workers, NetworkView peers) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        register = new Register(
                context.self(), context.hosts(), config.storageIds(), BlockRoom.unknown(BlockSize.AS_STORED));
        resume();
    }

    private void resume() {
        facts.record().filter(this::isOfThisCell).ifPresent(register::seed);
        storedEpoch = known().map(CellRecord::epoch).orElse(0L);
    }

    /** Whether the record speaks of the cell as configured here. */
    private boolean isOfThisCell(CellRecord record) {
        return register.isFor(record) && record.cell().equals(config.cell());
    }

    void workerOpened(StorageObservation.LaneOpened opened) {
        capacity = capacity.with(opened);
        register.blocksHoldNow(capacity.ballotRoom());
    }

    @Override
    public Capacity capacity() {
        return capacity;
    }

    /** Adds the alerts of a record that fills up, and of this host with so many VMs. */
    public void addCapacityAlerts(int vms, List<StandingAlert> alerts) {
        capacity.addAlerts(context.self(), vms, currentUsage().percent(), alerts);
    }

    /** A step notes it, because readers on other threads must not write to the state. */
    public void noteUsage() {
        usage = currentUsage();
    }

    private Usage currentUsage() {
        return usage.version() == knownVersion() && usage.room() == capacity.ballotRoom()
                ? usage
                : new Usage(knownVersion(), capacity.ballotRoom(), register.percentUsed());
    }

    // --- the record

    @Override
    public Optional<CellRecord> known() {
        return register.known();
    }

    @Override
    public long knownVersion() {
        return register.knownVersion();
    }

    @Override
    public boolean isRead() {
        return recordRead;
    }

    @Override
    public boolean wasResumed() {
        return facts.record().filter(this::isOfThisCell).isPresent();
    }

    @Override
    public long heardVersion() {
        return tidings.version();
    }

    @Override
    public long shownVersion() {
        return tidings.own();
    }

    @Override
    public long storedVersion() {
        return storedVersion;
    }

    @Override
    public long storedEpoch() {
        return storedEpoch;
    }

    @Override
    public Optional<String> obstacle() {
        return register.obstacle();
    }

    @Override
    public boolean mayCountPeers() {
        return recordRead || (facts.promisesIntact() && facts.stored().isPresent());
    }

    @Override
    public boolean spares(VmId vm) {
        CellRecord record = register.known().orElse(null);
        return record != null && record.ignores(vm);
    }

    @Override
    public Set<VmId> spared() {
        return register.known().map(CellRecord::ignored).orElse(Set.of());
    }

    @Override
    public List<Permit> permits() {
        return register.known().map(CellRecord::permits).orElse(List.of());
    }

    @Override
    public List<Permit> ownPermits() {
        CellRecord record = register.known().orElse(null);
        if (ownPermits.of() != record) {
            List<Permit> own = permits().stream()
                    .filter(permit -> permit.isOpen() && permit.destination().equals(context.self()))
                    .toList();
            ownPermits = new OwnPermits(record, own);
        }
        return ownPermits.permits();
    }

    @Override
    public List<Permit> ownRedeemed() {
        List<Permit> found = List.of();
        for (Permit permit : ownPermits()) {
            if (permit.stage() == PermitStage.REDEEMED) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add(permit);
            }
        }
        return found;
    }

    @Override
    public long watchedSinceNs(HostId host) {
        FirstSeen born = views.bornNs.get(host);
        return born == null ? facts.processStartNs() : Math.max(facts.processStartNs(), born.sinceNs());
    }

    @Override
    public @Nullable FirstSeen goneSeen(HostId host) {
        return views.goneSeen.get(host);
    }

    @Override
    public @Nullable FirstSeen endedSeen(HostId host) {
        return views.endedSeen.get(host);
    }

    @Override
    public Set<FenceToken> aged(long nowNs) {
        return views.aged(known().map(CellRecord::claims).orElse(List.of()), timing.stormWindowNs(), nowNs);
    }

    public void agedLoaded(List<AgedClaim> claims) {
        views.aged.loaded(claims);
    }

    public void storeAged(long nowNs, Out out) {
        known().filter(record -> !record.claims().isEmpty())
                .ifPresent(record -> views.aged.store(record, aged(nowNs), out));
    }

    // --- requests

    @Override
    public void submit(RecordChange change, Pending why, long nowNs) {
        long request = context.nextId();
        pending.put(request, why);
        register.submit(request, change, nowNs);
    }

    @Override
    public void together(Runnable submits, long nowNs) {
        register.together(submits, nowNs);
    }

    @Override
    public void prepare() {
        register.prepare();
    }

    @Override
    public void read(Pending why, long nowNs) {
        long request = context.nextId();
        pending.put(request, why);
        register.read(request, nowNs);
    }

    @Override
    public void readAgain(long nowNs) {
        if (nowNs - readAgainNs >= timing.suspectNs() && !isPending(REFRESH)) {
            readAgainNs = nowNs;
            read(REFRESH, nowNs);
        }
    }

    @Override
    public boolean isPending(Pending why) {
        return pending.containsValue(why);
    }

    @Override
    public void heardOf(long version, long nowNs) {
        tidings.heard(version, nowNs);
        register.heardOf(version);
    }

    @Override
    public void shownBy(HostId host, long version, long nowNs) {
        if (peers.contains(host)) {
            tidings.shownBy(host, version);
        }
        heardOf(version, nowNs);
    }

    @Override
    public void shown(CellRecord record, long nowNs) {
        register.shown(record, nowNs);
    }

    @Override
    public void includeJoins(List<PeerMessage.JoinRequest> requests) {
        register.includeJoins(requests);
    }

    public void tick(long nowNs) {
        boolean beats = false;
        for (WorkerState worker : workers.all()) {
            beats |= worker.serves(timing.suspectNs(), nowNs);
        }
        register.mayWriteFirst(beats);
        register.tick(nowNs);
    }

    /** Reads the record when this host is behind, and stores it again when that has failed. */
    public void refresh(long nowNs, Out out) {
        tidings.follow(register.knownVersion(), nowNs);
        boolean behind = !recordRead || tidings.version() > register.knownVersion();
        if (behind
                && !isPending(REFRESH)
                && !(recordRead && tidings.mayComeSoon(workers.all(), timing.scanNs(), nowNs))) {
            read(REFRESH, nowNs);
        }
        storeAgain(nowNs, out);
    }

    /** tmpfs was full, say: whoever redeems here waits until the record that shows it is kept. */
    private void storeAgain(long nowNs, Out out) {
        if (nowNs >= storeAgainNs) {
            storeAgainNs = Long.MAX_VALUE;
            known().ifPresent(record -> out.command(new LocalCommand.StoreRecord(record)));
        }
    }

    /** Whether the register has an answer for somebody, or a record that was not applied yet. */
    public boolean hasNews() {
        return !register.hasNoNews() || register.knownVersion() > appliedVersion;
    }

    public List<RegisterOutcome> takeOutcomes() {
        return register.takeOutcomes();
    }

    /** Notes that the register has answered; true the first time. */
    public boolean markRead() {
        boolean first = !recordRead;
        recordRead = true;
        return first;
    }

    /** Why the request behind this outcome was made. It is pending no longer. */
    public @Nullable Pending takePending(RegisterOutcome outcome) {
        return pending.remove(outcome.request());
    }

    /** Applies the known record and returns it, if it is newer than the last applied one. */
    public Optional<CellRecord> applyNewer(long nowNs, Out out) {
        CellRecord record = known().orElse(null);
        if (record == null || record.version() <= appliedVersion) {
            return Optional.empty();
        }
        appliedVersion = record.version();
        out.command(new LocalCommand.StoreRecord(record));
        views.note(record, nowNs, out);
        return Optional.of(record);
    }

    public void stored(EffectObservation.RecordStored stored, long nowNs) {
        // Where none is kept a successor reads the cell's, which is no older.
        storedEpoch = Math.max(storedEpoch, stored.epoch());
        if (stored.ok()) {
            storedVersion = Math.max(storedVersion, stored.version());
        } else {
            storeAgainNs = nowNs + timing.beatNs();
        }
    }
}
