package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Member;
import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One hypervisor: power, kernel boots, keeper and watchdog, tmpfs, workers, VMs and the agent's process. */
public final class SimHost {
    private static final long FIRST_CLOCK_NS = 1;
    /** What a shutdown waits at most for an agent that has something to say. */
    private static final long SAYS_SO_NS = 5_000 * SimCell.MILLI;

    final SimCell cell;
    /** What agent.yaml said at first, and says now. */
    public final CellConfig first;

    CellConfig configured;
    /** What the agent goes on with. */
    public CellConfig config;

    public final HostId id;
    public final int index;
    public final SimClock clock;
    public final SimAgent agent = new SimAgent(this);
    public final SimStandIn standIn = new SimStandIn(this);
    public final SimVms vms = new SimVms(this);
    public final SimDisks disks = new SimDisks(this);
    public final SimFreezer freezer = new SimFreezer(this);
    public final List<SimWorker> workers = new ArrayList<>();

    public boolean powered;
    boolean frozen;
    public boolean resetting;
    /** The kernel is up, and so far as to start an agent. */
    public boolean up;

    public int boots;

    /** When it last wrote a ballot, in true time. */
    public long ballotNs;

    UUID bootId = new UUID(0, 0);
    public SimTmpfs tmpfs = new SimTmpfs();
    public SimKeeper keeper;
    /** What its self-fence keeps on the local disk; it outlives the boot. */
    @Nullable
    SelfFenceMemory memory;

    /** When the last write of it ends, in true time. */
    long memoryKeptNs;

    List<AgedClaim> agedClaims = List.of();

    /** An operator has switched its reaction off or on again. */
    public boolean handled;

    /** The host has confirmed an {@code arm}, and no {@code disarm} can arrive after it. */
    boolean isRearmed;

    /** What he said of that, and has no answer to yet. */
    int wordsUnderWay;

    private int actedInBoot;
    private long actedNs = Long.MIN_VALUE / 2;
    /** For one script outside of the failure model: nothing happens when it runs out. */
    public boolean watchdogBroken;

    /** From its next boot on, the shortest timeout that its watchdog takes; 0 if it takes only one. */
    public int leastWatchdogSeconds;

    /** How much longer than elsewhere the record is on its way to tmpfs. */
    public long tmpfsLagNs;

    /** A sibling's shell gets in. */
    public boolean sshOpen;

    private final List<Runnable> thaw = new ArrayList<>();

    SimHost(SimCell cell, CellConfig config, int ratePpm) {
        this.cell = cell;
        this.first = config;
        this.configured = config;
        this.config = config;
        this.id = config.host();
        this.index = config.indexOf(id);
        this.clock = new SimClock(ratePpm);
        this.keeper = new SimKeeper(this);
        keeper.end();
        cell.storages().forEach(storage -> workers.add(new SimWorker(this, storage)));
    }

    /** What this host's clock shows. */
    public long nowNs() {
        return clock.read(cell.time.nowNs());
    }

    public void powerOn() {
        if (powered) {
            return;
        }
        powered = true;
        boots++;
        bootId = new UUID(index + 1L, boots);
        clock.boot(cell.time.nowNs(), FIRST_CLOCK_NS);
        tmpfs = new SimTmpfs();
        config = configured;
        keeper = new SimKeeper(this);
        note("boots");
        after(cell.bootNs(), () -> {
            workers.forEach(SimWorker::boot);
            up = true;
            agent.start();
        });
    }

    public void powerOff(String why) {
        if (!powered) {
            return;
        }
        note("loses power: " + why);
        powered = false;
        up = false;
        frozen = false;
        resetting = false;
        thaw.clear();
        agent.stop();
        standIn.powerLost();
        keeper.end();
        workers.forEach(SimWorker::powerLost);
        vms.lose();
        freezer.open();
        cell.oracle.powerLost(this);
    }

    /** The cell takes its power or resets it. */
    void fenceOff(String how) {
        cell.oracle.stops.stopping(this, List.copyOf(vms.all()), how);
        powerOff(how);
    }

