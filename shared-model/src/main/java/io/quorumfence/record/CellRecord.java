package io.quorumfence.record;

import io.quorumfence.model.CellId;
import io.quorumfence.model.Claim;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the agents have agreed on: the members, fence claims and permits, by which they decide where a VM may start. It
 * is an immutable value of the register, one per version.
 *
 * @param version 1 is what {@code storage-init} wrote; every decision adds one
 * @param membership version of the member and storage lists (rule 14)
 * @param members configured hosts; the position is the host index
 * @param storages as stored; read it with {@link StorageList}
 * @param goneHistory the gone sets of the last epochs, oldest first, never empty; the last is in force
 * @param nextNumber next fence token or permit id; only grows
 * @param exemptions VMs that are not protected, each once
 * @param retired members that were taken out, or are on their way: they join no more, and keep their position
 */
public record CellRecord(
        CellId cell,
        long version,
        int membership,
        List<HostId> members,
        List<StorageId> storages,
        List<GoneSet> goneHistory,
        Map<HostId, HostEntry> hosts,
        List<Claim> claims,
        List<Permit> permits,
        long nextNumber,
        List<Exemption> exemptions,
        Set<HostId> retired) {

    public CellRecord {
        members = List.copyOf(members);
        storages = List.copyOf(storages);
        goneHistory = List.copyOf(goneHistory);
        // Sorted, so that whoever walks it does so in one order in every process: what is written or replayed is the
        // same.
        hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
        claims = List.copyOf(claims);
        permits = List.copyOf(permits);
        exemptions = List.copyOf(exemptions);
        retired = retired.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(retired));
        if (goneHistory.isEmpty()) {
            throw new IllegalArgumentException("record version " + version + " has no gone set");
        }
    }

    /** A record in which every VM is protected and every member may join. */
    public CellRecord(
            CellId cell,
            long version,
            int membership,
            List<HostId> members,
            List<StorageId> storages,
            List<GoneSet> goneHistory,
            Map<HostId, HostEntry> hosts,
            List<Claim> claims,
            List<Permit> permits,
            long nextNumber) {
        this(
                cell,
                version,
                membership,
                members,
                storages,
                goneHistory,
                hosts,
                claims,
                permits,
                nextNumber,
                List.of(),
                Set.of());
    }

    /** What {@code storage-init} writes: members and storages, nobody joined. */
    public static CellRecord first(CellId cell, List<HostId> members, List<StorageId> storages) {
        return new CellRecord(
                cell, 1, 1, members, storages, List.of(new GoneSet(1, Set.of())), Map.of(), List.of(), List.of(), 1);
    }

    /** Version of the gone set in force. */
    public long epoch() {
        return inForce().epoch();
    }

    /** The hosts that are out of every count now. */
    public Set<HostId> gone() {
        return inForce().gone();
    }

    private GoneSet inForce() {
        return goneHistory.get(goneHistory.size() - 1);
    }

    /** Members that count now. */
    public Set<HostId> counted() {
        return countedWithout(gone());
    }

    /** Members that counted under a gone set. */
    public Set<HostId> countedWithout(Set<HostId> gone) {
        Set<HostId> counted = new LinkedHashSet<>(members);
        counted.removeAll(gone);
        return counted;
    }

    /**
     * Whether this member was added to the running cell and has not joined yet: it is out of every count of every
     * epoch, never acknowledged anybody, and nothing of it is known (decision 0120).
     */
    public boolean isNewcomer(HostId host) {
        return members.contains(host) && !hosts.containsKey(host) && gone().contains(host);
    }

    /** Whether the members stand at their own places in this list, before any others. */
    public boolean leads(List<HostId> hosts) {
        return hosts.size() >= members.size()
                && hosts.subList(0, members.size()).equals(members);
    }

    /** One word for where a member stands: expected, member, leaving or removed. */
    public String standing(HostId host) {
        boolean out = gone().contains(host);
        if (retired.contains(host)) {
            return out ? "removed" : "leaving";
        }
        return out ? "expected" : "member";
    }

    /** How many hosts the cell has: neither those that were taken out nor those that have yet to come. */
    public int size() {
        int size = 0;
        for (HostId member : members) {
            size += retired.contains(member) || isNewcomer(member) ? 0 : 1;
        }
        return Math.max(1, size);
    }

    public Optional<HostEntry> host(HostId host) {
        return Optional.ofNullable(hosts.get(host));
    }

    /** Whether exactly this incarnation is the newest one that joined. */
    public boolean isJoined(HostId host, Incarnation incarnation) {
        HostEntry entry = hosts.get(host);
        return entry != null && entry.incarnation().equals(incarnation);
    }

    public Optional<Claim> claim(FenceToken token) {
        for (Claim claim : claims) {
            if (claim.token().equals(token)) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /** The open claim that binds this incarnation, if there is one. Any further one is a superseded intent (I4). */
    public Optional<Claim> openClaimOn(HostId host, Incarnation incarnation) {
        for (Claim claim : claims) {
            if (claim.isOpen() && claim.binds(host, incarnation)) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /**
     * A claim that binds this incarnation and was not withdrawn or abandoned: its incarnation is or will be proven
     * over.
     */
    public Optional<Claim> standingClaimOn(HostId host, Incarnation incarnation) {
        for (Claim claim : claims) {
            if ((claim.isOpen() || claim.isProven()) && claim.binds(host, incarnation)) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /** Whether a newer claim on the same incarnation stands, so that this power intent only bars its suspect. */
    public boolean isSuperseded(Claim claim) {
        return PowerRules.successor(claim, this).isPresent();
    }

    /** Whether a proof stands on the host's newest incarnation. */
    public boolean isOver(HostEntry entry) {
        return standingClaimOn(entry.host(), entry.incarnation())
                .filter(Claim::isProven)
                .isPresent();
    }

    /** Whether the holder of a power intent is gone or has ended, and so begins no more commands (rule 9). */
    public boolean isPowerHolderGone(Claim claim) {
        return PowerRules.isHolderGone(claim, this);
    }

    /** Whether a claim on an earlier incarnation of the host is still open: the boot barrier (safety.md). */
    public boolean isBarred(HostId host) {
        for (Claim claim : claims) {
            if (claim.isOpen() && claim.suspect().equals(host)) {
                return true;
            }
        }
        return false;
    }

    public List<Permit> openPermits(VmId vm) {
        return permits.stream()
                .filter(permit -> permit.isOpen() && permit.vm().equals(vm))
                .toList();
    }

    /** Why the VM is not protected; empty when it is. */
    public Optional<Exemption> exemption(VmId vm) {
        for (Exemption entry : exemptions) {
            if (entry.vm().equals(vm)) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    /** Whether a host that knows this record leaves the VM alone. */
    public boolean ignores(VmId vm) {
        for (Exemption entry : exemptions) {
            if (entry.vm().equals(vm)) {
                return !entry.leaving();
            }
        }
        return false;
    }

    /** The VMs that a host which knows this record leaves alone. */
    public Set<VmId> ignored() {
        if (exemptions.isEmpty()) {
            return Set.of();
        }
        return exemptions.stream()
                .filter(entry -> !entry.leaving())
                .map(Exemption::vm)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the proof of a claim speaks of this VM: one of level VMS_GONE leaves out what its host left alone. */
    public boolean speaksOf(Claim proven, VmId vm) {
        return ExemptionRules.speaksOf(proven, vm, this);
    }

    /** The hosts that may still leave alone a VM that is becoming protected again. */
    public List<HostId> awaitedFor(Exemption entry) {
        return ExemptionRules.awaited(entry, this);
    }

    public Optional<Permit> permit(long id) {
        for (Permit permit : permits) {
            if (permit.id() == id) {
                return Optional.of(permit);
            }
        }
        return Optional.empty();
    }

    /** The same content under another version number: several changes may go into one version. */
    public CellRecord withVersion(long number) {
        if (number == version) {
            return this;
        }
        return new CellRecord(
                cell,
                number,
                membership,
                members,
                storages,
                goneHistory,
                hosts,
                claims,
                permits,
                nextNumber,
                exemptions,
                retired);
    }

    /** Where a change writes the next version. */
    Draft draft() {
        return new Draft(this);
    }

    /** Mutable copy used inside one change; becomes the next version. */
    static final class Draft {
        private final CellRecord from;
        private final Map<HostId, HostEntry> hosts;
        private final List<Claim> claims;
        private final List<Permit> permits;
        private final List<Exemption> exemptions;
        private final List<HostId> members;
        private final Set<HostId> retired;
        private List<GoneSet> history;
        private long nextNumber;

        private Draft(CellRecord from) {
            this.from = from;
            hosts = new TreeMap<>(from.hosts);
            claims = new ArrayList<>(from.claims);
            permits = new ArrayList<>(from.permits);
            exemptions = new ArrayList<>(from.exemptions);
            members = new ArrayList<>(from.members);
            retired = new TreeSet<>(from.retired);
            history = from.goneHistory;
            nextNumber = from.nextNumber;
        }

        long takeNumber() {
            return nextNumber++;
        }

        void put(HostEntry entry) {
            hosts.put(entry.host(), entry);
            count(entry.host(), !entry.gone());
        }

        /** Takes a host into the counts or out of them, from the next epoch on. */
        void count(HostId host, boolean counted) {
            Set<HostId> gone = new TreeSet<>(history.get(history.size() - 1).gone());
            if (counted ? gone.remove(host) : gone.add(host)) {
                history = Compaction.extend(history, gone, members.size());
            }
        }

        /** Behind all others, and out of the counts of every epoch there was: not one of them changes. */
        void append(HostId host) {
            members.add(host);
            history = history.stream().map(set -> set.with(host)).toList();
        }

        void retire(HostId host, boolean out) {
            if (out) {
                retired.add(host);
            } else {
                retired.remove(host);
            }
        }

        void add(Claim claim) {
            claims.add(claim);
        }

        /** Agents of every release act on the first claim that binds an incarnation. */
        void addBefore(Claim superseded, Claim claim) {
            claims.add(claims.indexOf(superseded), claim);
        }

        void replace(Claim claim) {
            claims.replaceAll(old -> old.token().equals(claim.token()) ? claim : old);
        }

        void add(Permit permit) {
            permits.add(permit);
        }

        void replace(Permit permit) {
            permits.replaceAll(old -> old.id() == permit.id() ? permit : old);
        }

        void put(Exemption entry) {
            protect(entry.vm());
            exemptions.add(entry);
        }

        void protect(VmId vm) {
            exemptions.removeIf(old -> old.vm().equals(vm));
        }

        List<Permit> permits() {
            return permits;
        }

        CellRecord next() {
            CellRecord next = build();
            Set<HostId> gone = EndedIncarnations.uncounted(next);
            if (!gone.equals(next.gone())) {
                // No host ever counts with an epoch that this change began, so it is replaced.
                int kept = history.size() - (next.epoch() == from.epoch() ? 0 : 1);
                history = Compaction.extend(history.subList(0, kept), gone, members.size());
                next = build();
            }
            return MemberRules.withProofs(next);
        }

        private CellRecord build() {
            return new CellRecord(
                    from.cell,
                    from.version + 1,
                    from.membership,
                    members,
                    from.storages,
                    history,
                    hosts,
                    Compaction.claims(claims, hosts, members.size()),
                    Compaction.permits(permits),
                    nextNumber,
                    exemptions,
                    retired);
        }
    }
}
