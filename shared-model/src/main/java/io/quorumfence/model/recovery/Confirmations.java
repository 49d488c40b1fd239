package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Which catalog changes each agent has, by its own feed, so that the planner can tell who lags. Not thread-safe. */
public final class Confirmations {

    private final Map<HostId, Map<HostId, Long>> reached = new HashMap<>();

    /** By VM, the change that its author has named and does not have. */
    private final Map<VmId, Catalog.Change> lost = new HashMap<>();

    /** Notes changes that came from the host's agent itself. */
    public void note(HostId from, Catalog.Changes changes) {
        Catalog.Sync sync = Objects.requireNonNull(changes.sync());
        noteLosses(from, changes, sync);
        sync.reached()
                .forEach(row ->
                        reached.computeIfAbsent(from, host -> new HashMap<>()).put(row.host(), row.stamp()));
    }

    /** The host has a new agent process, whose first feed will show what it still has of these changes. */
    public void restarted(HostId host, List<Catalog.Change> latest) {
        reached.remove(host);
        latest.stream().filter(change -> change.by().equals(host)).forEach(change -> lost.put(change.vm(), change));
    }

    /** An agent feeds a change of its own together with the entry, unless it only knows of it from its old beat. */
    private void noteLosses(HostId from, Catalog.Changes changes, Catalog.Sync sync) {
        sync.announced().stream()
                .filter(change -> change.by().equals(from))
                // A restored agent names the older change that its files have.
                .forEach(
                        change -> lost.merge(change.vm(), change, (old, now) -> old.stamp() > now.stamp() ? old : now));
        changes.vms().forEach(entry -> found(from, entry.vm(), entry.run(), entry.stamp()));
        changes.storedVms()
                .forEach(row -> row.on(from).ifPresent(copy -> found(from, row.vm(), copy.run(), copy.version())));
    }

    /** A later change of an earlier run does not contain the lost one. A run from before 0.3 has a low stamp. */
    private void found(HostId on, VmId vm, long run, long stamp) {
        lost.computeIfPresent(vm, (id, change) -> {
            boolean isContained = run > change.run() || (run == change.run() && stamp >= change.stamp());
            return change.by().equals(on) && isContained ? null : change;
        });
    }

    /** Forgets the losses of the other VMs. */
    public void retain(Predicate<VmId> vms) {
        lost.keySet().removeIf(vms.negate());
    }

    /** Whether the change's author no longer has it, as after a restore. It fetches it if another agent has it. */
    public boolean isLost(Catalog.Change change) {
        Catalog.Change named = lost.get(change.vm());
        return named != null && named.stamp() == change.stamp();
    }

    /** The changes for which {@link #isLost} holds. */
    public List<Catalog.Change> lost() {
        return List.copyOf(lost.values());
    }

    /** The stamp up to which the reader has all changes of the author. */
    public long reached(HostId reader, HostId author) {
        return reached.getOrDefault(reader, Map.of()).getOrDefault(author, 0L);
    }

    public boolean has(HostId reader, Catalog.Change change) {
        return reached(reader, change.by()) >= change.stamp();
    }
}
