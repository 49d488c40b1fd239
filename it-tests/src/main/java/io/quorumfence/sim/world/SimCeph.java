package io.quorumfence.sim.world;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistCore;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.record.CellRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Ceph's blocklist, and the guards of the agents that use it. A host has one address, which is its name. It is off
 * unless a script or a schedule turns it on, and draws its chances aside.
 */
public final class SimCeph {
    /** The agents' {@code cephBlocklist.timeout}. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** How the monitors treat a call. */
    public enum Monitors {
        ANSWER,
        /** They list, and refuse every change. */
        DENY,
        /** The caller gives up at its deadline. A change may be made up to a second after that. */
        HANG
    }

    public Monitors monitors = Monitors.ANSWER;
    /** The least time that an answered call takes. */
    public long latencyNs;

    public final Set<String> lasting = new TreeSet<>();
    /** Entries that somebody else made. */
    public final Set<String> expiring = new TreeSet<>();
    /** Hosts whose kernels still send data of ended processes. */
    public final Set<HostId> sending = new TreeSet<>();
    /** How many entries the agents have made. */
    public int added;

    /** How many proofs rest on an entry. */
    public int proofs;

    /** Hosts whose guards only follow proofs, as with {@code cephBlocklist.earlyProof: false}. */
    public final Set<HostId> withoutEarlyProof = new TreeSet<>();

    /** The agents' {@code cephBlocklist.markOsdsDown}. */
    public boolean marksOsds;

    /** Hosts whose OSDs an agent has marked down. */
    public final Set<HostId> osdsDown = new TreeSet<>();

    public final SimCephDisks disks;
    private final SimCell cell;
    private final SplittableRandom aside;
    private final Map<HostId, SimBlocklistGuard> guards = new HashMap<>();
    /** The newest incarnation that the record had of each host when it last removed its entry. */
    private final Map<HostId, Long> liftedAfter = new HashMap<>();

    private boolean isOn;

    SimCeph(SimCell cell, long seed) {
        this.cell = cell;
        disks = new SimCephDisks(cell);
        aside = new SplittableRandom(seed * 31 + 17);
    }

    /** Every agent has the guard from now on. */
    public void turnOn() {
        isOn = true;
        cell.hosts().stream().filter(host -> host.agent.isUp()).forEach(this::agentStarted);
    }

    /** The same, with all VM disks on Ceph. */
    public void turnOnWithDisks() {
        disks.isOn = true;
        turnOn();
        cell.hosts().stream().filter(host -> host.agent.isUp()).forEach(host -> host.disks.describe());
    }

    public boolean isOn() {
        return isOn;
    }

    /** The monitors fail for a while, as a fault that ends. */
    public void failFor(Monitors how, long forNs) {
        cell.trace.note(cell.time.nowNs(), "### Ceph's monitors: " + how + " for " + forNs / SimCell.MILLI + " ms");
        monitors = how;
        cell.lasts(1);
        cell.time.after(forNs, () -> {
            monitors = Monitors.ANSWER;
            cell.lasts(-1);
        });
    }

    public boolean lists(SimHost host) {
        return lasting.contains(host.id.value()) || expiring.contains(host.id.value());
    }

    /** Whether a read of the record, with the round that it waits for, may use up the guard's timeout. */
    boolean isStorageTooSlow() {
        return isOn && 8 * cell.faults.longestLatencyNs() >= TIMEOUT.toNanos();
    }

    /** What the guard may add to a start: a returned host's wait for late entries, and a check before and after it. */
    long allowedNs() {
        return isOn ? TIMEOUT.plusSeconds(2 + 2 * 2).toNanos() : 0;
    }

    // --- between callers and agents

    void agentStarted(SimHost host) {
        guards.remove(host.id);
        if (isOn && !host.config.reaction().shadow()) {
            Map<HostId, List<String>> addresses = new HashMap<>();
            cell.hosts().forEach(one -> addresses.put(one.id, List.of(one.id.value())));
            guards.put(
                    host.id,
                    new SimBlocklistGuard(
                            host,
                            addresses,
                            new BlocklistCore.Options(disks.isOn && !withoutEarlyProof.contains(host.id), marksOsds)));
        }
    }

    /** A caller's request reaches a host's agent. */
    void ask(SimHost host, Observation request) {
        SimBlocklistGuard guard = guards.get(host.id);
        if (guard == null) {
            host.agent.offer(request);
        } else {
            guard.ask(request);
        }
    }

    /** The hook shows the agent the VM that it is about to ask for. */
    void describe(SimHost host, VmId vm) {
        disks.prepares(host, vm);
        SimBlocklistGuard guard = guards.get(host.id);
        if (guard != null && disks.isOn) {
            guard.take(new BlocklistInput.Described(vm, disks.routes(host, vm)));
        }
    }

    /** The core of a host's agent answers. */
    void reply(SimHost host, ReplyCommand reply) {
        SimBlocklistGuard guard = guards.get(host.id);
        if (guard == null) {
            cell.calls.reply(host, reply);
        } else {
            guard.reply(reply);
        }
    }

    // --- the monitors

