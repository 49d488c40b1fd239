package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskCalls;
import io.quorumfence.agent.diskwatch.core.DiskCommand;
import io.quorumfence.agent.diskwatch.core.DiskCore;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.diskwatch.core.MemoryView;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link DiskCore} against this host's libvirt and disks. Thread-safe; the monitor covers only a step. */
public final class DiskWatch implements DiskTrouble, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    /** Each call that waits for a hung qemu holds one of libvirtd's 20 workers. */
    private static final int RESUMES_AT_ONCE = 4;

    private final Spec spec;
    private final Outlets outlets;
    private final DiskCore core;
    private final ExecutorService threads = Threads.queueing("vm-disks", Threads.ONE_PER_DISK);
    private final ExecutorService resumes = Threads.queueing("vm-resumes", RESUMES_AT_ONCE);
    private final Periodic ticker = Periodic.every("vm-disks", DiskCore.TICK, this::tick);
    private final RunningDisks guests;
    private final DiskChecks checks;
    private final WriteWatch writes;

    /** Has its own monitor, because a tick that hangs holds the watch's. */
    private final RecurringJob ticks = new RecurringJob("watch the disks of its VMs");

    private volatile Set<VmId> troubled = Set.of();

    /**
     * The host as the watch needs it.
     *
     * @param lane {@code qf-lane}, which reads the disks in child processes
     * @param nowNs the clock of the agent's core
     * @param disks shared with recovery, like {@code vms}
     * @param hugeMiB what each VM of the catalog needs in huge pages; empty without a catalog. May block briefly
     */
    public record Spec(
            DiskSettings settings,
            String uri,
            Path lane,
            LongSupplier nowNs,
            Supplier<DiskView> view,
            Disks disks,
            HostVms vms,
            Supplier<Map<VmId, Map<Long, Long>>> hugeMiB) {}

    /**
     * Called by one tick at a time.
     *
     * @param alerts gets all that stand, at each tick
     * @param commands gets those for peers and for the agent's core
     */
    public record Outlets(Consumer<List<DiskAlert>> alerts, Consumer<DiskCommand> commands) {}

    public DiskWatch(Spec spec, Outlets outlets) {
        this.spec = spec;
        this.outlets = outlets;
        core = new DiskCore(spec.settings());
        writes = new WriteWatch(spec.uri(), spec.nowNs());
        guests = new RunningDisks(spec, this, this::take, writes);
        checks = new DiskChecks(spec.disks(), guests::cephSecret, threads, this::take);
    }

    /** Returns at once. */
    public void start() {
        note(job -> job.due(spec.nowNs().getAsLong()));
        threads.execute(guests);
        ticker.runAfter(DiskCore.TICK);
    }

    @Override
    public void close() {
        ticker.close();
        threads.shutdownNow();
        resumes.shutdownNow();
        writes.close();
    }

    @Override
    public boolean affects(VmId vm) {
        return troubled.contains(vm);
    }

    @Override
    public boolean affectsHost() {
        return !troubled.isEmpty();
    }

    synchronized void take(DiskInput input) {
        core.take(input, spec.nowNs().getAsLong());
        writes.take(input);
    }

    Set<VmId> awaitingWrite() {
        return writes.awaitingWrite();
    }

    synchronized DiskCalls.Answer answer(DiskCalls.Question question, MemoryView memory) {
        return core.answer(
                question, spec.view().get().agent(), memory, spec.nowNs().getAsLong());
    }

    synchronized DiskCalls.Turn answerTurn(HostId peer) {
        return core.answerTurn(peer, spec.nowNs().getAsLong());
    }

    /** What {@link RecurringJob#overdue} says of the ticks. Does not block. */
    Optional<String> overdue() {
        synchronized (ticks) {
            return ticks.overdue(spec.nowNs().getAsLong());
        }
    }

    private void note(Consumer<RecurringJob> outcome) {
        synchronized (ticks) {
            outcome.accept(ticks);
        }
    }

    /** A fault here must not end the agent, whose lease keeps the healthy VMs running. */
    private void tick() {
        try {
            guests.passErrors();
            take(writes.summary());
            List<DiskCommand> commands;
            List<DiskAlert> alerts;
            Set<VmId> doubted;
            synchronized (this) {
                commands = core.tick(spec.view().get(), spec.nowNs().getAsLong());
                alerts = new ArrayList<>(core.alerts());
                doubted = core.doubted();
            }
            writes.doubt(doubted);
            for (DiskAlert found : writes.tick(guests::device)) {
                if (alerts.stream()
                        .noneMatch(known -> known.isTrouble()
                                && Objects.equals(known.vm(), found.vm())
                                && known.disk().equals(found.disk()))) {
                    alerts.add(found);
                }
            }
            // A VM that was stopped for its disk says nothing about those that still run here.
            troubled = alerts.stream()
                    .filter(DiskAlert::isTrouble)
                    .map(DiskAlert::vm)
                    .collect(Collectors.toUnmodifiableSet());
            commands.forEach(this::carryOut);
            outlets.alerts().accept(alerts);
            note(job -> job.succeeded(spec.nowNs().getAsLong()));
        } catch (RuntimeException e) {
            note(job -> job.failed(Causes.of(e), spec.nowNs().getAsLong()));
            LOG.error("The disk watch failed, and continues with its next tick.", e);
        }
    }

    private void carryOut(DiskCommand command) {
        if (command instanceof DiskCommand.Read read) {
            checks.read(read.requests());
        } else if (command instanceof DiskCommand.Resume resume) {
            resumes.execute(() -> resume(resume));
        } else {
            outlets.commands().accept(command);
        }
    }

    private void resume(DiskCommand.Resume resume) {
        try {
            if (guests.resume(resume.vm(), resume.run())) {
                LOG.info("Resumed a VM that had paused on an I/O error. vm={}", resume.vm());
            }
        } finally {
            take(new DiskInput.ResumeEnded(resume.vm()));
            guests.changed();
        }
    }
}
