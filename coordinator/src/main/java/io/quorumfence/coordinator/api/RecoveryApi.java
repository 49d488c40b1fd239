package io.quorumfence.coordinator.api;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.StorageOutlook;
import io.quorumfence.coordinator.core.VmUuid;
import io.quorumfence.coordinator.core.condition.PlannedVms;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.core.recovery.MoveEdits;
import io.quorumfence.coordinator.core.recovery.RecoverySettings;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Receipts;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.StorageAnswer;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Edit;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes of automatic recovery. Belongs to the gate's loop. */
public final class RecoveryApi {
    private static final int NEW_VM_LOOKS = 10;

    private final GateLoop gate;
    private final Map<CellId, RecoveryLoop> loops;
    private final RecoveryEndpoints endpoints;

    record ForgetBody(@Nullable Boolean definition) {}

    record ReturnBody() {}

    private interface IntentCall {
        void serve(IntentApi api) throws BadBody;
    }

    public RecoveryApi(GateLoop gate, Map<CellId, RecoveryLoop> loops) {
        this.gate = gate;
        this.loops = loops;
        endpoints = new RecoveryEndpoints(gate, loops);
    }

    public void mount(Router router) {
        router.get("/v1/recovery").handler(this::status);
        router.get("/v1/plan").handler(Bodies.handler(endpoints.inCell(this::plan)));
        Bodies.post(router, "/v1/hosts/:host/drain", OneHost.endpoint(gate, (call, one) -> drain(call, one, true)));
        Bodies.post(router, "/v1/hosts/:host/resume", OneHost.endpoint(gate, (call, one) -> drain(call, one, false)));
        Bodies.post(router, "/v1/hosts/:host/return", OneHost.endpoint(gate, this::returnVms));
        Bodies.post(router, "/v1/vms/:vm/migrate", onceKnown(intent(IntentApi::migrate), NEW_VM_LOOKS));
        router.get("/v1/vms/:vm/policy")
                .handler(Bodies.handler(endpoints.inCell((request, view, loop) ->
                        Reply.json(200, policy(vm(request, loop), loop)).send(request))));
        Bodies.post(router, "/v1/vms/:vm/policy", endpoints.inCell(this::setPolicy));
        Bodies.post(router, "/v1/vms/:vm/retry", endpoints.inCell(this::retry));
        Bodies.post(router, "/v1/vms/:vm/forget", endpoints.inCell(this::forget));
        BalanceApi balance = new BalanceApi(gate);
        router.get("/v1/balance").handler(Bodies.handler(endpoints.inCell(balance::plan)));
        Bodies.post(router, "/v1/vms/:vm/balance", endpoints.inCell(intent(IntentApi::balance)));
        Bodies.post(router, "/v1/vms/:vm/start", onceKnown(intent(IntentApi::start), NEW_VM_LOOKS));
        router.get("/v1/intents/:id").handler(Bodies.handler(endpoints.inAnyState(IntentApi::show)));
        Bodies.post(router, "/v1/vms/:vm/shutdown", endpoints.inCell(intent(IntentApi::shutDown)));
        Bodies.post(router, "/v1/vms/:vm/stop", endpoints.inCell(intent(IntentApi::stop)));
        router.get("/v1/shutdown").handler(Bodies.handler(endpoints.inAnyState(CellShutdownApi::showCell)));
        Bodies.post(router, "/v1/shutdown", endpoints.inAnyState(CellShutdownApi::shutDownCell));
        Bodies.post(router, "/v1/shutdown/cancel", endpoints.inAnyState(CellShutdownApi::cancel));
    }

    /** A script may name a VM a moment after {@code virsh define}, before the catalog has it. */
    private Bodies.Endpoint onceKnown(RecoveryEndpoints.Action action, int looks) {
        return endpoints.inCell((request, view, loop) -> {
            if (looks == 0 || isPublished(request, loop)) {
                action.run(request, view, loop);
            } else {
                RecoveryEndpoints.retry(request, onceKnown(action, looks - 1));
            }
        });
    }

    private boolean isPublished(RoutingContext request, RecoveryLoop loop) {
        Catalog catalog = loop.planner().catalog();
        try {
            VmId vm = vm(request, loop);
            return !catalog.isStopped(vm) || !catalog.latestCopies(vm).isEmpty();
        } catch (BadBody unknown) {
            return false;
        }
    }

