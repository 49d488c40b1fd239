package io.quorumfence.sim.world;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sees everything, and compares what the cores believe with what is. One line for every broken promise. */
public final class Oracle {
    private record Place(VmId vm, SimHost host) {}

    private record Suspicion(int by, int of) {}

    private final SimCell cell;
    private final RecordWatch records;
    private final Map<Place, Long> incarnationOf = new HashMap<>();
    private final Map<Place, Long> lostNs = new HashMap<>();
    private final Map<VmId, Long> outageNs = new HashMap<>();
    private final Map<Suspicion, Long> suspectedNs = new HashMap<>();

    private final Map<Suspicion, Long> agentHeardNs = new HashMap<>();
    /** VMs that began while their host could promise no end; they are not bound before it arms. */
    private final Set<Place> begunUnarmed = new HashSet<>();
    /** Hosts whose new configuration has an action, and whose new process has not armed yet. */
    private final Set<SimHost> armsLater = new HashSet<>();
    /** When a host with such VMs was first seen with an expiry: nothing was promised for the time before. */
    private final Map<SimHost, Long> armedLateNs = new HashMap<>();
    /** When a host last counted alone. A lease that it renewed then still runs when it reads of a peer's return. */
    private final Map<SimHost, Long> aloneNs = new HashMap<>();

    /** When a running VM was last seen to be one that its host leaves alone. */
    private final Map<Place, Long> sparedNs = new HashMap<>();

    private final HoldWatch holds;

    /** When a host first knew a claim as taken back. */
    private final Map<FenceToken, Long> withdrawnNs = new HashMap<>();

    final PowerWatch power;
    public final OperatorWatch operators;
    public final Sightings sightings;
    public final Excuses excuses;
    public final StopWatch stops;
    public final VmFates fates = new VmFates();
    public final List<Violation> violations = new ArrayList<>();
    public int starts;
    public int fences;
    public int falseFences;

    /** Proofs in the record, by fencing method. */
    private final Map<String, Integer> proofs = new TreeMap<>();

    Oracle(SimCell cell, int hosts, int storages, long suspectNs) {
        this.cell = cell;
        this.records = new RecordWatch(cell, this);
        this.holds = new HoldWatch(cell);
        this.power = new PowerWatch(cell, this);
        this.excuses = new Excuses(cell);
        this.stops = new StopWatch(cell);
        this.operators = new OperatorWatch(cell, this);
        this.sightings = new Sightings(hosts, storages, suspectNs);
    }

    public void broken(String invariant, String what) {
        violations.add(new Violation(invariant, what));
        cell.trace.note(cell.time.nowNs(), "*** " + invariant + " BROKEN: " + what);
        if (!cell.trace.isOn()) {
            cell.time.stop(); // one broken promise tells enough; the replay shows what follows from it
        }
    }

    public @Nullable CellRecord latest() {
        return records.latest();
    }

    public OptionalLong permitExpiryNs(SimHost destination) {
        return records.permitEndNs(destination.id);
    }

    // --- VMs

    void vmBegan(SimHost on, VmId vm) {
        starts++;
        operators.vmBegan(on, vm);
        outageNs.remove(vm);
        Incarnation incarnation = on.tmpfs.incarnation;
        incarnationOf.put(new Place(vm, on), incarnation == null ? 0 : incarnation.counter());
        long flight = on.config.flight().toNanos();
        for (SimHost other : cell.hosts()) {
            if (cell.ceph.disks.separates(other, on, vm)) {
                continue;
            }
            if (other == on || on.vms.comesFrom(vm, other)) {
                continue; // it runs no guest before that one's has stopped
            }
            if (other.mayWrite(vm)) {
                broken("I1", vm + " starts on " + on.id + " and runs on " + other.id);
            }
            Long lost = lostNs.get(new Place(vm, other));
            if (lost != null && cell.time.nowNs() < lost + flight) {
                broken("I1", vm + " starts on " + on.id + " while its last writes from " + other.id + " may land");
            }
        }
        if (cell.arms(on) && !armsLater.contains(on)) {
            begunUnarmed.remove(new Place(vm, on));
        } else {
            begunUnarmed.add(new Place(vm, on));
        }
        if (cell.gated) {
            permitted(on, vm, incarnation);
        }
    }

