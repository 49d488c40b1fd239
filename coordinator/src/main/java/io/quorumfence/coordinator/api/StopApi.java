package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.config.Spans;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Stopping;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The routes that stop a VM. Belongs to the gate's loop. */
final class StopApi {
    private static final long LOOK_MS = 100;

    /** The catalog lags behind virsh, so it may show a VM as stopped that has just started or arrived. */
    private static final int LOOKS_UNTIL_STOPPED = 20;

    private static final int LOOKS_UNTIL_REFUSED = 50;

    private final GateLoop gate;

    StopApi(GateLoop gate) {
        this.gate = gate;
    }

    void shutDownVm(RoutingContext request, CellView view, RecoveryLoop loop, VmId vm) throws BadBody {
        stop(request, view, loop, vm, deadlineMs(Bodies.read(request, Stopping.TimedRequest.class)), 0);
    }

    void destroyVm(RoutingContext request, CellView view, RecoveryLoop loop, VmId vm) throws BadBody {
        Bodies.read(request, Stopping.PlainRequest.class);
        stop(request, view, loop, vm, 0, 0);
    }

    private void stop(RoutingContext request, CellView view, RecoveryLoop loop, VmId vm, long deadlineMs, int looks) {
        BiConsumer<Integer, Reply> conclude = (needed, reply) -> {
            if (looks >= needed) {
                reply.send(request);
            } else {
                request.vertx()
                        .setTimer(
                                LOOK_MS,
                                id -> Bodies.handler(again ->
                                                stop(again, Records.only(again, gate), loop, vm, deadlineMs, looks + 1))
                                        .handle(request));
            }
        };
        CellFacts facts = CellFacts.of(view).orElse(null);
        VmEntry entry = loop.planner().catalog().described(vm).orElse(null);
        if (entry == null || facts == null) {
            conclude.accept(
                    LOOKS_UNTIL_REFUSED,
                    facts == null
                            ? unconfirmed("none shows the cell record")
                            : notStopped("no agent has published this VM"));
            return;
        }
        Function<String, Reply> answer = state -> Reply.json(
                200,
                new Stopping.VmStop(
                        vm.toString(), entry.profile().name(), entry.at().host().value(), state));
        Optional<String> objection = loop.planner().requests().withdrawStart(vm)
                ? objection(entry, facts, loop.planner())
                : Optional.of("it is just starting; try again in a moment");
        if (objection.isPresent()) {
            conclude.accept(LOOKS_UNTIL_REFUSED, notStopped(objection.get()));
        } else if (entry.state() == VmEntry.State.STOPPED) {
            conclude.accept(LOOKS_UNTIL_STOPPED, answer.apply("stopped"));
        } else {
            boolean isDown = facts.isDown(entry);
            Future<Receipt> taken = isDown
                    ? loop.forget(vm).map(Receipt.ACCEPTED)
                    : loop.stop(new StopCalls.Stop(vm, entry.at(), deadlineMs, deadlineMs == 0, null));
            taken.onFailure(cause -> unconfirmed(cause.getMessage()).send(request))
                    .onSuccess(receipt -> {
                        if (receipt.accepted()) {
                            answer.apply(isDown ? "stopped" : "stopping").send(request);
                        } else {
                            conclude.accept(LOOKS_UNTIL_REFUSED, notStopped(receipt.detail()));
                        }
                    });
        }
    }

    private static Optional<String> objection(VmEntry entry, CellFacts facts, Planner planner) {
        HostId host = entry.at().host();
        if (entry.state() != VmEntry.State.RUNNING || facts.isDown(entry)) {
            boolean isStarting = planner.outlooks().stream()
                    .anyMatch(vm -> vm.vm().equals(entry.vm()) && vm.phase() == VmOutlook.Phase.STARTING);
            return Optional.of("it is just starting or ending; try again in a moment")
                    .filter(any -> isStarting || facts.isListed(entry.vm()));
        }
        if (facts.mayBeDown(entry)) {
            return Optional.of(host + " is silent and may still run it; to keep it from restarting, run qf vm forget "
                    + entry.profile().name());
        }
        if (!planner.reporting().contains(host)) {
            return Optional.of("the agent of " + host + " does not answer; use virsh there");
        }
        return Optional.of("the agent of " + host + " is too old for this; upgrade it, or use virsh there")
                .filter(any -> !planner.stops().takesOrders(host));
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

    private static Reply notStopped(String why) {
        return Reply.refusal(409, RecoveryRefusal.NOT_STOPPED, why);
    }

    static Reply unconfirmed(@Nullable String why) {
        return Reply.refusal(503, ApiRefusal.NO_AGENTS, "no agent confirmed the order: " + why);
    }
}
