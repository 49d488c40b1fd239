package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.Basis.HostWord;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.gate.core.Finding.AskPermit;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.RecordHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Allows a start because the last host has rebooted since the VM was seen there, which has ended the VM. */
final class Reborn {
    private Reborn() {}

    /**
     * The host booted anew and joined, its beats arrive, and only the coordinator cannot reach it. The boot ended the
     * VM; the complete list in a beat of the new incarnation, the boot barrier and the record's permits say that none
     * came back.
     */
    static Optional<Finding> unheard(StartRequest request, CellView view, RecordMessage record) {
        HostId host = request.question().lastHost();
        VmId vm = request.question().vm();
        RecordHost incarnation = record.host(host).orElse(null);
        UUID bootId = incarnation == null ? null : incarnation.bootId();
        if (incarnation == null || bootId == null || incarnation.gone() || !wasThereBefore(bootId, request, view)) {
            return Optional.empty();
        }
        List<ObserverView> ofIncarnation = view.viewsOf(host).stream()
                .filter(seen -> seen.view().counter() == incarnation.counter()
                        && !seen.view().suspected()
                        && isFresh(seen, request)
                        && bootId.equals(seen.view().bootId()))
                .toList();
        boolean absent = !ofIncarnation.isEmpty()
                && ofIncarnation.stream()
                        .allMatch(seen -> seen.view().phase() == AgentPhase.JOINED
                                && seen.view().vms().complete()
                                && !seen.view().vms().names(vm));
        if (!absent) {
            return Optional.empty();
        }
        List<Evidence> evidence = new ArrayList<>();
        ofIncarnation.forEach(seen -> evidence.add(Evidence.of(
                seen.observer().value(),
                host,
                "read a heartbeat of incarnation " + incarnation.counter()
                        + ", after a reboot; its complete list lacks VM " + vm)));
        evidence.addAll(Signs.lastSeen(host, view));
        HostWord basis = new HostWord(host, incarnation.counter(), bootId, FencingMethod.REBORN);
        return Optional.of(new AskPermit(basis, LastHost.grantors(request, view), evidence));
    }

    /** The observer saw a beat of it after the question came: an old list says nothing of what came since. */
    private static boolean isFresh(ObserverView seen, StartRequest request) {
        Long ageMs = seen.view().storageAgeMs();
        return ageMs != null && seen.notBeforeNs(ageMs) > request.askedNs();
    }

    /** Whether the VM was last known there under another kernel boot than this one. */
    static boolean wasThereBefore(UUID bootId, StartRequest request, CellView view) {
        HostId host = request.question().lastHost();
        VmId vm = request.question().vm();
        CellState.Sighting known = view.state().lastKnown().get(vm);
        boolean remembered =
                known != null && known.host().equals(host) && !known.bootId().equals(bootId);
        return remembered
                || view.viewsOf(host).stream()
                        .map(ObserverView::view)
                        .anyMatch(seen -> seen.bootId() != null
                                && !seen.bootId().equals(bootId)
                                && seen.vms().names(vm));
    }
}
