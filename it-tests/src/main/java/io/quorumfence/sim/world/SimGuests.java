package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The guests inside the VMs of a cell with recovery. It checks each reset, and the order of restarts. */
public final class SimGuests {
    /** From a boot to the guest agent's first answer. */
    public static final long BOOT_NS = 6_000 * SimCell.MILLI;

    /** A coordinator may take this long to learn that a VM has ended with its host. */
    private static final long NEWS_NS = 12_000 * SimCell.MILLI;

    /** And this long to learn of a change of the record. */
    private static final long POLL_NS = 2_000 * SimCell.MILLI;

    /** What goes on in a guest. Only the first two after {@code WORKS} call for a reset. */
    public enum Condition {
        WORKS,
        PANICKED,
        HUNG,
        /** Its guest agent hangs, and it goes on writing. */
        MUTE,
        /** It is idle, and its owner has stopped the guest agent. */
        AGENT_STOPPED,
        PAUSED,
        /** It waits for a disk, and so does its guest agent. */
        DISK_STALLED,
        /** A backup has frozen its file systems. */
        FROZEN,
        /** Its guest agent has since blocked on one of them. */
        FROZEN_AND_SILENT,
        /** It has panicked, and libvirt is writing its memory to a file. */
        DUMPING
    }

    private static final class Guest {
        Condition condition = Condition.WORKS;
        long sinceNs;
        long bootedNs;
        long ranNs;
        long readyNs;
        long ignoredNs = Sightings.NEVER;
        int resets;
        boolean isInDoubt;
    }

    public final Map<VmId, VmPolicy> policies = new HashMap<>();
    public int resets;

    private final SimCell cell;
    private final Map<VmId, Guest> guests = new TreeMap<>();

    SimGuests(SimCell cell) {
        this.cell = cell;
    }

    /** Does nothing unless the guest runs, and its kernel works. */
    public void set(VmId vm, Condition condition) {
        Guest guest = guests.get(vm);
        if (guest != null
                && hostOf(vm).isPresent()
                && guest.condition != Condition.PANICKED
                && guest.condition != Condition.HUNG) {
            cell.trace.note(cell.time.nowNs(), "the guest of " + vm + " is " + condition);
            guest.condition = condition;
            guest.sinceNs = cell.time.nowNs();
        }
    }

    public boolean is(VmId vm, Condition condition) {
        return guests.containsKey(vm) && guest(vm).condition == condition;
    }

    public int resetsOf(VmId vm) {
        return guest(vm).resets;
    }

    public long bootedNs(VmId vm) {
        return guest(vm).bootedNs;
    }

    /** How long its policy may keep the VM waiting for others. */
    public long orderWaitNs(VmId vm) {
        return policy(vm).afterOrDefault().isEmpty() ? 0 : policy(vm).afterTimeoutNs();
    }

    VmPolicy policy(VmId vm) {
        return policies.getOrDefault(vm, VmPolicy.UNSET);
    }

    void booted(VmId vm) {
        Guest guest = guest(vm);
        guest.condition = Condition.WORKS;
        guest.bootedNs = cell.time.nowNs();
    }

    void look() {
        long nowNs = cell.time.nowNs();
        guests.forEach((vm, guest) -> {
            VmPolicy policy = policy(vm);
            if (hostOf(vm).isPresent()) {
                guest.ranNs = nowNs;
                boolean isReady = nowNs - guest.bootedNs
                        >= (policy.waitsForGuestAgent() ? BOOT_NS : policy.readyDelayNs() / 10 * 9);
                guest.readyNs = isReady ? nowNs : guest.readyNs;
            }
            if (Optional.ofNullable(cell.oracle.latest())
                    .filter(record -> record.ignores(vm))
                    .isPresent()) {
                guest.ignoredNs = nowNs;
            }
            guest.isInDoubt |= cell.oracle.fates.isStoppedByOwner(vm)
                    || cell.hosts().stream().anyMatch(host -> host.vms.libvirtHangs);
        });
    }

