package io.quorumfence.coordinator.api;

import static io.quorumfence.coordinator.api.HostViews.texts;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.cell.AgentReply;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.HoldChange;
import io.quorumfence.coordinator.gate.core.DeadHostCheck;
import io.quorumfence.coordinator.gate.core.HangingHostCheck;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.history.OperatorEntry;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.CellId;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.RecordMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes an operator's orders on to the agents: to put the cell on hold, to release or fence a host, to confirm it
 * dead, to trust its fence devices, and to change the members or a VM's class. Belongs to the gate's loop.
 */
final class OperatorOrders {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorumfence.decisions");
    private static final int BY_MAX = 40;
    private static final int WHY_MAX = 120;
    private static final int TAKEN = 202;
    private static final Set<String> CLASSES = Set.of("ignore", "protected");
    /** A shorter hold could end before it is confirmed. */
    private static final long HOLD_MIN_MS = 30_000;

    /** What the log and the history say of a confirmation or of an order to fence. */
    private record Order(String what, CellId cell, HostId host, long counter, String by, String why) {
        String prefix() {
            return "[" + what + " suspect=" + host + " by=\"" + by + "\"]";
        }
    }

    private final GateLoop gate;
    private final History history;
    private final Clock wall = Clock.systemUTC();

    OperatorOrders(GateLoop gate, History history) {
        this.gate = gate;
        this.history = history;
    }

    void route(Router router) {
        Bodies.post(router, "/v1/hosts/:host/release", OneHost.endpoint(gate, this::release));
        Bodies.post(router, "/v1/hosts/:host/confirm-dead", OneHost.endpoint(gate, this::confirmDead));
        Bodies.post(router, "/v1/hosts/:host/fence", OneHost.endpoint(gate, this::fence));
        Bodies.post(router, "/v1/hosts/:host/power/trust", OneHost.endpoint(gate, this::trust));
        Bodies.post(router, "/v1/members/:host", this::changeMember);
        Bodies.post(router, "/v1/vms/:vm/class", this::changeClass);
        Bodies.post(router, "/v1/hold", request -> {
            var body = Bodies.attributed(request, Requests.Hold.class);
            hold(request, lengthMs(body.duration()), body.by(), body.why());
        });
        Bodies.post(router, "/v1/hold/release", request -> {
            var body = Bodies.attributed(request, Requests.HoldRelease.class);
            hold(request, 0, body.by(), body.why());
        });
    }

    /** The agents decide whether a confirmation, or an order to fence, leads to a proof. */
    private void confirmDead(RoutingContext request, OneHost one) throws Refused {
        AgentRequests.ConfirmDead word =
                word(one.names(), one.host(), Bodies.attributed(request, Requests.Confirmation.class));
        CellId cell = one.view().cell();
        Order noted = new Order("confirm-dead", cell, one.host(), word.counter(), word.by(), word.why());
        Optional<Reply> no = DeadHostCheck.objection(word.host(), word.counter(), word.bootId(), one.view())
                .map(why -> Reply.refusal(why.code() == ApiRefusal.NO_AGENTS ? 503 : 409, why.code(), why.detail()));
        if (no.isPresent()) {
            answer(request, noted, no.get());
            return;
        }
        LOG.warn(
                "{} incarnation={} overrideStorm={}: {}",
                noted.prefix(),
                word.counter(),
                word.overrideStorm(),
                word.why());
        gate.order(cell, peers(one), AgentRequests.CONFIRM_DEAD.about(one.host()), word)
                .onSuccess(answers -> answer(request, noted, form(noted, answers)))
                .onFailure(request::fail);
    }

    private void fence(RoutingContext request, OneHost one) throws Refused {
        var body = Bodies.attributed(request, Requests.HostFence.class);
        CellId cell = one.view().cell();
        var order = new AgentRequests.Fence(one.host(), body.by(), Bodies.line("why", body.why()));
        long counter = one.view().incarnation(one.host());
        Order noted = new Order("fence", cell, one.host(), counter, order.by(), order.why());
        Optional<AgentStatus> own = one.view().answering(one.host());
        Optional<HangingHostCheck.Objection> no = own.flatMap(status -> HangingHostCheck.objection(status, one.view()));
        if (no.isPresent()) {
            answer(request, noted, Reply.refusal(409, no.get().code(), no.get().detail()));
            return;
        }
        gate.order(
                        cell,
                        own.isPresent() ? List.of(one.host()) : peers(one),
                        AgentRequests.FENCE.about(one.host()),
                        order)
                .onSuccess(answers -> answer(request, noted, form(noted, answers)))
                .onFailure(request::fail);
    }

