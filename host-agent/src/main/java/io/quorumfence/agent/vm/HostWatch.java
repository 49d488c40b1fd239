package io.quorumfence.agent.vm;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.ForcedEnds;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.agent.vm.survey.ImageChains;
import io.quorumfence.agent.vm.survey.ImageRights;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;

/** Reads the hypervisor for recovery's scans. One command is under way at a time. */
public final class HostWatch {

    private final HostId self;
    private final UUID bootId;
    private final Hypervisor hypervisor;
    private final ForcedEnds forced;
    private final HostResources resources;
    private final ImageChains chains;
    private final ImageRights rights;
    /** The needs of the inactive VMs in the latest scan. */
    private final Set<String> examined = new HashSet<>();

    public HostWatch(
            RecoveryAgent.Spec spec,
            Hypervisor hypervisor,
            ForcedEnds forced,
            HostResources resources,
            ImageChains chains,
            Executor threads) {
        self = spec.self();
        bootId = spec.bootId();
        this.hypervisor = hypervisor;
        this.forced = forced;
        this.resources = resources;
        this.chains = chains;
        rights = new ImageRights(resources, threads, Path.of("/etc/libvirt/qemu.conf"));
    }

    public void serve(RecoveryRunner runner, Executor threads, RecoverySurvey survey) {
        runner.serve(HostCommand.ListVms.class, threads, this::list);
        runner.serve(HostCommand.Describe.class, threads, this::describe);
        runner.run(HostCommand.Probe.class, threads, it -> survey.renew(it, Set.copyOf(examined)));
        runner.serve(HostCommand.TryDefinitions.class, threads, it -> tryDefinitions(it.definitions()));
        runner.serve(
                HostCommand.Assess.class,
                RecoveryRunner.AT_ONCE,
                it -> survey.assess(it.vms(), forced.isShuttingDown()));
        runner.serve(
                HostCommand.FindCrash.class,
                threads,
                it -> Optional.of(it.run())
                        .filter(run -> !forced.isFenced(run.vm()) && hypervisor.hasCrashed(run.name()))
                        // systemd terminates each qemu that outlives libvirt.
                        .filter(run -> !forced.checkShutdown())
                        .map(run -> hypervisor.readAgain(run.firmware())));
    }

    private HostCommand.Tried tryDefinitions(Set<String> definitions) throws IOException {
        Optional<String> user = hypervisor.qemuUser();
        return new HostCommand.Tried(
                hypervisor.refusals(definitions),
                user.isEmpty()
                        ? Map.of()
                        : rights.denials(definitions, user.get(), hypervisor.hasSiteHook(), System.nanoTime()));
    }

    private HostCommand.Listing list(HostCommand.ListVms command) throws IOException {
        command.changed().forEach(hypervisor::invalidate);
        command.changed().forEach(chains::forget);
        HostCommand.Listing listing = new HostCommand.Listing(hypervisor.list(), hypervisor.stored());
        chains.retain(listing.active().keySet(), listing.stored().keySet());
        return listing;
    }

    private Scan describe(HostCommand.Describe command) throws IOException {
        Map<VmId, Hypervisor.Active> active = command.listing().active();
        Map<VmId, Hypervisor.Stored> stored = command.listing().stored();
        Map<VmId, Scan.Described> described = new HashMap<>();
        for (Map.Entry<VmId, Hypervisor.Active> one : active.entrySet()) {
            VmId vm = one.getKey();
            if (one.getValue().settled()) {
                describeActive(
                                vm,
                                one.getValue(),
                                Optional.ofNullable(command.published().get(vm)))
                        .ifPresent(found -> described.put(vm, found));
            }
        }
        examined.clear();
        for (VmId vm : command.inactive()) {
            Optional<Hypervisor.Description> defined = hypervisor.describe(vm);
            Optional<Hypervisor.Description> whole = defined.flatMap(found -> chains.withBackingFiles(vm, found));
            whole.or(() -> defined).stream()
                    .flatMap(found -> found.parts().stream())
                    .filter(part -> part.use().needsIdentity() || part.use() == Part.Use.AS_AT_HOME)
                    .forEach(part -> examined.add(part.need()));
            whole.ifPresent(found ->
                    described.put(vm, new Scan.Described(found, resources.identify(found.parts()), List.of())));
        }
        Map<VmId, Scan.Ending> ended = new HashMap<>();
        command.ended().forEach(run -> ended.put(run.vm(), ending(run)));
        return new Scan(command.begunNs(), command.cell(), active, stored, described, ended);
    }

    private Optional<Scan.Described> describeActive(VmId vm, Hypervisor.Active active, Optional<VmEntry> published)
            throws IOException {
        if (!published.map(VmEntry::at).equals(Optional.of(new VmEntry.Location(self, bootId, active.id())))) {
            forced.forget(vm);
        }
        return hypervisor
                .describe(vm)
                .map(found -> new Scan.Described(
                        found,
                        resources.identify(found.parts()),
                        chains.leftovers(
                                vm,
                                found,
                                () -> RecoveryCore.publishedParts(published, self, found.parts()),
                                () -> RecoveryCore.backupFiles(published))));
    }

    private Scan.Ending ending(HostCommand.LastRun run) {
        Optional<Hypervisor.End> end = hypervisor.endOf(run.vm(), run.name());
        boolean isFenced = forced.isFenced(run.vm());
        boolean hasMigrated = end.equals(Optional.of(Hypervisor.End.MIGRATED));
        return new Scan.Ending(
                end,
                isFenced,
                !isFenced && end.isPresent() && !hasMigrated && forced.checkShutdown(),
                hasMigrated ? List.of() : hypervisor.readAgain(run.firmware()));
    }
}
