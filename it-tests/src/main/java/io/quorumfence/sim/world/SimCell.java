package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentCore;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Reaction;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.step.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A cell in virtual time. Everything follows from the configurations and the seed. Single-threaded. */
public final class SimCell {
    public static final long MILLI = 1_000_000L;

    public final VirtualTime time = new VirtualTime();
    public final Trace trace;
    public final SimFaults faults;
    final SimNetwork network = new SimNetwork(this);
    public final SimCalls calls = new SimCalls(this);
    public final SimEffects effects = new SimEffects(this);
    public final SimLock lock = new SimLock(this);
    public final SimSsh ssh = new SimSsh(this);
    public final SimPower power;
    public final SimCeph ceph;
    public final SimDiskPaths disks = new SimDiskPaths(this);
    public final SimJournal journal;
    public final Oracle oracle;
    public long tickNs;
    /** How long an agent may sleep while nothing is near; never less than its tick. */
    public long quietTickNs;

    public long steps;
    /** When the last beat lands, or has landed, whose host lost its power before; 0 if there was none. */
    public long lateBeatNs;

    public long fingerprint;
    /** Whether all that is decided goes into the digest, word for word; the same for equal runs in one process. */
    public boolean isDigesting;

    public long digest;
    public int resets;
    public long bootFloorNs = 300 * MILLI;
    /** VMs start by permits only; otherwise a script puts them there. */
    public boolean gated;

    /** How often qemu comes to nothing where a hook is asked. */
    public double failedStarts = 0.03;

    /** Without them, every agent is like one of a release that has none. */
    public boolean standIns = true;

    public boolean gatesOpen = true;
    /** From the outage of a VM to the permit for it, in nanoseconds. */
    public final List<Long> permitNs = new ArrayList<>();

    /** Sees what every agent's core begins with and takes in; null for nobody. */
    public @Nullable SimTap tap;

    /** Null where callers ask for the VMs. */
    public @Nullable SimRecovery recovery;

    /** Hosts whose agent is started only after the cell has been judged without it. */
    public final Set<SimHost> agentsLeftDown = new HashSet<>();

    private long disturbedNs;
    private int activeFaults;
    private final SplittableRandom random;
    private final CellConfig any;
    private final List<SimHost> hosts = new ArrayList<>();
    private final Map<HostId, SimHost> byId = new HashMap<>();
    private final List<SimStorage> storages = new ArrayList<>();

    public SimCell(List<CellConfig> configs, long seed, boolean tracing) {
        this(configs, seed, tracing, 0);
    }

    /** @param spareStorages numbered after the cell's own; they are not ready until a change of storages adds them */
    public SimCell(List<CellConfig> configs, long seed, boolean tracing, int spareStorages) {
        random = new SplittableRandom(seed);
        trace = new Trace(tracing);
        any = configs.get(0);
        power = new SimPower(this, seed);
        ceph = new SimCeph(this, seed);
        tickNs = (50 + 50L * random.nextInt(4)) * MILLI;
        int n = configs.size();
        int m = any.storages().size() + spareStorages;
        faults = new SimFaults(this, n, m, any.planes().size());
        journal = new SimJournal(this, n);
        oracle = new Oracle(this, n, m, any.deadlines().suspect().toNanos());
        CellRecord first = CellRecord.first(any.cell(), any.hosts(), any.storageIds());
        List<HostId> all = configs.stream().map(CellConfig::host).toList();
        for (StorageId id : any.storageIds()) {
            storages.add(new SimStorage(this, id, storages.size(), first, all));
        }
        oracle.sightings.countOn(storages);
        while (storages.size() < m) {
            SimStorage spare =
                    new SimStorage(this, new StorageId("s" + (storages.size() + 1)), storages.size(), first, all);
            spare.isReady = false;
            storages.add(spare);
        }
        for (CellConfig config : configs) {
            SimHost host = new SimHost(this, config, rate());
            hosts.add(host);
            byId.put(config.host(), host);
        }
    }

