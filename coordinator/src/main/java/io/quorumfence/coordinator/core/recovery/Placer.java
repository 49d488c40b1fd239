package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Capacity;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Chooses destinations within one planning pass, and accounts for the VMs placed so far. */
final class Placer {
    static final int TRIES_PER_HOST = 2;

    private final RecoverySettings settings;
    private final Catalog catalog;
    private final CellFacts facts;
    private final Map<HostId, Capacity> capacities;
    private final Map<HostId, Load> loads = new HashMap<>();
    private final Map<HostId, Set<String>> missing = new HashMap<>();

    private static final class Load {
        private final Set<VmId> vms = new HashSet<>();
        private final Map<String, VmEntry> groups = new HashMap<>();
        private long committedMiB;
        private long arrivingMiB;
    }

    Placer(RecoverySettings settings, Catalog catalog, CellFacts facts, Map<HostId, Capacity> capacities) {
        this.settings = settings;
        this.catalog = catalog;
        this.facts = facts;
        this.capacities = capacities;
        facts.hosts()
                .forEach((id, host) -> host.vms().forEach(vm -> catalog.vm(vm).ifPresent(entry -> count(entry, id))));
        // The catalog shows a start sooner than the host's status does.
        catalog.wanted().stream()
                .filter(entry -> entry.state() == VmEntry.State.RUNNING && !facts.isDown(entry))
                .forEach(entry -> count(entry, entry.at().host()));
    }

    /** Reserves room for a VM that is on its way to the host. */
    void reserve(VmEntry entry, HostId host) {
        if (count(entry, host)) {
            load(host).arrivingMiB += entry.profile().memoryMiB();
        }
    }

    /**
     * Prefers a host that has not refused, then the one to retry, then the VM's own, then the emptiest.
     *
     * @param move START or MIGRATION
     * @param refusals how often each host has refused this coordinator
     */
    Optional<HostId> choose(VmEntry entry, Kind move, Map<HostId, Integer> refusals) {
        return facts.hosts().keySet().stream()
                .filter(host -> objection(entry, move, host).isEmpty())
                .min(Comparator.<HostId>comparingInt(
                                host -> refusals.getOrDefault(host, 0) + entry.failuresOn(host, Kind.REFUSED))
                        .thenComparing(
                                host -> entry.failuresOn(host, move) + entry.failuresOn(host, Kind.IMAGE_LOCK) == 0)
                        .thenComparing(host -> !host.equals(entry.at().host()))
                        .thenComparingLong(host -> -uncommittedMiB(host)));
    }

    /** Every host's objection to the VM. */
    String objections(VmEntry entry, Kind move) {
        return facts.hosts().keySet().stream()
                .flatMap(host -> objection(entry, move, host).map(why -> host + " " + why).stream())
                .collect(Collectors.joining("; "));
    }

    Optional<String> objection(VmEntry entry, Kind move, HostId host) {
        return unavailable(host).or(() -> forbidden(entry, move, host)).or(() -> lacking(entry, host));
    }

    private Optional<String> unavailable(HostId host) {
        CellFacts.Health health = facts.host(host).health();
        if (health != CellFacts.Health.FIT) {
            return Optional.of("is " + health.name().toLowerCase(Locale.ROOT));
        }
        if (catalog.isDrained(host)) {
            return Optional.of("is drained");
        }
        if (!capacities.containsKey(host)) {
            return Optional.of("sends no recovery report (its agent is silent or too old)");
        }
        return Optional.of(capacity(host).trouble()).filter(trouble -> !trouble.isEmpty());
    }

    private Optional<String> forbidden(VmEntry entry, Kind move, HostId host) {
        VmPolicy policy = catalog.policy(entry);
        List<HostId> allowed = policy.hostsOrDefault();
        if (!allowed.isEmpty() && !allowed.contains(host)) {
            return Optional.of("is not an allowed host");
        }
        Optional<String> tie = entry.profile().tie(policy);
        if (move == Kind.START && tie.isPresent() && !host.equals(entry.at().host())) {
            return Optional.of("is not its own host, and " + tie.get());
        }
        for (String group : policy.apartOrDefault()) {
            VmEntry other = load(host).groups.get(group);
            if (other != null && !other.vm().equals(entry.vm())) {
                return Optional.of("has " + other.profile().name() + " of keep-apart group " + group);
            }
        }
        return entry.failures().stream()
                .filter(failure ->
                        failure.host().equals(host) && failure.kind() == move && failure.count() >= TRIES_PER_HOST)
                .map(failure -> "failed " + failure.count() + " times: " + failure.reason())
                .findFirst();
    }

    private Optional<String> lacking(VmEntry entry, HostId host) {
        long availableMiB = capacity(host).availableMiB() - load(host).arrivingMiB;
        // A host that its owner overcommitted takes its own VMs back.
        long freeMiB = host.equals(entry.at().host()) ? availableMiB : Math.min(availableMiB, uncommittedMiB(host));
        if (freeMiB < entry.profile().memoryMiB()) {
            return Optional.of("has " + Math.max(0, freeMiB) + " MiB of memory free, "
                    + entry.profile().memoryMiB() + " MiB are needed");
        }
        Set<String> unmet =
                missing.computeIfAbsent(host, id -> Set.copyOf(capacity(host).missing()));
        return entry.profile().needs().stream()
                .filter(unmet::contains)
                .map(need -> "does not see " + need)
                .findFirst();
    }

    private long uncommittedMiB(HostId host) {
        return (capacity(host).totalMiB() - settings.reserveMemoryMiB()) * settings.memoryCommitPercent() / 100
                - load(host).committedMiB;
    }

    private boolean count(VmEntry entry, HostId host) {
        Load load = load(host);
        if (!load.vms.add(entry.vm())) {
            return false;
        }
        load.committedMiB += entry.profile().memoryMiB();
        catalog.policy(entry).apartOrDefault().forEach(group -> load.groups.put(group, entry));
        return true;
    }

    private Capacity capacity(HostId host) {
        return Objects.requireNonNull(capacities.get(host));
    }

    private Load load(HostId host) {
        return loads.computeIfAbsent(host, id -> new Load());
    }
}
