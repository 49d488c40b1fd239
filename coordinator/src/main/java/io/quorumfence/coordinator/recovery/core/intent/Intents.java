package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.maintenance.Returns;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import io.quorumfence.model.recovery.VmIntent.Result;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmIntent.Target;
import io.quorumfence.model.recovery.VmIntent.Wish;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Takes each intent from the operator's command to its outcome, whichever coordinator got it. One thread owns it. */
public final class Intents {
    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(15);

    /** A draft must not take effect long after its command. */
    private static final long DRAFT_NS = TimeUnit.SECONDS.toNanos(25);

    private record Followed(TrackedIntent request, IntentHandler handler) {}

    private final String prefix;
    private final Returns returns;
    private final Replicas replicas = new Replicas();
    private final IntentBook book = replicas.book;
    /** By id, until their outcome is confirmed. */
    private final Map<String, Followed> followed = new LinkedHashMap<>();

    private final Map<VmId, Long> forgottenNs = new HashMap<>();
    private long count;
    private long pursuedNs;
    private boolean isCutOff;

    /** @param process makes the ids of this coordinator unique */
    public Intents(String process, Returns returns) {
        prefix = "i-" + process + "-";
        this.returns = returns;
    }

    /**
     * Begins a request, or returns the open one that asks for the same.
     *
     * @param inService the hosts of a balance's plan; else empty
     */
    public TrackedIntent ask(VmId vm, Wish wish, VmIntent.Author author, List<HostId> inService, long nowNs) {
        Optional<TrackedIntent> last =
                latest(vm, nowNs).filter(request -> request.intent().stage() == Stage.OPEN);
        // An owner may have started the VM again since the last stop, so a stop is always new.
        if (last.filter(request -> request.fulfils(wish) && !wish.goal().stops())
                .isPresent()) {
            return last.get();
        }
        VmIntent draft =
                new VmIntent(prefix + ++count, vm, 0, wish, author, new Target(0, false, List.of()), Result.OPEN);
        last.filter(request -> request.isDraft() && !request.asked.goal().stops())
                .ifPresent(request -> request.withdraw(replacedBy(draft), nowNs));
        return follow(new TrackedIntent(draft, true, replicas, nowNs), wish.goal(), inService).request;
    }

    private Followed follow(TrackedIntent request, Goal goal, List<HostId> inService) {
        IntentHandler handler = switch (goal) {
            case START -> new RequestedStart(request, book);
            case SHUT_DOWN, STOP -> new RequestedStop(request, book);
            case MIGRATE, BALANCE -> new RequestedMigration(request, book, returns, inService);
            case MOVE -> new OfflineMove(request);
        };
        Followed one = new Followed(request, handler);
        followed.put(request.intent().id(), one);
        return one;
    }

    public Optional<TrackedIntent> find(String id, long nowNs) {
        return Optional.ofNullable(followed.get(id))
                .map(Followed::request)
                .or(() -> book.find(id, nowNs).map(row -> {
                    TrackedIntent ended = new TrackedIntent(row.intent(), false, replicas, nowNs);
                    ended.confirm(Set.of());
                    return ended;
                }));
    }

    /** The VM's newest draft, or else its latest intent. */
    public Optional<TrackedIntent> latest(VmId vm, long nowNs) {
        return followed.values().stream()
                .map(Followed::request)
                .filter(request -> request.vm.equals(vm)
                        && request.isDraft()
                        && !request.intent().hasEnded())
                .reduce((earlier, later) -> later)
                .or(() -> book.latest(vm).flatMap(intent -> find(intent.id(), nowNs)));
    }

    /** For reading only. */
    public IntentBook book() {
        return book;
    }

    /** Counts the changes of the {@link #book}. */
    public long sequence() {
        return replicas.sequence();
    }

    public boolean areClosed() {
        return followed.isEmpty();
    }

