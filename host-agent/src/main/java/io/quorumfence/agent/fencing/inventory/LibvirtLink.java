package io.quorumfence.agent.fencing.inventory;

import io.quorumfence.agent.libvirt.DomainHandle;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection by which {@link VmWatch} asks libvirtd which VMs run here. Used by one worker only, so at most one
 * call is in flight. A call to a hung libvirtd fails after about 4 s by libvirt's keepalive; opening a connection to
 * one blocks until it goes on or dies. Both cost this worker its time and nobody else anything. While there is no
 * answer the list is unknown, never empty.
 */
final class LibvirtLink {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtLink.class);
    private static final int KEEPALIVE_INTERVAL_S = 1;
    private static final int KEEPALIVE_COUNT = 3;
    private static final Path STATUS_FILES = Path.of("/run/libvirt/qemu");

    private final String uri;
    private final Libvirt libvirt;
    private final DomainDescriptions descriptions;
    private final Runnable changed;
    private String lastTrouble = "not connected";

    /** @param changed called on any thread when a domain's life changed, or a connection began or ended */
    LibvirtLink(String uri, Runnable changed) {
        this.uri = uri;
        this.changed = changed;
        libvirt = new Libvirt(uri, this::prepare);
        // A storage driver that fails or hangs must not cost the list.
        descriptions = new DomainDescriptions(STATUS_FILES, System::nanoTime, new Libvirt(uri)::volumePath);
    }

    /** Lists the active domains. */
    DomainList list() {
        try {
            DomainList list = libvirt.call(client -> client.withStatuses(LibvirtClient.ACTIVE, this::describe));
            if (!lastTrouble.isEmpty()) {
                lastTrouble = "";
                LOG.info("libvirt {} connected", uri);
                changed.run(); // Connecting may have outlasted the round that waits for this list.
            }
            return list;
        } catch (IOException e) {
            String text = "libvirt " + uri + ": " + e.getMessage();
            if (!text.equals(lastTrouble)) {
                LOG.warn("{}; the VM list is incomplete until it answers", text);
                lastTrouble = text;
            }
            return DomainList.unknown(text);
        }
    }

    private void prepare(LibvirtClient client) throws LibvirtException, IOException {
        client.onEnd(() -> {
            LOG.warn("libvirt {} connection ended", uri);
            changed.run();
        });
        if (!uri.startsWith("test:")) {
            // Without it a call to a stopped libvirtd blocks for ever. libvirt's built-in test driver has no daemon.
            client.setKeepAlive(KEEPALIVE_INTERVAL_S, KEEPALIVE_COUNT);
        }
        client.onLifecycle((domain, event, detail) -> changed.run());
    }

    private DomainList describe(Map<DomainHandle, DomainStatus> domains) {
        descriptions.refresh(domains.keySet().stream()
                .map(domain -> new DomainDescriptions.Run(domain.vm, domain.name, domain.id, domain::xml))
                .toList());
        List<DomainSeen> seen = new ArrayList<>();
        // A domain that has ended during the call stays in the list, which is the careful side.
        domains.forEach((domain, status) -> seen.add(new DomainSeen(
                domain.vm, domain.name, status.state().word(), status.isInFlight(), descriptions.of(domain.vm))));
        return new DomainList(seen, true, "");
    }
}
