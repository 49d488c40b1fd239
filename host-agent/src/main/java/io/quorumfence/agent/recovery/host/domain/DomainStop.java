package io.quorumfence.agent.recovery.host.domain;

import io.quorumfence.agent.host.DomainHandle;
import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.recovery.host.Hypervisor.StopMeans;
import io.quorumfence.model.VmId;
import java.io.IOException;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;

/** Applies one means of stopping to a libvirt domain. Blocks. */
final class DomainStop {
    /** Of virDomainShutdownFlagValues. Without a flag libvirt prefers the guest agent, and waits for the guest. */
    private static final int ACPI = 1;

    private static final int GUEST_AGENT = 2;

    private DomainStop() {}

    /** Does nothing if the domain is not in this run. */
    static void apply(LibvirtClient client, VmId vm, long id, StopMeans means) throws IOException {
        try {
            client.with(
                    vm,
                    domain -> client.withHandle(vm, handle -> {
                        if (handle.id == id) {
                            apply(domain, handle, means);
                        }
                        return handle;
                    }));
        } catch (LibvirtException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void apply(Domain domain, DomainHandle handle, StopMeans means)
            throws LibvirtException, IOException {
        switch (means) {
            case POWER_BUTTON -> {
                // The press follows at the next call, when the catalog no longer says that the VM restarts paused.
                if (handle.status().isPaused(DomainStatus.BY_USER)) {
                    domain.resume();
                } else if (handle.status().state() == DomainStatus.State.SUSPENDED) {
                    domain.PMwakeup();
                } else {
                    handle.shutDown(ACPI);
                }
            }
            case GUEST_AGENT -> handle.shutDown(GUEST_AGENT);
            case ABORT_MIGRATION -> domain.abortJob();
            case DESTROY -> domain.destroy();
        }
    }
}
