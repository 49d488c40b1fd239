package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import java.util.Map;
import java.util.Set;

/** A backup of one host's system disk: libvirt's definitions, and the files of recovery. */
public final class SimBackup {
    /** What a restore does to the files of recovery. */
    public enum OwnFiles {
        GO_BACK,
        STAY,
        ARE_LOST
    }

    private final SimRecovery recovery;
    private final SimHost host;
    private final Map<VmId, VmSpec> stored;
    private final Set<VmId> autostart;
    private final Map<VmId, Integer> variables;
    private final Map<String, Record> files;

    SimBackup(SimRecovery recovery, SimHost host) {
        this.recovery = recovery;
        this.host = host;
        stored = Map.copyOf(recovery.domains(host).stored);
        autostart = Set.copyOf(recovery.domains(host).autostart);
        variables = Map.copyOf(recovery.domains(host).variables);
        files = Map.copyOf(recovery.agent(host).files);
    }

    /** The host must be off. */
    public void restore(OwnFiles own) {
        SimDomains domains = recovery.domains(host);
        Map<VmId, VmSpec> before = Map.copyOf(domains.stored);
        domains.stored.clear();
        domains.stored.putAll(stored);
        domains.autostart.clear();
        domains.autostart.addAll(autostart);
        domains.variables.clear();
        domains.variables.putAll(variables);
        before.forEach((vm, spec) -> {
            if (!spec.equals(domains.stored.get(vm))) {
                domains.wentBack.add(vm);
            }
        });
        domains.stored.keySet().stream().filter(vm -> !before.containsKey(vm)).forEach(domains.wentBack::add);
        recovery.history.restored(host);
        if (own != OwnFiles.STAY) {
            recovery.agent(host).files.clear();
            recovery.agent(host).files.putAll(own == OwnFiles.GO_BACK ? files : Map.of());
            recovery.history.lose(host);
            // Without those files, the host cannot tell a definition that only it has from an old one.
            stored.values().stream()
                    .filter(spec -> recovery.history.isUnpublished(host, spec))
                    .forEach(domains.unrelated::add);
        }
        host.note("is restored to " + domains.stored.values() + "; the files of recovery " + own);
    }
}