    private void permitted(SimHost on, VmId vm, @Nullable Incarnation incarnation) {
        CellRecord record = records.latest();
        boolean permit = record != null
                && record.permits().stream()
                        .anyMatch(p -> p.stage() == PermitStage.REDEEMED
                                && p.vm().equals(vm)
                                && p.destination().equals(on.id)
                                && p.destinationIncarnation().equals(incarnation));
        if (!permit) {
            broken("I2", vm + " starts on " + on.id + " without a redeemed permit in force");
        }
        boolean barred = record != null
                && incarnation != null
                && record.claims().stream()
                        .anyMatch(claim -> claim.isOpen()
                                && claim.suspect().equals(on.id)
                                && claim.incarnation().counter() < incarnation.counter());
        if (barred) {
            broken("BARRIER", vm + " starts on " + on.id + " while a claim on an earlier life is open");
        }
        if (cell.arms(on) && !armsLater.contains(on) && !on.keeper.isBounded() && !on.spares(vm)) {
            broken("I3", vm + " starts on " + on.id + " whose keeper has no expiry");
        }
    }

    /** Of a migration's two processes one runs the guest, and nobody else has one. */
    void guestMoved(SimHost from, SimHost to, VmId vm) {
        for (SimHost other : cell.hosts()) {
            if (other != from && other != to && other.mayWrite(vm) && !cell.ceph.disks.separates(other, to, vm)) {
                broken("I1", vm + " goes from " + from.id + " to " + to.id + " and runs on " + other.id);
            }
        }
    }

    void vmEnded(SimHost on, VmId vm, boolean byPower) {
        if (byPower && !on.freezer.isClosed()) {
            lostNs.put(new Place(vm, on), cell.time.nowNs());
        }
        if (byPower) {
            outageNs.putIfAbsent(vm, cell.time.nowNs());
        }
    }

    /** Since when the VM runs nowhere because its host lost power; null otherwise. */
    @Nullable
    Long outage(VmId vm) {
        return outageNs.get(vm);
    }

    void armsFromNowOn(SimHost host) {
        armsLater.add(host);
    }

    void powerLost(SimHost host) {
        sightings.forget(host.index);
        armedLateNs.remove(host);
        armsLater.remove(host);
    }

    /** Which incarnation of its host a running VM belongs to. */
    long incarnationOf(SimHost host, VmId vm) {
        return incarnationOf.getOrDefault(new Place(vm, host), 0L);
    }

    /** Whether writes of VMs that lost their power there may still land. */
    boolean isInFlight(SimHost host, Predicate<VmId> counted) {
        long from = cell.time.nowNs() - host.config.flight().toNanos();
        return lostNs.entrySet().stream()
                .anyMatch(lost -> lost.getKey().host() == host
                        && lost.getValue() > from
                        && counted.test(lost.getKey().vm()));
    }

    // --- record

    void applied(SimHost by, CellRecord record) {
        for (Claim claim : record.claims()) {
            if (!claim.isOwnWord()) {
                operators.claimed(claim.suspect());
            }
            if (claim.stage() == ClaimStage.WITHDRAWN) {
                withdrawnNs.putIfAbsent(claim.token(), cell.time.nowNs());
            }
        }
        records.applied(by, record);
    }

    public Map<String, Integer> proofs() {
        return proofs;
    }

    void proven(FencingMethod method) {
        proofs.merge(method.code(), 1, Integer::sum);
    }

    // --- who is seen, and who is fenced all the same

    void beatLanded(SimHost from, SimStorage storage, Beat beat, long sentNs) {
        if (beat.phase() == HostPhase.JOINED
                && from.powered
                && beat.incarnation().equals(from.tmpfs.incarnation)) {
            sightings.landed(from.index, storage.index, sentNs, cell.time.nowNs(), beat.terms());
        }
    }

    void heard(SimHost by, SimHost from, AckRequest request, long sentNs) {
        sightings.arrived(from.index, request);
        if (request.phase() == HostPhase.JOINED
                && from.powered
                && request.incarnation().equals(from.tmpfs.incarnation)) {
            boolean byWitness = isWitness(by) && Sightings.echoes(by, request) && !mayIgnore(by, from, request);
            if (byWitness && !request.standIn()) {
                agentHeardNs.put(new Suspicion(by.index, from.index), sentNs);
            }
            sightings.heard(from.index, by.index, sentNs, cell.time.nowNs(), request.terms(), byWitness);
        }
    }

