package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.lifecycle.Decision;
import io.quorumfence.coordinator.core.recovery.lifecycle.Pass;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The operators' requests to start VMs and to move stopped ones. Only this coordinator knows them, and each has a
 * deadline. The catalog keeps a VM as stopped until it runs, so a request that fails or is lost starts nothing later.
 */
public final class VmRequests {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);

    /** For so long a stopped VM shows why its last request has failed. */
    private static final long REMEMBER_NS = TimeUnit.MINUTES.toNanos(15);

    private final String process;
    private final Map<VmId, VmRequest> latest = new HashMap<>();
    private final Map<VmId, RequestedStart> starts = new LinkedHashMap<>();
    private final Map<VmId, OfflineMove> moves = new LinkedHashMap<>();
    private long count;

    VmRequests(String process) {
        this.process = process;
    }

    /** Returns the VM's open request instead if it has one, whatever that asks for. */
    public VmRequest ask(VmRequest.Wish wish, long nowNs) {
        VmRequest known = latest.get(wish.vm());
        if (known != null && known.outcome().isEmpty()) {
            return known;
        }
        VmRequest request = new VmRequest(process + ":" + ++count, wish, nowNs);
        latest.put(wish.vm(), request);
        if (wish.starts()) {
            starts.put(wish.vm(), new RequestedStart(request));
        } else {
            moves.put(wish.vm(), new OfflineMove(request));
        }
        return request;
    }

    public Optional<VmRequest> latest(VmId vm) {
        return Optional.ofNullable(latest.get(vm));
    }

    boolean areClosed() {
        return starts.isEmpty() && moves.isEmpty();
    }

    /** Ends an open start of the VM. Returns false if a host may already be carrying it out. */
    public boolean withdrawStart(VmId vm) {
        RequestedStart start = starts.get(vm);
        return start == null || start.withdraw("an operator has stopped it meanwhile");
    }

    void reported(HostId host, Catalog.Changes changes) {
        Map<String, InventoryCalls.Answer> answers = new HashMap<>();
        Stream.ofNullable(changes.inventory())
                .flatMap(inventory -> inventory.answers().stream())
                .forEach(answer -> answers.put(answer.inquiry(), answer));
        latest.values().forEach(request -> request.answers.compute(host, (any, old) -> answers.get(request.id)));
    }

    /** Call it before {@link Restarts#step}, which starts what this puts into {@link Pass#requested}. */
    void prepare(Pass pass, boolean isCellStopping) {
        for (RequestedStart start : starts.values()) {
            if (isCellStopping) {
                start.withdraw("the cell is being shut down");
            }
            if (start.prepare(pass)) {
                inquire(pass, start.request, host -> Optional.empty());
            }
        }
        for (OfflineMove move : moves.values()) {
            move.step(pass);
            inquire(pass, move.request, move::orderFor);
        }
    }

    /** Call it after {@link Restarts#step}. */
    void conclude(Pass pass, Map<VmId, VmOutlook> started) {
        starts.forEach((vm, start) -> Optional.ofNullable(
                        pass.decision(vm) instanceof Decision.StayDown down ? down.why() : started.get(vm))
                .filter(any -> pass.requested.containsKey(vm))
                .ifPresent(outlook -> start.conclude(pass, outlook)));
        starts.values().removeIf(start -> start.request.outcome().isPresent());
        moves.values().removeIf(move -> move.request.outcome().isPresent());
        latest.values()
                .removeIf(request -> request.outcome().isPresent()
                        && (pass.nowNs - request.askedNs > REMEMBER_NS || !pass.catalog.isStopped(request.wish.vm())));
    }

    private static void inquire(
            Pass pass, VmRequest request, Function<HostId, Optional<InventoryCalls.Source>> receives) {
        if (pass.nowNs >= request.inquireNs && request.outcome().isEmpty()) {
            request.inquireNs = pass.nowNs + REPEAT_NS;
            pass.reports.keySet().stream()
                    .filter(host -> pass.supports(host, Capability.INVENTORY))
                    .forEach(host -> pass.commands.add(new RecoveryCommand.Inquire(
                            host,
                            new InventoryCalls.Inquiry(
                                    request.id,
                                    request.wish.vm(),
                                    receives.apply(host).orElse(null)))));
        }
    }
}
