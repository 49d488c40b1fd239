package io.quorumfence.lab.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.chaos.Inventory.Conflict;
import io.quorumfence.lab.chaos.Operation.Effect;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the commands of one round on the hosts, and checks what each has done. */
final class Owners {
    private static final String HOOK_REFUSAL = "does not start here: ";
    private static final Duration COMMAND = Duration.ofSeconds(90);
    private static final Duration RESTART = Duration.ofSeconds(30);
    private static final Duration CRITICAL = Duration.ofSeconds(10);
    /** The hosts are read one after the other, and an agent may be replacing a definition just then. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private final LiveCell cell;
    private final RoundNames names;
    private final RoundLog log;
    private final InventoryReader reader;
    private final OwnerIntent intent = new OwnerIntent();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final CellCommands cellCommands;
    private int number;
    private String focus = "";

    Owners(LiveCell cell, RoundNames names, RoundLog log) {
        this.cell = cell;
        this.names = names;
        this.log = log;
        this.reader = new InventoryReader(cell.lab(), names);
        this.cellCommands = new CellCommands(log, intent, reader);
    }

    Inventory inventory() {
        return reader.read();
    }

    /** How many commands ended in each way. */
    Map<String, Integer> outcomes() {
        return Collections.unmodifiableMap(outcomes);
    }

    void runAny() {
        Inventory now = inventory();
        run(draw(now).any(focus, intent.current(now)), List.of());
        checkLosses();
    }

    /** Provisioning re-creates a VM whose host has just died. */
    void recreate(Qemu down) {
        run(draw(inventory()).rivalOf(down.domain()), List.of(down));
    }

    private OperationDraw draw(Inventory now) {
        Map<String, String> addresses = cell.lab().boxes().stream()
                .filter(Box::isOn)
                .collect(Collectors.toMap(
                        Box::name, box -> cell.lab().managementServer().addressOf(box.name())));
        return new OperationDraw(names, ++number, addresses, now);
    }

    private void run(Operation operation, List<Qemu> down) {
        Inventory before = inventory();
        Command.Output said = operation.isOfCell() ? qf(operation) : shell(operation.host(), operation.script());
        boolean isRefused = !operation.isOfCell() && said.err().contains(HOOK_REFUSAL);
        outcomes.merge(
                isRefused ? "refused by the hook" : said.code() == 0 ? "succeeded" : "failed otherwise",
                1,
                Integer::sum);
        if (isRefused && !isHarmful(operation, before, down, said.err())) {
            log.fault(
                    "needless-refusal",
                    operation.kind() + " of " + operation.vm().name() + ": " + complaint(said));
        }
        if (said.code() != 0) {
            before.running(operation.vm().uuid()).ifPresent(this::awaitRestartIfCrashed);
        }
        Inventory after = inventory();
        cellCommands.check(operation, said, before, after);
        intent.record(operation, before, after);
        focus = operation.vm().uuid();
        conflict(false).ifPresent(conflict -> resolve(conflict, operation));
    }

    /** qemu 7.2 aborts on some commands, such as a second migration of a paused VM. Recovery must restart it. */
    private void awaitRestartIfCrashed(Domain vm) {
        if (inventory().running(vm.uuid()).isEmpty()) {
            log.note(vm.host(), "  # qemu has crashed");
            boolean isBack = await(
                    () -> inventory().qemus().stream()
                            .anyMatch(qemu -> qemu.domain().uuid().equals(vm.uuid())
                                    && !qemu.writes().isEmpty()),
                    RESTART);
            if (!isBack) {
                // Its image is gone, say. Later commands take it for stopped, and a repair would restart it.
                log.note("", "qf vm stop " + vm.uuid());
                cell.lab()
                        .managementServer()
                        .qf("vm", "stop", vm.uuid())
                        .within(COMMAND)
                        .run();
            }
        }
    }

