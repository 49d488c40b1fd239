package io.quorumfence.coordinator.api;

import io.quorumfence.cause.Causes;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.StorageStatus;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.MoveEdits;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.status.core.PlannedVms;
import io.quorumfence.coordinator.status.core.VmCatalogs;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Edit;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routes of automatic recovery. It passes each request to the recovery loop of its cell, once that loop can answer.
 * Belongs to the gate's loop.
 */
public final class RecoveryApi {
    private static final int NEW_VM_LOOKS = 10;
    /** Longer than the planner waits for one catalog, and shorter than {@code qf} waits for an answer. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(12);

    private static final long RETRY_MS = 250;

    private final GateLoop gate;
    private final Map<CellId, RecoveryLoop> loops;
    private final BiConsumer<CellId, CellEvent> history;

    record ForgetBody(@Nullable Boolean definition) {}

    record ReturnBody() {}

    private interface IntentCall {
        void serve(IntentApi api) throws Refused;
    }

    /** @param history takes the changes that only this coordinator can attribute to an operator */
    public RecoveryApi(GateLoop gate, Map<CellId, RecoveryLoop> loops, BiConsumer<CellId, CellEvent> history) {
        this.history = history;
        this.gate = gate;
        this.loops = loops;
    }

    public void mount(Router router) {
        router.get("/v1/recovery").handler(this::status);
        Bodies.get(
                router,
                "/v1/catalog",
                inAnyState((request, view, loop) ->
                        Reply.ok(request, VmCatalogs.of(loop.planner().catalog()))));
        Bodies.get(router, "/v1/plan", inCell(this::plan));
        Bodies.post(router, "/v1/hosts/:host/drain", OneHost.endpoint(gate, (call, one) -> drain(call, one, true)));
        Bodies.post(router, "/v1/hosts/:host/resume", OneHost.endpoint(gate, (call, one) -> drain(call, one, false)));
        Bodies.post(router, "/v1/hosts/:host/return", OneHost.endpoint(gate, this::returnVms));
        Bodies.post(router, "/v1/vms/:vm/migrate", onceKnown(intent(IntentApi::migrate), NEW_VM_LOOKS));
        Bodies.get(
                router,
                "/v1/vms/:vm/policy",
                inCell((request, view, loop) -> new PolicyApi(request, view, loop, vm(request, loop)).show()));
        Bodies.post(router, "/v1/vms/:vm/policy", inCell(this::setPolicy));
        Bodies.post(router, "/v1/vms/:vm/retry", inCell(this::retry));
        Bodies.post(router, "/v1/vms/:vm/forget", inCell(this::forget));
        BalanceApi balance = new BalanceApi(gate);
        Bodies.get(router, "/v1/balance", inCell(balance::plan));
        Bodies.post(router, "/v1/vms/:vm/balance", inCell(intent(IntentApi::balance)));
        Bodies.post(router, "/v1/vms/:vm/start", onceKnown(intent(IntentApi::start), NEW_VM_LOOKS));
        Bodies.get(router, "/v1/intents/:id", inAnyState(IntentApi::show));
        Bodies.post(router, "/v1/vms/:vm/shutdown", inCell(intent(IntentApi::shutDown)));
        Bodies.post(router, "/v1/vms/:vm/stop", inCell(intent(IntentApi::stop)));
        Bodies.get(router, "/v1/shutdown", inAnyState(CellShutdownApi::showCell));
        Bodies.post(router, "/v1/shutdown", inAnyState(CellShutdownApi::shutDownCell));
        Bodies.post(router, "/v1/shutdown/cancel", inAnyState(CellShutdownApi::cancel));
    }

    /** A script may name a VM a moment after {@code virsh define}, before the catalog has it. */
    private Bodies.Endpoint onceKnown(Action action, int looks) {
        return inCell((request, view, loop) -> {
            if (looks == 0 || isPublished(request, loop)) {
                action.run(request, view, loop);
            } else {
                serveAgain(request, onceKnown(action, looks - 1));
            }
        });
    }

    private boolean isPublished(RoutingContext request, RecoveryLoop loop) {
        Catalog catalog = loop.planner().catalog();
        try {
            VmId vm = vm(request, loop);
            return !catalog.isStopped(vm) || !catalog.latestCopies(vm).isEmpty();
        } catch (Refused unknown) {
            return false;
        }
    }

    private Action intent(IntentCall call) {
        return (request, view, loop) -> call.serve(new IntentApi(gate, request, view, loop, vm(request, loop)));
    }

    private void status(RoutingContext request) {
        List<Recovery.CellRecovery> cells = Records.named(request, gate).stream()
                .map(view -> RecoveryViews.cell(view, loops.get(view.cell())))
                .toList();
        Reply.ok(request, new Recovery(cells));
    }

