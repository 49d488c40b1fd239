package io.quorumfence.lab.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorumfence.lab.api.CoordinatorApi;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drains a host or cuts its power, and checks that its VMs move as {@code qf plan} said just before. */
final class HostOutages {
    /** Recovery does not promise to know of a change in a host's last moments; see docs/reference/limits.md. */
    private static final Duration PUBLISH = Duration.ofSeconds(3);

    private static final Duration DRAIN = Duration.ofSeconds(40);
    private static final Duration RESTART = Duration.ofSeconds(60);
    private static final Duration RETURN = Duration.ofSeconds(15);

    private final LiveCell cell;
    private final Owners owners;
    private final RoundLog log;
    private final Dice dice;
    private final CoordinatorApi coordinator;
    private int promises;
    private boolean isDraining;

    HostOutages(LiveCell cell, Owners owners, RoundLog log, Dice dice) {
        this.cell = cell;
        this.owners = owners;
        this.log = log;
        this.dice = dice;
        this.coordinator = cell.gate().coordinator(1);
    }

    /** How many planned moves were checked. */
    int promises() {
        return promises;
    }

    void drain() {
        String host = busyHost();
        // libvirt migrates no VM during a backup, and a drain waits for its end.
        qemusOn(host)
                .forEach(qemu ->
                        owners.shell(host, "virsh domjobabort " + qemu.domain().name() + " || true"));
        // qemu 7.2 would abort if a VM that arrived paused were migrated again, so the drain must leave it running.
        List<Qemu> promised =
                promised(host).stream().filter(qemu -> !qemu.hasArrivedPaused()).toList();
        Map<Domain, Long> crashes = qemusOn(host).stream()
                .map(Qemu::domain)
                .collect(Collectors.toMap(vm -> vm, vm -> InventoryReader.crashes(cell.lab(), vm)));
        isDraining = true;
        log.note("", "qf host drain " + host);
        Owners.await(() -> coordinator.drain(host, true).status() == 200, DRAIN);
        try {
            checkMoved(promised, "the drain", DRAIN);
        } finally {
            log.note("", "qf host resume " + host);
            Owners.await(() -> coordinator.drain(host, false).status() == 200, DRAIN);
        }
        watch(() -> !coordinator.recovery().findValuesAsText("state").contains("migrating"), DRAIN);
        settle();
        isDraining = false;
        // Recovery restarts a crashed VM so soon that it looks drained.
        crashes.forEach((vm, before) -> {
            if (InventoryReader.crashes(cell.lab(), vm) > before) {
                log.fault("vm-lost", "the drain has crashed " + vm.label());
            }
        });
    }

    void powerLoss() {
        String host = busyHost();
        List<Qemu> promised = promised(host);
        List<Qemu> lost = qemusOn(host);
        log.note(host, "# loses power");
        cell.lab().box(host).powerOff();
        try {
            if (!promised.isEmpty() && dice.oneIn(2)) {
                owners.recreate(dice.pick(promised));
            }
            checkMoved(promised, "the power loss", RESTART);
        } finally {
            log.note(host, "# boots");
            cell.lab().box(host).powerOn();
            cell.awaitJoined();
            LiveCell.await(cell.lab().box(host)::libvirtAnswers, RESTART, "libvirt does not answer on " + host);
        }
        watch(() -> lost.stream().allMatch(qemu -> runs(qemu) || isHeld(qemu)), RETURN);
        lost.stream().filter(qemu -> !runs(qemu)).forEach(qemu -> owners.giveUp(qemu.domain()));
        settle();
    }

    /** Gives the agents time to act on the last changes, and checks what they have left. */
    void settle() {
        watch(() -> false, PUBLISH);
        owners.checkLosses();
    }

    private String busyHost() {
        List<String> hosts =
                owners.inventory().running().stream().map(Domain::host).toList();
        return dice.pick(hosts.isEmpty() ? cell.plan().hosts() : hosts);
    }

    private List<Qemu> qemusOn(String host) {
        return owners.inventory().qemus().stream()
                .filter(qemu -> qemu.domain().host().equals(host))
                .toList();
    }

    private List<Qemu> promised(String host) {
        settle();
        JsonNode plan = coordinator.plan(host);
        List<Qemu> promised = new ArrayList<>();
        for (Qemu qemu : qemusOn(host)) {
            JsonNode planned = row(plan, qemu);
            log.note("", "# qf plan --lose " + host + ": " + qemu.domain().name() + " " + words(planned));
            if (planned.has("destination")) {
                promised.add(qemu);
            } else if (planned.isMissingNode()) {
                log.fault("plan-broken", "the plan leaves out " + qemu.domain().label());
            }
        }
        return promised;
    }

    private void checkMoved(List<Qemu> promised, String cause, Duration limit) {
        promises += promised.size();
        watch(() -> promised.stream().allMatch(qemu -> hasMoved(qemu) || isHeld(qemu)), limit);
        for (Qemu qemu : promised) {
            Domain was = qemu.domain();
            Optional<Domain> moved = successor(qemu);
            if (moved.isEmpty()) {
                log.fault("plan-broken", "after " + cause + ", " + was.label() + " is " + words(shown(qemu)));
            } else if (!moved.get().disks().equals(was.disks())) {
                log.fault(
                        "plan-broken",
                        "after " + cause + ", " + was.label() + " has "
                                + moved.get().images() + " instead of " + was.images());
            } else {
                log.note(moved.get().host(), "# runs " + was.name());
            }
        }
    }

    private void watch(BooleanSupplier until, Duration limit) {
        Owners.await(
                () -> {
                    owners.conflict(isDraining).ifPresent(conflict -> {
                        throw new LabException(conflict.why());
                    });
                    return until.getAsBoolean();
                },
                limit);
    }

    private Optional<Domain> successor(Qemu qemu) {
        return owners.inventory()
                .running(qemu.domain().uuid())
                .filter(vm -> !vm.host().equals(qemu.domain().host()));
    }

    private boolean hasMoved(Qemu qemu) {
        return successor(qemu).isPresent() && runs(qemu);
    }

    private boolean runs(Qemu qemu) {
        JsonNode shown = shown(qemu);
        return shown.path("state").asText().equals("running")
                && owners.inventory()
                        .running(qemu.domain().uuid())
                        .filter(vm -> vm.host().equals(shown.path("host").asText()))
                        .isPresent();
    }

    private boolean isHeld(Qemu qemu) {
        return shown(qemu).path("state").asText().equals("held");
    }

    private JsonNode shown(Qemu qemu) {
        return row(coordinator.recovery().path("cells").path(0), qemu);
    }

    private static JsonNode row(JsonNode list, Qemu qemu) {
        for (JsonNode row : list.path("vms")) {
            if (row.path("vm").asText().equals(qemu.domain().uuid())) {
                return row;
            }
        }
        return MissingNode.getInstance();
    }

    private static String words(JsonNode row) {
        return row.isMissingNode()
                ? "not listed"
                : Stream.of("state", "destination", "code", "detail")
                        .map(field -> row.path(field).asText())
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(", "));
    }
}