    /** Clocks at the edges of what is allowed are the interesting ones. */
    private int rate() {
        int rho = any.rhoPpm();
        int kind = random.nextInt(4);
        return kind == 0 ? rho : kind == 1 ? -rho : random.nextInt(2 * rho + 1) - rho;
    }

    Step step(AgentState state, Observation observation, long localNs) {
        Step step = AgentCore.step(state, observation, localNs);
        fingerprint = fingerprint * 31 + localNs * 7 + step.commands().size();
        if (isDigesting) {
            digest = digest * 31 + step.commands().toString().hashCode();
            digest = digest * 31 + step.events().toString().hashCode();
        }
        return step;
    }

    // --- who is who

    public List<SimHost> hosts() {
        return hosts;
    }

    public int size() {
        return hosts.size();
    }

    public SimHost host(int index) {
        return hosts.get(index);
    }

    public SimHost host(HostId id) {
        SimHost host = byId.get(id);
        if (host == null) {
            throw new IllegalArgumentException("no host " + id);
        }
        return host;
    }

    public List<SimStorage> storages() {
        return storages;
    }

    /** The storages that the newest record names. */
    List<SimStorage> quorumStorages() {
        CellRecord record = oracle.latest();
        if (storages.size() == any.storages().size()) {
            return storages;
        }
        List<StorageId> named =
                record == null ? any.storageIds() : StorageList.of(record).current();
        return storages.stream().filter(one -> named.contains(one.id)).toList();
    }

    int storageIndex(StorageId id) {
        for (SimStorage storage : storages) {
            if (storage.id.equals(id)) {
                return storage.index;
            }
        }
        throw new IllegalArgumentException("no storage " + id);
    }

    PlaneId plane(int index) {
        return any.planes().get(index);
    }

    int planeIndex(PlaneId id) {
        return any.planes().indexOf(id);
    }

    // --- spans of this cell

    /** Whether the host has to end in time: always, or where its reaction may be off, while its keeper has an end. */
    public boolean arms(SimHost host) {
        boolean plain = host.config.reaction().equals(Reaction.PLAIN) && !host.handled;
        boolean can =
                host.config.action().isEnforceable() && host.config.watchdog().isCounted();
        return can && (plain || host.keeper.isBounded());
    }

    public int stormLimit(SimHost host) {
        return host.config.stormLimit() > 0 ? host.config.stormLimit() : Quorum.stormShare(size());
    }

    /** The longest a VM may live after the last sign of its host: I3, with the reset's own time. */
    long endNs(SimHost host) {
        var d = host.config.deadlines();
        long self = Math.max(d.self().toNanos(), oracle.sightings.selfNs(host.index));
        long span = self
                + d.act().toNanos()
                - host.keeper.leadNs()
                + 3 * (d.watchdog().toNanos() + host.keeper.lateNs());
        long afterNs = Math.max(
                d.margin().minus(d.watchdog()).toNanos(), host.config.flight().toNanos());
        return span + span * host.config.rhoPpm() / MILLION + afterNs;
    }

    private static final long MILLION = 1_000_000L;

    /** From a host's last sign to where time proves it, under a configuration's terms. */
    public static long takeoverNs(CellConfig config) {
        return TakeoverTime.ns(config);
    }

    /**
     * From the watchdog's firing to the last instruction: the margin less the flight time. A keeper that is killed
     * after a late feed spends one timeout of it (docs/reference/limits.md).
     */
    long resetNs(SimHost host) {
        long longest = host.config.deadlines().margin().toNanos()
                - host.config.flight().toNanos()
                - (host.keeper.fedTwiceLate() ? host.keeper.watchdogNs() + host.keeper.lateNs() : 0);
        return edgy(Math.max(1, longest * 99 / 100));
    }

    /** Some kernels boot faster than what the last incarnation wrote is sure to have landed. */
    long bootNs() {
        return bootFloorNs + upTo(1_600 * MILLI);
    }