    private void plan(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        if (request.queryParam("lose").size() + request.queryParam("drain").size() != 1) {
            throw new Refused("add ?lose= with one host, or ?drain=");
        }
        String event = request.queryParam("lose").isEmpty() ? "drain" : "lose";
        HostId lost = Records.member(
                Names.of(request, gate).host(request.queryParam(event).get(0)), view);
        CellFacts facts = CellFacts.of(view).orElseThrow();
        List<VmStatus> plan = event.equals("lose")
                ? loop.planner().planLoss(lost, facts, gate.nowNs())
                : loop.planner().planDrain(lost, facts, gate.nowNs());
        List<StorageAnswer> storages = StorageStatus.of(view).answers(lost);
        boolean fits = plan.stream().allMatch(vm -> vm.destination() != null || vm.phase() == VmStatus.Phase.LEFT_ALONE)
                && storages.stream().noneMatch(storage -> storage.mayGo().equals(StorageAnswer.NO));
        Reply.ok(
                request,
                new Recovery.LossPlan(
                        lost.value(),
                        fits,
                        PlannedVms.of(plan, loop.planner().catalog()),
                        event.equals("lose") ? null : RecoveryViews.estimate(loop.planner(), lost, plan),
                        storages.isEmpty() ? null : storages));
    }

    private void drain(RoutingContext call, OneHost one, boolean drained) throws Refused {
        whenPlanning(call, one.view(), (request, view, loop) -> {
            Requests.DrainChange body = Bodies.read(request, Requests.DrainChange.class);
            String by = Callers.by(request, Objects.requireNonNullElse(body.by(), "unknown"));
            String why = body.why() == null || body.why().isBlank() ? "" : Bodies.line("why", body.why());
            Catalog catalog = loop.planner().catalog();
            Catalog.Drain drain = new Catalog.Drain(
                    one.host(), after(catalog.drain(one.host()).map(Catalog.Drain::revision)), drained, by, why);
            if (drained && body.returnVms() != null) {
                throw new Refused("returnVms applies only to a resume");
            }
            if (drained) {
                refuseTooOld(loop, Stream.of(one.host()));
            }
            boolean changes = catalog.isDrained(one.host()) != drained;
            boolean returnVms = Objects.requireNonNullElse(
                    body.returnVms(),
                    loop.planner().settings().moves().returnVms() != RecoverySettings.ReturnVms.NEVER);
            answer(
                    request,
                    loop.edit(MoveEdits.drain(catalog, drain, returnVms)),
                    () -> new Receipts.DrainState(
                            view.cell().value(), one.host().value(), drained, changes));
        });
    }

    private void returnVms(RoutingContext call, OneHost one) throws Refused {
        whenPlanning(call, one.view(), (request, view, loop) -> {
            Bodies.read(request, ReturnBody.class);
            Catalog catalog = loop.planner().catalog();
            if (catalog.isDrained(one.host())) {
                throw notMigrated(one.host() + " is drained; run qf host resume " + one.host() + " first");
            }
            answer(
                    request,
                    loop.edit(MoveEdits.returnTo(catalog, one.host())),
                    () -> new Receipts.DrainState(
                            view.cell().value(), one.host().value(), false, null));
        });
    }

    static Refused notMigrated(String why) {
        return new Refused(409, RecoveryRefusal.NOT_MIGRATED, why);
    }

    private void setPolicy(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        new PolicyApi(request, view, loop, vm(request, loop))
                .change(Names.of(request, gate), event -> history.accept(view.cell(), event));
    }

    private void retry(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        boolean force =
                Boolean.TRUE.equals(Bodies.read(request, Requests.Retry.class).force());
        VmId vm = vm(request, loop);
        down(view, loop).checkRetry(vm, force);
        answer(
                request,
                force ? loop.force(vm) : loop.edit(new Edit(List.of(), List.of(), List.of(vm))),
                () -> new Receipts.VmWithPolicy(vm.toString(), null));
    }

    private void forget(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        if (Boolean.TRUE.equals(Bodies.read(request, ForgetBody.class).definition())) {
            discard(request, loop, vm(request, loop));
            return;
        }
        VmId vm = vm(request, loop);
        down(view, loop).checkForget(vm);
        answer(request, loop.forget(vm), () -> new Receipts.VmWithPolicy(vm.toString(), null));
    }

    private static DownVms down(CellView view, RecoveryLoop loop) {
        return new DownVms(loop.planner(), CellFacts.of(view).orElseThrow());
    }

    /** The catalog also names VMs that this coordinator has never seen running. A stopped VM's name counts last. */
    private VmId vm(RoutingContext request, RecoveryLoop loop) throws Refused {
        String text = request.pathParam("vm");
        Catalog catalog = loop.planner().catalog();
        List<VmId> named = named(catalog.wanted(), text);
        if (named.isEmpty()) {
            named = catalog.stoppedNamed(text);
        }
        if (named.isEmpty() || VmUuid.parse(text).isPresent()) {
            try {
                return Names.of(request, gate).vm(text);
            } catch (Refused unknown) {
                named = named(catalog.since(0).vms(), text);
                if (named.isEmpty()) {
                    throw unknown;
                }
            }
        }
        if (named.size() > 1) {
            throw new Refused("several VMs have this name; use one of " + named);
        }
        return named.get(0);
    }

