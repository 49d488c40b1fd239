package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the simulated libvirt for one agent process, as HostWatch reads the real one. */
final class SimScans {
    private final SimHost host;
    private final SimDomains domains;
    private final SimImages images;
    private final SimGuests guests;
    private final SimLinks links;

    /** The images that this process has seen in the chain of each active VM. */
    private final Map<VmId, Set<String>> seen = new HashMap<>();

    SimScans(SimHost host, SimRecovery recovery) {
        this.host = host;
        domains = recovery.domains(host);
        images = recovery.images;
        guests = recovery.guests;
        links = recovery.links;
    }

    HostCommand.Listing list() {
        Map<VmId, Hypervisor.Active> active = new HashMap<>();
        Map<VmId, Hypervisor.Stored> stored = new HashMap<>();
        for (VmId vm : host.vms.active().toList()) {
            long id = host.vms.domainId(vm);
            boolean isMigrated = host.vms.isArriving(vm) || domains.migratedRuns.getOrDefault(vm, -1L) == id;
            active.put(vm, new Hypervisor.Active(id, domains.isSettled(vm), isMigrated, host.vms.markOf(vm)));
        }
        seen.keySet().retainAll(active.keySet());
        domains.stored.forEach((vm, spec) -> stored.put(
                vm,
                new Hypervisor.Stored(
                        spec.name(), spec.text(), List.of(spec.disk().need()), false, domains.hasAutostart(vm))));
        return new HostCommand.Listing(active, stored);
    }

    Scan describe(HostCommand.Describe scan) {
        Map<VmId, Scan.Described> described = new HashMap<>();
        Map<VmId, Scan.Ending> ended = new HashMap<>();
        HostCommand.Listing listing = scan.listing();
        for (VmId vm : listing.active().keySet()) {
            Optional<VmEntry> published = Optional.ofNullable(scan.published().get(vm));
            domains.running(vm).ifPresent(spec -> described.put(vm, describe(spec, leftovers(spec, published))));
        }
        scan.inactive()
                .forEach(vm -> domains.stored(vm).ifPresent(spec -> described.put(vm, describe(spec, List.of()))));
        scan.ended().forEach(run -> ended.put(run.vm(), ending(run.vm(), host.vms.endOf(run.vm()))));
        return new Scan(scan.begunNs(), scan.cell(), listing.active(), listing.stored(), described, ended);
    }

    Map<String, Part.View> views(List<Part> parts) {
        Map<String, Part.View> views = new HashMap<>();
        boolean hasOtherExport = domains.otherExportNs <= host.cell.time.nowNs();
        parts.forEach(part ->
                views.put(part.need(), SimImages.view(part, hasOtherExport).with(Map.copyOf(domains.facts))));
        return views;
    }

    private Scan.Described describe(VmSpec spec, List<Machine.Leftover> leftovers) {
        VmId vm = spec.vm();
        String stored = domains.stored(vm).map(VmSpec::text).orElse("");
        List<Part> parts = images.parts(spec);
        Definition.Extras extras =
                new Definition.Extras(domains.hasAutostart(vm), domains.firmware(vm), List.of(), List.of(), false);
        return new Scan.Described(
                new Hypervisor.Description(
                        new Definition(spec.text(), stored, false, extras),
                        new VmProfile(
                                spec.name(),
                                links.memoryOf(vm).sizeMiB(),
                                List.of(SimHardware.BRIDGE),
                                guests.policy(vm),
                                false,
                                "",
                                false,
                                List.of()),
                        parts,
                        stored,
                        domains.hasJob(vm) ? "a block job" : "",
                        Set.of(),
                        domains.files(vm)),
                views(parts),
                leftovers);
    }

    private List<Machine.Leftover> leftovers(VmSpec spec, Optional<VmEntry> published) {
        List<String> chain = paths(images.parts(spec));
        Set<String> all = seen.computeIfAbsent(
                spec.vm(),
                vm -> new LinkedHashSet<>(paths(RecoveryCore.publishedParts(published, host.id, images.parts(spec)))));
        all.addAll(chain);
        return all.stream()
                .filter(image -> !chain.contains(image))
                .map(image -> new Machine.Leftover(image, 0))
                .toList();
    }

    private static List<String> paths(List<Part> parts) {
        return parts.stream()
                .map(part -> part.need().substring(Part.PATH.length()))
                .toList();
    }

    private Scan.Ending ending(VmId vm, VmEntry.State how) {
        boolean isLost = how == VmEntry.State.LOST;
        boolean shutsDown = isLost && host.tmpfs.isShuttingDown;
        Hypervisor.End end = how == VmEntry.State.CRASHED ? Hypervisor.End.CRASHED : Hypervisor.End.STOPPED;
        if (how == VmEntry.State.STOPPED && domains.movedAway.contains(vm)) {
            end = Hypervisor.End.MIGRATED;
        } else if (how == VmEntry.State.STOPPED && !host.vms.shutDownByGuest.contains(vm)) {
            end = Hypervisor.End.DESTROYED;
        }
        return new Scan.Ending(
                Optional.of(end).filter(any -> how != VmEntry.State.VANISHED), isLost && !shutsDown, shutsDown);
    }
}