    long restartNs() {
        return 2_000 * MILLI + upTo(8_000 * MILLI);
    }

    // --- chance

    /** Uniform in [0, bound). */
    public long upTo(long bound) {
        return bound <= 0 ? 0 : random.nextLong(bound);
    }

    public int pick(int bound) {
        return random.nextInt(bound);
    }

    public boolean chance(double p) {
        return p > 0 && random.nextDouble() < p;
    }

    /** Up to a bound, and often right at it. */
    long edgy(long bound) {
        return chance(0.4) ? bound : upTo(bound + 1);
    }

    /** Mostly short, at times very long. */
    long longTail() {
        return switch (random.nextInt(4)) {
            case 0 -> upTo(5 * MILLI);
            case 1 -> upTo(500 * MILLI);
            case 2 -> upTo(4_000 * MILLI);
            default -> upTo(25_000 * MILLI);
        };
    }

    // --- when the budget begins

    /** A fault began or ended, or a host or an agent came or went. */
    public void disturb() {
        disturbedNs = time.nowNs();
        oracle.stops.update();
    }

    /** Counts a fault as active, or no longer. */
    public void lasts(int by) {
        activeFaults += by;
        disturb();
    }

    /** When a fault was last active. Latency, and a host without power or agent, count only where they begin. */
    public long disturbedNs() {
        boolean active = activeFaults > 0 || hosts.stream().anyMatch(SimCell::isDisturbed);
        disturbedNs = active ? time.nowNs() : disturbedNs;
        return Math.max(disturbedNs, Math.min(lateBeatNs, time.nowNs()));
    }

    private static boolean isDisturbed(SimHost host) {
        return host.powered
                && (!host.up
                        || !host.keeper.isRunning()
                        || host.tmpfs.isShuttingDown
                        || host.vms.isReceivingFromLiveHost());
    }

    /** The published time to a permit under the longest terms seen, plus 60 requests of the slowest host. */
    public long budgetNs() {
        // During a hold, a fence device must report off for as long as a watchdog with a fixed timeout takes.
        long byDeviceNs = oracle.operators.longestHoldNs > 0 ? TakeoverTime.ns(any) : 0;
        long takeoverNs = Math.max(oracle.sightings.longestTakeoverNs(), byDeviceNs);
        long spareNs = Math.min(2 * any.deadlines().beat().toNanos(), 2_000 * MILLI);
        return takeoverNs + spareNs + requestsAllowedNs() + ceph.allowedNs();
    }

    long requestsAllowedNs() {
        return 60 * faults.longestLatencyNs();
    }

    // --- what scripts and schedules do

    public void powerOnAll() {
        hosts.forEach(SimHost::powerOn);
    }

    public void run(long ms) {
        time.runUntil(time.nowNs() + ms * MILLI);
    }

    public void cutAll(SimHost host, int by) {
        for (int plane = 0; plane < faults.planes(); plane++) {
            cut(host, plane, by);
        }
    }

    public void cut(SimHost host, int plane, int by) {
        for (int other = 0; other <= hosts.size(); other++) {
            if (other != host.index) {
                faults.cut(plane, host.index, other, by);
                faults.cut(plane, other, host.index, by);
            }
        }
    }

    public void hangAll(SimHost host, int by) {
        storages.forEach(storage -> faults.hang(host.index, storage.index, by));
    }

    void allowed(VmId vm, long permit) {
        Long since = oracle.outage(vm);
        if (since != null) {
            permitNs.add(time.nowNs() - since);
        }
        if (trace.isOn()) {
            trace.note(time.nowNs(), "ALLOW permit " + permit + " for VM " + vm);
        }
    }

    public AgentState agent(HostId id) {
        AgentState state = host(id).agent.state();
        if (state == null) {
            throw new IllegalStateException("no agent runs on " + id);
        }
        return state;
    }
}
