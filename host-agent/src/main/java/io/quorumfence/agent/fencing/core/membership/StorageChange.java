package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.detection.DetectorView;
import io.quorumfence.agent.fencing.core.lease.Lease;
import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation.StoragesAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import io.quorumfence.record.StorageList;
import io.quorumfence.record.StorageSeal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The agent's part in a change of the quorum storages (rule 22): it closes them on request, and seals them once it
 * knows the closed record. Until it is restarted with the new list, its host is like one without storages.
 */
public final class StorageChange {
    /** The closed storages answer no read. One that waits keeps the register reading and publishing there. */
    private record Following() implements Pending {}

    private final AgentContext context;
    private final WorkerStates workers;
    private final RecordClient replica;
    private final Lease lease;
    private final DetectorView detector;
    /** The record that closed this host's storages, and the hosts that need a seal. */
    private @Nullable CellRecord closed;

    private List<HostId> targets = List.of();
    /** By storage: how many of them have one from this process. */
    private final Map<StorageId, Integer> sealed = new HashMap<>();

    public StorageChange(
            AgentContext context, WorkerStates workers, RecordClient replica, Lease lease, DetectorView detector) {
        this.context = context;
        this.workers = workers;
        this.replica = replica;
        this.lease = lease;
        this.detector = detector;
    }

    public void asked(StoragesAsked asked, long nowNs, Out out) {
        RecordChange change = new RecordChange.CloseStorages(asked.storages(), asked.places());
        CellRecord known = replica.known().orElse(null);
        ChangeResult now = known == null ? null : change.applyTo(known);
        if (now instanceof ChangeResult.Already) {
            out.command(new ReplyCommand.ReplyRecord(asked.reply(), replica.knownVersion()));
        } else if (now instanceof ChangeResult.Rejected no) {
            refuse(asked, new Refusal(no.code(), no.detail()), out);
        } else {
            whyNotNow(nowNs)
                    .ifPresentOrElse(
                            why -> refuse(asked, why, out),
                            () -> replica.submit(change, new StoragesWanted(asked), nowNs));
        }
    }

    /** Closed storages renew no lease, so a host that depends on them would lose its VMs. */
    private Optional<Refusal> whyNotNow(long nowNs) {
        if (!lease.lives(nowNs) || !replica.isRead()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + context.self() + " has no lease"));
        }
        long suspectNs = context.timing().suspectNs();
        if (nowNs - lease.status().networkNs() > suspectNs) {
            return Optional.of(byStorageOnly(context.self()));
        }
        CellRecord record = replica.known().orElseThrow();
        return StorageSeal.targets(record, context.self()).stream()
                .filter(host -> detector.networkAge(host, nowNs) > suspectNs)
                .filter(host -> detector.storageAge(
                                host, record.host(host).orElseThrow().incarnation(), nowNs)
                        < detector.suspectNs(host))
                .findFirst()
                .map(StorageChange::byStorageOnly);
    }

    private static Refusal byStorageOnly(HostId host) {
        return new Refusal(
                CellRefusal.NO_NETWORK_LEASE,
                "host " + host + " keeps its lease only through the storages, and would lose it during the change;"
                        + " it must reach a majority of the hosts over the network");
    }

    public void answered(StoragesWanted wanted, RegisterOutcome outcome, Out out) {
        StoragesAsked asked = wanted.asked();
        if (outcome instanceof RegisterOutcome.Decided decided) {
            out.event(new JournalEvent.StoragesClosed(
                    asked.storages(), decided.record().version()));
            out.command(
                    new ReplyCommand.ReplyRecord(asked.reply(), decided.record().version()));
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refuse(asked, new Refusal(refused.code(), refused.detail()), out);
        }
    }

    private static void refuse(StoragesAsked asked, Refusal why, Out out) {
        out.event(new JournalEvent.RequestRefused("change of storages", why.code(), why.detail()));
        out.command(new ReplyCommand.ReplyRefused(asked.reply(), why.code(), why.detail(), true));
    }

    public void recordApplied(CellRecord record, long nowNs) {
        if (closed == null && StorageList.of(record).hasClosed(context.config().storageIds())) {
            closed = record;
            targets = StorageSeal.targets(record, context.self());
            replica.read(new Following(), nowNs);
        }
    }

    /** Starts the next seal on a ready worker; false when there is none. */
    public boolean useWorker(WorkerState worker, long nowNs, Out out) {
        if (closed == null || sealed.getOrDefault(worker.id(), 0) == targets.size()) {
            return false;
        }
        HostId host = targets.get(sealed.getOrDefault(worker.id(), 0));
        MailEntry seal = StorageSeal.mail(closed, context.self(), host);
        workers.run(
                worker,
                WorkerState.Purpose.SEAL,
                new StorageCommand.MailRound(worker.id(), context.nextId(), host, seal),
                nowNs,
                out);
        return true;
    }

    public void sealWritten(WorkerState worker) {
        sealed.merge(worker.id(), 1, Integer::sum);
    }

    /** Present while this host's storages are not the cell's because of a change. */
    public Optional<StandingAlert> alert() {
        List<StorageId> own = context.config().storageIds();
        return replica.known()
                .map(StorageList::of)
                .filter(list -> !list.isOpenOn(own))
                .map(list -> new StandingAlert(
                        AlertCode.STORAGES_CHANGED,
                        context.self(),
                        (list.names(own)
                                        ? context.self() + " waits for the new quorum storages " + list.added()
                                        : context.self() + " is configured with quorum storages " + own
                                                + ", but the cell has changed to " + list.current())
                                + ". It fences no host and starts no VM until `qf cell apply` has finished."));
    }
}
