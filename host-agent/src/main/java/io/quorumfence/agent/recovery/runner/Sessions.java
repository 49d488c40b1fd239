package io.quorumfence.agent.recovery.runner;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.core.HostAction;
import io.quorumfence.agent.recovery.core.step.HostCommand;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the commands that change something in the hypervisor, each on a connection of its own. Thread-safe. */
public final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    private static final Duration SYSTEMCTL_LIMIT = Duration.ofSeconds(30);
    /** libvirt has few workers, and the starts of a failover need them. */
    private static final int ACTIONS_AT_ONCE = 2;

    private final Hypervisor hypervisor;
    private final Map<Long, Hypervisor.Session> open = new ConcurrentHashMap<>();
    private final AtomicLong opened = new AtomicLong();
    private final Map<VmId, Boolean> restarting = new ConcurrentHashMap<>();

    public Sessions(Hypervisor hypervisor) {
        this.hypervisor = hypervisor;
    }

    public void serve(RecoveryRunner runner, Executor threads, ForcedEnds forced) {
        runner.serve(HostCommand.Connect.class, threads, any -> {
            long number = opened.incrementAndGet();
            open.put(number, hypervisor.connect());
            return number;
        });
        runner.run(
                HostCommand.Disconnect.class,
                threads,
                it -> Objects.requireNonNull(open.remove(it.connection())).close());
        runner.serve(HostCommand.Launch.class, threads, it -> {
            forced.forget(it.launch().vm());
            restarting.put(it.launch().vm(), it.launch().lastEnd() != Hypervisor.LastEnd.STOP);
            try {
                return session(it.connection()).start(it.launch());
            } finally {
                restarting.remove(it.launch().vm());
            }
        });
        runner.run(
                HostCommand.StopGuest.class,
                threads,
                it -> session(it.connection())
                        .stop(it.step().vm(), it.step().id(), it.step().means()));
        runner.run(HostCommand.PowerOff.class, threads, any -> powerOff());
        Executor actions = Threads.queueing("recovery-actions", ACTIONS_AT_ONCE);
        runner.run(HostCommand.Apply.class, actions, it -> apply(it.action()));
        runner.serve(HostCommand.DropCheckpoints.class, actions, it -> {
            try (Hypervisor.Session session = hypervisor.connect()) {
                return session.dropBrokenCheckpoints(it.vm());
            }
        });
    }

    public boolean isRestarting(VmId vm) {
        return restarting.getOrDefault(vm, false);
    }

    private Hypervisor.Session session(long connection) {
        return Objects.requireNonNull(open.get(connection));
    }

    private void apply(HostAction action) throws IOException {
        try (Hypervisor.Session session = hypervisor.connect()) {
            if (action instanceof HostAction.Restore restore) {
                session.restore(restore.vm(), restore.extras());
            } else if (action instanceof HostAction.RemoveDefinition old) {
                session.remove(old.vm(), old.digest());
            } else if (action instanceof HostAction.AdoptDefinition adopt) {
                session.adopt(adopt.vm(), adopt.source());
            } else if (action instanceof HostAction.UpdateDisks update) {
                session.updateDisks(update.vm(), update.digest(), update.current(), update.pending());
            } else if (action instanceof HostAction.Receive receive) {
                session.receive(receive.launch());
            } else if (action instanceof HostAction.AbortArrival abort) {
                session.abortArrival(abort.vm(), abort.id());
            } else if (action instanceof HostAction.Release release) {
                session.release(release.vm(), release.mark());
            } else if (action instanceof HostAction.Discard discard) {
                session.discard(discard.vm(), discard.mark());
            }
        }
    }

    /** An agent that somebody runs by hand, as in the demo, must not power off the machine around it. */
    private static void powerOff() throws IOException {
        String service = Program.inheriting(
                        List.of("systemctl", "show", "--property=MainPID", "--value", "quorumfence-agent.service"))
                .finish("", SYSTEMCTL_LIMIT)
                .out()
                .strip();
        if (!service.equals(String.valueOf(ProcessHandle.current().pid()))) {
            throw new IOException("this agent does not run as quorumfence-agent.service");
        }
        LOG.info("powering this host off for the shutdown of the cell");
        Program.inheriting(List.of(
                        "systemctl", "start", "--no-block", "--job-mode=replace-irreversibly", "poweroff.target"))
                .execute("", SYSTEMCTL_LIMIT);
    }
}
