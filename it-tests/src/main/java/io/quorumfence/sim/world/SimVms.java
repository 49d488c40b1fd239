package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The VM processes of one host, starts that are under way, and the libvirt that lists them. */
public final class SimVms {
    /** How a start ended. */
    enum Start {
        RUNS,
        REFUSED,
        FAILED
    }

    /** VmWatch waits so long for libvirt's list. */
    static final long LIST_LIMIT_NS = 1_400 * SimCell.MILLI;
    /** With so many starts at once, one hook or another is always running. */
    private static final int STARTS_THAT_HOLD_LIST = 4;

    final SimHook hook;
    VmEvents events = VmEvents.IGNORED;

    private final SimHost host;
    private final Map<VmId, Long> running = new TreeMap<>();
    private final Map<VmId, Long> starting = new TreeMap<>();
    private final Set<VmId> stuck = new TreeSet<>();
    /** Processes that take in a migration and do not run their guest yet, and from where. */
    private final Map<VmId, SimHost> arriving = new TreeMap<>();
    /** The migrations of recovery that those processes belong to. */
    private final Map<VmId, SimTransfer> marked = new HashMap<>();

    /** Processes whose guest has gone on elsewhere. */
    private final Set<VmId> handedOver = new TreeSet<>();
    /** Guests that are being migrated away: libvirt takes no second job for one. */
    public final Set<VmId> leaving = new TreeSet<>();
    /** Processes go into D state instead of ending. */
    public boolean stuckOnKill;
    /** Lists are cut short. */
    public boolean libvirtHangs;
    /** How often the process table can be read meanwhile. */
    public double scans = 0.8;

    /** As VmMerge does with a domain that libvirt calls active and that has no process. */
    public boolean listsStarting;
    /** Between libvirt's word that a VM is being started and its process. */
    public boolean hidesStarting;
    /** How many of libvirt's words about an end reach the hook. */
    public double heardEnds = 0.8;

    /** Qemu fails here at each start. */
    public boolean isQemuBroken;

    /** Owners attach the disks after the start, so the hook does not compare them with those of other VMs. */
    public boolean attachesDisksLater;

    private long starts;
    /** Since when each start has waited in the hook. */
    private final Map<VmId, Long> inHookNs = new HashMap<>();
    /** Whether libvirt still owes the answer to a list that has gone without it. */
    private boolean owesList;

    /** VMs of which libvirt never told the hook that they had ended. */
    private final Set<VmId> unreported = new TreeSet<>();

    /** The agent process that was last shown the latest run of each VM. */
    private final Map<VmId, Integer> shownTo = new HashMap<>();

    private final Map<VmId, Consumer<Start>> callers = new HashMap<>();
    private final Map<VmId, Integer> failures = new HashMap<>();

    /** Why each VM last ended, as the recovery catalog would name it. */
    private final Map<VmId, VmEntry.State> ends = new HashMap<>();

    /** The VMs whose latest stop was their guest's answer to the power button. Every other stop is a destroy. */
    final Set<VmId> shutDownByGuest = new HashSet<>();

    SimVms(SimHost host) {
        this.host = host;
        hook = new SimHook(host);
    }

    /** Tells each question of this host's hook, in the words of the recordings of real libvirt. */
    public void onQuestion(Consumer<String> listener) {
        hook.listener = listener;
    }

    public boolean isRunning(VmId vm) {
        return running.containsKey(vm);
    }

    public boolean isEmpty() {
        return running.isEmpty();
    }

    boolean isIdle() {
        return running.isEmpty() && starting.isEmpty();
    }

    public Set<VmId> all() {
        return running.keySet();
    }

    public boolean isActive(VmId vm) {
        return running.containsKey(vm) || starting.containsKey(vm);
    }

    Stream<VmId> active() {
        return Stream.concat(running.keySet().stream(), starting.keySet().stream());
    }

    /** Differs for each run. */
    long domainId(VmId vm) {
        return running.getOrDefault(vm, 0L);
    }

    VmEntry.State endOf(VmId vm) {
        return ends.getOrDefault(vm, VmEntry.State.VANISHED);
    }

    private void forget(VmId vm) {
        unreported.remove(vm);
        shownTo.remove(vm);
    }