    private static List<VmId> named(List<VmEntry> entries, String name) {
        return entries.stream()
                .filter(entry -> entry.profile().name().equals(name))
                .map(VmEntry::vm)
                .toList();
    }

    /** The wall clock only orders edits whose coordinators did not know of each other's. */
    private static long after(Optional<Long> revision) {
        return Math.max(revision.orElse(0L) + 1, System.currentTimeMillis());
    }

    static void answer(RoutingContext request, Future<?> edit, Supplier<Record> answer) {
        edit.onSuccess(done -> Reply.ok(request, answer.get()))
                .onFailure(cause -> unavailable("no agent confirmed the change: " + Causes.of(cause))
                        .send(request));
    }

    static Reply unavailable(String detail) {
        return Reply.refusal(503, ApiRefusal.NO_AGENTS, detail);
    }

    /** Refuses the call if recovery would have to give one of these hosts an order that its agent cannot take. */
    static void refuseTooOld(RecoveryLoop loop, Stream<HostId> hosts) throws Refused {
        Optional<HostId> old = loop.planner().firstTooOld(hosts);
        if (old.isPresent()) {
            throw new Refused(409, ApiRefusal.AGENT_TOO_OLD, "the agent of " + old.get() + " is older than 0.6");
        }
    }

    /** Only for a VM that {@code virsh undefine} cannot reach. */
    private static void discard(RoutingContext call, RecoveryLoop loop, VmId vm) throws Refused {
        List<StoredVm.Copy> copies = loop.planner().catalog().usableCopies(vm);
        List<HostId> holders = copies.stream()
                .filter(copy -> copy.presence() != StoredVm.Presence.ERASED)
                .map(StoredVm.Copy::host)
                .filter(loop.planner().reporting()::contains)
                .toList();
        if (copies.isEmpty()) {
            throw new Refused(409, RecoveryRefusal.NO_DEFINITION, "the catalog does not have it as a stopped VM");
        }
        if (!holders.isEmpty()) {
            throw new Refused(
                    409,
                    ApiRefusal.VM_STOPPED,
                    "it is defined on " + Phrases.some(holders) + "; virsh undefine deletes it there");
        }
        loop.discard(vm)
                .onSuccess(done -> Reply.ok(call, new Receipts.VmWithPolicy(vm.toString(), null)))
                .onFailure(cause -> unavailable("no agent confirmed the change: " + cause.getMessage())
                        .send(call));
    }

    /** Answers a request, unless it throws. */
    private interface Action {
        void run(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused;
    }

    private Bodies.Endpoint inCell(Action action) {
        return request -> whenPlanning(request, Records.only(request, gate), action);
    }

    /** A power failure may already have taken a host or the storages. */
    private Bodies.Endpoint inAnyState(Action action) {
        return request -> withLoop(request, Records.only(request, gate), action);
    }

    /** The planner pauses whenever an agent returns, until it has that agent's catalog. The request waits with it. */
    private void whenPlanning(RoutingContext request, CellView view, Action action) throws Refused {
        withLoop(request, view, whenCurrent(action, gate.nowNs() + WAIT_NS));
    }

    /** Serves the request again after a moment, unless its caller has given up by then. */
    private static void serveAgain(RoutingContext request, Bodies.Endpoint endpoint) {
        request.vertx().timer(RETRY_MS).onSuccess(later -> {
            try {
                if (!request.response().closed()) {
                    Bodies.handler(endpoint).handle(request);
                }
            } catch (RuntimeException bug) {
                request.fail(bug);
            }
        });
    }

    private Action whenCurrent(Action action, long endNs) {
        return (request, view, loop) -> {
            if (view.record().isPresent() && loop.planner().isCurrent()) {
                action.run(request, view, loop);
            } else if (view.record().isPresent() && gate.nowNs() < endNs) {
                CellId cell = view.cell();
                Action again = whenCurrent(action, endNs);
                serveAgain(
                        request,
                        same -> again.run(same, Records.view(gate, cell).orElseThrow(), loop));
            } else {
                unavailable("the agents have not sent the cell record and their VM catalogs yet")
                        .send(request);
            }
        };
    }

    private void withLoop(RoutingContext request, CellView view, Action action) throws Refused {
        CellId cell = view.cell();
        RecoveryLoop loop = loops.get(cell);
        if (loop == null) {
            String remedy = "set recovery.mode of cell " + cell + " to restart or manual in coordinator.yaml";
            throw new Refused(409, ApiRefusal.RECOVERY_OFF, remedy);
        }
        action.run(request, view, loop);
    }
}
