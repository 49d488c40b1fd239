package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps recovery from restarting a VM from an outdated entry, if it changed while its host had no agent (Away.tla).
 * Each agent leaves its stand-in a watch list: the files of each VM as they were published, and a short text, the word,
 * to send to the peers if they differ. The peers then hold the VM. A word names the versions that it outdates, so it
 * may arrive late or twice. The VM's host lifts the hold by describing the VM again.
 */
public final class AwayChanges {
    private static final Pattern WORD = Pattern.compile("(" + VmId.FORM + ")\\.(run|copy)\\.(\\d{1,19})");

    /**
     * One VM of the watch list.
     *
     * @param ifSame present while no peer is known to have the VM's latest change
     */
    public record Watched(VmId vm, Optional<String> ifSame, String ifChanged, List<WatchedFile> files) {}

    /** @param isCopy it is about the host's copy of a stopped VM, and not about the VM's entry */
    private record Subject(HostId host, VmId vm, boolean isCopy) {}

    private final HostId self;
    private final List<HostId> peers;
    private final HostCatalog catalog;
    private final Jobs jobs;
    private final Map<VmId, List<WatchedFile>> files = new TreeMap<>();
    /** The stamp or revision below which each is outdated. */
    private final Map<Subject, Long> reported = new LinkedHashMap<>();

    AwayChanges(HostId self, List<HostId> peers, HostCatalog catalog, Jobs jobs) {
        this.jobs = jobs;
        this.self = self;
        this.peers = peers;
        this.catalog = catalog;
    }

    /** Call it after the scan has been written to the catalog. */
    void scanned(Scan scan) {
        files.keySet()
                .removeIf(vm -> !scan.active().containsKey(vm)
                        && !scan.stored().containsKey(vm)
                        && !scan.ended().containsKey(vm));
        // The end of a run changes its other files, and this scan publishes that end.
        scan.ended()
                .keySet()
                .forEach(vm -> files.computeIfPresent(
                        vm,
                        (id, seen) -> seen.stream()
                                .filter(file -> file.kind() == WatchedFile.Kind.DEFINITION)
                                .toList()));
        scan.described().forEach((vm, found) -> {
            if (!jobs.hasOvertaken(vm, scan)) {
                files.put(vm, found.description().files());
            }
        });
    }

    public List<Watched> watchList() {
        return files.entrySet().stream()
                .flatMap(vm -> watched(vm.getKey(), vm.getValue()).stream())
                .toList();
    }

    private Optional<Watched> watched(VmId vm, List<WatchedFile> seen) {
        Catalog entries = catalog.entries();
        if (entries.isStopped(vm)) {
            return catalog.copies()
                    .usable(vm)
                    .map(copy -> new Watched(vm, Optional.empty(), vm + ".copy." + (copy.revision() + 1), seen));
        }
        boolean isUnfetched =
                entries.latestChange(vm).filter(change -> !change.reruns()).isPresent()
                        && peers.stream().noneMatch(peer -> catalog.isConfirmed(vm, peer));
        return entries.vm(vm)
                .filter(entry -> isOf(self, entry))
                .map(entry -> new Watched(
                        vm,
                        Optional.of(vm + ".run." + entry.stamp()).filter(any -> isUnfetched),
                        vm + ".run." + (entry.stamp() + HostCatalog.STEP),
                        jobs.restarts(vm) ? withoutEnd(seen) : seen));
    }

    /** The end of a guest that recovery has asked to shut down is no change by its owner. */
    private static List<WatchedFile> withoutEnd(List<WatchedFile> seen) {
        return seen.stream().filter(file -> file.kind() != WatchedFile.Kind.LOG).toList();
    }

    /** A VM that has just migrated still has the description of its source. */
    private static boolean isOf(HostId host, VmEntry entry) {
        return entry.home().equals(host) && !entry.awaitsDestination();
    }

    /** Takes the words of a peer's stand-in. Unknown ones are of a later release. */
    public void reported(HostId host, List<String> words) {
        for (String word : words) {
            Matcher parts = WORD.matcher(word);
            if (parts.matches()) {
                Subject subject = new Subject(
                        host, VmId.of(parts.group(1)), parts.group(2).equals("copy"));
                hold(subject, reported.merge(subject, Long.parseUnsignedLong(parts.group(3)), Math::max));
            }
        }
    }

    /** Call it when rows have arrived. They may be newer than those that were held, and still be outdated. */
    public void holdAgain() {
        reported.forEach(this::hold);
    }

    private void hold(Subject subject, long below) {
        VmId vm = subject.vm;
        Machine.Hold hold = Machine.Hold.changedOn(subject.host);
        if (subject.isCopy) {
            catalog.entries().usableCopies(vm).stream()
                    .filter(copy -> copy.host().equals(subject.host) && copy.revision() < below)
                    .forEach(copy -> catalog.copies().holdForItsHost(vm, copy, hold));
            return;
        }
        VmEntry entry = catalog.entries().vm(vm).orElse(null);
        Machine machine = entry == null ? null : entry.machine();
        if (entry != null
                && machine != null
                && entry.stamp() < below
                && isOf(subject.host, entry)
                && entry.state() != VmEntry.State.STOPPED
                && !hold.equals(machine.hold())) {
            catalog.count(entry, current -> current.described(current.profile(), machine.held(hold)));
        }
    }
}
