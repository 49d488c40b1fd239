package io.quorumfence.lab.chaos;

import io.quorumfence.lab.ground.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks that {@code qf vm start}, {@code migrate}, {@code shutdown} and {@code stop} have done what they say. */
final class CellCommands {
    static final String LIVE_MIGRATION = "qf-migrate-live";

    private static final int REFUSED = 3;

    /** The time in which a VM's old host must remove its definition. */
    private static final Duration REMOVAL = Duration.ofSeconds(5);

    private record Move(String destination, long endedNs) {}

    private final Map<String, Move> moves = new HashMap<>();
    private final RoundLog log;
    private final OwnerIntent intent;
    private final InventoryReader reader;

    /** The VMs that such a command has left off, and that no later command has started. */
    private final Set<String> off = new TreeSet<>();

    CellCommands(RoundLog log, OwnerIntent intent, InventoryReader reader) {
        this.log = log;
        this.intent = intent;
        this.reader = reader;
    }

    /** Call it after every command of a round, before the intent records that command. */
    void check(Operation operation, Command.Output said, Inventory before, Inventory after) {
        String uuid = operation.vm().uuid();
        if (operation.mayStart()) {
            off.remove(uuid);
        }
        if (operation.kind().equals(LIVE_MIGRATION)) {
            boolean hasArrived = after.running(uuid)
                    .filter(vm -> vm.host().equals(operation.host()))
                    .isPresent();
            if (hasArrived != (said.code() == 0)) {
                log.fault(
                        "wrong-answer",
                        operation.script() + " ended with " + said.code() + ", and the VM has "
                                + (hasArrived ? "" : "not ") + "arrived");
            }
        } else if (operation.isOfCell()) {
            (said.code() == 0 ? falseSuccess(operation, after) : needlessFailure(operation, said, before, after))
                    .ifPresent(why -> log.fault("wrong-answer", operation.script() + ": " + why));
            if (after.running(uuid).isEmpty()) {
                off.add(uuid);
            }
            if (said.code() == 0 && !operation.mayStop()) {
                String destination = after.running(uuid).map(Domain::host).orElse(operation.host());
                moves.put(uuid, new Move(destination, System.nanoTime()));
            }
        }
        off.removeIf(vm -> after.stored(vm).stream().anyMatch(Domain::autostart));
        after.running().stream()
                .filter(vm -> off.remove(vm.uuid()))
                .forEach(vm -> log.fault("surprise-start", vm.label() + " runs, and nobody has started it"));
    }

    /** Whether such a command has just put the VM on another host than this one. */
    boolean hasJustLeft(String uuid, String host) {
        Move move = moves.get(uuid);
        return move != null && !move.destination.equals(host) && System.nanoTime() - move.endedNs < REMOVAL.toNanos();
    }

    private Optional<String> falseSuccess(Operation operation, Inventory after) {
        String uuid = operation.vm().uuid();
        Optional<Domain> running = after.running(uuid);
        if (running.isPresent() != operation.mayStart()) {
            return Optional.of("it succeeded, but the VM " + (running.isPresent() ? "runs" : "does not run"));
        }
        if (operation.mayStop()) {
            return Optional.empty();
        }
        String host = running.map(Domain::host).orElse(operation.host());
        Domain stored = after.stored(uuid, host).orElse(null);
        if (stored == null || !(operation.host().isEmpty() || operation.host().equals(host))) {
            return Optional.of("it succeeded, but the VM is not defined where it should be");
        }
        return Optional.of(stored.label() + " lacks its owner's edit")
                .filter(any -> !operation.script().contains("--from") && !intent.isLatest(stored));
    }

    private Optional<String> needlessFailure(
            Operation operation, Command.Output said, Inventory before, Inventory after) {
        Domain vm = operation.vm();
        String text = (said.out() + said.err()).strip();
        if (after.running(vm.uuid()).isPresent() != before.running(vm.uuid()).isPresent()) {
            return Optional.of("it failed, but has started or stopped the VM: " + text);
        }
        // No guest answers the power button.
        boolean isRight = operation.kind().equals("qf-shutdown")
                || (said.code() == REFUSED && !operation.mayStop() && hasReason(operation, text, before));
        return Optional.of(text).filter(any -> !isRight);
    }

    /** The lab does not see saved memory, deleted images and unused overlays, so it takes the word for those. */
    private boolean hasReason(Operation operation, String refusal, Inventory before) {
        Domain vm = operation.vm();
        List<Domain> copies = before.stored(vm.uuid());
        if (refusal.contains("definitions-differ")) {
            return copies.size() > 1;
        }
        if (refusal.contains("definition of it from")) {
            return !intent.current(before).contains(vm) || copies.size() > 1;
        }
        if (refusal.contains(" published ")) {
            return intent.current(before).stream().noneMatch(kept -> kept.uuid().equals(vm.uuid()));
        }
        if (refusal.contains(" named ")) {
            return before.listed().stream()
                    .anyMatch(other -> refusal.contains(" named " + other.name())
                            && !other.uuid().equals(vm.uuid())
                            && copies.stream().anyMatch(copy -> copy.name().equals(other.name())));
        }
        return Stream.of("memory was saved", " not see path", "newer overlay").anyMatch(refusal::contains)
                || (refusal.contains("lock") && copies.stream().anyMatch(reader::opensADiskTwice))
                || (operation.mayStart()
                        && copies.stream()
                                .map(copy -> reader.ifStarted(copy, copy.host()))
                                .anyMatch(started -> before.qemus().stream()
                                        .anyMatch(
                                                other -> started.conflict(other).isPresent())));
    }
}
