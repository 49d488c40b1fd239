package io.quorumfence.bench;

import io.quorumfence.agent.host.HostVms;
import io.quorumfence.agent.recovery.HealthSpec;
import io.quorumfence.agent.recovery.HealthWatch;
import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.core.step.HostRecovery;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.GuestAccess;
import io.quorumfence.agent.recovery.host.LibvirtGuests;
import io.quorumfence.agent.recovery.runner.RecoveryRunner;
import io.quorumfence.agent.vmdisk.DiskTrouble;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The watch of uplinks and guests over the domains of libvirt's test driver, each with the policy {@code resetAfter}.
 * The driver refuses each question to a guest agent, which takes more calls than an answer.
 */
final class WatchedGuests implements GuestAccess, AutoCloseable {
    private static final HostId HOST = new HostId("h1");
    private static final UUID BOOT = new UUID(0, 1);

    final AtomicLong questions = new AtomicLong();

    private final GuestAccess libvirt;
    private final List<Thread> made = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "health");
        made.add(thread);
        return thread;
    });
    private final Map<Thread, Long> cpuNs = new HashMap<>();

    WatchedGuests(String uri) {
        libvirt = new LibvirtGuests(uri, new HostVms(uri));
    }

    void start(int vms, DiskTrouble disks) {
        RecoveryCore core = new RecoveryCore(HOST, BOOT, List.of());
        VmPolicy policy = VmPolicy.ofGuest(null, null, null, "2m");
        for (int i = 1; i <= vms; i++) {
            VmProfile profile =
                    new VmProfile("v" + i, 1, List.of(Vitals.INTERFACE + "br0"), policy, false, "", false, List.of());
            VmEntry entry = VmEntry.first(new VmId(new UUID(1, i)), new VmEntry.Location(HOST, BOOT, i), profile);
            core.catalog().merge(Bundle.of(List.of(new Bundle.Vm(entry, new Definition("", "", false)))));
        }
        RecoveryRunner runner =
                new RecoveryRunner(new HostRecovery(core, ""), () -> new Scan.Cell(Optional.empty(), Set.of(), false));
        HealthWatch.start(
                runner,
                threads,
                Optional.of(this),
                new HealthSpec(List.of(), Duration.ZERO, disks::affects, disks::affectsHost));
        threads.execute(runner);
    }

    /** Of its threads. One that has ended counts as it was last seen. */
    double cpuSeconds() {
        made.forEach(thread ->
                cpuNs.merge(thread, ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId()), Math::max));
        return cpuNs.values().stream().mapToLong(Long::longValue).sum() / 1e9;
    }

    @Override
    public Panics panics() throws IOException {
        return libvirt.panics();
    }

    @Override
    public Answer ask(VmId vm, long id) {
        Answer answer = libvirt.ask(vm, id);
        questions.addAndGet(answer.reply() == Reply.ABSENT ? 1 : 0);
        return answer;
    }

    @Override
    public void reset(VmId vm, long id, boolean hasPanicked) throws IOException {
        libvirt.reset(vm, id, hasPanicked);
    }

    @Override
    public Map<String, List<String>> devices(Set<String> networks) throws IOException {
        return libvirt.devices(networks);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
