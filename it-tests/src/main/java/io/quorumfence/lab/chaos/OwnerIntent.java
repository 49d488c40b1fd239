package io.quorumfence.lab.chaos;

import io.quorumfence.lab.chaos.Operation.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What the owners' commands have asked for so far. Only another command may change it. */
final class OwnerIntent {
    /**
     * @param current the definition on the VM's host, or the one that a migration without --persistent left behind
     * @param edits its edit, and those of the definitions that the owner has since written on other hosts
     */
    private record Persistent(Domain current, Set<String> edits) {
        boolean isKeptBy(Domain stored) {
            return edits.contains(stored.edit()) && (stored.autostart() || !current.autostart());
        }
    }

    private final Map<String, Persistent> persistent = new TreeMap<>();
    private final Set<String> running = new TreeSet<>();
    private final Map<String, Domain> lastRuns = new HashMap<>();

    void record(Operation operation, Inventory before, Inventory after) {
        String uuid = operation.vm().uuid();
        boolean runs = after.running(uuid).isPresent();
        if (operation.mayStart() && runs) {
            running.add(uuid);
        } else if (operation.mayStop() && !runs) {
            running.remove(uuid);
        }
        Optional<Domain> current = current(uuid, before);
        if (operation.effect() == Effect.UNDEFINE) {
            if (current.filter(vm -> after.stored(uuid, vm.host()).isEmpty()).isPresent()) {
                persistent.remove(uuid);
            } else if (isKept(uuid, before) && !isKept(uuid, after)) {
                // The owner has removed the only definition with these settings, on a host that the VM has left.
                current.ifPresent(vm -> keep(vm, List.of()));
            }
        } else if (operation.mayStart() || operation.effect() == Effect.DEFINE) {
            List<Domain> written = after.stored(uuid).stream()
                    .filter(vm -> !before.stored().contains(vm))
                    .toList();
            after.running(uuid)
                    .flatMap(vm -> after.stored(uuid, vm.host()))
                    .or(() -> after.stored(uuid, operation.host())
                            .filter(any -> operation.isOfCell()
                                    && after.stored(uuid).size()
                                            < before.stored(uuid).size()))
                    .or(() -> current.flatMap(vm -> after.stored(uuid, vm.host())))
                    .or(() -> written.stream().findFirst())
                    .or(() -> after.stored(uuid).stream()
                            .findFirst()
                            .filter(vm -> operation.script().contains("--undefinesource")))
                    .ifPresent(vm -> keep(vm, written));
        }
        after.running().forEach(vm -> lastRuns.put(vm.uuid(), vm));
    }

    private boolean isKept(String uuid, Inventory now) {
        Persistent wanted = persistent.get(uuid);
        return wanted != null && now.stored(uuid).stream().anyMatch(wanted::isKeptBy);
    }

    private void keep(Domain current, List<Domain> written) {
        Set<String> edits = new HashSet<>(Set.of(current.edit()));
        written.forEach(vm -> edits.add(vm.edit()));
        Persistent earlier = persistent.get(current.uuid());
        if (earlier != null && earlier.current().edit().equals(current.edit())) {
            edits.addAll(earlier.edits());
        }
        persistent.put(current.uuid(), new Persistent(current, edits));
    }

    /** The definition of each persistent VM that its owner works with, wherever recovery has moved it. */
    List<Domain> current(Inventory now) {
        return persistent.keySet().stream()
                .flatMap(uuid -> current(uuid, now).stream())
                .toList();
    }

    private Optional<Domain> current(String uuid, Inventory now) {
        return Optional.ofNullable(persistent.get(uuid))
                .flatMap(wanted -> now.running(uuid)
                        .or(() -> Optional.ofNullable(lastRuns.get(uuid)))
                        .flatMap(vm -> now.stored(uuid, vm.host()))
                        .or(() -> now.stored(uuid, wanted.current().host()))
                        .or(() -> now.stored(uuid).stream()
                                .filter(wanted::isKeptBy)
                                .findFirst()));
    }

    /** Whether the definition has its owner's edit, as far as the VM is known to have one. */
    boolean isLatest(Domain stored) {
        Persistent wanted = persistent.get(stored.uuid());
        return wanted == null || wanted.edits().contains(stored.edit());
    }

    /** Whether a start of this definition would use an image that the VM has left behind. */
    boolean isOutdated(Domain definition) {
        Domain last = lastRuns.get(definition.uuid());
        return last != null && !last.images().containsAll(definition.images());
    }

    /** How the hosts differ from what the owners asked for. All hosts must be powered. */
    List<String> losses(Inventory now) {
        List<String> losses = new ArrayList<>();
        persistent.forEach((uuid, wanted) -> {
            Domain vm = wanted.current();
            if (now.stored(uuid).isEmpty()) {
                losses.add("no host has a definition of " + vm.label() + " any more");
            } else if (!isKept(uuid, now)) {
                losses.add(vm.label() + " had " + settings(vm) + ", but now "
                        + now.stored(uuid).stream()
                                .map(left -> left.host() + " has " + settings(left))
                                .collect(Collectors.joining(", ")));
            }
        });
        running.stream()
                .filter(uuid -> now.running(uuid).isEmpty())
                .forEach(uuid -> losses.add(uuid + " does not run, although its owner has not stopped it"));
        return losses;
    }

    private static String settings(Domain vm) {
        return "description '" + vm.edit() + "' and autostart " + (vm.autostart() ? "on" : "off");
    }

    /** Stops expecting what is missing now, so that each loss is reported once. */
    void accept(Inventory now) {
        persistent.keySet().removeIf(uuid -> !isKept(uuid, now));
        running.removeIf(uuid -> now.running(uuid).isEmpty());
    }

    /** The VM is down, and the owner has told recovery to forget it. */
    void giveUp(String uuid) {
        running.remove(uuid);
    }
}