    private static List<HostId> peers(OneHost one) {
        return one.view().hosts().stream()
                .filter(host ->
                        !host.equals(one.host()) && one.view().answering(host).isPresent())
                .toList();
    }

    /** A refused confirmation is recorded too. */
    private void answer(RoutingContext request, Order order, Reply reply) {
        LOG.warn("{} {}: {}", order.prefix(), reply.status(), ApiJson.text(reply.body()));
        Problem refused = reply.body() instanceof Problem problem ? problem : null;
        OperatorEntry entry = new OperatorEntry(
                order.what(),
                order.cell(),
                order.host(),
                order.counter(),
                order.by(),
                order.why(),
                refused == null ? "taken" : refused.code(),
                refused == null
                        ? "accepted by " + String.join(", ", ((Receipts.Confirmed) reply.body()).takenBy())
                        : refused.detail());
        history.add(entry, wall.millis());
        reply.send(request);
    }

    private static AgentRequests.ConfirmDead word(Names names, HostId host, Requests.Confirmation body) throws Refused {
        if (!names.host(Bodies.line("host", body.host())).equals(host)) {
            throw new Refused("field 'host' must repeat the host's name, " + host);
        }
        String by = body.by();
        String why = Bodies.line("why", body.why());
        requireStorable(by, why, BY_MAX, WHY_MAX);
        if (body.counter() < 1) {
            throw new Refused("field 'counter' must be `life.counter` of GET /v1/hosts/" + host);
        }
        UUID bootId;
        try {
            bootId = UUID.fromString(body.bootId().strip());
        } catch (IllegalArgumentException e) {
            throw new Refused("field 'bootId' must be `life.bootId` of GET /v1/hosts/" + host);
        }
        return new AgentRequests.ConfirmDead(
                host, body.counter(), bootId, by, why, Boolean.TRUE.equals(body.overrideStorm()));
    }

    private static Reply form(Order order, List<? extends AgentReply<?>> answers) {
        List<String> taken = answers.stream()
                .filter(AgentReply::isDone)
                .map(answer -> answer.agent().value())
                .toList();
        List<Receipts.AgentRefusal> refused = refusals(answers);
        if (!taken.isEmpty()) {
            return Reply.json(TAKEN, new Receipts.Confirmed(order.host().value(), order.counter(), taken, refused));
        }
        return refused.stream()
                .findFirst()
                .map(first -> Reply.relayed(409, first.code(), "host " + first.agent() + ": " + first.detail()))
                .orElseGet(() -> Reply.refusal(409, ApiRefusal.NO_AGENTS, "no other agent of the cell answers"));
    }

    private static List<Receipts.AgentRefusal> refusals(List<? extends AgentReply<?>> answers) {
        return answers.stream()
                .filter(answer -> !answer.isDone())
                .map(answer -> new Receipts.AgentRefusal(answer.agent().value(), answer.code(), answer.detail()))
                .toList();
    }

    /** {@code {"by": who, "why": text}}: passes an operator's release to the host's agent. */
    private void release(RoutingContext request, OneHost one) throws Refused {
        var body = Bodies.attributed(request, Requests.Release.class);
        var order = new AgentRequests.Release(body.by(), Bodies.line("why", body.why()));
        gate.order(one.view().cell(), List.of(one.host()), AgentRequests.RELEASE, order)
                .map(replies -> replies.isEmpty()
                        ? Reply.refusal(
                                503, ApiRefusal.AGENT_SILENT, "the agent of " + one.host() + " is not configured here")
                        : Reply.relayed(
                                replies.get(0),
                                "it may have been released anyway",
                                done -> new Receipts.Released(one.host().value(), true)))
                .onComplete(reply -> reply.send(request), request::fail);
    }

    /** Tells every agent of the cell that a host's fence devices may be trusted again. */
    private void trust(RoutingContext request, OneHost one) throws Refused {
        var body = Bodies.attributed(request, Requests.DeviceTrust.class);
        String why = Bodies.line("why", body.why());
        CellId cell = one.view().cell();
        List<HostId> removed =
                one.view().record().map(record -> record.removed()).orElse(List.of());
        List<HostId> peers = one.view().hosts().stream()
                .filter(host -> !host.equals(one.host()) && !removed.contains(host))
                .toList();
        var order = new AgentRequests.DeviceTrust(body.by(), why);
        gate.order(cell, peers, AgentRequests.DEVICE_TRUST.about(one.host()), order)
                .onSuccess(answers -> {
                    Receipts.DeviceTrust receipt = receipt(one.host(), answers);
                    String result = receipt.missed().isEmpty()
                            ? "taken"
                            : receipt.missed().get(0).code();
                    history.add(
                            new OperatorEntry(
                                    "trust-device", cell, one.host(), 0, body.by(), why, result, detail(receipt)),
                            wall.millis());
                    Reply.ok(request, receipt);
                })
                .onFailure(request::fail);
    }