    Panics panics(SimHost host) {
        return new Panics(
                host.vms.all().stream()
                        .filter(vm -> runsOn(host, vm) && (is(vm, Condition.PANICKED) || is(vm, Condition.DUMPING)))
                        .collect(Collectors.toMap(vm -> vm, VmId::toString)),
                Map.of());
    }

    /** As libvirt would answer. */
    Answer ask(SimHost host, VmId vm, long id) {
        if (!runsOn(host, vm)
                || host.vms.domainId(vm) != id
                || host.vms.leaving.contains(vm)
                || host.vms.libvirtHangs) {
            return Answer.of(Reply.BUSY);
        }
        Guest guest = guest(vm);
        boolean isBooting = cell.time.nowNs() - guest.bootedNs < BOOT_NS;
        return switch (guest.condition) {
            case WORKS -> Answer.of(isBooting ? Reply.ABSENT : Reply.ANSWERS);
            case PANICKED -> Answer.of(Reply.PANICKED);
            case HUNG, DISK_STALLED, FROZEN_AND_SILENT -> new Answer(Reply.SILENT, guest.sinceNs);
            case MUTE -> new Answer(Reply.SILENT, cell.time.nowNs());
            case AGENT_STOPPED -> Answer.of(Reply.ABSENT);
            case PAUSED, DUMPING -> Answer.of(Reply.BUSY);
            case FROZEN -> Answer.of(isBooting ? Reply.ABSENT : Reply.FROZEN);
        };
    }

    void reset(SimHost host, VmId vm) {
        Guest guest = guest(vm);
        long forNs = cell.time.nowNs() - guest.sinceNs;
        // The agent's clock may run fast.
        boolean hasHung =
                guest.condition == Condition.HUNG && forNs >= policy(vm).resetAfterNs() / 10 * 9;
        host.note("recovery resets " + vm);
        if (guest.condition != Condition.PANICKED && !hasHung) {
            cell.oracle.broken("HEALTH", vm + " is reset after " + forNs / SimCell.MILLI + " ms of " + guest.condition);
        }
        resets++;
        guest.resets++;
        booted(vm);
    }

    /** A coordinator asks for a restart. */
    void checkOrder(VmId vm, Catalog known) {
        look();
        if (hostOf(vm).isPresent()) {
            return; // another coordinator was first, and its request was judged
        }
        long nowNs = cell.time.nowNs();
        for (VmEntry other : known.dependencies().of(vm)) {
            Guest first = guest(other.vm());
            // A VM whose last run some living host has missed may be in the catalog as stopped. Nobody waits for that.
            boolean ranUnseen = hostOf(other.vm()).isEmpty()
                    && Objects.requireNonNull(cell.recovery)
                            .history
                            .last(other.vm(), change -> change.kind == VmChange.Kind.RUN)
                            .filter(run -> !run.isNoticed()
                                    || cell.hosts().stream().anyMatch(host -> host.up && !run.isFedTo(host)))
                            .isPresent();
            if (!first.isInDoubt
                    && !(ranUnseen && other.state() == VmEntry.State.STOPPED)
                    && nowNs - first.ignoredNs > POLL_NS
                    && nowNs - first.readyNs > NEWS_NS
                    && nowNs - guest(vm).ranNs < orderWaitNs(vm) / 10 * 9
                    && !isDisabled()) {
                cell.oracle.broken("ORDER", vm + " is asked for while " + other.vm() + " is not ready");
            }
        }
    }

    /** The operator then chooses which VMs come back. */
    private boolean isDisabled() {
        return cell.hosts().stream()
                .flatMap(host -> Stream.ofNullable(host.agent.state()))
                .anyMatch(state -> CoreView.of(state).cellSwitch().isDisabled());
    }

    private Optional<SimHost> hostOf(VmId vm) {
        return cell.hosts().stream().filter(host -> runsOn(host, vm)).findFirst();
    }

    private static boolean runsOn(SimHost host, VmId vm) {
        return host.vms.isRunning(vm) && !host.vms.isArriving(vm) && !host.vms.isHandedOver(vm);
    }

    private Guest guest(VmId vm) {
        return guests.computeIfAbsent(vm, id -> new Guest());
    }
}
