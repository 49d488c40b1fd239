package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Balance;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.terminal.Terminal;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code qf cell balance}. It asks for one move at a time, so a command that is killed leaves no queue behind. */
@Command(
        name = "balance",
        description = "Shows the migrations that restore the placement rules, make each host's loss fit and even out"
                + " the load. Then asks, and carries them out. Exit code 1 if a rule or a loss stays unresolved,"
                + " 3 if the cell is busy or a VM cannot move, 4 if one is still moving.")
final class BalanceCommand extends Subcommand.InCell {
    private static final Duration PLAN_LIMIT = Duration.ofMinutes(3);

    @Option(names = "--dry-run", description = "only show the migrations")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask; needed in a timer")
    private boolean yes;

    @Mixin
    private MoveWait wait = new MoveWait();

    @Override
    int run() throws InterruptedException {
        long waitNs = wait.limitNs();
        Received<Balance> received = qf.client()
                .look(inCell("/v1/balance"), PLAN_LIMIT)
                .expect("NOT BALANCED: ", 200)
                .as(Balance.class);
        Balance plan = received.value();
        received.print(qf, lines(plan));
        if (!dryRun && !plan.moves().isEmpty()) {
            String migrations = Phrases.count(
                    plan.moves().stream().mapToInt(move -> move.vms().size()).sum(), "migration");
            if (!yes && !Terminal.confirms(qf.err(), "Carry out " + migrations + "?")) {
                throw new CliFault(Exit.USAGE, "not confirmed, so nothing was moved; --yes skips the question");
            }
            Wait waiting = new Wait(qf, waitNs);
            for (Balance.Move move : plan.moves()) {
                carryOut(plan, move, waiting);
            }
            say((plan.unresolved().isEmpty() ? "BALANCED" : "PARTLY BALANCED") + ": " + migrations + " done");
        }
        return plan.unresolved().isEmpty() ? Exit.OK : Exit.DEGRADED;
    }

    private static List<String> lines(Balance plan) {
        List<String> lines = new ArrayList<>();
        if (plan.moves().isEmpty()) {
            lines.add("No migration would improve cell " + plan.cell() + ".");
        } else {
            Table moves = new Table().row("VM", "MEMORY", "FROM", "TO", "WHY");
            plan.moves()
                    .forEach(move -> move.vms()
                            .forEach(vm -> moves.row(
                                    vm.name(),
                                    vm.memoryMiB() + " MiB",
                                    vm.host(),
                                    String.valueOf(vm.destination()),
                                    vm.detail())));
            lines.addAll(moves.lines());
        }
        Table hosts = new Table().row("HOST", "COMMITTED", "CPU");
        plan.hosts()
                .forEach(host -> hosts.row(
                        host.host(), change(host.memory(), host.memoryAfter()), change(host.cpu(), host.cpuAfter())));
        lines.add("");
        lines.addAll(hosts.lines());
        plan.unresolved().forEach(line -> lines.add("UNRESOLVED: " + line));
        plan.notes().forEach(line -> lines.add("note: " + line));
        return lines;
    }

    private static String change(int now, int after) {
        return now + " %" + (now == after ? "" : " -> " + after + " %");
    }

    private void carryOut(Balance plan, Balance.Move move, Wait waiting) throws InterruptedException {
        PlannedVm first = move.vms().get(0);
        String to = String.valueOf(first.destination());

        String names = Phrases.some(move.vms().stream().map(PlannedVm::name).toList());
        JsonObject step = ApiJson.object(new Balance.Step(
                to, plan.hosts().stream().map(Balance.Load::host).toList()));
        // The hosts need some seconds to report the memory that the previous move has freed.
        CoordinatorClient.Answer answer = new Wait(qf, Long.MAX_VALUE)
                .until(Wait.PATIENCE, () -> {
                    var tried = qf.client()
                            .post("/v1/vms/" + first.vm() + "/balance" + Text.inCell(cell), step, Duration.ZERO);
                    return new Wait.Look<>(tried, tried.status() != 409, true, List.of());
                })
                .value();
        answer.expect("BALANCE STOPPED before " + names + ": ", 200);
        Wait.Look<IntentState> result = waiting.forIntent(answer, cell);
        if (result.exit() == Exit.PENDING) {
            throw new CliFault(
                    Exit.PENDING,
                    Text.printable("BALANCE STOPPED by --wait; the migration of " + names + " to " + to + " goes on"));
        }
        if (result.exit() != Exit.OK) {
            throw new CliFault(
                    Exit.REFUSED,
                    Text.printable("BALANCE STOPPED: VM " + first.name() + ": "
                            + result.value().detail()));
        }
        say("MIGRATED: " + names + " to " + to);
    }

    private void say(String line) {
        if (!qf.wantsJson()) {
            Text.print(qf, new JsonObject(), List.of(line));
        }
    }
}
