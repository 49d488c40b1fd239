package io.quorumfence.agent.vm.runner;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.ForcedEnds;
import io.quorumfence.agent.vm.host.OwnAddresses;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.xml.ConsoleXml;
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
    private final OwnAddresses addresses;
    private final Map<Long, Hypervisor.Session> open = new ConcurrentHashMap<>();
    private final AtomicLong opened = new AtomicLong();
    private final Map<VmId, Boolean> restarting = new ConcurrentHashMap<>();

    public Sessions(Hypervisor hypervisor, OwnAddresses addresses) {
        this.addresses = addresses;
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
                return session(it.connection()).start(here(it.launch()));
            } finally {
                restarting.remove(it.launch().vm());
            }
        });
        runner.run(
                HostCommand.StopGuest.class,
                threads,
                it -> session(it.connection()).stop(it.vm(), it.id(), it.means()));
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

    /** With its consoles on this host's addresses. */
    private Hypervisor.Launch here(Hypervisor.Launch launch) throws IOException {
        Definition old = launch.definition();
        Definition moved = new Definition(
                ConsoleXml.moved(old.live(), addresses::inNetworksOf),
                ConsoleXml.moved(old.persistent(), addresses::inNetworksOf),
                old.paused(),
                old.extras());
        return new Hypervisor.Launch(
                launch.vm(),
                moved,
                launch.stored(),
                launch.keepsStored(),
                launch.firmware(),
                launch.ejected(),
                launch.resumes(),
                launch.lastEnd());
    }

    private Hypervisor.Session session(long connection) {
        return Objects.requireNonNull(open.get(connection));
    }

    private void apply(HostAction action) throws IOException {
        try (Hypervisor.Session session = hypervisor.connect()) {
            session.apply(action instanceof HostAction.Receive it ? new HostAction.Receive(here(it.launch())) : action);
        }
    }

    /** Powers the host off, unless somebody runs the agent by hand, as in the demo. */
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