    private static Receipts.DeviceTrust receipt(HostId host, List<AgentReply<AgentResponses.DeviceTrust>> answers) {
        return new Receipts.DeviceTrust(
                host.value(),
                answers.stream()
                        .filter(answer -> answer.body() != null && answer.body().wasDistrusted())
                        .map(answer -> answer.agent().value())
                        .toList(),
                refusals(answers));
    }

    private static String detail(Receipts.DeviceTrust receipt) {
        List<String> missed =
                receipt.missed().stream().map(Receipts.AgentRefusal::agent).toList();
        return "cleared on " + (receipt.clearedOn().isEmpty() ? "no host" : Phrases.list(receipt.clearedOn()))
                + (missed.isEmpty() ? "" : "; not reached: " + Phrases.list(missed));
    }

    /** Has a host join a running cell or leave it. */
    private void changeMember(RoutingContext request) throws Refused {
        AgentRequests.Member wish = memberWish(request);
        HostId host = Names.of(request, gate).host(request.pathParam("host"));
        CellView view = Records.only(request, gate);
        List<HostId> answering = Records.answering(view).stream()
                .filter(other -> !other.equals(host))
                .toList();
        checkMember(host, wish.wish().equals("add"), view, answering);
        String prefix = "[member host=" + host + " wish=" + wish.wish() + " by=\"" + wish.by() + "\"]";
        gate.order(view.cell(), answering.subList(0, 1), AgentRequests.MEMBER.about(host), wish)
                .map(replies -> replies.get(0))
                .onSuccess(reply -> {
                    AgentResponses.Member done = reply.body();
                    LOG.warn(
                            "{} {}: {} {}",
                            prefix,
                            reply.relayedStatus(),
                            wish.why(),
                            done == null ? reply.code() : done.state());
                    Reply.relayed(reply, "the change may have been made anyway", now -> receipt(host, now))
                            .send(request);
                })
                .onFailure(request::fail);
    }

    /** An agent that does not list the new host could decide nothing from then on, so all are asked before one is. */
    private static void checkMember(HostId member, boolean add, CellView view, List<HostId> answering) throws Refused {
        if (answering.isEmpty()) {
            throw new Refused(503, ApiRefusal.NO_AGENTS, "no other agent of the cell answers");
        }
        List<HostId> unaware = answering.stream()
                .filter(host -> view.answering(host)
                        .filter(status -> isNextFor(status, member))
                        .isEmpty())
                .toList();
        if (add && !unaware.isEmpty()) {
            throw new Refused(
                    409,
                    CellRefusal.NOT_CONFIGURED,
                    "agent.yaml on " + Phrases.some(unaware) + " does not list " + member
                            + " directly after the cell's members; add it there on every"
                            + " host, reload, and try again");
        }
    }

    /** At another place it is somebody else to that agent, which then reads the record no more. */
    private static boolean isNextFor(AgentStatus status, HostId host) {
        // Without the agent's own host; whoever has a record is one of its members.
        List<HostId> others = status.hosts().stream().map(HostView::host).toList();
        RecordMessage record = status.record();
        return others.contains(host)
                && (record == null
                        || record.members().contains(host)
                        || others.indexOf(host) + 1 == record.members().size());
    }

    private static AgentRequests.Member memberWish(RoutingContext request) throws Refused {
        var body = Bodies.attributed(request, Requests.MemberChange.class);
        String wish = Bodies.line("wish", body.wish());
        if (!wish.equals("add") && !wish.equals("remove")) {
            throw new Refused("wish must be add or remove, not '" + wish + "'");
        }
        boolean off = Boolean.TRUE.equals(body.off());
        if (off && wish.equals("add")) {
            throw new Refused("off applies only to remove");
        }
        return new AgentRequests.Member(wish, body.by(), Bodies.line("why", body.why()), off ? true : null);
    }

    private static Receipts.Membership receipt(HostId host, AgentResponses.Member now) {
        return new Receipts.Membership(
                host.value(), now.state(), now.hosts(), now.hosts() - Quorum.blocking(now.hosts()));
    }

