package io.quorumfence.agent.recovery;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.core.HostAction;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what a scan calls for, without holding the scan up. */
final class HostActions {
    private static final Logger LOG = LoggerFactory.getLogger(HostActions.class);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);
    /** libvirt has few workers, and the starts of a failover need them. */
    private static final int AT_ONCE = 2;

    private interface Work {
        void run(Hypervisor.Session session) throws IOException;
    }

    private final Host host;
    private final Executor threads = Threads.queueing("recovery-actions", AT_ONCE);
    /** When an action that scans repeat may begin again. */
    private final Map<HostAction, Long> notBeforeNs = new ConcurrentHashMap<>();

    HostActions(Host host) {
        this.host = host;
    }

    void carryOut(HostAction action) {
        if (action instanceof HostAction.Note note) {
            LOG.info("{}", note.text());
        } else if (action instanceof HostAction.EndPermit end) {
            host.permits().end(end.permit(), true);
        } else if (action instanceof HostAction.Restore restore) {
            threads.execute(() -> {
                run(
                        restore.vm(),
                        "apply the autostart and snapshots",
                        job -> job.restore(restore.vm(), restore.extras()));
                if (host.replica().call(core -> core.wasRestarted(restore.vm()))) {
                    run(restore.vm(), "check the backup checkpoints", job -> dropBrokenCheckpoints(job, restore.vm()));
                }
                host.replica().run(core -> core.restored(restore.vm(), System.nanoTime()));
                host.hypervisor().invalidate(restore.vm());
            });
        } else if (action instanceof HostAction.RemoveDefinition old) {
            once(action, old.vm(), "remove the old definition", job -> {
                LOG.info("removing the definition of VM {} from this host: {}", old.name(), old.why());
                job.remove(old.vm(), old.digest());
            });
        } else if (action instanceof HostAction.AdoptDefinition adopt) {
            once(action, adopt.vm(), "store the definition", job -> job.adopt(adopt.vm(), adopt.source()));
        } else if (action instanceof HostAction.UpdateDisks update) {
            once(
                    action,
                    update.vm(),
                    "update the disks in the definition",
                    job -> job.updateDisks(update.vm(), update.digest(), update.current(), update.pending()));
        } else if (action instanceof HostAction.Receive receive) {
            threads.execute(() -> receive(receive.launch()));
        } else if (action instanceof HostAction.AbortArrival abort) {
            once(action, abort.vm(), "end the migration", job -> job.abortArrival(abort.vm(), abort.id()));
        }
    }

    private void receive(Hypervisor.Launch launch) {
        Optional<String> failure = failureToReceive(launch);
        host.hypervisor().invalidate(launch.vm());
        host.replica().run(core -> core.inquiries().received(launch.vm(), failure, System.nanoTime()));
    }

    private Optional<String> failureToReceive(Hypervisor.Launch launch) {
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            session.receive(launch);
            LOG.info("The stopped VM {} is now defined on this host, as an operator has asked.", launch.vm());
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            LOG.warn("Recovery cannot define the stopped VM {} on this host: {}", launch.vm(), e.getMessage());
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static void dropBrokenCheckpoints(Hypervisor.Session session, VmId vm) throws IOException {
        List<String> dropped = session.dropBrokenCheckpoints(vm);
        if (!dropped.isEmpty()) {
            LOG.warn(
                    "Recovery deleted the checkpoints {} of VM {}, because their bitmaps did not survive the failure."
                            + " Its next backup must be a full one.",
                    dropped,
                    vm);
        }
    }

    private void once(HostAction action, VmId vm, String what, Work work) {
        notBeforeNs.values().removeIf(atNs -> atNs != Long.MAX_VALUE && System.nanoTime() - atNs >= 0);
        if (notBeforeNs.putIfAbsent(action, Long.MAX_VALUE) == null) {
            threads.execute(() -> {
                boolean isDone = run(vm, what, work);
                notBeforeNs.put(action, System.nanoTime() + (isDone ? RETRY_NS / 10 : RETRY_NS));
            });
        }
    }

    private boolean run(VmId vm, String what, Work work) {
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            work.run(session);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("recovery cannot {} of VM {}: {}", what, vm, e.getMessage());
            return false;
        } finally {
            host.hypervisor().invalidate(vm);
        }
    }
}