    public void reported(HostId host, RecoveryCalls.Report report, long nowNs) {
        long before = sequence();
        replicas.reported(host, report, nowNs);
        if (sequence() > before) {
            book.since(before, nowNs).stream()
                    .map(IntentBook.Aged::intent)
                    .filter(intent -> !intent.hasEnded() && !followed.containsKey(intent.id()))
                    .forEach(intent ->
                            follow(new TrackedIntent(intent, false, replicas, nowNs), intent.goal(), List.of()));
        }
        Map<String, InventoryCalls.Answer> answers = new HashMap<>();
        Stream.ofNullable(report.feed().changes().inventory())
                .flatMap(inventory -> inventory.answers().stream())
                .forEach(answer -> answers.put(answer.inquiry(), answer));
        followed.forEach((id, one) -> one.request.inquiry.answers.compute(host, (any, old) -> answers.get(id)));
    }

    /**
     * Returns the commands that copy intents to the agents that lack them, so that another coordinator can continue. An
     * operator hears of an accepted intent only once agents keep it. Call it at the end of each step, also of one
     * without a pass: drafts must still expire, and waiting callers need an answer, while the cell cannot be seen.
     */
    public List<RecoveryCommand> share(Set<HostId> reporting, long nowNs) {
        for (Followed one : followed.values()) {
            if (one.request.isDraft() && nowNs - one.request.heardNs > DRAFT_NS) {
                one.request.withdraw(ApiRefusal.NO_AGENTS.code(), "the agents have not reported on it", nowNs);
            }
            one.request.refresh(nowNs);
            if (one.request.intent().hasEnded() || (one.handler.hasBegun() && !isCutOff)) {
                one.request.confirm(reporting);
            }
            if (pursuedNs != nowNs) {
                one.request.giveUp(pursuedNs, nowNs);
            }
        }
        followed.values()
                .removeIf(one -> one.request
                        .outcome()
                        .equals(Optional.of(one.request.intent().result())));
        return replicas.share(reporting, nowNs);
    }

    /** Pursues the accepted intents. Call it before the decisions, which rest on what it puts into the pass. */
    public void pursue(Pass pass, boolean isCellStopping) {
        // The rest of the cell would not hear of a stop, and would restart the VM after the operator's answer.
        isCutOff = TrackedIntent.isCutOff(pass);
        pursuedNs = isCutOff ? pursuedNs : pass.nowNs;
        // A requested migration writes its destination to the catalog, for the VM's present run only. That outlasts a
        // blackout, but the intent that would undo it does not. So a VM that has restarted since must not follow it.
        for (VmOrigin origin : pass.catalog.origins()) {
            pass.catalog
                    .vm(origin.vm())
                    .filter(entry -> origin.hasAssignedHome() && !origin.from().equals(entry.at()))
                    .ifPresent(entry -> pass.unassigned.add(entry.vm()));
        }
        followed.values().forEach(one -> one.request.observe(pass));
        orderStarts(pass);
        for (Followed one : followed.values()) {
            TrackedIntent request = one.request;
            if (isCellStopping && request.asked.goal() == Goal.START) {
                request.withdraw("the cell is being shut down", pass.nowNs);
            }
            if (pass.facts.disabled() && !request.asked.goal().stops() && request.asked.goal() != Goal.START) {
                request.withdraw(
                        RecoveryRefusal.CELL_DISABLED.code(),
                        "Quorumfence is disabled; run qf cell enable, or use virsh migrate",
                        pass.nowNs);
            }
            if (isCutOff && request.isDraft()) {
                request.withdraw(
                        ApiRefusal.NO_AGENTS.code(),
                        "this coordinator reaches only hosts that have lost the storages; use another one, or virsh",
                        pass.nowNs);
            } else if (!isCutOff && !request.isDraft() && !request.intent().hasEnded()) {
                advance(pass, request, one.handler);
            }
        }
    }

    private void orderStarts(Pass pass) {
        List<RequestedStart> open = followed.values().stream()
                .filter(one -> one.request.intent().stage() == Stage.OPEN)
                .flatMap(one -> one.handler instanceof RequestedStart start ? Stream.of(start) : Stream.empty())
                .toList();
        JointStarts joint = new JointStarts(pass, open);
        open.forEach(start -> start.takeTurn(pass, joint));
    }

