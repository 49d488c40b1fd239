package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of one VM that travel together, and that a catalog forgets together. */
public record VmRows(
        VmId vm,
        @Nullable VmEntry entry,
        StoredVm stored,
        Catalog.@Nullable Change change,
        @Nullable Lifetime begun) {

    /** Leaves out the VMs of which the changes only announce something. */
    static List<VmRows> of(Catalog.Changes changes) {
        Map<VmId, VmEntry> entries = new HashMap<>();
        Map<VmId, StoredVm> stored = new HashMap<>();
        Map<VmId, Catalog.Change> announced = new HashMap<>();
        Map<VmId, Lifetime> lifetimes = new HashMap<>();
        changes.vms().forEach(entry -> entries.put(entry.vm(), entry));
        changes.storedVms().forEach(row -> stored.merge(row.vm(), row, StoredVm::merged));
        Optional.ofNullable(changes.sync()).ifPresent(sync -> {
            sync.announced().forEach(change -> announced.put(change.vm(), change));
            sync.begun().forEach(lifetime -> lifetimes.put(lifetime.vm(), lifetime));
        });
        return Stream.concat(entries.keySet().stream(), stored.keySet().stream())
                .distinct()
                .sorted()
                .map(vm -> new VmRows(
                        vm,
                        entries.get(vm),
                        stored.getOrDefault(vm, new StoredVm(vm, List.of())),
                        announced.get(vm),
                        lifetimes.get(vm)))
                .toList();
    }

    boolean isEmpty() {
        return entry == null && stored.copies().isEmpty();
    }

    private long run() {
        return entry == null ? 0 : entry.run();
    }

    /** A persistent VM that has stopped is not deleted until a host says so: its copy may still be on the way. */
    boolean isTombstone() {
        if (isEmpty()
                || (entry != null && entry.state() != VmEntry.State.STOPPED)
                || !stored.usable(run()).isEmpty()) {
            return false;
        }
        Machine machine = entry == null ? null : entry.machine();
        return stored.copies().stream().noneMatch(copy -> copy.run() > run())
                && (machine == null
                        || machine.stored().isEmpty()
                        || stored.copies().stream().anyMatch(copy -> copy.run() == run()));
    }

    /** Agents before 0.6 write no lifetime. The last change that made the VM what it is then stands in. */
    Optional<Lifetime> lifetime() {
        if (begun != null || isEmpty()) {
            return Optional.ofNullable(begun);
        }
        List<Lifetime> signs = new ArrayList<>();
        if (change != null) {
            signs.add(new Lifetime(vm, change.by(), change.stamp(), 0));
        } else if (entry != null) {
            signs.add(new Lifetime(vm, entry.at().host(), entry.run(), 0));
        }
        // A copy's version is one more than the stamp of its change.
        stored.copies().stream()
                .filter(copy -> copy.presence() != StoredVm.Presence.ENDED || (change == null && entry == null))
                .forEach(copy -> signs.add(new Lifetime(vm, copy.host(), copy.version() - 1, 0)));
        return signs.stream().max(Comparator.comparingLong(Lifetime::stamp));
    }

    /** The stamp of its last change. A copy's numbers may be a little higher. */
    long stamp() {
        long stamp = Math.max(entry == null ? 0 : entry.stamp(), change == null ? 0 : change.stamp());
        return Math.max(stamp, lifetime().map(Lifetime::stamp).orElse(0L));
    }

    /** The tombstone that replaces these rows in every release, and no later run. */
    VmRows ended() {
        long version =
                stored.copies().stream().mapToLong(StoredVm.Copy::revision).reduce(stamp(), Math::max) + 1;
        Map<HostId, StoredVm.Copy> copies = new HashMap<>();
        if (entry != null && entry.machine() != null) {
            copies.put(entry.home(), ending(entry.profile(), entry.machine(), version, List.of()));
        }
        stored.copies()
                .forEach(copy ->
                        copies.put(copy.host(), ending(copy.profile(), copy.machine(), version, copy.supersedes())));
        return new VmRows(
                vm,
                entry == null ? null : entry.ended(VmEntry.State.STOPPED),
                stored.merged(new StoredVm(vm, List.copyOf(copies.values()))),
                change,
                lifetime().orElseThrow());
    }

    private StoredVm.Copy ending(VmProfile profile, Machine machine, long version, List<StoredVm.Superseded> older) {
        return new StoredVm.Copy(
                run(),
                version,
                version,
                StoredVm.Presence.ENDED,
                VmProfile.plain(profile.name(), 0),
                machine.undefinedOn(machine.home()),
                "",
                older);
    }
}