    /** Gives exactly one result, by the call's deadline. */
    void call(SimHost host, BlocklistCommand.Call call, Consumer<BlocklistInput.Result> result) {
        long leftNs = call.deadlineNs() - host.nowNs();
        long takesNs = latencyNs + aside.nextLong(80 * SimCell.MILLI);
        if (call instanceof BlocklistCommand.ReadSockets) {
            result.accept(new BlocklistInput.SocketsRead(sending.contains(host.id)));
        } else if (leftNs <= 0) {
            result.accept(new BlocklistInput.Failed("no time is left"));
        } else if (monitors == Monitors.HANG || takesNs > leftNs) {
            if (aside.nextBoolean()) {
                cell.time.after(aside.nextLong(leftNs + 1_000 * SimCell.MILLI), () -> apply(host, call));
            }
            cell.time.after(leftNs, () -> result.accept(new BlocklistInput.Failed("no monitor answers")));
        } else if (monitors == Monitors.DENY && !(call instanceof BlocklistCommand.ListEntries)) {
            cell.time.after(takesNs, () -> result.accept(new BlocklistInput.Failed("access denied")));
        } else {
            cell.time.after(takesNs / 2, () -> {
                BlocklistInput.Result done = apply(host, call);
                cell.time.after(takesNs / 2, () -> result.accept(done));
            });
        }
    }

    BlocklistInput answer(SimHost host, BlocklistCommand.Query query) {
        if (query instanceof BlocklistCommand.MarkOsdsDown mark) {
            if (monitors == Monitors.ANSWER) {
                osdsDown.add(mark.host());
            }
            return new BlocklistInput.OsdsMarked(mark.host(), monitors == Monitors.ANSWER);
        }
        BlocklistInput.Cluster cluster =
                new BlocklistInput.Cluster("fsid", SimCephDisks.CLUSTER, !disks.unlisted.contains(host.id));
        return new BlocklistInput.Surveyed(Optional.of(cluster).filter(any -> monitors != Monitors.HANG));
    }

    private BlocklistInput.Result apply(SimHost host, BlocklistCommand.Call call) {
        if (call instanceof BlocklistCommand.Add add) {
            if (!expiring.contains(add.address()) && lasting.add(add.address())) {
                host.note("blocklists " + add.address());
                added++;
                judgeEntry(cell.host(add.host()));
            }
            return new BlocklistInput.Added();
        } else if (call instanceof BlocklistCommand.Remove remove) {
            host.note("takes " + remove.address() + " off the blocklist");
            lasting.remove(remove.address());
            expiring.remove(remove.address());
            liftedAfter.put(remove.host(), counterOf(remove.host()));
            judgeRemoval(host);
            return new BlocklistInput.Removed();
        }
        return new BlocklistInput.Listed(lasting, expiring);
    }

    // --- the oracle

    /** A permit that rests on a peer's proof reaches its caller only once Ceph has shut that incarnation out. */
    void judge(SimHost host, ReplyCommand reply) {
        CellRecord record = cell.oracle.latest();
        if (record != null
                && reply instanceof ReplyCommand.ReplyPermit given
                && given.permit().isOpen()) {
            given.permit()
                    .claim()
                    .flatMap(record::claim)
                    .filter(claim -> !claim.isOwnWord() && !isShutOut(claim))
                    .ifPresent(claim -> cell.oracle.broken(
                            "BLOCKLIST",
                            host.id + " gives permit " + given.permit().id() + " while Ceph serves "
                                    + claim.suspect()));
        }
    }

    /** Before the proof, an entry is only for an incarnation that has lost its lease for good. */
    private void judgeEntry(SimHost host) {
        CellRecord record = cell.oracle.latest();
        Incarnation incarnation = host.tmpfs.incarnation;
        boolean isUnproven = record != null
                && incarnation != null
                && record.openClaimOn(host.id, incarnation)
                        .filter(claim -> claim.incarnation().equals(incarnation))
                        .isPresent();
        if (isUnproven && disks.isOn && !host.vms.isEmpty() && (host.holdsLease() || host.freezer.isClosed())) {
            cell.oracle.broken("BLOCKLIST", host.id + " is blocklisted although it may keep its VMs");
        }
    }

    private void judgeRemoval(SimHost host) {
        for (VmId vm : disks.isOn ? host.vms.all() : Set.<VmId>of()) {
            if (!host.spares(vm) && cell.hosts().stream().anyMatch(other -> other != host && other.mayWrite(vm))) {
                cell.oracle.broken("I1", host.id + " removes its entry while " + vm + " runs there and elsewhere");
            }
        }
    }

    void judgeProof(Claim claim) {
        proofs++;
        if (!isShutOut(claim) || disks.unlisted.contains(claim.suspect())) {
            cell.oracle.broken("PROOF", "the blocklist proves " + claim.suspect() + " absent, and Ceph serves it");
        }
        SimHost host = cell.host(claim.suspect());
        boolean hasGuests = claim.incarnation().equals(host.tmpfs.incarnation) && !host.vms.isEmpty();
        if (hasGuests && host.keeper.awaitsOrdinaryReset()) {
            cell.oracle.broken("PROOF", "the blocklist proves " + host.id + " absent before its ordinary reset");
        }
    }

    /** A host that has rejoined, or has removed its own entry since, has no old VMs left. */
    private boolean isShutOut(Claim claim) {
        long fenced = claim.incarnation().counter();
        return lasting.contains(claim.suspect().value())
                || counterOf(claim.suspect()) > fenced
                || liftedAfter.getOrDefault(claim.suspect(), 0L) >= fenced;
    }

    private long counterOf(HostId host) {
        CellRecord record = cell.oracle.latest();
        return record == null
                ? 0
                : record.host(host).map(entry -> entry.incarnation().counter()).orElse(0L);
    }
}
