package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.message.RecoveryRefusal;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf host drain|resume|return HOST}. */
final class DrainCommands {
    private static final String RETURN_CODES = " Exit code 3 if VMs cannot return, 4 if they are still moving.";

    private DrainCommands() {}

    /** The options of both commands. */
    abstract static class Change extends Subcommand.OnHost {
        @Mixin
        private ByOption by = new ByOption();

        @Option(names = "--why", paramLabel = "TEXT", description = "shown by qf recovery")
        private String why = "";

        Received<Receipts.DrainState> send(String action, @Nullable Boolean returnVms) {
            return qf.change(
                    path(action), new Requests.DrainChange(by.name, why, returnVms), Receipts.DrainState.class, "");
        }
    }

    @Command(
            name = "drain",
            description =
                    "Live-migrates a host's VMs away and keeps the host out of placement. Waits until it is empty;"
                            + " exit code 3 if VMs cannot move, 4 if they are still moving.")
    static final class Drain extends Change {
        /** A drain that is repeated clears old failures, and the agents' reports take a moment to show that. */
        private static final Duration STUCK = Duration.ofSeconds(3);

        @Mixin
        private MoveWait wait = new MoveWait();

        @Override
        int run() throws InterruptedException {
            Wait waiting = new Wait(qf, wait.limitNs());
            Received<Receipts.DrainState> answer = send("/drain", null);
            String host = answer.value().host();
            Wait.Look<Recovery.CellRecovery> end = waiting.until(
                    STUCK, () -> look(MoveWait.look(qf, answer.value().cell()), host));
            Recovery.CellRecovery cell = end.value();
            List<PlannedVm> left = left(cell, host);
            boolean empty = left.isEmpty() && cell.current();
            List<String> lines = new ArrayList<>(RecoveryScreens.table(left));
            lines.addAll(RecoveryScreens.afterAbort(left));
            lines.addAll(MigrationLines.ofHost(cell, host));
            lines.addAll(shutOffLines(shutOff(cell, host), host));
            lines.add(
                    (empty ? "DRAINED" : "NOT EMPTY") + ": host " + host + " takes no VM until qf host resume " + host);
            shutOff(cell, host).ifPresent(names -> answer.json().put("shutOff", names));
            answer.json().put("vms", left.stream().map(ApiJson::object).toList());
            answer.print(qf, lines);
            return empty ? Exit.OK : end.exit();
        }

        private static Wait.Look<Recovery.CellRecovery> look(Recovery.CellRecovery cell, String host) {
            List<PlannedVm> left = left(cell, host);
            List<String> progress = new ArrayList<>(MigrationLines.ofHost(cell, host));
            left.stream()
                    .filter(PlannedVm::shutsDownInDrain)
                    .forEach(vm -> progress.add(vm.name() + ": " + vm.detail()));
            return new Wait.Look<>(
                    cell,
                    cell.current() && left.isEmpty() && shutOff(cell, host).isPresent(),
                    cell.current() && left.stream().allMatch(Drain::stays),
                    progress);
        }

        private static List<PlannedVm> left(Recovery.CellRecovery cell, String host) {
            return cell.vms().stream().filter(vm -> occupies(vm, host)).toList();
        }

        /** Empty until the host's agent knows of the drain. */
        private static Optional<List<String>> shutOff(Recovery.CellRecovery cell, String host) {
            return cell.drained().stream()
                    .filter(drain -> host.equals(drain.host()))
                    .findFirst()
                    .map(Recovery.DrainedHost::shutOff);
        }

        private static List<String> shutOffLines(Optional<List<String>> shutOff, String host) {
            if (shutOff.isEmpty()) {
                return List.of("the agent of " + host + " has not listed its shut-off VMs; any there stay behind");
            }
            String names = String.join(", ", shutOff.get());
            return names.isEmpty() ? List.of() : List.of("shut-off VMs that stay on " + host + ": " + names);
        }

        /** A VM that still shows as running on a drained host has no entry from which it could be moved. */
        private static boolean stays(PlannedVm vm) {
            return vm.isStuck() || vm.state().equals("running");
        }

        private static boolean occupies(PlannedVm vm, String host) {
            boolean down = Set.of("held", "left-alone").contains(vm.state()) || RecoveryRefusal.NO_HOST.is(vm.code());
            // A VM that the drain has shut down has left only when it runs again.
            down &= !(vm.isStuck() && hasMaintenance(vm, "restart"));
            return host.equals(vm.destination()) || (host.equals(vm.host()) && !down);
        }
    }

