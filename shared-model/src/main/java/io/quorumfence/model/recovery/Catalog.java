package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One replica of the cell's VMs, policies and drained hosts. Replicas that have merged the same changes are equal, in
 * whatever order the changes came. Not thread-safe.
 */
public final class Catalog {
    private final Table<VmId, VmEntry> vms = new Table<>(VmEntry::vm, VmEntry.ORDER);
    private final Table<VmId, Policy> policies = new Table<>(Policy::vm, Comparator.comparingLong(Policy::revision));
    private final Table<HostId, Drain> drains = new Table<>(Drain::host, Comparator.comparingLong(Drain::revision));
    private long sequence;

    /** An operator's policy for a VM. */
    public record Policy(VmId vm, long revision, VmPolicy policy) {}

    /** An operator's latest drain or resume of a host. */
    public record Drain(HostId host, long revision, boolean drained, String by, String why) {}

    /** Some entries of a catalog. */
    public record Changes(List<VmEntry> vms, List<Policy> policies, List<Drain> drains) {
        public Changes {
            vms = List.copyOf(vms);
            policies = List.copyOf(policies);
            drains = List.copyOf(drains);
        }
    }

    /** Counts the changes of this replica. */
    public long sequence() {
        return sequence;
    }

    public Changes since(long seen) {
        return new Changes(vms.since(seen), policies.since(seen), drains.since(seen));
    }

    public void merge(Changes changes) {
        changes.vms().forEach(vms::merge);
        changes.policies().forEach(policies::merge);
        changes.drains().forEach(drains::merge);
    }

    public void merge(VmEntry entry) {
        vms.merge(entry);
    }

    /** Whether merging the entry would change this replica. */
    public boolean lacks(VmEntry entry) {
        return vms.lacks(entry);
    }

    public Optional<VmEntry> vm(VmId vm) {
        return vms.find(vm);
    }

    /** The VMs that their owners have not stopped. */
    public List<VmEntry> wanted() {
        return vms.since(0).stream()
                .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                .toList();
    }

    public Optional<Policy> operatorPolicy(VmId vm) {
        return policies.find(vm);
    }

    /** The operator's policy over that of the VM's metadata. */
    public VmPolicy policy(VmEntry entry) {
        VmPolicy declared = entry.profile().policy();
        return policies.find(entry.vm()).map(set -> set.policy().over(declared)).orElse(declared);
    }

    public Optional<Drain> drain(HostId host) {
        return drains.find(host);
    }

    public boolean isDrained(HostId host) {
        return drain(host).filter(Drain::drained).isPresent();
    }

    private record Row<V>(V value, long sequence) {}

    private final class Table<K extends Comparable<K>, V> {
        private final Map<K, Row<V>> rows = new TreeMap<>();
        private final Function<V, K> key;
        private final Comparator<V> order;

        Table(Function<V, K> key, Comparator<V> order) {
            this.key = key;
            // Concurrent edits are ordered by their content, so that every replica keeps the same one.
            this.order = order.thenComparing(Object::toString);
        }

        Optional<V> find(K of) {
            return Optional.ofNullable(rows.get(of)).map(Row::value);
        }

        boolean lacks(V value) {
            return find(key.apply(value))
                    .map(old -> !old.equals(value) && order.compare(value, old) > 0)
                    .orElse(true);
        }

        void merge(V value) {
            if (lacks(value)) {
                rows.put(key.apply(value), new Row<>(value, ++sequence));
            }
        }

        List<V> since(long seen) {
            return rows.values().stream()
                    .filter(row -> row.sequence() > seen)
                    .map(Row::value)
                    .toList();
        }
    }
}