    /** By what its agent has told the keeper. */
    public boolean holdsLease() {
        return agent.isUp() && holdsLeaseAt(nowNs());
    }

    boolean isLatched() {
        return tmpfs.isLatched(keeper.latched());
    }

    boolean holdsLeaseAt(long localNs) {
        return tmpfs.joined && !isLatched() && localNs < tmpfs.leaseEndNs;
    }

    /** Its self-fence has reset it, or restarts its agent: no two within the cooldown. */
    void selfActs(int once) {
        if (actedInBoot == once) {
            return;
        }
        actedInBoot = once;
        long now = cell.time.nowNs();
        long cooldown = config.reaction().cooldown().toNanos();
        if (now - actedNs < cooldown - cooldown / 1_000 * config.rhoPpm() / 1_000) {
            cell.oracle.broken(
                    "COOLDOWN", id + " acts on itself " + (now - actedNs) / SimCell.MILLI + " ms after the last time");
        }
        actedNs = now;
    }

    /** A reboot by its own trigger, at once or in order. */
    void reboot(long delayNs) {
        after(delayNs, () -> {
            selfActs(boots);
            cell.resets++;
            int boot = boots;
            fenceOff("its own reboot");
            cell.time.after(cell.restartNs(), () -> {
                if (boots == boot) {
                    powerOn();
                }
            });
        });
    }

    /** The reset takes its time: until its end everything on the host goes on. */
    void watchdogFires() {
        if (watchdogBroken) {
            note("watchdog runs out, and does nothing");
            return;
        }
        note("watchdog fires");
        cell.resets++;
        resetting = true;
        afterEvenFrozen(cell.resetNs(this), () -> {
            fenceOff("watchdog");
            int boot = boots;
            cell.time.after(cell.restartNs(), () -> {
                if (boots == boot) {
                    powerOn();
                }
            });
        });
    }

    /** Everything stops at once, and goes on as if nothing had happened. */
    public void freeze(long durationNs, boolean keeperBetween) {
        if (!powered || frozen) {
            return;
        }
        note("freezes for " + durationNs / SimCell.MILLI + " ms");
        frozen = true;
        keeper.stop(keeperBetween);
        int boot = boots;
        cell.time.after(durationNs, () -> {
            if (powered && boots == boot) {
                melt();
            }
        });
    }

    private void melt() {
        note("goes on");
        frozen = false;
        cell.disturb();
        agent.wakes();
        keeper.resume();
        List<Runnable> late = List.copyOf(thaw);
        thaw.clear();
        late.forEach(Runnable::run);
    }

    /** The keeper looked its expiry up on the old rate, so it looks again. */
    public void changeRate(int ppm) {
        clock.changeRate(cell.time.nowNs(), ppm);
        keeper.clockChanged();
    }

    /**
     * An armed incarnation goes on under the terms it promised (rule 4); what is answered holds for the next process
     * too.
     */
    void readConfig() {
        CellConfig promised = tmpfs.terms;
        boolean armed = cell.arms(this);
        config = promised != null && keeper.isEndPromised()
                ? configured.under(promised.deadlines(), promised.action(), promised.watchdog())
                : configured;
        tmpfs.terms = config;
        if (!armed && tmpfs.incarnation != null && cell.arms(this)) {
            cell.oracle.armsFromNowOn(this);
        }
    }

    /** The agent is stopped, agent.yaml edited, and the agent started a while later. */
    public void reconfigure(ConfigChange change, long afterNs) {
        note("is reconfigured: " + change);
        CellConfig next = change.of(first);
        restartWith(
                next.members().equals(configured.members()) ? next : ConfigChange.among(next, configured.members()),
                afterNs);
    }

    /** The same with other deadlines. */
    public void reconfigure(Deadlines next, long afterNs) {
        note("is reconfigured: lease of " + next.self().toMillis() + " ms");
        restartWith(ConfigChange.with(configured, next, configured.action()), afterNs);
    }