    private void advance(Pass pass, TrackedIntent request, IntentHandler handler) {
        Optional<VmIntent> latest = book.latest(request.vm);
        if (latest.filter(request.intent()::equals).isEmpty()) {
            request.withdraw(latest.map(Intents::replacedBy).orElse("a later command has replaced it"), pass.nowNs);
        } else if (request.leftMs(pass.nowNs) <= 0) {
            request.withdraw(handler.overdue(pass), pass.nowNs);
        }
        handler.check(pass);
        if (request.intent().stage() == Stage.OPEN) {
            handler.pursue(pass);
        }
        Result result = request.intent().result();
        if (result.stage() == Stage.WITHDRAWN && handler.settle(pass)) {
            request.change(
                    request.intent().with(new Result(Stage.FAILED, null, result.code(), result.detail())), pass.nowNs);
        }
    }

    /** Whether an operator wants this run to end, and the VM to stay off. */
    public boolean stops(Pass pass, VmEntry entry) {
        return book.stops(entry.vm(), entry.run(), pass.nowNs) || pass.isStoppedByOperator(entry);
    }

    /**
     * Admits the drafts, and takes what has come of the starts. Call it once these have their room.
     *
     * @param starts the status of each {@link Decision.Start}
     */
    public void conclude(Pass pass, Map<VmId, VmStatus> starts) {
        for (Followed one : List.copyOf(followed.values())) {
            TrackedIntent request = one.request;
            Decision.Start offer = pass.requested.get(request.vm);
            if (request.intent().stage() != Stage.OPEN) {
                continue;
            }
            if (request.isDraft()) {
                admit(pass, one);
            } else if (one.handler instanceof RequestedStart start && offer != null) {
                Optional.ofNullable(
                                pass.decision(request.vm) instanceof Decision.StayDown down
                                        ? down.why()
                                        : starts.get(request.vm))
                        .ifPresent(status -> start.conclude(pass, offer.demand().entry(), status));
            }
        }
        forgottenNs.values().removeIf(atNs -> pass.nowNs - atNs > TrackedIntent.EFFECT_NS);
        for (VmEntry entry : pass.catalog.wanted()) {
            if (pass.stops(entry, Decision.Cause.REQUEST)
                    && pass.facts.isDown(entry)
                    && !mayBeStarting(pass, entry.vm())
                    && forgottenNs.putIfAbsent(entry.vm(), pass.nowNs) == null) {
                pass.commands.add(new RecoveryCommand.ForgetRun(new RecoveryCalls.Run(entry.vm(), entry.run())));
            }
        }
    }

    private boolean mayBeStarting(Pass pass, VmId vm) {
        return book.latest(vm)
                .map(intent -> followed.get(intent.id()))
                .flatMap(one -> one.request.mayStart(pass, false))
                .isPresent();
    }

    private void admit(Pass pass, Followed draft) {
        TrackedIntent request = draft.request;
        Goal goal = request.asked.goal();
        // Of two commands at the same time, a stop wins. Its operator may have heard of its success already.
        Optional<VmIntent> rival = book.latest(request.vm)
                .filter(other -> other.goal().stops() && !goal.stops())
                .flatMap(other -> book.find(other.id(), pass.nowNs))
                .filter(other -> TimeUnit.MILLISECONDS.toNanos(other.ageMs()) < pass.nowNs - request.heardNs)
                .map(IntentBook.Aged::intent);
        request.inquiry.send(pass);
        if (rival.isPresent()) {
            request.withdraw(replacedBy(rival.get()), pass.nowNs);
        } else if (request.inquiry.isAnswered(pass)) {
            boolean isOffline = goal == Goal.MIGRATE
                    && (request.asked.from() != null
                            || !pass.catalog.latestCopies(request.vm).isEmpty());
            (isOffline ? follow(request, Goal.MOVE, List.of()) : draft).handler.admit(pass);
        }
    }

    private static String replacedBy(VmIntent later) {
        String verb = later.goal().stops() ? "stopped" : later.goal() == Goal.START ? "started" : "moved";
        return "an operator has " + verb + " it meanwhile (" + later.author().by() + ")";
    }

    /** The VM's open request, or one about this run that has ended a short time ago. */
    public Optional<TrackedIntent> recent(VmId vm, long run, long nowNs) {
        return latest(vm, nowNs)
                .filter(request -> request.outcome().isEmpty()
                        || (request.intent().target().run() == run
                                && book().find(request.intent().id(), nowNs)
                                        .filter(row -> row.ageMs() <= RECENT_MS)
                                        .isPresent()));
    }
}