    private RecoveryEndpoints.Action intent(IntentCall call) {
        return (request, view, loop) -> call.serve(new IntentApi(gate, request, view, loop, vm(request, loop)));
    }

    private void status(RoutingContext request) {
        List<Recovery.CellRecovery> cells = Records.named(request, gate).stream()
                .map(view -> RecoveryViews.cell(view, loops.get(view.state().cell())))
                .toList();
        Reply.json(200, new Recovery(cells)).send(request);
    }

    private void plan(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        if (request.queryParam("lose").size() + request.queryParam("drain").size() != 1) {
            throw new BadBody("add ?lose= with one host, or ?drain=");
        }
        String event = request.queryParam("lose").isEmpty() ? "drain" : "lose";
        HostId lost =
                Names.of(request, gate).host(event, request.queryParam(event).get(0));
        if (!view.hosts().contains(lost)) {
            Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "the cell has no host " + lost)
                    .send(request);
            return;
        }
        CellFacts facts = CellFacts.of(view).orElseThrow();
        List<VmOutlook> plan = event.equals("lose")
                ? loop.planner().planLoss(lost, facts, gate.nowNs())
                : loop.planner().planDrain(lost, facts, gate.nowNs());
        List<StorageAnswer> storages = StorageOutlook.of(view).answers(lost);
        boolean fits = plan.stream()
                        .allMatch(vm -> vm.destination() != null || vm.phase() == VmOutlook.Phase.LEFT_ALONE)
                && storages.stream().noneMatch(storage -> storage.mayGo().equals(StorageAnswer.NO));
        Reply.json(
                        200,
                        new Recovery.LossPlan(
                                lost.value(),
                                fits,
                                PlannedVms.of(plan, loop.planner().catalog()),
                                event.equals("lose") ? null : RecoveryViews.estimate(loop.planner(), lost, plan),
                                storages.isEmpty() ? null : storages))
                .send(request);
    }

    private void drain(RoutingContext call, OneHost one, boolean drained) throws BadBody {
        endpoints.run(call, one.view(), (request, view, loop) -> {
            Requests.DrainChange body = Bodies.read(request, Requests.DrainChange.class);
            String by = Callers.by(request, Objects.requireNonNullElse(body.by(), "unknown"));
            String why = body.why() == null || body.why().isBlank() ? "" : Bodies.line("why", body.why());
            Catalog catalog = loop.planner().catalog();
            Catalog.Drain drain = new Catalog.Drain(
                    one.host(), after(catalog.drain(one.host()).map(Catalog.Drain::revision)), drained, by, why);
            if (drained && body.returnVms() != null) {
                throw new BadBody("returnVms applies only to a resume");
            }
            if (drained && refusesTooOld(request, loop, Stream.of(one.host()))) {
                return;
            }
            boolean changes = catalog.isDrained(one.host()) != drained;
            boolean returnVms = Objects.requireNonNullElse(
                    body.returnVms(),
                    loop.planner().settings().moves().returnVms() != RecoverySettings.ReturnVms.NEVER);
            answer(
                    request,
                    loop.edit(MoveEdits.drain(catalog, drain, returnVms)),
                    () -> new Receipts.DrainState(
                            view.state().cell().value(), one.host().value(), drained, changes));
        });
    }

    private void returnVms(RoutingContext call, OneHost one) throws BadBody {
        endpoints.run(call, one.view(), (request, view, loop) -> {
            Bodies.read(request, ReturnBody.class);
            Catalog catalog = loop.planner().catalog();
            if (catalog.isDrained(one.host())) {
                notMigrated(one.host() + " is drained; run qf host resume " + one.host() + " first")
                        .send(request);
                return;
            }
            answer(
                    request,
                    loop.edit(MoveEdits.returnTo(catalog, one.host())),
                    () -> new Receipts.DrainState(
                            view.state().cell().value(), one.host().value(), false));
        });
    }

    static Reply notMigrated(String why) {
        return Reply.refusal(409, RecoveryRefusal.NOT_MIGRATED, why);
    }

    private void setPolicy(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        VmId vm = vm(request, loop);
        VmPolicy policy = PolicyBody.apply(
                Bodies.tree(request), vm, loop.planner().catalog(), Names.of(request, gate), view.hosts());
        Optional<String> contradiction = loop.planner().contradiction(vm, policy);
        if (contradiction.isPresent()) {
            throw new BadBody("the rules would contradict each other: " + contradiction.get());
        }
        List<Catalog.Policy> rows = loop.planner().catalog().policyRows(vm, policy, System.currentTimeMillis());
        answer(request, loop.edit(new Edit(rows, List.of(), List.of())), () -> policy(vm, loop));
    }

    private void retry(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        boolean force =
                Boolean.TRUE.equals(Bodies.read(request, Requests.Retry.class).force());
        VmId vm = vm(request, loop);
        down(view, loop)
                .retryRefusal(vm, force)
                .ifPresentOrElse(
                        refusal -> refusal.send(request),
                        () -> answer(
                                request,
                                force ? loop.force(vm) : loop.edit(new Edit(List.of(), List.of(), List.of(vm))),
                                () -> new Receipts.VmWithPolicy(vm.toString(), null)));
    }

    private void forget(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        if (Boolean.TRUE.equals(Bodies.read(request, ForgetBody.class).definition())) {
            InventoryApi.discard(request, loop, vm(request, loop));
            return;
        }
        VmId vm = vm(request, loop);
        down(view, loop)
                .forgetRefusal(vm)
                .ifPresentOrElse(
                        refusal -> refusal.send(request),
                        () -> answer(request, loop.forget(vm), () -> new Receipts.VmWithPolicy(vm.toString(), null)));
    }

    private static DownVms down(CellView view, RecoveryLoop loop) {
        return new DownVms(loop.planner(), CellFacts.of(view).orElseThrow());
    }

    /** The catalog also names VMs that this coordinator has never seen running. A stopped VM's name counts last. */
    private VmId vm(RoutingContext request, RecoveryLoop loop) throws BadBody {
        String text = request.pathParam("vm");
        Catalog catalog = loop.planner().catalog();
        List<VmId> named = named(catalog.wanted(), text);
        if (named.isEmpty()) {
            named = catalog.stoppedNamed(text);
        }
        if (named.isEmpty() || VmUuid.parse(text).isPresent()) {
            try {
                return Names.of(request, gate).vm("vm", text);
            } catch (BadBody unknown) {
                named = named(catalog.since(0).vms(), text);
                if (named.isEmpty()) {
                    throw unknown;
                }
            }
        }
        if (named.size() > 1) {
            throw new BadBody("several VMs have this name; use one of " + named);
        }
        return named.get(0);
    }

    private static List<VmId> named(List<VmEntry> entries, String name) {
        return entries.stream()
                .filter(entry -> entry.profile().name().equals(name))
                .map(VmEntry::vm)
                .toList();
    }

    private static Receipts.VmWithPolicy policy(VmId vm, RecoveryLoop loop) {
        Catalog catalog = loop.planner().catalog();
        VmPolicy policy = catalog.described(vm).map(catalog::policy).orElseGet(() -> catalog.setByOperators(vm));
        return new Receipts.VmWithPolicy(vm.toString(), PlannedVms.policy(policy, catalog));
    }

    /** The wall clock only orders edits whose coordinators did not know of each other's. */
    private static long after(Optional<Long> revision) {
        return Math.max(revision.orElse(0L) + 1, System.currentTimeMillis());
    }

    private static void answer(RoutingContext request, Future<?> edit, Supplier<Record> answer) {
        edit.onSuccess(done -> Reply.json(200, answer.get()).send(request))
                .onFailure(cause -> unavailable("no agent confirmed the change: " + Causes.of(cause))
                        .send(request));
    }

    static Reply unavailable(String detail) {
        return Reply.refusal(503, ApiRefusal.NO_AGENTS, detail);
    }

    /** Answers the call if recovery would have to give one of these hosts an order that its agent cannot take. */
    static boolean refusesTooOld(RoutingContext call, RecoveryLoop loop, Stream<HostId> hosts) {
        Optional<HostId> old = loop.planner().firstTooOld(hosts);
        old.ifPresent(
                host -> Reply.refusal(409, ApiRefusal.AGENT_TOO_OLD, "the agent of " + host + " is older than 0.6")
                        .send(call));
        return old.isPresent();
    }
}
