package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.agent.disk.CephUse;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainDisk;
import io.quorumfence.model.VmTraits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads from a VM's definition what fencing needs: its class, and where late writes may land. Any thread. */
final class DomainTraits {
    private DomainTraits() {}

    /** Empty when it cannot be read. */
    static Optional<VmTraits> of(String xml, DomainDisk.Volumes volumes) {
        try {
            DomainDefinition domain = DomainDefinition.parse(xml);
            List<String> paths = domain.fixedDisks().stream()
                    .flatMap(disk -> disk.chain().stream())
                    .flatMap(image -> image.hostPath(volumes).stream())
                    .toList();
            boolean isCached = domain.fixedDisks().stream().anyMatch(disk -> disk.isCached(volumes));
            return Optional.of(new VmTraits(paths, domain.declared(), isCached, CephUse.of(domain)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
