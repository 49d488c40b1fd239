package io.quorumfence.agent.libvirt;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The one view of this host's libvirt that recovery, the disk watch and the health watch share. Fencing has its own.
 *
 * <p>Each look asks for the states of all domains with one call. It reads a definition again only after an event, a
 * change of libvirt's files or a new connection, and one more each second in case all of those have missed a change.
 */
public final class HostVms implements AutoCloseable {

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RECENT_NS = 5 * SECOND_NS / 2;
    /** No definition is read again without a reason before it is this old. */
    private static final long KEPT_NS = 3 * SECOND_NS;

    private static final int REPAIRS_MAX = 3;
    /** Thousands of stopped VMs must not delay the repair of the running ones. */
    private static final int INACTIVE_SLOWDOWN = 10;

    /**
     * One domain.
     *
     * @param xml its live definition; empty if it is inactive, or has ended during the look
     * @param readNs when the look began that last read it. Whatever else a user knows of it is due when this changes
     */
    public record Vm(DomainStatus status, String name, String xml, long readNs) {
        public boolean isActive() {
            return status.id() >= 0;
        }
    }

    /**
     * @param begunNs by {@link System#nanoTime}, before libvirt was asked
     * @param connection changes when events may have been lost, as after a restart of libvirt
     */
    public record Snapshot(long begunNs, int connection, Map<VmId, Vm> vms) {}

    private final String uri;
    private final Libvirt libvirt;
    private final List<Libvirt.Action<LibvirtClient>> setups = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<VmId> stale = ConcurrentHashMap.newKeySet();
    private final LibvirtFiles files = new LibvirtFiles(this::filesChanged);
    private volatile Snapshot latest = new Snapshot(System.nanoTime() - RECENT_NS, 0, Map.of());
    private int connection;
    private long repairedNs = System.nanoTime();

    /** Connects at the first look. */
    public HostVms(String uri) {
        this.uri = uri;
        libvirt = new Libvirt(uri, client -> {
            connection++;
            stale.addAll(latest.vms.keySet());
            for (Libvirt.Action<LibvirtClient> setup : setups) {
                setup.on(client);
            }
            client.onLifecycle((domain, event, detail) -> changed(domain.vm));
        });
    }

    /** For a feature that needs connections of its own. */
    public String uri() {
        return uri;
    }

    /**
     * Call it before the first look.
     *
     * @param setup registers for further events on each new connection
     * @param changed hears that a look would find something new. It must not block
     */
    public void listen(Libvirt.Action<LibvirtClient> setup, Runnable changed) {
        setups.add(setup);
        listeners.add(changed);
    }

    /** The next look reads this domain again. Does not block. */
    public void invalidate(VmId vm) {
        stale.add(vm);
    }

    private void changed(VmId vm) {
        invalidate(vm);
        listeners.forEach(Runnable::run);
    }

    private void filesChanged(Predicate<String> names) {
        latest.vms.forEach((vm, known) -> {
            if (names.test(known.name)) {
                changed(vm);
            }
        });
    }

    /** The latest snapshot if it is from the last two seconds or so and no event has followed, or else a new one. */
    public Snapshot recent() throws IOException {
        Snapshot known = latest;
        return System.nanoTime() - known.begunNs < RECENT_NS && stale.isEmpty() ? known : look();
    }

    /** A snapshot that began after this call. It blocks without a limit, also while a hook runs. */
    public Snapshot look() throws IOException {
        long askedNs = System.nanoTime();
        synchronized (this) {
            Snapshot before = latest;
            if (before.begunNs - askedNs <= 0) {
                long begunNs = System.nanoTime();
                files.renew();
                repair(begunNs);
                Map<VmId, Vm> vms =
                        libvirt.call(client -> client.withStatuses(LibvirtClient.ALL, all -> read(all, begunNs)));
                latest = new Snapshot(begunNs, connection, vms);
                if (vms.size() != before.vms.size() || vms.values().stream().anyMatch(vm -> isNews(vm, before))) {
                    listeners.forEach(Runnable::run);
                }
            }
            return latest;
        }
    }

    private static boolean isNews(Vm vm, Snapshot before) {
        Vm old = before.vms.get(vm.status.vm());
        return old == null || !old.status.equals(vm.status) || !old.xml.equals(vm.xml);
    }

    private void repair(long nowNs) {
        long due = (nowNs - repairedNs) / SECOND_NS;
        repairedNs += due * SECOND_NS;
        ToLongFunction<Vm> age = vm -> (nowNs - vm.readNs) / (vm.isActive() ? 1 : INACTIVE_SLOWDOWN);
        (due == 0 ? Stream.<Vm>empty() : latest.vms.values().stream())
                .filter(vm -> age.applyAsLong(vm) >= KEPT_NS)
                .sorted(Comparator.comparingLong(age).reversed())
                .limit(Math.min(due, REPAIRS_MAX))
                .forEach(oldest -> invalidate(oldest.status.vm()));
    }

    private Map<VmId, Vm> read(Map<DomainHandle, DomainStatus> domains, long begunNs) {
        Map<VmId, Vm> vms = new HashMap<>();
        domains.forEach((domain, status) -> {
            Vm vm = latest.vms.get(domain.vm);
            if (stale.remove(domain.vm) || vm == null || !vm.status.equals(status)) {
                boolean isNew = vm == null;
                vm = new Vm(
                        status, domain.name, status.id() < 0 ? "" : domain.xml().orElse(""), begunNs);
                // Until this look has ended, a change of a new domain's files goes unnoticed.
                if (vm.isActive() && (isNew || vm.xml.isEmpty())) {
                    invalidate(domain.vm);
                }
            }
            vms.put(domain.vm, vm);
        });
        stale.retainAll(vms.keySet());
        return Collections.unmodifiableMap(vms);
    }

    @Override
    public void close() throws IOException {
        libvirt.disconnect();
        files.close();
    }
}
