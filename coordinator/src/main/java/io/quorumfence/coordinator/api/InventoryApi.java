package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.core.recovery.VmRequest;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The routes that start a VM, and that move or discard a stopped one. Belongs to the gate's loop. */
final class InventoryApi {
    private static final long LOOK_MS = 100;
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private final GateLoop gate;
    private final RoutingContext call;
    private final CellView view;
    private final RecoveryLoop loop;
    private final VmId vm;
    private final Catalog catalog;

    InventoryApi(GateLoop gate, RoutingContext call, CellView view, RecoveryLoop loop, VmId vm) {
        this.gate = gate;
        this.call = call;
        this.view = view;
        this.loop = loop;
        this.vm = vm;
        catalog = loop.planner().catalog();
    }

    /** Whether the caller has asked for the stopped VMs too. */
    static boolean wantsStopped(RoutingContext request) throws BadBody {
        String text = Objects.requireNonNullElse(request.queryParams().get("stopped"), "false");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1", "" -> true;
            case "false", "no", "0" -> false;
            default -> throw new BadBody("stopped must be true or false");
        };
    }

    void start() throws BadBody {
        Requests.VmStart body = Bodies.read(call, Requests.VmStart.class);
        Duration wait = body.waitFor() == null
                ? WAIT
                : Spans.parse(body.waitFor())
                        .filter(span -> span.compareTo(WAIT_MAX) <= 0)
                        .orElseThrow(() -> new BadBody("wait must be a time from 0s to 5m"));
        VmRequest.Wish wish = new VmRequest.Wish(
                vm, true, host("host", body.host()), host("from", body.from()), Boolean.TRUE.equals(body.force()));
        if (catalog.described(vm).isEmpty()) {
            Reply.refusal(404, ApiRefusal.UNKNOWN_VM, "no host has published VM " + vm + "; see qf vms")
                    .send(call);
        } else if (ask(wish, wait)
                && catalog.vm(vm)
                        .filter(CellFacts.of(view).orElseThrow()::isDown)
                        .isPresent()) {
            // If no agent takes the retry, the request fails with the VM's earlier failures.
            var unused = loop.edit(new RecoveryCalls.Edit(List.of(), List.of(), List.of(vm)));
        }
    }

    void move(Requests.Migration body) throws BadBody {
        ask(new VmRequest.Wish(vm, false, host("host", body.host()), host("from", body.from()), false), WAIT);
    }

    /** Only for a VM that {@code virsh undefine} cannot reach. */
    void discard() {
        List<StoredVm.Copy> copies = catalog.usableCopies(vm);
        List<HostId> holders = copies.stream()
                .filter(copy -> copy.presence() != StoredVm.Presence.ERASED)
                .map(StoredVm.Copy::host)
                .filter(loop.planner().reporting()::contains)
                .toList();
        if (copies.isEmpty()) {
            Reply.refusal(409, RecoveryRefusal.NO_DEFINITION, "the catalog does not have it as a stopped VM")
                    .send(call);
        } else if (!holders.isEmpty()) {
            Reply.refusal(
                            409,
                            ApiRefusal.VM_STOPPED,
                            "it is defined on " + Phrases.some(holders) + "; run virsh undefine there")
                    .send(call);
        } else {
            loop.discard(vm)
                    .map(done -> Reply.json(200, new Receipts.VmWithPolicy(vm.toString(), null)))
                    .otherwise(cause -> Reply.refusal(
                            503, ApiRefusal.NO_AGENTS, "no agent confirmed the change: " + cause.getMessage()))
                    .onSuccess(reply -> reply.send(call));
        }
    }

    private Optional<HostId> host(String field, @Nullable String name) throws BadBody {
        return name == null
                ? Optional.empty()
                : Optional.of(Names.of(call, gate).host(field, name));
    }

    /** Returns whether the planner has taken the request. */
    private boolean ask(VmRequest.Wish wish, Duration wait) {
        if (wish.host().filter(host -> !view.hosts().contains(host)).isPresent()) {
            Reply.refusal(
                            404,
                            ApiRefusal.UNKNOWN_HOST,
                            "the cell has no host " + wish.host().orElseThrow())
                    .send(call);
            return false;
        }
        VmRequest request = loop.ask(wish);
        if (!request.wish().equals(wish)) {
            Reply.refusal(
                            409,
                            wish.starts() ? RecoveryRefusal.NOT_STARTED : RecoveryRefusal.NOT_MIGRATED,
                            "it is already being " + (request.wish().starts() ? "started" : "moved") + ": "
                                    + request.progress())
                    .send(call);
            return false;
        }
        answer(request, catalog.described(vm).orElseThrow(), gate.nowNs() + wait.toNanos());
        return true;
    }

    private void answer(VmRequest request, VmEntry before, long untilNs) {
        boolean starts = request.wish().starts();
        VmRequest.Outcome outcome = request.outcome().orElse(null);
        if (outcome != null) {
            outcome.host()
                    .map(host -> Reply.json(200, shown(before, host, starts ? "running" : "stopped", outcome.detail())))
                    .orElseGet(() -> Reply.relayed(409, outcome.code(), outcome.detail()))
                    .send(call);
        } else if (gate.nowNs() >= untilNs) {
            Reply.json(202, shown(before, before.home(), starts ? "starting" : "migrating", request.progress()))
                    .send(call);
        } else {
            call.vertx().setTimer(LOOK_MS, id -> answer(request, before, untilNs));
        }
    }

    /** An older {@code qf vm migrate} reports success only if host and destination are equal. */
    private PlannedVm shown(VmEntry entry, HostId host, String state, String detail) {
        return new PlannedVm(
                vm.toString(),
                entry.profile().name(),
                host.value(),
                state,
                "",
                detail,
                state.equals("stopped") ? host.value() : null,
                entry.profile().memoryMiB(),
                null);
    }
}
