package io.quorumfence.agent.vm;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.StoredCopies;
import io.quorumfence.agent.vm.core.run.Descriptions;
import io.quorumfence.agent.vm.core.step.CatalogFiles;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.FileSeal;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The VMs in an archive of {@code qf cell backup}. Each is a stopped VM that no host has defined, so neither recovery
 * nor libvirt's autostart can start it. Internal.
 *
 * @param vms several for a VM whose hosts have differing definitions
 * @param running the VMs that ran, or were about to be restarted; null in an archive of 0.6.0
 */
public record ArchivedVms(
        List<Bundle.Stored> vms,
        List<Catalog.Policy> policies,
        @Nullable List<VmId> running) {
    private static final Machine.Hold DIFFERING =
            new Machine.Hold(Machine.Hold.BEHIND, "the hosts had differing definitions when the archive was made");

    /**
     * Reads a host's catalog, also while its agent writes it. Blocks.
     *
     * @param gaps gets a sentence for each VM or file that is left out or may be out of date
     */
    public static ArchivedVms read(Path directory, Consumer<String> gaps) throws IOException {
        Catalog catalog = new Catalog();
        Map<VmId, Bundle> rows = new TreeMap<>();
        for (Bundle bundle : bundles(directory, gaps)) {
            catalog.merge(bundle.rows());
            catalog.merge(new Catalog.Changes(List.of(), bundle.policies(), List.of()));
            bundle.vms().forEach(vm -> rows.put(vm.entry().vm(), bundle));
            bundle.storedOrNone().forEach(copy -> rows.put(copy.vm(), bundle));
        }
        List<VmId> running = catalog.wanted().stream()
                .filter(vm -> vm.state() == VmEntry.State.RUNNING || vm.state() == VmEntry.State.LOST)
                .map(VmEntry::vm)
                .toList();
        ArchivedVms all = new ArchivedVms(new ArrayList<>(), new ArrayList<>(), running);
        rows.forEach((vm, bundle) -> {
            for (Bundle.Vm one : current(vm, bundle, catalog)) {
                all.add(one, StoredVm.differ(catalog.latestCopies(vm)), catalog, gaps);
            }
            VmPolicy policy = catalog.setByOperators(vm);
            if (!catalog.isDeleted(vm) && !policy.equals(VmPolicy.UNSET)) {
                all.policies.addAll(new Catalog().policyRows(vm, policy, 1));
            }
        });
        return all;
    }

    private static List<Bundle> bundles(Path directory, Consumer<String> gaps) throws IOException {
        List<Bundle> bundles = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.json")) {
            for (Path file : files) {
                try {
                    bundles.add(ReplicaFiles.read(SmallFile.state(file), Bundle.class));
                } catch (NoSuchFileException forgotten) {
                    // The agent has just dropped a deleted VM.
                } catch (IOException e) {
                    gaps.accept(file + " is left out, because " + Causes.of(e));
                }
            }
        }
        return bundles;
    }

    /** What a failover or {@code qf vm start} would use now. */
    private static List<Bundle.Vm> current(VmId vm, Bundle bundle, Catalog catalog) {
        if (!catalog.isStopped(vm)) {
            return bundle.vms();
        }
        List<StoredVm.Copy> latest = catalog.latestCopies(vm);
        if (latest.isEmpty() && !catalog.isDeleted(vm)) {
            return bundle.vms().stream()
                    .map(last -> new Bundle.Vm(last.entry(), null))
                    .toList();
        }
        List<StoredVm.Copy> chosen = StoredVm.differ(latest) || latest.isEmpty() ? latest : latest.subList(0, 1);
        return bundle.storedOrNone().stream()
                .filter(one -> chosen.contains(one.copy()))
                .map(one -> new Bundle.Vm(StoredVm.entry(vm, one.copy(), VmEntry.State.STOPPED), one.definition()))
                .toList();
    }

    private void add(Bundle.Vm vm, boolean differs, Catalog catalog, Consumer<String> gaps) {
        VmEntry entry = vm.entry();
        Machine machine = entry.machine();
        Definition known = vm.definition();
        if (machine == null || known == null) {
            gaps.accept("VM " + entry.profile().name() + " is left out, because " + entry.home()
                    + " has not published its whole description");
            return;
        }
        Optional<Machine.Hold> hold = differs ? Optional.of(DIFFERING) : catalog.hold(entry);
        hold.ifPresent(
                doubt -> gaps.accept("VM " + entry.profile().name() + " may be out of date, because " + doubt.why()));
        vms.add(StoredCopies.erased(
                entry.vm(),
                Descriptions.profile(entry.profile(), machine),
                hold.map(machine::held).orElse(machine),
                new Definition(known.live(), known.persistent(), false, known.extras())));
    }

    /** The name of each VM. */
    public Map<VmId, String> names() {
        return vms.stream()
                .collect(Collectors.toMap(
                        Bundle.Stored::vm, one -> one.copy().profile().name(), (one, other) -> one, TreeMap::new));
    }

    /** Without {@link #running}, a VM counts if its live definition is not its stored one, as it is once it stops. */
    public Set<VmId> ran() {
        return vms.stream()
                .filter(one -> running == null
                        ? one.definition() != null
                                && !one.definition()
                                        .live()
                                        .equals(one.definition().persistent())
                        : running.contains(one.vm()))
                .map(Bundle.Stored::vm)
                .collect(Collectors.toSet());
    }

    /**
     * The files of a new catalog, by name.
     *
     * @param defined these VMs get only their policies, because a host has a definition that may be newer
     * @param keys the first one encrypts the firmware state, and all of them open it
     */
    public Map<String, String> files(Set<VmId> defined, List<byte[]> keys) throws IOException {
        Map<VmId, List<Bundle.Stored>> copies = new TreeMap<>();
        for (Bundle.Stored one : vms) {
            if (!defined.contains(one.vm()) && one.definition() != null) {
                Definition definition = sealedAnew(one.definition(), new FileSeal(keys));
                copies.computeIfAbsent(one.vm(), vm -> new ArrayList<>())
                        .add(StoredCopies.erased(
                                one.vm(), one.copy().profile(), one.copy().machine(), definition));
            }
        }
        Map<String, String> files = new TreeMap<>();
        copies.forEach((vm, stored) -> files.put(CatalogFiles.nameOf(vm), text(List.of(), stored)));
        policies.forEach(row -> files.put(CatalogFiles.nameOf(row), text(List.of(row), List.of())));
        return files;
    }

    private static Definition sealedAnew(Definition definition, FileSeal seal) throws IOException {
        List<Definition.SealedFile> firmware = new ArrayList<>();
        for (Definition.SealedFile file : definition.extrasOrNone().firmware()) {
            try (InputStream content = seal.open(file)) {
                firmware.add(seal.seal(file.path(), content));
            }
        }
        return definition.with(definition.extrasOrNone().withFirmware(firmware));
    }

    private static String text(List<Catalog.Policy> policies, List<Bundle.Stored> stored) {
        return Json.encode(Messages.toMap(new Bundle(List.of(), policies, List.of(), null, null, stored)));
    }
}
