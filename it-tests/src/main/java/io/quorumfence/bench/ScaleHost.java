package io.quorumfence.bench;

import io.quorumfence.agent.fencing.core.AgentCore;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.BootFacts;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.storage.StorageWorkers;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Profile;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.command.Command;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.step.Step;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;

/** One host of a {@link ScaleCell}: its core and its worker, and what they have cost. */
final class ScaleHost {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    final HostId id;
    final List<VmId> vms;
    private final BlockingQueue<Observation> answers = new LinkedBlockingQueue<>();
    private final StorageWorkers workers;
    private final List<Long> workerPid;
    private final List<Observation> opening;
    private final AgentState state;
    private CoreView view;
    private boolean powered = true;

    /** Bytes that the worker has read and written on the disk, for beats and for the record. */
    long beatBytes;

    long recordBytes;
    long beats;
    /** Real time in record operations. */
    long recordNs;
    /** Processor time in the core. */
    long stepsNs;

    long longestStepNs;

    ScaleHost(CellConfig cell, HostId id, CellRecord record, Path directory, long nowNs)
            throws IOException, InterruptedException {
        this.id = id;
        CellConfig config = RecordBench.config(cell.hosts().size(), 1, directory, cell.indexOf(id), Profile.NORMAL)
                .hooked(new Hook(HookMode.ENFORCE, Hook.OFF.deadline()));
        vms = record.permits().stream()
                .filter(permit -> permit.destination().equals(id))
                .map(Permit::vm)
                .collect(Collectors.toCollection(ArrayList::new));
        state = new AgentState(config, restarted(record, config, nowNs));
        view = CoreView.of(state);
        Path run = Files.createDirectory(directory.resolve(id.value()));
        workers = new StorageWorkers(
                config, RecordBench.KEY, Checkout.find().hostPrograms(), run, System::nanoTime, answers::add, () -> {});
        workers.start();
        Observation opened = answers.take();
        if (!(opened instanceof StorageObservation.LaneOpened)) {
            throw new LabException("a lane did not open: " + opened);
        }
        workerPid = List.of(
                Long.valueOf(Files.readString(run.resolve("lane-s1.lock")).strip()));
        opening = List.of(
                new LocalObservation.KeeperSeen(
                        true,
                        0,
                        config.deadlines().watchdog().toNanos(),
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                listing(0),
                opened);
    }

    /** An agent that goes on with the incarnation that the record names. */
    private static BootFacts restarted(CellRecord record, CellConfig config, long nowNs) {
        Incarnation incarnation = record.host(config.host()).orElseThrow().incarnation();
        return new BootFacts(
                incarnation.bootId(),
                nowNs,
                nowNs,
                Optional.of(incarnation),
                true,
                0,
                nowNs + config.deadlines().self().toNanos(),
                true,
                List.of(),
                true,
                Set.of(),
                Optional.of(record),
                0,
                Optional.empty(),
                true);
    }

    /** What the core is told first. */
    List<Observation> opening() {
        return opening;
    }

    CoreView view() {
        return view;
    }

    List<Command> step(Observation observation, long nowNs) {
        if (!powered) {
            return List.of();
        }
        long beganNs = THREADS.getCurrentThreadCpuTime();
        Step step = AgentCore.step(state, observation, nowNs);
        view = CoreView.of(state); // as the loop does at every step
        long tookNs = THREADS.getCurrentThreadCpuTime() - beganNs;
        stepsNs += tookNs;
        longestStepNs = Math.max(longestStepNs, tookNs);
        return step.commands();
    }

    /** Carries a command out on the real worker, and gives its answer these simulated times. */
    Observation execute(StorageCommand command, long startNs, long endNs) {
        Procs before = Procs.of(workerPid, "qf-lane");
        long beganNs = System.nanoTime();
        workers.execute(command);
        Observation answer;
        try {
            answer = answers.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException("interrupted", e);
        }
        long tookNs = System.nanoTime() - beganNs;
        Procs io = Procs.of(workerPid, "qf-lane").since(before);
        long bytes = io.diskReadBytes() + io.diskWrittenBytes();
        if (answer instanceof StorageObservation.BallotsRead) {
            recordBytes += bytes;
            recordNs += tookNs;
        } else {
            beatBytes += bytes;
            beats += command instanceof StorageCommand.BeatRound ? 1 : 0;
        }
        return timed(answer, IoResult.success(startNs, endNs));
    }

    private static Observation timed(Observation answer, IoResult io) {
        if (answer instanceof StorageObservation.BeatRoundDone a && a.io().ok()) {
            return new StorageObservation.BeatRoundDone(a.storage(), a.op(), io, a.mail(), a.beats());
        } else if (answer instanceof StorageObservation.BeatsScanned a && a.io().ok()) {
            return new StorageObservation.BeatsScanned(a.storage(), a.op(), io, a.beats());
        } else if (answer instanceof StorageObservation.MailRoundDone a && a.io().ok()) {
            return new StorageObservation.MailRoundDone(a.storage(), a.op(), io, a.suspectBeat());
        } else if (answer instanceof StorageObservation.BallotsRead a && a.io().ok()) {
            return new StorageObservation.BallotsRead(a.storage(), a.op(), io, a.wrote(), a.blocks());
        }
        throw new LabException("the storage failed: " + answer);
    }

    /** A host on which everything local goes well. */
    Optional<Observation> answer(LocalCommand command) {
        if (command instanceof LocalCommand.StoreRecord c) {
            return Optional.of(new EffectObservation.RecordStored(
                    c.record().version(), c.record().epoch(), true));
        } else if (command instanceof LocalCommand.StorePromises c) {
            return Optional.of(new EffectObservation.PromiseStored(c.newest(), true));
        } else if (command instanceof LocalCommand.TakeLock c) {
            return Optional.of(new EffectObservation.LockAnswered(c.work(), LockAnswer.ACQUIRED));
        } else if (command instanceof LocalCommand.ListVms c) {
            return Optional.of(listing(c.question()));
        } else if (command instanceof LocalCommand.StoreLatch) {
            throw new LabException("host " + id + " lost its lease");
        }
        return Optional.empty();
    }

    private Observation listing(long question) {
        List<VmSeen> seen =
                vms.stream().map(vm -> new VmSeen(vm, "vm", 1, 1, "running")).toList();
        return new LocalObservation.VmsListed(seen, true, true, false, false, question);
    }

    void powerOff() {
        powered = false;
        workers.close();
    }
}