    /** Whether the running agent was never shown the VM's latest start as a process, and no hook told it of an end. */
    boolean endedUnseen(VmId vm) {
        return !isActive(vm)
                && (unreported.contains(vm) || !host.config.hook().isAsked())
                && shownTo.getOrDefault(vm, -1) != host.agent.process();
    }

    public int failedStarts(VmId vm) {
        return failures.getOrDefault(vm, 0);
    }

    /** A start whose caller waits for the result. */
    void start(VmId vm, long prepareNs, long execNs, Consumer<Start> caller) {
        if (isActive(vm)) {
            caller.accept(Start.FAILED);
        } else {
            callers.put(vm, caller);
            start(vm, prepareNs, execNs);
        }
    }

    private void answer(VmId vm, Start result) {
        Consumer<Start> caller = callers.remove(vm);
        if (caller != null) {
            caller.accept(result);
        }
    }

    /** A management program starts a VM; libvirt prepares it, the hook decides, the process begins. */
    public void start(VmId vm, long prepareNs, long execNs) {
        if (running.containsKey(vm) || starting.containsKey(vm)) {
            return;
        }
        long mine = ++starts;
        forget(vm);
        starting.put(vm, mine);
        events.prepares(vm);
        changed();
        host.after(prepareNs, () -> {
            if (!isStarting(vm, mine)) {
                return;
            }
            if (host.config.hook().isAsked()) {
                ask(vm, mine, execNs);
            } else if (host.tmpfs.admits(vm, host.keeper.latched())) {
                exec(vm, mine, execNs);
            } else {
                refused(vm);
            }
        });
    }

    private void ask(VmId vm, long mine, long execNs) {
        inHookNs.put(vm, host.cell.time.nowNs());
        hook.askStart(vm, Optional.empty(), yes -> {
            inHookNs.remove(vm);
            if (isStarting(vm, mine) && yes.isPresent()) {
                exec(vm, mine, execNs);
            } else if (isStarting(vm, mine)) {
                fails(vm);
            }
        });
    }

    /** Libvirt begins to take the VM in; 0 if it has one of that name. */
    long comes(VmId vm) {
        if (running.containsKey(vm) || starting.containsKey(vm)) {
            return 0;
        }
        forget(vm);
        starting.put(vm, ++starts);
        changed();
        return starts;
    }

    /** The process that takes it in is there; until it is handed the guest it writes nothing. */
    void arrives(VmId vm, SimHost from, @Nullable SimTransfer transfer) {
        if (transfer != null) {
            marked.put(vm, transfer);
        }
        starting.remove(vm);
        arriving.put(vm, from);
        begin(vm);
    }

    public boolean isArriving(VmId vm) {
        return arriving.containsKey(vm);
    }

    boolean isStuck(VmId vm) {
        return stuck.contains(vm);
    }

    boolean isReceiving() {
        return !arriving.isEmpty();
    }

    /** A migration whose source is off does not end by itself, but with the proof of that host. */
    boolean isReceivingFromLiveHost() {
        return arriving.values().stream().anyMatch(from -> from.powered);
    }

    boolean isHandedOver(VmId vm) {
        return handedOver.contains(vm);
    }

    /** Whether what is there takes the VM in from this host, or has got it from there just now. */
    boolean comesFrom(VmId vm, SimHost from) {
        return arriving.get(vm) == from;
    }

    Optional<Handover.Mark> markOf(VmId vm) {
        return Optional.ofNullable(marked.get(vm)).map(transfer -> transfer.mark);
    }

    /** The guest stops here for good. */
    void handOver(VmId vm, SimHost to) {
        handedOver.add(vm);
        host.note("VM " + vm + " is handed over to " + to.id);
        events.migrated(vm, to);
    }

    /** libvirt has no answer from the destination, and resumes the guest here. */
    void takeBack(VmId vm) {
        if (handedOver.remove(vm)) {
            host.note("VM " + vm + " is resumed here");
            changed();
        }
    }

