package io.quorumfence.sim.world;

import io.quorumfence.config.Hook;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.record.CellRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documented limit that keeps a VM down, a dead host unproven or a living one out of the cell. It reads the
 * simulated hosts, their configuration and what is on the storages, and asks no agent or coordinator.
 */
public final class Obstacles {
    private static final Set<FencingMethod> END_AN_INCARNATION =
            Set.of(FencingMethod.TIME, FencingMethod.PILL, FencingMethod.OPERATOR);

    private final SimCell cell;
    private final CellRecord record;

    public Obstacles(SimCell cell, CellRecord record) {
        this.cell = cell;
        this.record = record;
    }

    public Stream<SimHost> members() {
        return cell.hosts().stream()
                .filter(host -> record.members().contains(host.id) && (isCounted(host) || !isLeaving(host)));
    }

    public boolean isLeaving(SimHost host) {
        return record.retired().contains(host.id);
    }

    /** Members without power whose newest incarnation has no proof. */
    public Stream<SimHost> unproven() {
        return members()
                .filter(host -> !host.powered
                        && incarnation(host).isPresent()
                        && proof(host).isEmpty());
    }

    /** Hosts that a careful caller would choose for a VM now. */
    public List<SimHost> destinations() {
        return members()
                .filter(host -> isWell(host) && !isLeaving(host) && !cell.oracle.operators.awaitsRelease(host))
                .toList();
    }

    /** Whether the host holds a lease and no claim stands on it. */
    public boolean isWell(SimHost host) {
        Incarnation incarnation = host.tmpfs.incarnation;
        return incarnation != null
                && host.holdsLease()
                && host.agent.isResponsive()
                && record.standingClaimOn(host.id, incarnation).isEmpty()
                && !record.isBarred(host.id);
    }

    /**
     * What the newest beat of a host that is well should say and does not. The excuses for a dead or silent host read
     * these flags, so they must not rest on the agent's word alone.
     */
    public Optional<String> missingInBeat(SimHost host) {
        // A host that an operator has disarmed keeps its watchdog until a majority has heard of that.
        boolean mustEnd = cell.arms(host)
                && (!host.handled || host.isRearmed)
                && host.keeper.isBounded()
                && host.vms.all().stream().anyMatch(vm -> !host.spares(vm));
        return beats(host)
                .filter(beat -> beat.incarnation().equals(host.tmpfs.incarnation))
                .max(Comparator.comparingLong(Beat::sequence))
                .filter(beat ->
                        !beat.vms().complete() || (mustEnd && !beat.terms().isEndEnforced()))
                .map(beat -> beat.vms().complete() ? "the promise of its end" : "a complete list of its VMs");
    }

    public static boolean hasStorageMajority(SimCell cell) {
        long usable = cell.quorumStorages().stream().filter(one -> !one.isOld()).count();
        return 2 * usable > cell.quorumStorages().size();
    }

    /** What stops all work of the cell. */
    public Optional<Limit> ofCell() {
        if (!hasStorageMajority(cell)) {
            return Optional.of(Limit.NO_STORAGE_MAJORITY);
        }
        List<SimHost> up = members().filter(host -> host.powered).toList();
        if (up.stream().allMatch(host -> record.isNewcomer(host.id))) {
            return Optional.of(Limit.TOO_FEW_HOSTS);
        }
        long counted = members().filter(this::isCounted).count();
        boolean alone = 2 * up.stream().filter(this::isCounted).count() <= counted
                && (Reach.hasLivingMajority(record) || !up.stream().allMatch(SimHost::holdsLease));
        // Hosts that lost their leases join one at a time, and each lease may end before the next host has joined.
        boolean lapsed = cell.time.nowNs() - cell.oracle.stops.lapsedNs < cell.budgetNs();
        return when((alone || lapsed) && isStorageTooSlowForALease(), Limit.SLOW_STORAGE_WITHOUT_PEERS);
    }

    /** Whether some host cannot both renew by storage and change the record. */
    private boolean isStorageTooSlowForALease() {
        return members()
                .anyMatch(host -> host.powered
                        && cell.faults.renewalNs(host)
                                >= host.config.deadlines().self().toNanos());
    }