    /** A reload: the next agent begins with another list of members. */
    public void listMembers(List<Member> members, long afterNs) {
        note("is told of " + members.size() + " members");
        restartWith(ConfigChange.among(configured, members), afterNs);
    }

    /** The next agent begins with another storage, which was initialised anew in place of the cell's only one. */
    public void moveTo(StorageId storage, long afterNs) {
        note("is told of storage " + storage);
        CellConfig next = ConfigChange.on(configured, List.of(storage));
        CellRecord first = CellRecord.first(next.cell(), next.hosts(), next.storageIds());
        agent.stop();
        workers.clear();
        workers.add(new SimWorker(this, new SimStorage(cell, storage, 0, first, next.hosts())));
        restartWith(next, afterNs);
    }

    SimWorker worker(StorageId storage) {
        for (SimWorker worker : workers) {
            if (worker.isOf(storage)) {
                return worker;
            }
        }
        throw new IllegalArgumentException(id + " has no lane to storage " + storage);
    }

    void restartWith(CellConfig next, long afterNs) {
        configured = next;
        agent.stop();
        after(afterNs, agent::start);
    }

    /** An upgrade: the agent ends, and its successor comes later. */
    public void upgrade(long afterNs) {
        restartWith(configured, afterNs);
    }

    /** Its agent is told that the host is shut down. */
    public void goDown() {
        note("is shut down");
        tmpfs.isShuttingDown = true;
        agent.offer(new LocalObservation.GoingDown(Optional.ofNullable(cell.recovery)
                .flatMap(recovery -> recovery.agent(this).present())
                .flatMap(process -> process.steps.published().cellOrder())));
    }

    /** Shut down in order: its agent has a while to say so, and then the power is off for as long as given. */
    public void shutDown(long offNs) {
        if (!up) {
            return;
        }
        goDown();
        int boot = boots;
        cell.time.after(SAYS_SO_NS, () -> {
            if (boots == boot) {
                powerOff("shut down");
                cell.time.after(offNs, () -> {
                    if (boots == boot) {
                        powerOn();
                        cell.disturb(); // the fault lasts until now
                    }
                });
            }
        });
    }

    /** Whether its workers read the blocks at this host's place. */
    boolean looksAt(int place) {
        return place < config.members().size();
    }

    /** When its clock shows this; empty when that is no time. */
    public OptionalLong trueAt(long localNs) {
        boolean none = localNs <= BootFacts.UNKNOWN_NS / 2 || localNs >= LocalCommand.NO_EXPIRY / 2;
        return none ? OptionalLong.empty() : OptionalLong.of(clock.trueAt(localNs));
    }

    /** Runs in this boot only; waits while the host is frozen. */
    public void after(long delayNs, Runnable action) {
        int boot = boots;
        cell.time.after(delayNs, () -> now(boot, action));
    }

    private void now(int boot, Runnable action) {
        if (!powered || boots != boot) {
            return;
        }
        if (frozen) {
            thaw.add(() -> now(boot, action));
        } else {
            action.run();
        }
    }

    private void afterEvenFrozen(long delayNs, Runnable action) {
        int boot = boots;
        cell.time.after(delayNs, () -> {
            if (powered && boots == boot) {
                action.run();
            }
        });
    }

    boolean mayWrite(VmId vm) {
        return vms.isRunning(vm) && !freezer.isClosed();
    }

    public boolean isFrozen() {
        return frozen;
    }

    /** Whether something on it can answer now. */
    public boolean responds() {
        return powered && !frozen;
    }

    /** A VM that was there before anybody asked: for scripted cases. */
    public void adopt(VmId vm) {
        vms.begin(vm);
    }

    void note(String what) {
        if (cell.trace.isOn()) {
            cell.trace.note(cell.time.nowNs(), id + ": " + what);
        }
    }

    /** Whether it leaves a VM alone, by what its agent has applied or an agent that is gone has left. */
    public boolean spares(VmId vm) {
        return tmpfs.ignores(vm) || cell.oracle.isAwaited(this, vm);
    }
}