    private void changeClass(RoutingContext request) throws Refused {
        Names names = Names.of(request, gate);
        AgentRequests.VmClass wish = classWish(request);
        VmId vm = names.vm(request.pathParam("vm"));
        CellView view = Records.only(request, gate);
        List<HostId> agents = Records.answering(view);
        if (agents.isEmpty()) {
            throw new Refused(503, ApiRefusal.NO_AGENTS, "no agent of the cell answers");
        }
        String prefix = "[vm-class vm=" + vm + " class=" + wish.vmClass() + " by=\"" + wish.by() + "\"]";
        gate.order(view.cell(), agents.subList(0, 1), AgentRequests.VM_CLASS.about(vm), wish)
                .map(replies -> replies.get(0))
                .onSuccess(reply -> {
                    LOG.warn("{} {}: {} {}", prefix, reply.relayedStatus(), wish.why(), reply.code());
                    Reply.relayed(
                                    reply,
                                    "the change may have been made anyway",
                                    now -> new Receipts.VmClass(vm.toString(), now.vmClass(), texts(now.awaited())))
                            .send(request);
                })
                .onFailure(request::fail);
    }

    private static AgentRequests.VmClass classWish(RoutingContext request) throws Refused {
        var body = Bodies.attributed(request, Requests.ClassChange.class);
        String vmClass = Bodies.line("class", body.vmClass());
        String by = body.by();
        String why = Bodies.line("why", body.why());
        if (!CLASSES.contains(vmClass)) {
            throw new Refused("class must be ignore or protected, not '" + vmClass + "'");
        }
        requireStorable(by, why, Exemption.BY_MAX, Exemption.WHY_MAX);
        return new AgentRequests.VmClass(vmClass, by, why);
    }

    private static void requireStorable(String by, String why, int byMax, int whyMax) throws Refused {
        if (by.length() > byMax || why.length() > whyMax) {
            throw new Refused("by has at most " + byMax + " characters and why " + whyMax
                    + ": both are stored in the cell record");
        }
    }

    /** A release has length 0. */
    private record Hold(long forMs, String by, String why) {}

    private void hold(RoutingContext request, long forMs, String by, @Nullable String why) throws Refused {
        Hold order = new Hold(forMs, by, why == null ? "" : Bodies.line("why", why));
        CellView view = Records.only(request, gate);
        GateApi.answer(request, carryOut(request.vertx(), order, view), reply -> recorded(order, view, reply));
    }

    private static long lengthMs(String text) throws Refused {
        return DurationText.read(text)
                .map(Duration::toMillis)
                .filter(ms -> ms >= HOLD_MIN_MS && ms <= AgentRequests.HOLD_MAX_MS)
                .orElseThrow(() -> new Refused("'for' must be a duration from 30s to 4h, such as 15m or 1h30m, not '"
                        + StartRequestBody.shown(text) + "'"));
    }

    private Future<Reply> carryOut(Vertx vertx, Hold order, CellView view) {
        List<String> hosts =
                view.hold().hostsNeeded().stream().map(HostId::value).toList();
        if (hosts.isEmpty()) {
            return Future.succeededFuture(Reply.refusal(409, ApiRefusal.NO_AGENTS, "no host of the cell is up"));
        }
        // Each host counts from when it is asked, so no hold ends before this.
        Instant until = Instant.now().plusMillis(order.forMs).truncatedTo(ChronoUnit.SECONDS);
        HoldChange change = new HoldChange(vertx, gate, view, order.by);
        return (order.forMs == 0 ? change.release() : change.hold(order.forMs))
                .map(failure -> failure.map(why -> Reply.relayed(409, why.code(), why.detail()))
                        .orElseGet(() -> Reply.json(
                                200,
                                new Receipts.Hold(
                                        view.cell().value(),
                                        hosts,
                                        Math.max(
                                                0,
                                                Duration.between(Instant.now(), until)
                                                        .toMillis()),
                                        order.forMs == 0 ? null : until.toString()))));
    }

    private Reply recorded(Hold order, CellView view, Reply reply) {
        String what = order.forMs == 0 ? "release-hold" : "hold";
        String result = "taken";
        String detail = order.forMs == 0
                ? "released on every host"
                : "in force for " + DurationText.of(Duration.ofMillis(order.forMs));
        if (reply.body() instanceof Problem refused) {
            result = refused.code();
            detail = refused.detail();
        }
        CellId cell = view.cell();
        LOG.warn("[{} cell={} by=\"{}\"] {}: {}", what, cell, order.by, result, detail);
        history.add(
                new OperatorEntry(what, cell, view.hosts().iterator().next(), 0, order.by, order.why, result, detail),
                wall.millis());
        return reply;
    }
}