    private boolean isProvenOver(SimHost host) {
        return record.host(host.id).filter(record::isOver).isPresent();
    }

    public Optional<Limit> ofVm(VmId vm, SimHost last) {
        return ofCell().or(() -> unproven()
                        .filter(host -> host == last || mayHave(host, vm))
                        .flatMap(host -> ofDead(host).stream())
                        .findFirst())
                .or(() -> members()
                        .filter(host -> host.powered && proof(host).isEmpty() && !isDueToBeFenced(host, vm))
                        .flatMap(host -> absence(host).filter(limit -> host == last || mayHave(host, vm)).stream())
                        .findFirst())
                .or(() -> when(isDueToBeFenced(last, vm) && hasLongLease(last), Limit.LAST_HOST))
                .or(() -> when(
                        cell.ceph.isStorageTooSlow()
                                && members().anyMatch(host -> !cell.ceph.lists(host) && isProvenOver(host)),
                        Limit.BLOCKLIST_TIMEOUT))
                .or(() -> when(outlived(vm).findAny().isPresent(), Limit.PERMIT_OUTLIVES_VM))
                .or(() ->
                        isWell(last) || !last.powered || absence(last).isPresent() ? Optional.empty() : ofLiving(last))
                .or(() -> when(
                        members()
                                .filter(host -> host.powered)
                                .allMatch(host -> isLeaving(host)
                                        || cell.oracle.operators.awaitsRelease(host)
                                        || (!isWell(host) && ofLiving(host).isPresent())),
                        Limit.NO_DESTINATION));
    }

