package io.quorumfence.coordinator.cell;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.OwnVms;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks an agent's {@code GET /v1/status} and reduces it to what the gate and planner decide by. Pure; any thread. */
public final class StatusReader {
    private static final StatusMessage.TimeMethod NEVER_JOINED =
            new StatusMessage.TimeMethod(false, "it has never joined the cell", null);

    private StatusReader() {}

    /** The version of the form, or 0 when the answer names none. */
    static long version(JsonNode json) {
        return json.path("v").isIntegralNumber() ? json.path("v").longValue() : 0;
    }

    /** Comes before all else: the fields of another version may mean something else. */
    static void requireVersion(JsonNode json) throws UnreadableAnswer {
        if (version(json) != StatusMessage.VERSION) {
            throw new UnreadableAnswer(
                    "status version " + version(json) + ", this coordinator knows " + StatusMessage.VERSION);
        }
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
        RecordMessage record = status.record();
        return new AgentStatus(
                cell,
                host,
                status.counter(),
                status.bootId(),
                phase(status.phase()),
                status.lease(),
                status.terms(),
                status.keeper(),
                status.storages(),
                views,
                new OwnVms(lists.own().orElse(status.vms()), status.vmsComplete(), status.imageLockMs()),
                record == null ? null : lists.permits().map(record::withPermits).orElse(record),
                status.cluster(),
                status.alerts().stream().map(StatusReader::alert).toList(),
                Boolean.TRUE.equals(status.shuttingDown()),
                status.version(),
                requireNonNullElse(status.redundancy(), List.of()),
                requireNonNullElse(status.causes(), List.of()));
    }

    private static VmList vms(StatusMessage.Peer peer, KnownParts.Lists lists) {
        VmList part = lists.vms().get(peer.host());
        if (part == null) {
            return new VmList(peer.vms(), peer.vmsComplete());
        }
        return peer.vmsComplete() ? part : new VmList(part.vms(), false);
    }

    private static AgentPhase phase(String name) throws UnreadableAnswer {
        try {
            return AgentPhase.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw new UnreadableAnswer("field 'phase' is not a known AgentPhase");
        }
    }

    /**
     * The list of VMs belongs to the incarnation of the beat; the incarnation in the record is read from the record.
     */
    private static HostView view(StatusMessage.Peer peer, VmList vms) throws UnreadableAnswer {
        return new HostView(
                peer.host(),
                requireNonNullElse(peer.beatCounter(), peer.counter()),
                peer.beatCounter() == null ? peer.bootId() : peer.beatBootId(),
                peer.phase() == null ? null : phase(peer.phase()),
                age(peer.storageAgeMs()),
                age(peer.networkAgeMs()),
                ages(peer.planes()),
                peer.suspected(),
                peer.suspectedForMs(),
                peer.terms(),
                requireNonNullElse(peer.timeRung(), NEVER_JOINED),
                peer.ssh(),
                vms,
                peer.suspectAfterMs(),
                peer.work(),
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
