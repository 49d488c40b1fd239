package io.quorumfence.agent.vm.core.definition;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import io.quorumfence.agent.vm.host.port.Hypervisor.Description;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the UEFI variables and TPM state that each VM has had on this host. Local files win over the catalog's only
 * if they were made from those. A restore either takes this history back too, which then lacks the catalog's state, or
 * brings a state that the history knows as an earlier one, by its contents or its date.
 */
public final class FirmwareHistory {
    private static final int STATES_MAX = 64;

    /**
     * It is kept on the host's disk.
     *
     * @param bootId the boot in which the host last saw the VM's state in its files
     * @param latest the digests of those files
     * @param earlier the digests of earlier ones, the latest first
     * @param modifiedNs the dates of the latest ones, by path
     */
    public record Note(VmId vm, UUID bootId, List<String> latest, List<String> earlier, Map<String, Long> modifiedNs) {}

    private final HostId self;
    private final UUID bootId;
    private final Catalog catalog;
    private final Map<VmId, Note> notes = new TreeMap<>();
    private long revision;

    public FirmwareHistory(HostId self, UUID bootId, Catalog catalog) {
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
    }

    public void remember(List<Note> saved) {
        saved.forEach(note -> notes.putIfAbsent(note.vm, note));
    }

    public List<Note> all() {
        return List.copyOf(notes.values());
    }

    public long revision() {
        return revision;
    }

    /** The files of a running VM are its state. */
    public void scanned(Scan scan) {
        scan.described().forEach((vm, found) -> {
            if (scan.active().containsKey(vm)) {
                saw(vm, found.description());
            }
        });
        notes.keySet().removeIf(vm -> catalog.isDeleted(vm) && !scan.stored().containsKey(vm));
    }

    /** Whether the files of a stopped VM equal those that this host has published, or were made from them. */
    boolean accepts(VmId vm, Description found, List<SealedFile> published) {
        List<SealedFile> here = found.definition().extrasOrNone().firmware();
        List<SealedFile> winners = winners(vm, found, published);
        boolean isMadeFrom = published.stream()
                .allMatch(old -> here.contains(old)
                        || winners.stream().anyMatch(file -> file.path().equals(old.path())));
        if (isMadeFrom) {
            saw(vm, found);
        }
        return isMadeFrom;
    }

    /** This host's files that were made from the published ones. */
    List<SealedFile> winners(VmId vm, Description found, List<SealedFile> published) {
        LocalFirmware local = judge(vm, published);
        Map<String, Long> dates = dates(found);
        return found.definition().extrasOrNone().firmware().stream()
                .filter(file -> local.wins(file, dates.getOrDefault(file.path(), Long.MAX_VALUE)))
                .toList();
    }

    /** For a start of a VM that last ran here, or whose files this host has published. */
    public LocalFirmware judge(VmId vm, List<SealedFile> published) {
        Note note = notes.getOrDefault(vm, new Note(vm, bootId, List.of(), List.of(), Map.of()));
        List<String> digests = digests(published);
        boolean ranInThisBoot = catalog.vm(vm)
                .map(VmEntry::at)
                .filter(at -> at.host().equals(self) && at.bootId().equals(bootId))
                .isPresent();
        boolean hadThem = digests.stream().allMatch(one -> note.latest.contains(one) || note.earlier.contains(one));
        // Only a run can have changed the files while this host did not look.
        boolean mayDiffer = note.bootId.equals(bootId) || !catalog.isStopped(vm);
        return new LocalFirmware(ranInThisBoot || (hadThem && mayDiffer), Set.copyOf(note.earlier), note.modifiedNs);
    }

    private void saw(VmId vm, Description found) {
        Note before = notes.get(vm);
        List<String> latest = digests(found.definition().extrasOrNone().firmware());
        if (latest.isEmpty() || (before != null && before.bootId.equals(bootId) && before.latest.equals(latest))) {
            return;
        }
        List<String> earlier = Stream.ofNullable(before)
                .flatMap(old -> Stream.concat(old.latest.stream(), old.earlier.stream()))
                .filter(digest -> !latest.contains(digest))
                .limit(STATES_MAX)
                .toList();
        notes.put(vm, new Note(vm, bootId, latest, earlier, dates(found)));
        revision++;
    }

    private static List<String> digests(List<SealedFile> files) {
        return files.stream().map(SealedFile::digest).toList();
    }

    private static Map<String, Long> dates(Description found) {
        return found.files().stream()
                .filter(file -> file.kind() == WatchedFile.Kind.FIRMWARE)
                .collect(Collectors.toMap(WatchedFile::path, WatchedFile::seen, Math::min));
    }
}
