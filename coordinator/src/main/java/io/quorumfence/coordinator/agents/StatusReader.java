package io.quorumfence.coordinator.agents;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.core.VmUuid;
import io.quorumfence.coordinator.core.status.AgentPhase;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.OwnVms;
import io.quorumfence.coordinator.core.status.RecordView;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code GET /v1/status}. Pure; any thread. */
public final class StatusReader {
    private StatusReader() {}

    /** The version of the form, or 0 when the answer names none. */
    static long version(JsonNode json) {
        return json.path("v").isIntegralNumber() ? json.path("v").longValue() : 0;
    }

    /** Checks the version first: the fields of another version may mean something else. */
    static AgentStatus read(JsonNode json, CellId cell, HostId host, KnownParts.Poll poll)
            throws UnreadableAnswer, InvalidMessage {
        if (version(json) != StatusMessage.VERSION) {
            throw new UnreadableAnswer(
                    "status version " + version(json) + ", this coordinator knows " + StatusMessage.VERSION);
        }
        return read(Messages.readResponse(json, StatusMessage.class), cell, host, poll.lists(json));
    }

    /** Reduces a status to what the gate decides by. */
    public static AgentStatus read(StatusMessage status, CellId cell, HostId host, KnownParts.Lists lists)
            throws UnreadableAnswer {
        if (!status.cell().equals(cell.value()) || !status.host().equals(host.value())) {
            throw new UnreadableAnswer("answers as host '" + status.host() + "' of cell '" + status.cell()
                    + "', not as host '" + host + "' of cell '" + cell + "'");
        }
        List<HostView> views = new ArrayList<>();
        for (StatusMessage.Host member : status.hosts()) {
            if (member instanceof StatusMessage.Peer peer) {
                views.add(view(peer, vms(peer, lists)));
            }
        }
        StatusMessage.Lease lease = status.lease();
        StatusMessage.Keeper keeper = status.keeper();
        return new AgentStatus(
                cell,
                host,
                status.counter(),
                status.bootId(),
                phase(status.phase()),
                new AgentStatus.Lease(
                        lease.live(),
                        lease.remainingMs(),
                        lease.storageRenewalAgeMs(),
                        lease.networkRenewalAgeMs(),
                        hold(lease.hold())),
                terms(status.terms()),
                new AgentStatus.Keeper(keeper.alive(), keeper.watchdogOpen(), keeper.expiryInMs(), keeper.latched()),
                status.storages().stream().map(StatusReader::storage).toList(),
                views,
                new OwnVms(
                        lists.own().orElse(status.vms()).stream()
                                .map(StatusReader::vm)
                                .toList(),
                        status.vmsComplete(),
                        status.imageLockMs()),
                status.record() == null ? null : record(status.record(), lists),
                cluster(status.cluster()),
                status.alerts().stream().map(StatusReader::alert).toList(),
                Boolean.TRUE.equals(status.shuttingDown()),
                status.version(),
                requireNonNullElse(status.redundancy(), List.of()));
    }

    private static RecordView record(RecordMessage record, KnownParts.Lists lists) {
        return RecordReader.read(record, lists.permits().orElseGet(() -> RecordReader.permits(record.permits())));
    }

    private static VmList vms(StatusMessage.Peer peer, KnownParts.Lists lists) {
        VmList part = lists.vms().get(peer.host());
        if (part == null) {
            return new VmList(peer.vms(), peer.vmsComplete());
        }
        return peer.vmsComplete() ? part : new VmList(part.vms(), false);
    }

    private static AgentStatus.@Nullable Hold hold(StatusMessage.@Nullable Hold hold) {
        return hold == null ? null : new AgentStatus.Hold(hold.remainingMs(), hold.inForce());
    }

    private static AgentPhase phase(String name) throws UnreadableAnswer {
        try {
            return AgentPhase.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new UnreadableAnswer("field 'phase' is not a known AgentPhase");
        }
    }

