package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.agent.host.DomainStatus;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.libvirt.LibvirtException;
import org.libvirt.event.LifecycleListener;

/** The released form of {@link LibvirtClient}. */
public final class LibvirtConnection extends LibvirtClient {
    private static final Set<LibvirtConnection> LISTENING =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    /**
     * One domain, with libvirt's numbers for state and reason.
     *
     * @param id -1 if it is not active
     */
    public record DomainState(VmId vm, int id, int state, int reason) {
        /** Whether it is starting, or is in the middle of a migration. */
        public boolean isInFlight() {
            return new DomainStatus(vm, id, DomainStatus.State.of(state), reason).isInFlight();
        }
    }

    private LibvirtConnection(String uri) throws LibvirtException {
        super(uri);
    }

    public static LibvirtConnection open(String uri) throws LibvirtException {
        return new LibvirtConnection(uri);
    }

    /** The connection stays in memory until the listener is removed. It takes one listener at a time. */
    @Override
    public void addLifecycleListener(LifecycleListener listener) throws LibvirtException {
        super.addLifecycleListener(listener);
        LISTENING.add(this);
    }

    /** If this fails, libvirt may still call the listener, so the connection stays in memory for good. */
    @Override
    public void removeLifecycleListener(LifecycleListener listener) throws LibvirtException {
        super.removeLifecycleListener(listener);
        LISTENING.remove(this);
    }

    /** All domains, active or not. One whose state cannot be read has state 0. */
    public List<DomainState> states() throws LibvirtException, IOException {
        return states(ALL);
    }

    /** The active domains that are crashed, suspended or shutting down, and on request those that are paused. */
    public List<DomainState> halted(boolean withPaused) throws LibvirtException, IOException {
        return states(HALTED | (withPaused ? PAUSED : 0));
    }

    private List<DomainState> states(int which) throws IOException {
        List<DomainStatus.State> numbered = List.of(DomainStatus.State.values());
        return statuses(which).stream()
                .map(one -> new DomainState(one.vm(), one.id(), numbered.indexOf(one.state()), one.reason()))
                .toList();
    }
}
