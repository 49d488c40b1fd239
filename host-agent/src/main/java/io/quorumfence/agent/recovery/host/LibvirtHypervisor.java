package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.probe.libvirt.LibvirtConnection;
import io.quorumfence.agent.probe.libvirt.LibvirtConnection.DomainState;
import io.quorumfence.agent.recovery.host.Hypervisor.End;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.schmizz.sshj.connection.channel.direct.Session;
import org.jspecify.annotations.Nullable;
import org.libvirt.Connect;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;
import org.libvirt.event.DomainEvent;
import org.libvirt.event.DomainEventType;
import org.libvirt.event.LifecycleListener;
import org.libvirt.event.StoppedDetail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches libvirt over a connection of its own, so that recovery never delays the VM lists that fencing needs. */
public final class LibvirtHypervisor implements Hypervisor {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtHypervisor.class);
    private static final Path LOGS = Path.of("/var/log/libvirt/qemu");
    private static final int XML_SECURE = 1;
    private static final int XML_INACTIVE = 2;
    private static final int XML_MIGRATABLE = 8;
    private static final int PAUSED = 3;
    private static final int PAUSED_BY_USER = 1;
    private static final int SHUT_OFF = 5;

    private final String uri;
    private final boolean hookEnforces;
    private final Runnable changed;
    private final LifecycleListener listener = this::onEvent;
    private final Map<VmId, End> ends = new ConcurrentHashMap<>();
    private Map<VmId, DomainState> states = Map.of();
    private Mounts mounts = new Mounts(List.of());
    private @Nullable LibvirtConnection connection;

    /** @param changed called on libvirt's event thread when a domain has started or ended */
    public LibvirtHypervisor(String uri, boolean hookEnforces, Runnable changed) {
        this.uri = uri;
        this.hookEnforces = hookEnforces;
        this.changed = changed;
    }

    @Override
    public Map<VmId, Active> list() throws IOException {
        try {
            states = connected().states().stream().collect(Collectors.toMap(DomainState::vm, state -> state));
        } catch (LibvirtException | IOException | LinkageError e) {
            disconnect();
            throw new IOException(e.getMessage(), e);
        }
        mounts = Mounts.read();
        return states.values().stream()
                .filter(state -> state.id() >= 0)
                .collect(Collectors.toMap(
                        DomainState::vm,
                        state -> new Active(
                                state.id(), state.state() != 0 && state.state() != SHUT_OFF && !state.isInFlight())));
    }

    @Override
    public Optional<Description> describe(VmId vm) {
        DomainState state = Objects.requireNonNull(states.get(vm), "only listed VMs are described");
        try {
            Domain domain = connected().domainLookupByUUIDString(vm.toString());
            try {
                boolean persistent = domain.isPersistent() == 1;
                Definition definition = new Definition(
                        xml(domain, 0),
                        persistent ? xml(domain, XML_INACTIVE) : "",
                        state.state() == PAUSED && state.reason() == PAUSED_BY_USER);
                VmProfile profile = DomainXml.profile(definition, mounts);
                boolean startsAtBoot = persistent && !hookEnforces && domain.getAutostart();
                return Optional.of(new Description(definition, startsAtBoot ? profile.startingAtBoot() : profile));
            } finally {
                domain.free();
            }
        } catch (LibvirtException | IOException e) {
            LOG.debug("cannot describe VM {}: {}", vm, e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Optional<End> endOf(VmId vm, String name) {
        return Optional.ofNullable(ends.remove(vm))
                .or(() -> Optional.ofNullable(states.get(vm))
                        .filter(state -> state.state() == SHUT_OFF)
                        .flatMap(state -> DomainEnds.ofShutoffReason(state.reason())))
                .or(() -> DomainEnds.ofLog(LOGS.resolve(name + ".log")));
    }

    @Override
    public Set<String> resources() {
        return Stream.of(
                        names("network ", Connect::listNetworks),
                        names("pool ", Connect::listStoragePools),
                        names("secret ", Connect::listSecrets))
                .flatMap(Function.identity())
                .collect(Collectors.toSet());
    }

    @Override
    public Session connect() throws IOException {
        return LibvirtSession.open(uri);
    }

    @Override
    public boolean gatesEveryStart() {
        return hookEnforces;
    }

    private interface Listing {
        String[] of(Connect connect) throws LibvirtException;
    }

    private Stream<String> names(String kind, Listing listing) {
        try {
            return Arrays.stream(listing.of(connected())).map(name -> kind + name);
        } catch (LibvirtException e) {
            return Stream.empty(); // That driver of libvirt is not installed.
        }
    }

    private static String xml(Domain domain, int flags) throws LibvirtException {
        return DomainXml.withoutArrivalMark(domain.getXMLDesc(XML_SECURE | XML_MIGRATABLE | flags));
    }

    private int onEvent(Domain domain, DomainEvent event) {
        try {
            VmId vm = VmId.of(domain.getUUIDString());
            if (event.getType() == DomainEventType.STARTED) {
                ends.remove(vm);
            } else if (event.getType() == DomainEventType.STOPPED) {
                DomainEnds.ofEvent(event.<StoppedDetail>getDetail()).ifPresent(end -> ends.put(vm, end));
            }
        } catch (LibvirtException e) {
            LOG.debug("a libvirt event names no domain: {}", e.getMessage());
        }
        changed.run();
        return 0;
    }

    private LibvirtConnection connected() throws LibvirtException {
        if (connection == null) {
            connection = LibvirtConnection.open(uri);
            connection.addLifecycleListener(listener);
            // libvirt probes qemu at the first use, which takes seconds; not during a failover.
            connection.getCapabilities();
        }
        return connection;
    }

    private void disconnect() {
        if (connection == null) {
            return;
        }
        try {
            connection.removeLifecycleListener(listener);
        } catch (LibvirtException e) {
            LOG.debug("cannot deregister from libvirt: {}", e.getMessage());
        }
        LibvirtSession.close(connection);
        connection = null;
        ends.clear(); // A domain may start and end again while no event arrives.
    }
}
