package io.quorumfence.agent.recovery;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.core.CellShutdown;
import io.quorumfence.agent.recovery.core.GuestStops;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Hypervisor.StopMeans;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that stops guests and powers the host off, as the core decides. It keeps the orders in the run directory,
 * because the next agent process would otherwise take a guest's end for its owner's wish.
 */
final class StopRunner implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(StopRunner.class);
    private static final long LOOK_MS = 500;
    private static final Duration SYSTEMCTL_LIMIT = Duration.ofSeconds(30);

    /** Of each means. A call to a guest agent can keep one of libvirt's twenty workers for a minute. */
    private static final int AT_ONCE = 4;

    record Saved(List<GuestStops.Pending> guests, CellShutdown.@Nullable Taken cell) {}

    private final Host host;
    private final Path file;
    private final Map<StopMeans, Executor> pools = new EnumMap<>(StopMeans.class);
    private Saved saved = new Saved(List.of(), null);

    StopRunner(Host host, Path run) {
        this.host = host;
        file = run.resolve("stops.json");
    }

    /** Takes over an earlier process's orders. Call it before the first scan and the first report. */
    void adopt() {
        if (Files.exists(file)) {
            ReplicaFiles.load(file, Saved.class)
                    .ifPresent(found -> host.replica().run(core -> {
                        core.stops().adopt(found.guests());
                        Optional.ofNullable(found.cell())
                                .ifPresent(cell -> core.cellShutdown().adopt(cell, System.nanoTime()));
                        saved = found;
                    }));
        }
    }

    Receipt stop(StopCalls.Stop order) {
        return host.replica().call(core -> core.stops().order(order, System.nanoTime()));
    }

    Receipt shutDownCell(StopCalls.CellOrder order) {
        return host.replica().call(core -> core.cellShutdown().order(order, System.nanoTime()));
    }

    @Override
    public void run() {
        try {
            while (true) {
                RecoveryCore.DueStops due =
                        host.replica().call(core -> core.dueStops(host.cell().get(), System.nanoTime()));
                save(host.replica()
                        .call(core -> new Saved(
                                core.stops().pending(), core.cellShutdown().taken())));
                due.steps()
                        .forEach(step -> pools.computeIfAbsent(
                                        step.means(), means -> Threads.queueing("recovery-stops", AT_ONCE))
                                .execute(() -> carryOut(step)));
                if (due.powersOff()) {
                    host.threads().execute(StopRunner::powerOff);
                }
                Thread.sleep(LOOK_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void save(Saved now) {
        if (now.equals(saved)) {
            return;
        }
        log(now);
        saved = now;
        try {
            Path next = Files.writeString(file.resolveSibling("stops.new"), Json.encode(Messages.toMap(now)));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    "if this agent restarts, the guests that it is stopping will stay off: cannot write {}: {}",
                    file,
                    Causes.of(e));
        }
    }

    private void log(Saved now) {
        CellShutdown.Taken cell = now.cell();
        if (cell != null && !cell.equals(saved.cell())) {
            LOG.info(
                    "the shutdown of the cell that {} has ordered {}",
                    cell.order().by(),
                    cell.order().cancelled() ? "is cancelled" : "is under way");
        }
        now.guests().stream()
                .filter(stop -> stop.order().deadlineMs() > 0 && !saved.guests().contains(stop))
                .forEach(stop -> LOG.info(
                        "asking the guest of VM {} to shut down within {}",
                        stop.order().vm(),
                        Phrases.roughly(stop.order().deadlineMs())));
    }

    private void carryOut(GuestStops.Step step) {
        String trouble = attempt(step);
        host.replica().run(core -> core.stops().done(step, trouble, System.nanoTime()));
    }

    private String attempt(GuestStops.Step step) {
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            if (host.replica().call(core -> core.stops().isDue(step, System.nanoTime()))) {
                if (step.means() == StopMeans.DESTROY) {
                    LOG.warn("stopping VM {} by force", step.vm());
                }
                session.stop(step.vm(), step.id(), step.means());
            }
            return "";
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} failed: {}", step, Causes.of(e));
            return Causes.of(e);
        }
    }

    /** An agent that somebody runs by hand, as in the demo, must not power off the machine around it. */
    private static void powerOff() {
        try {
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
        } catch (IOException e) {
            LOG.warn("cannot power this host off: {}; it takes VMs again if that lasts a minute", Causes.of(e));
        }
    }
}
