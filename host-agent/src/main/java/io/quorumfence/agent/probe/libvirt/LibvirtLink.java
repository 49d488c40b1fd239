package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.agent.host.DomainHandle;
import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.Libvirt;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.libvirt.LibvirtException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to libvirtd. Used by one lane only, so at most one call is in flight. A call to a hung libvirtd fails
 * after about 4 s by libvirt's keepalive; opening a connection to one blocks until it goes on or dies. Both cost this
 * lane its time and nobody else anything. While there is no answer the list is unknown, never empty.
 */
final class LibvirtLink {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtLink.class);
    private static final int KEEPALIVE_INTERVAL_S = 1;
    private static final int KEEPALIVE_COUNT = 3;

    private final String uri;
    private final Libvirt libvirt;
    private final Descriptions descriptions;
    private final Runnable changed;
    private String lastTrouble = "not connected";

    /** @param changed called on any thread when a domain's life changed, or a connection began or ended */
    LibvirtLink(String uri, Runnable changed) {
        this.uri = uri;
        this.changed = changed;
        libvirt = new Libvirt(uri, this::prepare);
        // A storage driver that fails or hangs must not cost the list.
        descriptions = new Descriptions(System::nanoTime, new Libvirt(uri)::volumePath);
    }

    /** Lists the active domains. */
    DomainList list() {
        try {
            DomainList list = libvirt.call(client -> client.withDomains(LibvirtClient.ACTIVE, this::describe));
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

    private DomainList describe(Stream<DomainHandle> domains) {
        Map<VmId, DomainHandle> named = domains.collect(Collectors.toMap(domain -> domain.vm, domain -> domain));
        descriptions.refresh(
                named.values().stream().collect(Collectors.toMap(domain -> domain.vm, domain -> domain.id)),
                vm -> Objects.requireNonNull(named.get(vm)).xml());
        List<DomainSeen> seen = new ArrayList<>();
        named.forEach((vm, domain) -> {
            // A domain that ended since the listing has no state; it stays in the list, which is the careful side.
            DomainStatus status = domain.status();
            seen.add(new DomainSeen(vm, domain.name, status.state().word(), status.isInFlight(), descriptions.of(vm)));
        });
        return new DomainList(seen, true, "");
    }
}
