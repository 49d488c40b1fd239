package io.quorumfence.coordinator.cloudstack.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells which starts may be under way together. CloudStack first chooses a host and then allocates, without a lock
 * between the two. Parallel starts therefore choose by the same free capacity, and do not see each other's affinity
 * groups. When an allocation fails, CloudStack also releases capacity that it never allocated, which overfills the
 * host.
 */
final class StartRace {
    /**
     * A host, or a cluster up to its thresholds.
     *
     * @param freeAtMost also counts what returns if the VMs that are starting there fail
     */
    private record Limit(String name, CloudSize free, CloudSize freeAtMost) {
        boolean mayTake(CloudVm vm) {
            CloudSize size = vm.details().size();
            return size == null || size.fitsIn(freeAtMost);
        }
    }

    private final List<Limit> limits = new ArrayList<>();
    private final boolean isMeasured;

    /** @param starting the VMs whose allocations the capacity may include, and which a failed start would release */
    StartRace(CloudCapacity capacity, List<CloudVm> starting) {
        isMeasured = capacity.isMeasured();
        capacity.usable()
                .forEach(load -> add(
                        load.host().name(), load.free(), starting, load.host().id()::equals));
        for (String cluster : capacity.thresholds().keySet().stream().sorted().toList()) {
            Set<String> members = capacity.hosts().stream()
                    .filter(load -> load.host().cluster().equals(cluster))
                    .map(load -> load.host().id())
                    .collect(Collectors.toSet());
            capacity.belowThresholds(cluster)
                    .ifPresent(free -> add("the cluster, below its thresholds,", free, starting, members::contains));
        }
    }

    /** A VM that was listed without a host may have got any since. */
    private void add(String name, CloudSize free, List<CloudVm> starting, Predicate<String> isThere) {
        CloudSize freeAtMost = starting.stream()
                .filter(vm -> vm.host().isEmpty() || isThere.test(vm.host()))
                .flatMap(vm -> Stream.ofNullable(vm.details().size()))
                .reduce(free, CloudSize::plus);
        limits.add(new Limit(name, free, freeAtMost));
    }

    /** Null if a size is unknown. */
    private static @Nullable CloudSize sum(List<CloudVm> vms) {
        CloudSize sum = CloudSize.ZERO;
        for (CloudVm vm : vms) {
            CloudSize size = vm.details().size();
            if (size == null) {
                return null;
            }
            sum = sum.plus(size);
        }
        return sum;
    }

    /** Why the VM must not compete with the others for capacity. CloudStack handles a single start correctly. */
    Optional<String> overfill(CloudVm vm, List<CloudVm> others) {
        if (!others.isEmpty() && !isMeasured) {
            return Optional.of("CloudStack does not give the capacity of every host");
        }
        for (Limit limit : limits) {
            List<CloudVm> rivals = others.stream().filter(limit::mayTake).collect(Collectors.toList());
            if (limit.mayTake(vm) && !rivals.isEmpty()) {
                rivals.add(vm);
                CloudSize together = sum(rivals);
                if (together == null) {
                    return Optional.of("the size of a router or system VM is unknown");
                }
                if (!together.fitsIn(limit.free())) {
                    return Optional.of(limit.name() + " has no room for all at once");
                }
            }
        }
        return Optional.empty();
    }

    /** One of the others that is in an affinity group of the VM, of whatever type. */
    static Optional<CloudVm> groupMate(CloudVm vm, List<CloudVm> others) {
        return others.stream()
                .filter(other -> !Collections.disjoint(
                        vm.details().groups(), other.details().groups()))
                .findFirst();
    }
}
