package io.quorumfence.bench;

import io.quorumfence.agent.diskwatch.DiskTrouble;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.vm.HealthSpec;
import io.quorumfence.agent.vm.HealthWatch;
import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.agent.vm.host.LibvirtGuests;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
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
final class WatchedGuests implements AutoCloseable {
    private static final HostId HOST = new HostId("h1");
    private static final UUID BOOT = new UUID(0, 1);

    final AtomicLong questions = new AtomicLong();

    private final LibvirtGuests libvirt;
    private final List<Thread> made = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "health");
        made.add(thread);
        return thread;
    });
    private final Map<Thread, Long> cpuNs = new HashMap<>();

    WatchedGuests(String uri) {
        libvirt = new LibvirtGuests(new HostVms(uri));
    }

    void start(int vms, DiskTrouble disks) {
        RecoveryCore core = new RecoveryCore(HOST, BOOT, List.of());
        VmPolicy policy = VmPolicy.ofGuest(null, null, null, "2m");
        for (int i = 1; i <= vms; i++) {
            VmProfile profile =
                    new VmProfile("v" + i, 1, List.of(Vitals.INTERFACE + "br0"), policy, false, "", false, List.of());
            VmEntry entry = VmEntry.first(new VmId(new UUID(1, i)), new VmEntry.Location(HOST, BOOT, i), profile);
            core.catalog.merge(Bundle.of(List.of(new Bundle.Vm(entry, new Definition("", "", false)))));
        }
        RecoveryRunner runner =
                new RecoveryRunner(new HostRecovery(core, ""), () -> new Scan.Cell(Optional.empty(), Set.of(), false));
        HealthWatch.start(
                runner,
                threads,
                Optional.of(libvirt),
                new HealthSpec(List.of(), Duration.ZERO, disks::affects, disks::affectsHost));
        runner.serve(HostCommand.AskGuest.class, threads, it -> {
            Answer answer = libvirt.ask(it.ask().vm(), it.ask().id());
            questions.addAndGet(answer.reply() == Reply.ABSENT ? 1 : 0);
            return answer;
        });
        threads.execute(runner);
    }

    /** Of its threads. One that has ended counts as it was last seen. */
    double cpuSeconds() {
        made.forEach(thread ->
                cpuNs.merge(thread, ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId()), Math::max));
        return cpuNs.values().stream().mapToLong(Long::longValue).sum() / 1e9;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