    /** The process that has taken the guest in runs it. */
    void resume(VmId vm) {
        SimHost from = Objects.requireNonNull(arriving.remove(vm));
        SimTransfer transfer = marked.remove(vm);
        host.note("VM " + vm + " goes on here");
        if (transfer != null && !transfer.isConfirmed()) {
            host.cell.oracle.broken("I1", vm + " goes on at " + host.id + ", but " + from.id + " has not given it up");
        }
        host.cell.oracle.guestMoved(from, host, vm);
        host.cell.oracle.fates.runs(host, vm, host.cell.oracle.latest());
        changed();
    }

    /** libvirt cannot resume a guest before Finish. */
    void releaseCopy(VmId vm, Handover.Mark mark) {
        if (markOf(vm).equals(Optional.of(mark))
                && Objects.requireNonNull(marked.get(vm)).isFinished
                && !stuck.contains(vm)) {
            resume(vm);
        }
    }

    void discardCopy(VmId vm, Handover.Mark mark) {
        if (markOf(vm).equals(Optional.of(mark))) {
            if (Objects.requireNonNull(marked.get(vm)).isLastCopy()) {
                host.cell.oracle.broken("MIGRATION", "the only copy of " + vm + " is discarded on " + host.id);
            }
            stop(vm);
        }
    }

    /** Its start comes to nothing, and libvirt says so. */
    void fails(VmId vm) {
        refused(vm);
        released(vm);
    }

    private void exec(VmId vm, long mine, long execNs) {
        host.after(execNs, () -> {
            if (!isStarting(vm, mine)) {
                return;
            }
            starting.remove(vm);
            if (isQemuBroken || (host.config.hook().isAsked() && host.cell.chance(host.cell.failedStarts))) {
                host.note("qemu does not start " + vm);
                failures.merge(vm, 1, Integer::sum);
                host.cell.disturb();
                answer(vm, Start.FAILED);
                changed();
                released(vm);
            } else {
                begin(vm);
            }
        });
    }

    private void refused(VmId vm) {
        host.note("the hook refuses " + vm);
        starting.remove(vm);
        answer(vm, Start.REFUSED);
        changed();
    }

    /** Libvirt tells its hook that it is done with the VM, and the agent may not hear of it. */
    private void released(VmId vm) {
        if (host.config.hook().isAsked() && host.cell.chance(heardEnds)) {
            long saidNs = host.nowNs();
            hook.listener.accept("released");
            events.released(vm);
            host.after(host.cell.upTo(5 * SimCell.MILLI), () -> {
                host.tmpfs.released.put(vm, saidNs);
                if (host.agent.isUp()) {
                    host.agent.offer(new LocalObservation.VmReleased(vm, saidNs));
                }
            });
        } else {
            unreported.add(vm);
        }
    }

    boolean isStarting(VmId vm, long start) {
        Long there = starting.get(vm);
        return there != null && there == start;
    }

    /** The process can write from here on. */
    void begin(VmId vm) {
        running.put(vm, host.cell.time.nowNs());
        host.note("VM " + vm + " runs");
        host.cell.oracle.vmBegan(host, vm);
        if (host.cell.ceph.disks.isOn) {
            host.disks.describe();
        }
        if (!isArriving(vm)) {
            host.cell.oracle.fates.runs(host, vm, host.cell.oracle.latest());
            events.began(vm);
        }
        answer(vm, Start.RUNS);
        changed();
    }

    /** The guest shuts itself down, or its management program stops it. */
    public void stop(VmId vm) {
        shutDownByGuest.remove(vm);
        if (isRunning(vm) && !isArriving(vm) && !isHandedOver(vm) && !host.tmpfs.isShuttingDown) {
            host.cell.oracle.fates.stoppedByOwner(vm);
            events.stoppedByOwner(vm);
        }
        end(vm, host.tmpfs.isShuttingDown && !isHandedOver(vm) ? VmEntry.State.LOST : VmEntry.State.STOPPED);
    }

    /** Its qemu crashes. */
    public void crash(VmId vm) {
        end(vm, VmEntry.State.CRASHED);
    }

    /** It is stopped because its host is about to shut down. */
    public void stopForShutdown(VmId vm) {
        end(vm, VmEntry.State.LOST);
    }

