package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Optional;

/**
 * An agent's answer to {@code qf vm dumpxml}, {@code edit} and {@code define}. Only a member may ask.
 *
 * @param matches the VM with that UUID, or the VMs of that name
 */
public record VmLookup(List<Match> matches, boolean hookEnforces) {
    public static final String PATH = "/v1/recovery/lookup";

    /** Asks for a VM by its name or UUID. */
    public record Request(String vm) {}

    /**
     * One VM that its owner has not stopped.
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
        Catalog catalog = core.catalog().entries();
        boolean isUuid = catalog.wanted().stream()
                .anyMatch(entry -> entry.vm().toString().equalsIgnoreCase(request.vm));
        return new VmLookup(
                catalog.wanted().stream()
                        .filter(entry -> isUuid
                                ? entry.vm().toString().equalsIgnoreCase(request.vm)
                                : entry.profile().name().equals(request.vm))
                        .flatMap(entry -> core.catalog().find(entry.vm()).map(Bundle.Vm::definition).stream()
                                .map(definition -> new Match(
                                        entry,
                                        definition,
                                        core.isDown(entry.vm(), cell),
                                        catalog.hold(entry)
                                                .map(Machine.Hold::why)
                                                .orElse(""),
                                        entry.tie(catalog.policy(entry)).orElse(""))))
                        .toList(),
                cell.hookEnforces());
    }
}