    /** Rule 27: a host without VMs whose agent has been away for three leases is seen only if it is acknowledged. */
    private boolean mayIgnore(SimHost by, SimHost from, AckRequest request) {
        if (!request.standIn() || !from.vms.isEmpty()) {
            return false;
        }
        long awayNs = cell.time.nowNs() - agentHeardNs.getOrDefault(new Suspicion(by.index, from.index), 0L);
        return awayNs + awayNs / 1_000_000 * by.config.rhoPpm()
                > 3 * by.config.deadlines().self().toNanos();
    }

    /** {@link #mayIgnore} goes by the request's flag, so the flag must name the true sender. */
    void sends(SimHost host, AckRequest request, boolean isByStandIn) {
        if (request.standIn() != isByStandIn) {
            broken("RULE27", "a request of " + host.id + " has the wrong stand-in flag");
        }
    }

    /** Rule 4 holds for a stand-in's requests too. */
    void standInAsks(SimHost host, AckRequest request) {
        sends(host, request, true);
        if (request.terms().isEndEnforced() && !host.keeper.isBounded() && !host.resetting) {
            broken("RULE4", "the stand-in of " + host.id + " promises an end that its keeper does not have");
        }
    }

    /** What echoes nothing is a sign of life to those that acknowledge it: not to who is bound by a claim (rule 18). */
    void answered(SimHost by, Ack ack) {
        if (ack.kind() == Ack.Kind.ACKNOWLEDGED) {
            sightings.acknowledged(cell.host(ack.to()).index, by.index, cell.time.nowNs());
        }
    }

    /** Who acknowledges nobody sees nobody: paused, not joined, or without a lease of its own. */
    private static boolean isWitness(SimHost host) {
        return host.agent.isResponsive() && host.holdsLease();
    }

    void event(SimHost host, JournalEvent event) {
        if (event instanceof JournalEvent.MailboxRaised e) {
            holds.raised(e.token());
        } else if (event instanceof JournalEvent.HostJoined) {
            power.joined(host.id);
            if (host.tmpfs.latched > 0) {
                host.freezer.returned();
            }
        } else if (event instanceof JournalEvent.VmsResumed) {
            host.freezer.returned(); // an empty host has no filter to open
        } else if (event instanceof JournalEvent.HostSuspected e) {
            suspectedNs.put(new Suspicion(host.index, cell.host(e.suspect()).index), cell.time.nowNs());
        }
    }

    void executeLanded(SimHost claimer, SimStorage storage, MailEntry entry) {
        SimHost suspect = cell.host(entry.suspect());
        Incarnation incarnation = suspect.tmpfs.incarnation;
        if (suspect.powered && incarnation != null && entry.binds(incarnation)) {
            judgeFence(claimer, suspect, "execute in its mailbox on " + storage.id);
        }
    }

    /** A shell goes behind a read of the record that still shows the claim (decision 0081). */
    void shellSent(SimHost by, LocalCommand.FenceBySsh command) {
        Long since = withdrawnNs.get(command.token());
        if (since != null && since < by.clock.trueAt(command.decidedNs())) {
            broken("I5", by.id + " sends its shell under token " + command.token() + ", which was taken back before");
        }
    }

    void shellKills(SimHost by, SimHost target) {
        fences++;
        judgeFence(by, target, "a shell kills its VMs");
    }

    void switchedOff(SimHost by, SimHost target) {
        fences++;
        judgeFence(by, target, "its fence device takes its power");
    }

    void selfFence(SimHost host) {
        fences++;
    }

    void judgeFence(SimHost by, SimHost suspect, String how) {
        long since = suspectedNs.getOrDefault(new Suspicion(by.index, suspect.index), cell.time.nowNs());
        Incarnation incarnation = suspect.tmpfs.incarnation;
        long latched = Math.max(suspect.keeper.latched(), suspect.tmpfs.latched);
        if (incarnation != null && latched >= incarnation.counter()) {
            return; // it has ended this incarnation itself, and what is under way of it is no sign of life
        }
        if (!sightings.isSeenSince(suspect.index, since, cell.time.nowNs())) {
            return;
        }
        if (operators.isMistaken(suspect)
                && sightings.isSeenOnlyBy(suspect.index, this::hasStandInWithoutVote, cell.time.nowNs())) {
            excuses.use(Limit.WRONG_CONFIRMATION, "fencing of " + suspect.id);
        } else {
            falseFences++;
            broken("I5", suspect.id + " is seen by a witness majority, yet " + by.id + ": " + how);
        }
    }