    /** Recovery stops it, which libvirt reports like an owner's stop. */
    void stopForRestart(VmId vm, boolean byForce) {
        if (byForce) {
            shutDownByGuest.remove(vm);
        } else {
            shutDownByGuest.add(vm);
        }
        end(vm, VmEntry.State.STOPPED);
    }

    private void end(VmId vm, VmEntry.State how) {
        if (running.containsKey(vm)) {
            ends.put(vm, how);
            if (!(stuckOnKill && stuck.add(vm))) {
                gone(vm);
                changed();
            }
        }
    }

    /** Ends all but spared VMs; what is in D state stays, and so does a start that has no process yet. */
    List<VmId> killAll(Set<VmId> spared, String by) {
        List<VmId> doomed =
                running.keySet().stream().filter(vm -> !spared.contains(vm)).toList();
        host.cell.oracle.stops.stopping(
                host, doomed.stream().filter(vm -> !stuck.contains(vm)).toList(), by);
        for (VmId vm : doomed) {
            if (!stuck.contains(vm)) {
                ends.put(vm, isHandedOver(vm) ? VmEntry.State.STOPPED : VmEntry.State.LOST);
            }
            if (stuckOnKill) {
                stuck.add(vm);
            }
            if (!stuck.contains(vm)) {
                gone(vm);
            }
        }
        changed();
        return doomed.stream().filter(running::containsKey).toList();
    }

    private void gone(VmId vm) {
        leaving.remove(vm);
        running.remove(vm);
        stuck.remove(vm);
        arriving.remove(vm);
        marked.remove(vm);
        handedOver.remove(vm);
        host.note("VM " + vm + " is gone");
        released(vm);
        host.cell.oracle.vmEnded(host, vm, false);
    }

    /** What was stuck ends now if it was to end. */
    public void release() {
        stuckOnKill = false;
        for (VmId vm : List.copyOf(stuck)) {
            gone(vm);
        }
        changed();
    }

    /** The power is gone, and every process with it. */
    void lose() {
        starting.clear();
        inHookNs.clear();
        owesList = false;
        callers.clear();
        hook.powerLost();
        stuck.clear();
        arriving.clear();
        marked.clear();
        handedOver.clear();
        for (VmId vm : List.copyOf(running.keySet())) {
            running.remove(vm);
            host.cell.oracle.vmEnded(host, vm, true);
        }
        stuckOnKill = false;
        libvirtHangs = false;
    }

    /** Libvirt's event, some time later, or never. */
    private void changed() {
        events.changed();
        if (owesList && !libvirtHangs) {
            owesList = false;
            host.disks.describeRunning();
        }
        if (!libvirtHangs) {
            host.after(host.cell.upTo(30 * SimCell.MILLI), () -> host.agent.offer(() -> listed(0)));
        }
    }

    /** libvirt's list waits for every hook that is running. */
    boolean isListHeld() {
        return (host.config.hook().isAsked() && starting.size() >= STARTS_THAT_HOLD_LIST)
                || inHookNs.values().stream().anyMatch(sinceNs -> host.cell.time.nowNs() - sinceNs > LIST_LIMIT_NS);
    }

    LocalObservation.VmsListed listed(long question) {
        boolean isHeld = isListHeld();
        owesList |= isHeld;
        List<VmSeen> seen = new ArrayList<>();
        boolean scanned = !libvirtHangs || host.cell.chance(scans);
        for (VmId vm : running.keySet()) {
            if (scanned || host.cell.chance(0.5)) {
                seen.add(new VmSeen(vm, "vm", 1, 1, isArriving(vm) ? "paused" : "running"));
                shownTo.put(vm, libvirtHangs ? -1 : host.agent.process());
            }
        }
        if (listsStarting && !isHeld) {
            starting.keySet().forEach(vm -> seen.add(new VmSeen(vm, "vm", 0, 0, "paused")));
        }
        boolean inFlight = !hidesStarting && !(starting.isEmpty() && arriving.isEmpty());
        // Without libvirt's answer, only a fork shows a start, and that lasts a moment.
        boolean unnamed = inFlight && !(isHeld && host.cell.chance(0.9));
        return new LocalObservation.VmsListed(seen, !libvirtHangs && !isHeld, scanned, inFlight, unnamed, question);
    }
}
