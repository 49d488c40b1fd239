package io.quorumfence.agent.fencing.inventory;

import static java.util.Objects.requireNonNull;

import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmTraits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Caches what fencing needs of the running VMs' definitions: whether to stop a VM, and where its late writes may land.
 * Each costs libvirtd a call, so one is read when its domain has started, or libvirt has replaced its status file, as
 * it does at each change. Each list also reads one other again, in turn, and one whose volumes were not all found. Used
 * by one thread.
 */
final class DomainDescriptions {
    /** Proofs wait for the list of VMs, so it pays for only so many. */
    static final long SPEND_NS = 200_000_000;

    private final Path statusFiles;
    private final LongSupplier nowNs;
    private final DomainDisk.Volumes volumes;
    /** The one that was read longest ago comes first. */
    private final Map<VmId, Described> known = new LinkedHashMap<>();

    /** An active domain; its id differs for each start, and its XML is empty when it cannot be had. */
    record Run(VmId vm, String name, int id, Supplier<Optional<String>> xml) {}

    /** It is whole if the paths of all its volumes were found. */
    private record Described(int id, Object version, String text, Optional<VmTraits> traits, boolean whole) {}

    DomainDescriptions(Path statusFiles, LongSupplier nowNs, DomainDisk.Volumes volumes) {
        this.statusFiles = statusFiles;
        this.volumes = volumes;
        this.nowNs = nowNs;
    }

    void refresh(List<Run> active) {
        Map<VmId, Run> runs = active.stream().collect(Collectors.toMap(Run::vm, run -> run));
        known.keySet().retainAll(runs.keySet());
        Set<VmId> due = new LinkedHashSet<>();
        for (Run run : active) {
            if (known.computeIfPresent(run.vm(), (vm, old) -> old.id() == run.id() ? old : null) == null) {
                due.add(run.vm());
            }
        }
        known.forEach((vm, old) -> {
            if (old.text().isEmpty() || !old.version().equals(version(requireNonNull(runs.get(vm))))) {
                due.add(vm);
            }
        });
        known.entrySet().stream()
                .filter(old -> !old.getValue().whole())
                .limit(1)
                .forEach(old -> due.add(old.getKey()));
        known.keySet().stream().limit(1).forEach(due::add);
        long beganNs = nowNs.getAsLong();
        due.stream()
                .takeWhile(vm -> nowNs.getAsLong() - beganNs < SPEND_NS)
                .forEach(vm -> known.put(vm, read(requireNonNull(runs.get(vm)), known.remove(vm))));
    }

    private Described read(Run run, @Nullable Described before) {
        // First, so that a change during the call leaves a newer version.
        Object version = version(run);
        String text = run.xml().get().orElse("");
        if (before != null && before.whole() && before.text().equals(text)) {
            return new Described(run.id(), version, text, before.traits(), true);
        }
        Map<String, Optional<String>> paths = new HashMap<>();
        DomainDisk.Volumes askedOnce =
                (pool, volume) -> paths.computeIfAbsent(pool + "/" + volume, key -> volumes.path(pool, volume));
        Optional<VmTraits> traits = DomainTraits.of(text, askedOnce);
        return new Described(run.id(), version, text, traits, !paths.containsValue(Optional.empty()));
    }

    private Object version(Run run) {
        try {
            return Files.readAttributes(statusFiles.resolve(run.name() + ".xml"), "fileKey,lastModifiedTime");
        } catch (IOException | InvalidPathException e) {
            return Map.of();
        }
    }

    /** Empty when its description was not read yet, or could not be. */
    Optional<VmTraits> of(VmId vm) {
        return Optional.ofNullable(known.get(vm)).flatMap(Described::traits);
    }
}
