package io.quorumfence.agent.vm.host.domain;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists this host's libvirt networks, or its secrets, so that a VM is placed only on a host that has those it needs.
 * Each list comes from a driver of its own, whose failure therefore affects only the VMs that need that driver.
 */
public final class DriverListing {
    private static final Logger LOG = LoggerFactory.getLogger(DriverListing.class);
    /** The last answer of a slow driver stands for this long, because a failover keeps libvirt busy. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final Libvirt libvirt;
    private final String kind;
    private final Libvirt.Call<LibvirtClient, List<String>> listing;
    private volatile Optional<List<String>> names = Optional.empty();
    private volatile long askedNs;
    private boolean hasWarned;

    public DriverListing(String uri, String kind, Libvirt.Call<LibvirtClient, List<String>> listing) {
        libvirt = new Libvirt(uri);
        this.kind = kind;
        this.listing = listing;
    }

    /** As in {@link Hypervisor#resources}. One thread calls it. */
    public Stream<String> needs(long nowNs) {
        try {
            libvirt.ask(client -> {
                askedNs = nowNs;
                names = Optional.of(listing.on(client));
                return names;
            });
            hasWarned = false;
        } catch (IOException e) {
            if (Libvirt.isAbsence(e.getCause())) {
                names = Optional.of(List.of());
            } else if (!(e instanceof InterruptedIOException) || nowNs - askedNs > PATIENCE_NS) {
                names = Optional.empty();
                if (!hasWarned) {
                    LOG.warn(
                            "libvirt does not list its {}s, so VMs that need one cannot restart here: {}",
                            kind.strip(),
                            e.getMessage());
                }
                hasWarned = true;
            }
        }
        return names.map(all -> all.stream().map(kind::concat)).orElse(Stream.of(Hypervisor.unknown(kind)));
    }
}
