package io.quorumfence.coordinator.api;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.Balance;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.Stopping;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.status.core.PlannedVms;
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
    private static final long LOOK_MS = 20;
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

    private static IntentState state(TrackedIntent request, Catalog catalog, long nowNs) {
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

    void start() throws Refused {
        Requests.VmStart body = Bodies.read(call, Requests.VmStart.class);
        Duration wait = body.waitFor() == null
                ? WAIT
                : DurationText.read(body.waitFor())
                        .filter(span -> span.compareTo(WAIT_MAX) <= 0)
                        .orElseThrow(() -> new Refused("wait must be a time from 0s to 5m"));
        Wish wish = new Wish(Goal.START, host(body.host()), host(body.from()), Boolean.TRUE.equals(body.force()));
        if (catalog.described(vm).isEmpty()) {
            throw new Refused(404, ApiRefusal.UNKNOWN_VM, "no host has published VM " + vm + "; see qf vms");
        }
        ask(wish, author(body.by(), body.why()), List.of(), wait);
    }

    void shutDown() throws Refused {
        Stopping.TimedRequest body = Bodies.read(call, Stopping.TimedRequest.class);
        ask(
                new Wish(Goal.SHUT_DOWN, null, null, false, deadlineMs(body)),
                author(body.by(), body.why()),
                List.of(),
                WAIT_UNTIL_OFF);
    }

    void stop() throws Refused {
        Stopping.PlainRequest body = Bodies.read(call, Stopping.PlainRequest.class);
        ask(new Wish(Goal.STOP, null, null, false), author(body.by(), body.why()), List.of(), WAIT_UNTIL_OFF);
    }

    void migrate() throws Refused {
        Requests.Migration body = Bodies.read(call, Requests.Migration.class);
        ask(
                new Wish(Goal.MIGRATE, host(body.host()), host(body.from()), false),
                author(body.by(), body.why()),
                List.of(),
                WAIT);
    }

    void balance() throws Refused {
        Balance.Step step = Bodies.read(call, Balance.Step.class);
        ask(
                new Wish(Goal.BALANCE, host(step.host()), null, false),
                author(null, null),
                Names.of(call, gate).hosts(step.inService()),
                WAIT);
    }

    static long deadlineMs(Stopping.TimedRequest body) throws Refused {
        String text = body.deadline();
        return text == null
                ? StopCalls.DEFAULT_DEADLINE_MS
                : DurationText.read(text)
                        .map(Duration::toMillis)
                        .filter(ms -> ms >= 1_000 && ms <= StopCalls.DEADLINE_MAX_MS)
                        .orElseThrow(() -> new Refused("deadline must be a time from 1s to 24h, such as 5m"));
    }

    private @Nullable HostId host(@Nullable String name) throws Refused {
        return name == null ? null : Names.of(call, gate).host(name);
    }

    private VmIntent.Author author(@Nullable String by, @Nullable String why) {
        String name = AuditTrail.line(Callers.name(call).orElse(by)).strip();
        return new VmIntent.Author(
                name.isEmpty() ? "unknown" : name, AuditTrail.line(why).strip(), System.currentTimeMillis());
    }

    private void ask(Wish wish, VmIntent.Author author, List<HostId> inService, Duration wait) throws Refused {
        if (wish.host() != null) {
            Records.member(wish.host(), view);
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
        RecoveryApi.refuseTooOld(loop, involved);
        await(loop.ask(vm, wish, author, inService), wait.toNanos());
    }

    /** The stop and the migration of a running VM are answered as soon as they are accepted. */
    private void await(TrackedIntent request, long waitNs) {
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

    private Reply answer(TrackedIntent request) {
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
    private Reply placed(TrackedIntent request, VmEntry entry, String done, String open) {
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
                        .map(entry -> new VmStatus(
                                entry.vm(),
                                entry.profile().name(),
                                entry.vm().equals(vm)
                                        ? Objects.requireNonNull(intent.wish().from())
                                        : entry.at().host(),
                                VmStatus.Phase.MIGRATING,
                                intent.wish().host(),
                                "",
                                ""))
                        .toList(),
                catalog);
    }
}