    @Command(
            name = "resume",
            description = "Puts a drained host back into placement, and waits for the VMs that return." + RETURN_CODES)
    static final class Resume extends Change {
        @Mixin
        private MoveWait wait = new MoveWait();

        @Option(
                names = "--return",
                negatable = true,
                description = "whether the drained VMs return; default by recovery.returnVms")
        private @Nullable Boolean returnVms;

        @Override
        int run() throws InterruptedException {
            Wait waiting = new Wait(qf, wait.limitNs());
            Received<Receipts.DrainState> answer = send("/resume", returnVms);
            List<String> lines =
                    new ArrayList<>(List.of("RESUMED: host " + answer.value().host() + " takes VMs again"));
            int started = awaitStarts(qf, answer.value(), lines, waiting);
            return Math.max(started, awaitReturns(qf, answer, lines, waiting));
        }

        /** Waits for the VMs that the drain has kept off, and adds those that do not run to the lines. */
        private static int awaitStarts(Qf qf, Receipts.DrainState resumed, List<String> lines, Wait waiting)
                throws InterruptedException {
            Wait.Look<List<PlannedVm>> end = waiting.until(Wait.PATIENCE, () -> {
                List<PlannedVm> off = MoveWait.look(qf, resumed.cell()).vms().stream()
                        .filter(vm -> vm.host().equals(resumed.host()) && hasMaintenance(vm, "stop"))
                        .filter(vm -> !vm.state().equals("running") && !RecoveryRefusal.RESTART_OFF.is(vm.code()))
                        .toList();
                boolean isStuck = off.stream()
                        .noneMatch(vm -> Set.of("waiting", "starting").contains(vm.state()));
                return new Wait.Look<>(off, off.isEmpty(), isStuck, List.of());
            });
            lines.addAll(RecoveryScreens.table(end.value()));
            return end.exit();
        }
    }

    private static boolean hasMaintenance(PlannedVm vm, String word) {
        return vm.policy() != null && word.equals(vm.policy().maintenance());
    }

    @Command(
            name = "return",
            description =
                    "Live-migrates back the VMs that a failure or a drain has moved away from a host." + RETURN_CODES)
    static final class Return extends Subcommand.OnHost {
        @Mixin
        private MoveWait wait = new MoveWait();

        @Override
        int run() throws InterruptedException {
            Wait waiting = new Wait(qf, wait.limitNs());
            return awaitReturns(
                    qf,
                    qf.client()
                            .post(path("/return"), new JsonObject(), Duration.ZERO)
                            .expect("", 200)
                            .as(Receipts.DrainState.class),
                    List.of(),
                    waiting);
        }
    }

    private static int awaitReturns(Qf qf, Received<Receipts.DrainState> answer, List<String> heading, Wait waiting)
            throws InterruptedException {
        String host = answer.value().host();
        String cell = answer.value().cell();
        Predicate<Recovery.AwayVm> isDue =
                vm -> vm.home().equals(host) && !vm.state().equals("stays");
        List<String> due = MoveWait.look(qf, cell).away().stream()
                .filter(isDue)
                .map(Recovery.AwayVm::vm)
                .toList();
        Wait.Look<Recovery.CellRecovery> result = waiting.until(Wait.PATIENCE, () -> {
            Recovery.CellRecovery now = MoveWait.look(qf, cell);
            List<Recovery.AwayVm> open = now.away().stream().filter(isDue).toList();
            return new Wait.Look<>(
                    now,
                    now.current() && open.isEmpty(),
                    now.current() && open.stream().noneMatch(vm -> vm.state().equals("returning")),
                    MigrationLines.among(
                            now, moving -> open.stream().anyMatch(vm -> vm.vm().equals(moving.vm()))));
        });
        List<String> back = result.value().vms().stream()
                .filter(vm -> vm.host().equals(host) && due.contains(vm.vm()))
                .map(PlannedVm::name)
                .toList();
        List<Recovery.AwayVm> away = result.value().away().stream()
                .filter(vm -> vm.home().equals(host))
                .toList();
        List<String> lines = new ArrayList<>(heading);
        if (!back.isEmpty()) {
            lines.add("RETURNED to " + host + ": " + String.join(", ", back));
        }
        lines.addAll(RecoveryScreens.away(away));
        lines.addAll(result.progress());
        answer.json()
                .put("returned", back)
                .put("away", away.stream().map(ApiJson::object).toList());
        answer.print(qf, lines.isEmpty() ? List.of("no VM is away from " + host) : lines);
        return result.exit();
    }
}
