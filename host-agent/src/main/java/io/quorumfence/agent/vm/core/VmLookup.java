package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An agent's answer to {@code qf vm dumpxml}, {@code edit} and {@code define}. Only a member may ask.
 *
 * @param matches the VM with that UUID, or the VMs of that name
 */
public record VmLookup(List<Match> matches, boolean hookEnforces) {
    public static final AgentEndpoint<Request, VmLookup> FIND =
            AgentEndpoint.forMembers("/v1/recovery/lookup", Request.class, VmLookup.class);

    public static final AgentEndpoint<Defined, Receipt> DEFINED =
            AgentEndpoint.forMembers("/v1/recovery/defined", Defined.class, Receipt.class);

    /** Tells the agent that the command has stored the definition with this digest in the host's libvirt. */
    public record Defined(VmId vm, String digest, @Nullable Boolean force) {}

    /** Asks for a VM by its name or UUID. */
    public record Request(String vm) {}

    /**
     * One VM. A stopped one counts as down, and has a match for each of its differing definitions.
     *
     * @param hold why the definition may be out of date; else empty
     * @param tie why the VM restarts only on its own host; else empty
     */
    public record Match(VmEntry entry, Definition definition, boolean down, String hold, String tie) {
        /** Why defining it on this host could start another machine than the one that failed. */
        public Optional<String> doubtOn(HostId host) {
            if (!hold.isEmpty()) {
                return Optional.of("its definition may be out of date, because " + hold);
            }
            return tie.isEmpty() || host.equals(entry.home())
                    ? Optional.empty()
                    : Optional.of("it restarts only on " + entry.home() + ", because " + tie);
        }
    }

    public static VmLookup of(Request request, RecoveryCore core, Scan.Cell cell) {
        VmLookup wanted = ofWanted(request, core, cell);
        if (!wanted.matches.isEmpty()) {
            return wanted;
        }
        Catalog catalog = core.catalog.entries();
        List<VmId> vms = catalog.stoppedNamed(request.vm);
        return new VmLookup(
                vms.stream().flatMap(vm -> ofStopped(vm, core.catalog)).toList(), cell.hookEnforces());
    }

    private static Stream<Match> ofStopped(VmId vm, HostCatalog known) {
        Catalog catalog = known.entries();
        List<StoredVm.Copy> latest = catalog.latestCopies(vm);
        return latest.stream()
                .limit(StoredVm.differ(latest) ? latest.size() : 1)
                .flatMap(copy -> {
                    VmEntry entry = StoredVm.entry(vm, copy, VmEntry.State.STOPPED);
                    return known.copies().definition(vm, copy).stream()
                            .map(definition -> new Match(
                                    entry,
                                    definition,
                                    true,
                                    catalog.hold(vm, copy)
                                            .map(Machine.Hold::why)
                                            .orElse(""),
                                    entry.tie(catalog.policy(entry)).orElse("")));
                });
    }

    private static VmLookup ofWanted(Request request, RecoveryCore core, Scan.Cell cell) {
        Catalog catalog = core.catalog.entries();
        boolean isUuid = catalog.wanted().stream()
                .anyMatch(entry -> entry.vm().toString().equalsIgnoreCase(request.vm));
        return new VmLookup(
                catalog.wanted().stream()
                        .filter(entry -> isUuid
                                ? entry.vm().toString().equalsIgnoreCase(request.vm)
                                : entry.profile().name().equals(request.vm))
                        .flatMap(entry -> core.catalog.find(entry.vm()).map(Bundle.Vm::definition).stream()
                                .map(definition -> new Match(
                                        entry,
                                        definition,
                                        core.acts.isDown(entry.vm(), cell),
                                        catalog.hold(entry)
                                                .map(Machine.Hold::why)
                                                .orElse(""),
                                        entry.tie(catalog.policy(entry)).orElse(""))))
                        .toList(),
                cell.hookEnforces());
    }
}