    /** Redeemed permits whose holder cannot tell an ended VM from a start that hangs. */
    Stream<Permit> outlived(VmId vm) {
        return record.openPermits(vm).stream()
                .filter(permit -> permit.stage() == PermitStage.REDEEMED)
                .filter(permit -> !permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX)) // its agent ends those
                .filter(permit -> {
                    SimHost holder = cell.host(permit.destination());
                    return holder.powered
                            && (holder.vms.endedUnseen(vm)
                                    || (!cell.oracle.fates.isUsed(permit)
                                            && !holder.vms.isActive(vm)
                                            && (cell.calls.isRedeemedLate(permit.id())
                                                    || !permit.destinationIncarnation()
                                                            .equals(holder.tmpfs.incarnation))));
                });
    }

    /** Why a host with power has no lease, or stays under a claim. */
    public Optional<Limit> ofLiving(SimHost host) {
        return ofCell().or(() -> absence(host))
                .or(() -> when(isHeldByDeadHost(host), Limit.POWER_INTENT_OPEN))
                .or(() -> when(isLatchedWithVm(host), Limit.VM_ON_LATCHED_HOST))
                .or(() -> when(record.isNewcomer(host.id) && isRemovedHostBeingPoweredOff(), Limit.POWER_INTENT_OPEN))
                .or(() -> record.isNewcomer(host.id) ? ofUnawareMember() : Optional.empty());
    }

    /** A new host joins only when each member that may be alive has read of it. */
    private Optional<Limit> ofUnawareMember() {
        return Stream.concat(
                        unproven().map(this::ofDead),
                        members()
                                .filter(host -> host.powered && proof(host).isEmpty())
                                .map(this::absence))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Why a host with power can neither vote nor answer for its VMs. */
    private Optional<Limit> absence(SimHost host) {
        return when(!host.agent.isResponsive(), Limit.AGENT_STALLED)
                .or(() -> when(
                        host.freezer.isClosed() && !cell.oracle.stops.reach.mayResume(host, record), Limit.FROZEN));
    }

    /** Rule 27: the host has lost its agent and all its VMs, and enough peers can do without it. */
    private boolean isDueToBeFenced(SimHost host, VmId vm) {
        if (!cell.agentsLeftDown.contains(host)
                || !host.standIn.isDue()
                || !host.vms.isIdle()
                || !host.keeper.isBounded()) {
            return false;
        }
        List<SimHost> peers =
                members().filter(peer -> peer != host && peer.powered).toList();
        return cell.time.nowNs() - cell.disturbedNs()
                        > 3 * host.config.deadlines().self().toNanos()
                && (beats(host).allMatch(beat -> beat.vms().names(vm))
                        || record.openPermits(vm).stream()
                                .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                                        && permit.destination().equals(host.id)))
                && peers.stream().allMatch(this::isWell)
                && peers.stream().flatMap(this::published).noneMatch(Terms::isOnHold)
                && 2L * peers.size()
                        >= members()
                                .filter(one -> isCounted(one) && !hasEnded(one))
                                .count();
    }

    /** Whether the proof of a dead host waits for a time that will pass. */
    public boolean isAnyProofDeferred() {
        return unproven().anyMatch(dead -> deferral(dead).isPresent())
                || cell.agentsLeftDown.stream()
                        .anyMatch(host -> host.powered && host.vms.isIdle() && hasLongLease(host));
    }

    /** Whether the lease that the host took while it was alone may still run. */
    private boolean hasLongLease(SimHost host) {
        return cell.oracle.stops.wasAlone(host)
                && cell.time.nowNs() - cell.disturbedNs()
                        < host.config.deadlines().alone().toNanos();
    }

    /** Peers count a dead host's hold or long lease from when they read it: at the end of the last fault or earlier. */
    private Optional<Limit> deferral(SimHost dead) {
        long calmNs = cell.time.nowNs() - Math.max(cell.disturbedNs(), cell.power.unansweredUntilNs(dead));
        List<SimHost> awake =
                members().filter(host -> host.agent.isResponsive()).toList();
        if (awake.isEmpty()) {
            return Optional.empty();
        }
        boolean held = calmNs < cell.oracle.operators.longestHoldNs
                && (published(dead).anyMatch(terms -> terms.isOnHold() && calmNs < terms.selfNs())
                        || awake.stream()
                                .flatMap(this::published)
                                .anyMatch(terms -> terms.isOnHold() && !terms.isAlone()));
        return when(hasLongLease(dead), Limit.LAST_HOST)
                .or(() -> when(held, Limit.ON_HOLD))
                .or(() -> when(awake.stream().anyMatch(host -> host.freezer.awaits(dead)), Limit.FROZEN));
    }

    private Stream<Terms> published(SimHost host) {
        return Stream.concat(
                beats(host).map(Beat::terms),
                Stream.ofNullable(cell.oracle.sightings.lastWord(host.index)).map(AckRequest::terms));
    }

    /** Whether a fence device that is asked without delay reports the host off, and most running agents can answer. */
    private boolean isReportedOff(SimHost dead, List<SimHost> judges) {
        long awake = members().filter(host -> host.agent.isResponsive()).count();
        long frozen = members()
                .filter(host -> host.agent.isResponsive() && host.freezer.isClosed())
                .count();
        return 2 * frozen < awake
                && dead.config.ladder().of(dead.id).power().after().isZero()
                && judges.stream().anyMatch(judge -> isWell(judge) && seesOff(judge, dead));
    }

    /** A host that joined and died before its first beat has told nobody to read of that incarnation. */
    private boolean seesOff(SimHost judge, SimHost dead) {
        CellRecord known = judge.tmpfs.applied;
        return known != null
                && known.isJoined(dead.id, incarnation(dead).orElseThrow())
                && cell.power.reportsOff(judge, dead);
    }

    /** Why a host without power is not proven. */
    public Optional<Limit> ofDead(SimHost dead) {
        List<SimHost> judges = members()
                .filter(host -> host.powered
                        && !host.config.reaction().shadow()
                        && absence(host).isEmpty())
                .filter(host -> isWell(host)
                        || !(isLatchedWithVm(host)
                                || isHeldByDeadHost(host)
                                || (isLeaving(host)
                                        && (!host.tmpfs.joined || host.tmpfs.isLatched(host.keeper.latched())))
                                || record.isNewcomer(host.id)))
                .toList();
        if (isReportedOff(dead, judges)) {
            return ofCell().or(() -> when(isStormLimitReached(dead), Limit.STORM_LIMIT));
        }
        boolean provable = judges.stream().allMatch(judge -> seesOff(judge, dead));
        long up = members()
                .filter(host -> host.powered && (isWell(host) || !record.isNewcomer(host.id)))
                .count();
        List<SimHost> voting = withStandIns(judges);
        Optional<Limit> always = ofCell().or(() -> when(2L * voting.size() < up + 1, Limit.TOO_FEW_HOSTS));
        if (always.isPresent()
                || cell.oracle.operators.isConfirmed(incarnation(dead).orElseThrow())) {
            return always;
        }
        long voters = members()
                .filter(host -> host.powered || (isCounted(host) && !hasEnded(host)))
                .count();

        return when(2L * voting.size() < voters, Limit.TOO_FEW_HOSTS)
                .or(() -> when(!hasPromisedEnd(dead) && !provable, Limit.NO_END_PROMISED))
                .or(() -> when(countedSets(dead).anyMatch(Set.of(dead.id)::equals) && !provable, Limit.LAST_HOST))
                .or(() ->
                        when(countedSets(dead).anyMatch(counted -> hasMajority(counted, voting)), Limit.TOO_FEW_HOSTS))
                .or(() -> when(isStormLimitReached(dead), Limit.STORM_LIMIT))
                .or(() -> deferral(dead));
    }

    /** Stand-ins vote too, if an agent asks them. */
    private List<SimHost> withStandIns(List<SimHost> judges) {
        Stream<SimHost> standIns = members()
                .filter(host -> !judges.isEmpty()
                        && host.standIn.isDueToVote()
                        && proof(host).isEmpty());
        return Stream.concat(judges.stream(), standIns).toList();
    }

    /** Whether the storage is so slow that the host's hook may refuse any start. */
    static boolean hasShortHookDeadline(SimHost host) {
        Hook hook = host.config.hook();
        long neededNs = host.cell.requestsAllowedNs();
        // Rounds of less than a quarter of a beat add nothing to the deadline. One has at least two requests.
        boolean isSlow = 2 * host.cell.faults.latencyNs(host.index)
                > host.config.deadlines().beat().toNanos() / 4;
        return hook.isAsked() && hook.deadline().toNanos() + hook.extraNs(isSlow ? Long.MAX_VALUE : 0) < neededNs;
    }

    private static Optional<Limit> when(boolean applies, Limit limit) {
        return applies ? Optional.of(limit) : Optional.empty();
    }

    private Optional<Incarnation> incarnation(SimHost host) {
        return record.host(host.id).map(HostEntry::incarnation);
    }

    private Optional<Claim> proof(SimHost host) {
        return incarnation(host)
                .flatMap(incarnation -> record.standingClaimOn(host.id, incarnation))
                .filter(Claim::isProven);
    }

    private boolean isCounted(SimHost host) {
        return record.counted().contains(host.id);
    }

    private boolean hasEnded(SimHost host) {
        return hasEnded(host.id, record);
    }

    static boolean hasEnded(HostId host, CellRecord record) {
        return record.host(host)
                .flatMap(entry -> record.standingClaimOn(host, entry.incarnation()))
                .filter(Claim::isProven)
                .filter(claim -> claim.isOwnWord()
                        || END_AN_INCARNATION.contains(
                                claim.proof().orElseThrow().rung()))
                .isPresent();
    }

    private Stream<Beat> beats(SimHost host) {
        return cell.quorumStorages().stream().filter(one -> !one.isOld()).flatMap(one -> one.beat(host.id).stream());
    }

    private boolean mayHave(SimHost host, VmId vm) {
        return beats(host).noneMatch(beat -> incarnation(host).equals(Optional.of(beat.incarnation())))
                || beats(host)
                        .anyMatch(beat -> beat.vms().names(vm) || !beat.vms().complete())
                || record.openPermits(vm).stream()
                        .anyMatch(permit -> permit.destination().equals(host.id));
    }

    /** Whether a storage majority shows a promised end, and nothing newer anywhere takes it back. */
    private boolean hasPromisedEnd(SimHost dead) {
        Incarnation incarnation = incarnation(dead).orElseThrow();
        List<Beat> beats = beats(dead)
                .filter(beat -> beat.incarnation().equals(incarnation))
                .toList();
        List<Beat> promising =
                beats.stream().filter(beat -> promises(dead, beat.terms())).toList();
        long newest = promising.stream().mapToLong(Beat::sequence).max().orElse(0);
        Sightings heard = cell.oracle.sightings;
        boolean promisedBeforeLeaseExpiry = cell.quorumStorages().stream()
                .flatMap(storage -> storage.lastJoined(dead.id).stream())
                .filter(beat -> beat.incarnation().equals(incarnation))
                .max(Comparator.comparingLong(Beat::sequence))
                .map(beat -> promises(dead, beat.terms())
                        && !takesBack(dead, heard.lastJoinedWord(dead.index), beat.sequence()))
                .orElse(true);
        return 2 * promising.size() > cell.quorumStorages().size()
                && promisedBeforeLeaseExpiry
                && beats.stream().noneMatch(beat -> beat.sequence() > newest)
                && !takesBack(dead, heard.lastWord(dead.index), newest);
    }

    /** Whether the request withdraws what the beat with that sequence number promised. */
    private boolean takesBack(SimHost dead, @Nullable AckRequest request, long sequence) {
        return request != null
                && incarnation(dead).equals(Optional.of(request.incarnation()))
                && request.sequence() >= sequence
                && !promises(dead, request.terms());
    }

    private boolean promises(SimHost host, Terms terms) {
        boolean empty = terms.promisesIdleEnd()
                && record.permits().stream()
                        .noneMatch(permit -> permit.stage() == PermitStage.REDEEMED
                                && permit.destination().equals(host.id));
        return (terms.armed() || empty)
                && terms.watchdogNs() > 0
                && terms.action().isEnforceable();
    }

    /** The sets of hosts that it may have counted its majorities in: those of its last beat's epoch and later. */
    private Stream<Set<HostId>> countedSets(SimHost dead) {
        long epoch = beats(dead).mapToLong(Beat::epoch).max().orElse(0);
        return record.goneHistory().stream()
                .filter(set -> set.epoch() >= epoch)
                .map(set -> record.countedWithout(set.gone()));
    }

    /** Whether the hosts that can neither promise nor are known to have ended are a majority of the set. */
    private boolean hasMajority(Set<HostId> counted, List<SimHost> judges) {
        long unknown = counted.stream()
                .map(cell::host)
                .filter(host -> !judges.contains(host) && isCounted(host) && !hasEnded(host))
                .count();
        return 2 * unknown > counted.size();
    }

    private Stream<Claim> intents() {
        return record.claims().stream().filter(claim -> claim.stage() == ClaimStage.POWER_INTENT);
    }

    /** Only a holder that is neither gone nor ended may still send its command. */
    private boolean isHeldByDeadHost(SimHost host) {
        return intents()
                .anyMatch(claim -> claim.suspect().equals(host.id)
                        && !cell.host(claim.claimer()).agent.isResponsive()
                        && !hasEnded(claim.claimer(), record)
                        && record.host(claim.claimer()).filter(HostEntry::gone).isEmpty());
    }

    /** A removed host cannot end the intent by joining again, and a new host waits for its proof. */
    private boolean isRemovedHostBeingPoweredOff() {
        return intents().anyMatch(claim -> isLeaving(cell.host(claim.suspect())));
    }

    /** Its action stops no VM, and no reset is due. */
    private static boolean isLatchedWithVm(SimHost host) {
        return host.tmpfs.joined
                && host.tmpfs.isLatched(host.keeper.latched())
                && !host.keeper.isBounded()
                && (host.config.action() != SelfFenceAction.STOP_VMS
                        || host.config.reaction().shadow())
                && host.vms.all().stream().anyMatch(vm -> !host.tmpfs.ignores(vm));
    }

    /** The default limit does not hold up the proof of a host that fences itself. */
    private boolean isStormLimitReached(SimHost dead) {
        long fenced = record.claims().stream()
                .filter(claim -> !claim.binds(dead.id, incarnation(dead).orElseThrow()) || !claim.isOpen())
                .filter(claim -> claim.isOpen()
                        || claim.stage() == ClaimStage.ABANDONED
                        || claim.proof()
                                .filter(proof ->
                                        proof.rung() != FencingMethod.REBORN && proof.rung() != FencingMethod.HOST_SAYS)
                                .isPresent())
                .count();
        return fenced >= cell.stormLimit(dead) && (dead.config.stormLimit() > 0 || !hasPromisedEnd(dead));
    }
}
