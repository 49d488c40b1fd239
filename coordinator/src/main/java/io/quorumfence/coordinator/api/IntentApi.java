package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.PlannedVms;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.core.recovery.intent.Request;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Balance;
import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.coordinator.view.Stopping;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmIntent.Wish;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a call about one VM into an intent, and words its state as the answer. Belongs to the gate's loop. */
final class IntentApi {
    private static final long LOOK_MS = 50;
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    /** For the stop of a VM that does not run, where a 200 is final. */
    private static final Duration WAIT_UNTIL_OFF = Duration.ofSeconds(70);
    /** Longer than a draft lasts. */
    private static final long ACCEPT_NS = TimeUnit.SECONDS.toNanos(30);

    private final GateLoop gate;
    private final RoutingContext call;
    private final CellView view;
    private final RecoveryLoop loop;
    private final VmId vm;
    private final Catalog catalog;
    private final long calledNs;

    IntentApi(GateLoop gate, RoutingContext call, CellView view, RecoveryLoop loop, VmId vm) {
        this.gate = gate;
        this.call = call;
        this.view = view;
        this.loop = loop;
        this.vm = vm;
        catalog = loop.planner().catalog();
        calledNs = gate.nowNs();
    }

    static void show(RoutingContext call, CellView view, RecoveryLoop loop) {
        Planner planner = loop.planner();
        planner.intents()
                .find(call.pathParam("id"), view.nowNs())
                // The caller had better ask a coordinator that hears from the agents.
                .filter(request -> planner.isCurrent() || request.intent().hasEnded())
                .map(request -> Reply.json(200, state(request, planner.catalog(), view.nowNs())))
                .orElseGet(() -> planner.isCurrent()
                        ? Reply.notFound("no agent has this intent; they keep each for a day, and only in memory")
                        : RecoveryApi.unavailable("no agent shows this coordinator what has become of the command"))
                .send(call);
    }

    private static IntentState state(Request request, Catalog catalog, long nowNs) {
        VmIntent intent = request.intent();
        VmIntent.Result result = request.outcome()
                .orElseGet(() -> new VmIntent.Result(Stage.OPEN, intent.wish().host(), "", request.progress()));
        boolean wasRunning = intent.target().wasRunning();
        boolean hasChanged = intent.goal() == Goal.START
                ? !wasRunning
                : wasRunning || !intent.goal().stops();
        return new IntentState(
                intent.id(),
                intent.vm().toString(),
                intent.goal().word(),
                intent.author().by(),
                intent.author().why(),
                intent.hasEnded() ? 0 : Math.max(0, request.leftMs(nowNs)),
                result.stage().name().toLowerCase(Locale.ROOT),
                result.host() == null ? null : result.host().value(),
                result.code(),
                result.detail(),
                result.stage() == Stage.DONE && hasChanged,
                intent.target().partners().stream()
                        .flatMap(other -> catalog.vm(other).stream())
                        .map(entry -> entry.profile().name())
                        .toList());
    }

    void start() throws BadBody {
        Requests.VmStart body = Bodies.read(call, Requests.VmStart.class);
        Duration wait = body.waitFor() == null
                ? WAIT
                : Spans.parse(body.waitFor())
                        .filter(span -> span.compareTo(WAIT_MAX) <= 0)
                        .orElseThrow(() -> new BadBody("wait must be a time from 0s to 5m"));
        Wish wish = new Wish(
                Goal.START, host("host", body.host()), host("from", body.from()), Boolean.TRUE.equals(body.force()));
        if (catalog.described(vm).isEmpty()) {
            Reply.refusal(404, ApiRefusal.UNKNOWN_VM, "no host has published VM " + vm + "; see qf vms")
                    .send(call);
        } else {
            ask(wish, author(body.by(), body.why()), List.of(), wait);
        }
    }

    void shutDown() throws BadBody {
        Stopping.TimedRequest body = Bodies.read(call, Stopping.TimedRequest.class);
        ask(
                new Wish(Goal.SHUT_DOWN, null, null, false, deadlineMs(body)),
                author(body.by(), body.why()),
                List.of(),
                WAIT_UNTIL_OFF);
    }

    void stop() throws BadBody {
        Stopping.PlainRequest body = Bodies.read(call, Stopping.PlainRequest.class);
        ask(new Wish(Goal.STOP, null, null, false), author(body.by(), body.why()), List.of(), WAIT_UNTIL_OFF);
    }

    void migrate() throws BadBody {
        Requests.Migration body = Bodies.read(call, Requests.Migration.class);
        ask(
                new Wish(Goal.MIGRATE, host("host", body.host()), host("from", body.from()), false),
                author(body.by(), body.why()),
                List.of(),
                WAIT);
    }

    void balance() throws BadBody {
        Balance.Step step = Bodies.read(call, Balance.Step.class);
        ask(
                new Wish(Goal.BALANCE, host("host", step.host()), null, false),
                author(null, null),
                Names.of(call, gate).hosts("inService", step.inService()),
                WAIT);
    }