    private static @Nullable HostTerms terms(StatusMessage.@Nullable Terms terms) {
        return terms == null
                ? null
                : new HostTerms(
                        terms.action(),
                        terms.selfMs(),
                        terms.actMs(),
                        terms.watchdogMs(),
                        terms.watchdog(),
                        terms.armed(),
                        terms.suspectMs());
    }

    private static AgentStatus.StorageLane storage(StatusMessage.Storage lane) {
        return new AgentStatus.StorageLane(
                lane.id(), lane.state(), lane.lastOkAgeMs(), lane.lastLatencyMs(), text(lane.detail()));
    }

    private static OwnVms.OwnVm vm(StatusMessage.Vm vm) {
        String state = requireNonNullElse(vm.state(), "listed");
        return new OwnVms.OwnVm(
                vm.vm(),
                text(vm.name()),
                requireNonNullElse(vm.pid(), 0L),
                state,
                text(vm.declared()),
                Boolean.TRUE.equals(vm.awaitsWrite()));
    }

    /** The list of VMs belongs to the life of the beat; the life in the record is read from the record. */
    private static HostView view(StatusMessage.Peer peer, VmList vms) throws UnreadableAnswer {
        return new HostView(
                peer.host(),
                requireNonNullElse(peer.beatCounter(), peer.counter()),
                peer.beatCounter() == null ? peer.bootId() : peer.beatBootId(),
                peer.phase() == null ? null : phase(peer.phase()),
                false,
                age(peer.storageAgeMs()),
                age(peer.networkAgeMs()),
                ages(peer.planes()),
                peer.suspected(),
                peer.suspectedForMs(),
                terms(peer.terms()),
                timeRung(peer.timeRung()),
                peer.ssh(),
                vms,
                peer.suspectAfterMs(),
                peer.work() == null ? null : work(peer.work()),
                text(peer.lastRefusal()),
                ages(requireNonNullElse(peer.storages(), Map.of())),
                Boolean.TRUE.equals(peer.power()),
                Boolean.TRUE.equals(peer.standInVotes()));
    }

    private static List<HostView.PlaneAge> ages(Map<String, @Nullable Long> byName) {
        return byName.entrySet().stream()
                .map(entry -> new HostView.PlaneAge(entry.getKey(), age(entry.getValue())))
                .toList();
    }

    /** An age. One that lies in the future by the agent's own reckoning was seen just now. */
    private static @Nullable Long age(@Nullable Long ms) {
        return ms == null ? null : Math.max(0, ms);
    }

    private static HostView.RungView timeRung(StatusMessage.@Nullable TimeRung rung) {
        return rung == null
                ? new HostView.RungView(false, "it has never joined the cell", null)
                : new HostView.RungView(rung.possible(), text(rung.reason()), rung.opensInMs());
    }

    private static HostView.Work work(StatusMessage.Work work) {
        List<HostId> promises = requireNonNullElse(work.promises(), List.of());
        return new HostView.Work(work.stage(), work.sinceMs(), work.ssh(), promises, text(work.detail()));
    }

    private static AgentStatus.Cluster cluster(StatusMessage.@Nullable Cluster cluster) {
        return cluster == null
                ? new AgentStatus.Cluster(0, "unknown")
                : new AgentStatus.Cluster(
                        requireNonNullElse(cluster.members(), 0),
                        requireNonNullElse(cluster.state(), "unknown"),
                        requireNonNullElse(cluster.hosts(), List.of()),
                        requireNonNullElse(cluster.locksHeld(), List.of()));
    }

    private static AgentStatus.Alert alert(StatusMessage.Alert alert) {
        return new AgentStatus.Alert(
                alert.code(),
                text(alert.text()),
                requireNonNullElse(alert.sinceMs(), 0L),
                subject(alert.host()),
                Stream.ofNullable(alert.vms())
                        .flatMap(List::stream)
                        .flatMap(vm -> VmUuid.parse(vm.vm()).stream())
                        .toList());
    }

    /** An alert's subject is only for display, so a malformed one must not make the status unreadable. */
    private static @Nullable HostId subject(@Nullable String host) {
        try {
            return host == null ? null : new HostId(host);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String text(@Nullable String text) {
        return requireNonNullElse(text, "");
    }
}