    private boolean isHarmful(Operation operation, Inventory before, List<Qemu> down, String refusal) {
        if (!operation.mayStart()) {
            return false;
        }
        Domain vm = operation.vm();
        Qemu started = reader.ifStarted(vm, operation.host());
        return (refusal.contains("definition-superseded") && intent.isOutdated(vm))
                || (refusal.contains("an operator has moved the VM")
                        && cellCommands.hasJustLeft(vm.uuid(), operation.host()))
                || Stream.concat(before.qemus().stream(), down.stream())
                        // A revert replaces the VM's own process.
                        .filter(other -> !(other.domain().uuid().equals(vm.uuid())
                                && other.domain().host().equals(operation.host())))
                        .anyMatch(other -> started.conflict(other).isPresent());
    }

    /** A conflict counts if two readings show it, because a migration may switch hosts within one. */
    Optional<Conflict> conflict(boolean isDraining) {
        return inventory().conflict(isDraining).flatMap(first -> inventory().conflict(isDraining));
    }

    private void resolve(Conflict conflict, Operation cause) {
        if (cause.effect() != Effect.OPEN_IMAGE) {
            log.fault("two-writers", "after " + cause.kind() + ", " + conflict.why());
        } else if (await(() -> isReported(conflict), CRITICAL)) {
            log.note("", "# qf status is CRITICAL: " + conflict.why());
        } else {
            log.fault("not-critical", "qf status does not say within 10 s that " + conflict.why());
        }
        Operation destroy = new Operation(
                "destroy",
                Effect.STOP,
                cause.host(),
                cause.vm(),
                "virsh destroy " + cause.vm().uuid());
        Inventory before = inventory();
        shell(destroy.host(), destroy.script());
        intent.record(destroy, before, inventory());
        conflict(false).ifPresent(left -> {
            throw new LabException(left.why());
        });
    }

    private boolean isReported(Conflict conflict) {
        JsonNode status = cell.gate().coordinator(1).status().path("cells").path(0);
        String text = status.path("summary").toString() + status.path("alerts");
        return status.path("verdict").asText().equalsIgnoreCase("critical")
                && text.contains(conflict.one().name())
                && text.contains(conflict.other().name());
    }

    void checkLosses() {
        if (!await(() -> intent.losses(inventory()).isEmpty(), SETTLE)) {
            Inventory now = inventory();
            intent.losses(now).forEach(loss -> log.fault("vm-lost", loss));
            intent.accept(now);
        }
    }

    void giveUp(Domain vm) {
        log.note("", "qf vm forget " + vm.uuid());
        cell.gate().coordinator(1).forget(vm.uuid());
        intent.giveUp(vm.uuid());
    }

    private Command.Output qf(Operation operation) {
        log.note("", operation.script());
        Object[] words = operation.script().substring("qf ".length()).split(" ", -1);
        Command.Output said =
                cell.lab().managementServer().qf(words).within(COMMAND).run();
        log.note("", "  # " + (said.out() + said.err()).strip());
        outcomes.merge(operation.kind() + " ended with " + said.code(), 1, Integer::sum);
        return said;
    }

    Command.Output shell(String host, String script) {
        log.note(host, script);
        Command.Output said =
                cell.lab().shell(host, script, false).within(COMMAND).run();
        if (said.code() != 0) {
            log.note(host, "  # " + complaint(said));
        }
        return said;
    }

    private static String complaint(Command.Output said) {
        return said.err()
                .lines()
                .filter(line -> line.contains(HOOK_REFUSAL))
                .findFirst()
                .map(line -> "the hook refuses: " + line.substring(line.indexOf(HOOK_REFUSAL) + HOOK_REFUSAL.length()))
                .or(() -> said.err()
                        .lines()
                        .filter(line -> line.toLowerCase(Locale.ROOT).contains("error"))
                        .reduce((first, last) -> last))
                .orElseGet(said::complaint);
    }

    /** Polls four times a second, because each look reads all hosts. */
    static boolean await(BooleanSupplier condition, Duration limit) {
        return LiveCell.reached(
                () -> condition.getAsBoolean() || LiveCell.reached(() -> false, Duration.ofMillis(250)), limit);
    }
}