    private boolean hasStandInWithoutVote(int host) {
        SimStandIn standIn = cell.host(host).standIn;
        return standIn.isDue() && !standIn.isDueToVote();
    }

    /** What must hold at any time; asked now and then. */
    public void look() {
        holds.look();
        stops.update();
        for (SimHost host : cell.hosts()) {
            host.freezer.look();
            // Switched on by its configuration, it promises nothing before an agent has lived to arm it.
            boolean waits = armsLater.contains(host) && !host.agent.isResponsive() && !host.keeper.isBounded();
            if (waits || ((host.handled || !cell.arms(host)) && !host.keeper.isBounded())) {
                armedLateNs.put(host, cell.time.nowNs()); // switched off: it owes nothing from before
            }
            if (!waits && host.powered && !host.watchdogBroken && cell.arms(host) && !host.vms.isEmpty()) {
                lookAt(host);
            }
        }
    }

    /** What its host has to end with its lease; of a VM that it left alone until now, only from now on. */
    private boolean owesAny(SimHost host) {
        boolean owes = false;
        for (VmId vm : host.vms.all()) {
            Place place = new Place(vm, host);
            if (host.spares(vm)) {
                sparedNs.put(place, cell.time.nowNs());
            } else {
                owes |= cell.time.nowNs() - sparedNs.getOrDefault(place, Sightings.NEVER) > cell.endNs(host);
            }
        }
        return owes;
    }

    private void lookAt(SimHost host) {
        if (!owesAny(host) || host.freezer.isClosed()) {
            return;
        }
        if (host.keeper.isBounded()) {
            armsLater.remove(host);
            if (begunUnarmed.removeIf(place -> place.host() == host)) {
                armedLateNs.put(host, cell.time.nowNs());
            }
        } else if (host.vms.all().stream().allMatch(vm -> begunUnarmed.contains(new Place(vm, host)))) {
            return; // its configuration has an action since then, and it is about to arm
        }
        if (cell.gated && !host.keeper.isBounded() && !host.resetting && host.keeper.isFeeding()) {
            broken("I3", host.vms.all() + " on " + host.id + " without an expiry at its keeper");
        }
        // Rule 30: a member that is off can prove nothing, so its device is a witness in its place.
        long sign = Math.max(sightings.any(host.index), cell.power.allPeersOffNs(host));
        long last = Math.max(sign, armedLateNs.getOrDefault(host, Sightings.NEVER));
        if (isAlone(host)) {
            aloneNs.put(host, cell.time.nowNs());
        }
        if (sign <= Sightings.NEVER || cell.time.nowNs() - last <= cell.endNs(host)) {
            return;
        }
        if (cell.time.nowNs() - aloneNs.getOrDefault(host, Sightings.NEVER) <= cell.endNs(host)) {
            excuses.use(Limit.LAST_HOST, host.id + " keeps its VMs unseen");
        } else {
            broken(
                    "I3",
                    host.vms.all() + " on " + host.id + " " + (cell.time.nowNs() - last) / SimCell.MILLI
                            + " ms after its last sign of life");
        }
    }

    /** The last one of its cell is its own majority (rule 15). */
    private static boolean isAlone(SimHost host) {
        // The stand-in follows a record that the agent has applied, even if the agent dies before it saves that record.
        return Stream.of(host.tmpfs.record, host.tmpfs.applied)
                .anyMatch(known -> known != null && known.counted().equals(Set.of(host.id)));
    }

    /** No permit exists for a VM that becomes protected again before each host has said that it knows. */
    boolean isAwaited(SimHost host, VmId vm) {
        CellRecord latest = latest();
        return latest != null
                && latest.exemption(vm)
                        .filter(entry -> latest.awaitedFor(entry).contains(host.id))
                        .isPresent();
    }
}
