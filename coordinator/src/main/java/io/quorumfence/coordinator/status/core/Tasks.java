package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.Task;
import io.quorumfence.coordinator.protocol.Task.State;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Lists what operators have asked for, from the intents and the catalog, which every coordinator has. Pure. */
public final class Tasks {
    /** As long as the agents keep an intent. */
    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(1);

    private static final String BLIND = "This coordinator does not hear from the agents how far it is.";

    private final Planner planner;
    private final CellPicture picture;
    private final List<ReturnStatus> returns;

    private Tasks(Planner planner, CellPicture picture) {
        this.planner = planner;
        this.picture = picture;
        // A requested migration is carried out as a return, and its intent is the task.
        returns = planner.returns().stream()
                .filter(vm -> vm.state() != ReturnStatus.State.STAYS)
                .filter(vm -> !planner.catalog().origin(vm.entry()).hasAssignedHome())
                .toList();
    }

    /** @param endedMax how many of the tasks that have ended to include */
    public static List<Task> of(Planner planner, CellPicture picture, int endedMax, long wallMs) {
        List<Task> all = new Tasks(planner, picture)
                .all()
                .sorted(Comparator.comparing(Task::atMs, Comparator.nullsFirst(Comparator.reverseOrder())))
                .toList();
        return Stream.concat(
                        all.stream().filter(task -> !task.state().hasEnded()),
                        all.stream()
                                .filter(task -> task.state().hasEnded())
                                .filter(task -> wallMs - Objects.requireNonNullElse(task.atMs(), wallMs) < KEPT_MS)
                                .limit(endedMax))
                .toList();
    }

    private Stream<Task> all() {
        long nowNs = picture.view().nowNs();
        Stream<Task> ofIntents = planner.intents().book().since(0, nowNs).stream()
                .map(IntentBook.Aged::intent)
                .flatMap(intent -> planner.intents().find(intent.id(), nowNs).stream())
                .map(this::of);
        Stream<Task> ofHosts = picture.hosts().entrySet().stream()
                .flatMap(host ->
                        planner.catalog().drain(host.getKey()).map(order -> of(order, host.getValue())).stream());
        return Stream.of(ofIntents, ofHosts, returns.stream().map(this::of)).flatMap(tasks -> tasks);
    }

    private Task of(TrackedIntent request) {
        VmIntent intent = request.intent();
        Optional<VmIntent.Result> end = request.outcome();
        Optional<VmEntry> entry = planner.catalog().described(intent.vm());
        Stream<HostId> hosts = Stream.of(
                        intent.wish().from(),
                        end.map(VmIntent.Result::host).orElse(intent.wish().host()),
                        end.isEmpty() ? entry.map(known -> known.at().host()).orElse(null) : null)
                .flatMap(Stream::ofNullable);
        String vm = intent.vm().toString();
        return new Task(
                intent.id(),
                title(intent),
                new VmRef(vm, entry.map(known -> known.profile().name()).orElse(vm)),
                hosts.distinct().map(HostId::value).toList(),
                name(intent.author().by()),
                intent.author().why(),
                intent.author().atMs(),
                end.map(result -> result.stage() == VmIntent.Stage.DONE ? State.DONE : State.FAILED)
                        .orElse(State.OPEN),
                picture.names()
                        .in(end.map(result -> outcome(intent.goal(), result))
                                .orElseGet(() -> underWay(request.progress()))));
    }

    private static String title(VmIntent intent) {
        HostId host = intent.wish().host();
        return switch (intent.goal()) {
            case START -> host == null ? "Start" : "Start on " + host;
            case SHUT_DOWN -> "Shut down";
            case STOP -> "Force stop";
            case MIGRATE -> "Migrate to " + host;
            case BALANCE -> "Migrate to " + host + " for balance";
            case MOVE -> host == null ? "Move the definition" : "Move the definition to " + host;
        };
    }

    private static String outcome(VmIntent.Goal goal, VmIntent.Result result) {
        String done = switch (goal) {
            case START -> "It has started on " + result.host();
            case SHUT_DOWN, STOP -> "It has stopped";
            case MIGRATE, BALANCE -> "It has migrated to " + result.host();
            case MOVE -> "Its definition has moved to " + result.host();
        };
        return sentence(result.stage() == VmIntent.Stage.DONE ? done : "Not carried out", result.detail());
    }

    private String underWay(String progress) {
        return planner.isCurrent() ? sentence("Under way", progress) : BLIND;
    }

    private Task of(ReturnStatus vm) {
        VmEntry entry = vm.entry();
        boolean isBlocked = vm.state() == ReturnStatus.State.BLOCKED;
        return new Task(
                "return-" + entry.vm() + "-" + vm.home(),
                "Return to " + vm.home(),
                new VmRef(entry.vm().toString(), entry.profile().name()),
                List.of(entry.at().host().value(), vm.home().value()),
                "",
                "",
                null,
                isBlocked ? State.BLOCKED : State.OPEN,
                isBlocked ? sentence("It stays on " + entry.at().host(), vm.detail()) : underWay(vm.detail()));
    }

    private record Progress(State state, String text) {}

    /** A drain's revision is the wall time of its order. */
    private Task of(Catalog.Drain order, HostCondition host) {
        Progress progress = order.drained() ? drain(host) : resume(order.host());
        return new Task(
                (order.drained() ? "drain-" : "resume-") + host.host(),
                order.drained() ? "Drain" : "Resume",
                null,
                List.of(host.host()),
                name(order.by()),
                order.why(),
                order.revision(),
                progress.state,
                progress.text);
    }

    private static Progress drain(HostCondition host) {
        String left = HostDrains.left(host);
        return switch (host.drain()) {
            case HostCondition.DRAINED -> new Progress(State.DONE, host.host() + " is drained: it runs no VM.");
            case HostCondition.BLOCKED -> new Progress(State.BLOCKED, "The drain is blocked. " + left);
            default -> new Progress(State.OPEN, left);
        };
    }

    /** A VM that cannot return keeps its own task, and does not hold this one up. */
    private Progress resume(HostId host) {
        long coming = returns.stream()
                .filter(vm -> vm.home().equals(host) && vm.state() == ReturnStatus.State.RETURNING)
                .count();
        String resumed = host + " takes VMs again.";
        return coming == 0
                ? new Progress(State.DONE, resumed)
                : new Progress(State.OPEN, resumed + " " + Phrases.vms(coming, "is", "are") + " returning.");
    }

    private static String name(String by) {
        return by.equals("unknown") ? "" : by;
    }

    private static String sentence(String lead, String detail) {
        return Phrases.ended(detail.isEmpty() ? lead : lead + ": " + detail);
    }
}