    static long deadlineMs(Stopping.TimedRequest body) throws BadBody {
        String text = body.deadline();
        return text == null
                ? StopCalls.DEFAULT_DEADLINE_MS
                : Spans.parse(text)
                        .map(Duration::toMillis)
                        .filter(ms -> ms >= 1_000 && ms <= StopCalls.DEADLINE_MAX_MS)
                        .orElseThrow(() -> new BadBody("deadline must be a time from 1s to 24h, such as 5m"));
    }

    private @Nullable HostId host(String field, @Nullable String name) throws BadBody {
        return name == null ? null : Names.of(call, gate).host(field, name);
    }

    private VmIntent.Author author(@Nullable String by, @Nullable String why) {
        String name = AuditTrail.line(Callers.name(call).orElse(by)).strip();
        return new VmIntent.Author(
                name.isEmpty() ? "unknown" : name, AuditTrail.line(why).strip(), System.currentTimeMillis());
    }

    private void ask(Wish wish, VmIntent.Author author, List<HostId> inService, Duration wait) {
        if (wish.host() != null && !view.hosts().contains(wish.host())) {
            Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "the cell has no host " + wish.host())
                    .send(call);
            return;
        }
        Stream<HostId> involved = Stream.concat(
                Stream.ofNullable(wish.host()),
                catalog
                        .vm(vm)
                        .filter(entry -> CellFacts.of(view)
                                .filter(facts -> entry.state() == VmEntry.State.RUNNING && !facts.isDown(entry))
                                .isPresent())
                        .map(entry -> entry.at().host())
                        .stream());
        if (!RecoveryApi.refusesTooOld(call, loop, involved)) {
            await(loop.ask(vm, wish, author, inService), wait.toNanos());
        }
    }

    /** The stop and the migration of a running VM are answered as soon as they are accepted. */
    private void await(Request request, long waitNs) {
        VmIntent intent = request.intent();
        long waitedNs = gate.nowNs() - calledNs;
        boolean hasBegun = intent.goal() != Goal.START && intent.target().wasRunning();
        if (request.outcome().isPresent() || (request.isAccepted() && (hasBegun || waitedNs >= waitNs))) {
            if (!request.isDraft() && !call.response().ended()) {
                call.response().putHeader(IntentState.HEADER, intent.id());
            }
            answer(request).send(call);
        } else if (!request.isAccepted() && waitedNs > ACCEPT_NS) {
            RecoveryApi.unavailable("no agent confirmed the order, which may still be carried out; see qf explain vm")
                    .send(call);
        } else {
            call.vertx().setTimer(LOOK_MS, id -> await(request, waitNs));
        }
    }

    private Reply answer(Request request) {
        VmIntent intent = request.intent();
        VmIntent.Result end = request.outcome().orElse(null);
        if (end != null && end.stage() == Stage.FAILED) {
            return Reply.relayed(ApiRefusal.NO_AGENTS.is(end.code()) ? 503 : 409, end.code(), end.detail());
        }
        VmEntry entry = catalog.described(vm).orElse(null);
        if (entry == null) {
            return Reply.refusal(404, ApiRefusal.UNKNOWN_VM, "VM " + vm + " was deleted meanwhile");
        }
        return switch (intent.goal()) {
            case START -> placed(request, entry, "running", "starting");
            case MOVE -> placed(request, entry, "stopped", "migrating");
            case SHUT_DOWN, STOP ->
                end == null && !intent.target().wasRunning()
                        ? RecoveryApi.unavailable("the stop stays in force, but " + request.progress())
                        : Reply.json(
                                200,
                                new Stopping.VmStop(
                                        vm.toString(),
                                        entry.profile().name(),
                                        entry.at().host().value(),
                                        end == null ? "stopping" : "stopped"));
            case MIGRATE -> Reply.json(200, migrating(intent).get(0));
            case BALANCE -> Reply.json(200, new Balance.Move(migrating(intent)));
        };
    }

    /** A caller knows a success by equal host and destination. */
    private Reply placed(Request request, VmEntry entry, String done, String open) {
        Optional<VmIntent.Result> end = request.outcome();
        String host = end.map(VmIntent.Result::host).orElse(entry.home()).value();
        String state = end.isPresent() ? done : open;
        return Reply.json(
                end.isPresent() ? 200 : 202,
                new PlannedVm(
                        vm.toString(),
                        entry.profile().name(),
                        host,
                        state,
                        "",
                        end.map(VmIntent.Result::detail).orElse(request.progress()),
                        state.equals("stopped") ? host : null,
                        entry.profile().memoryMiB(),
                        null));
    }

    private List<PlannedVm> migrating(VmIntent intent) {
        return PlannedVms.of(
                Stream.concat(Stream.of(vm), intent.target().partners().stream())
                        .flatMap(one -> catalog.described(one).stream())
                        .map(entry -> new VmOutlook(
                                entry.vm(),
                                entry.profile().name(),
                                entry.vm().equals(vm)
                                        ? Objects.requireNonNull(intent.wish().from())
                                        : entry.at().host(),
                                VmOutlook.Phase.MIGRATING,
                                intent.wish().host(),
                                "",
                                ""))
                        .toList(),
                catalog);
    }
}
