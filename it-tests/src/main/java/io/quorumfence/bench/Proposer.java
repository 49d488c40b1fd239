package io.quorumfence.bench;

import io.quorumfence.agent.storage.StorageWorkers;
import io.quorumfence.config.CellConfig;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BlockRoom;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.Register;
import io.quorumfence.record.RegisterOutcome;
import io.quorumfence.record.RegisterWant;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One host's register on its real workers, without the rest of an agent: nothing else reads or writes meanwhile. */
final class Proposer implements AutoCloseable {
    private static final long LIMIT_S = 120;

    private final CellConfig config;
    private final Register register;
    private final StorageWorkers workers;
    private final BlockingQueue<Observation> inbox = new LinkedBlockingQueue<>();
    private final Map<StorageId, RegisterWant> inFlight = new HashMap<>();
    private long lastOp;
    private long lives;
    private long reads;
    private long rounds;
    private long answeredNs;

    /** What the storages did until every one of them knew the outcome; {@code tookMs} is until the host knew it. */
    record Cost(long reads, long rounds, Procs io, double tookMs) {}

    Proposer(CellConfig config, MacKeys keys, Path natives, Path run) {
        this.config = config;
        register = new Register(
                config.host(), config.hosts(), config.storageIds(), BlockRoom.unknown(StorageBlocks::bytesOf));
        workers = new StorageWorkers(config, keys, natives, run, System::nanoTime, inbox::add, () -> {});
        workers.start();
        for (int open = 0; open < config.storages().size(); open++) {
            if (!(next() instanceof StorageObservation.LaneOpened opened)) {
                throw new LabException("a lane did not open");
            }
            register.blocksHoldNow(opened.ballotRoom());
        }
    }

    private Observation next() {
        try {
            Observation observation = inbox.poll(LIMIT_S, TimeUnit.SECONDS);
            if (observation == null) {
                throw new LabException("a storage did not answer in " + LIMIT_S + " s");
            }
            return observation;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LabException("interrupted", e);
        }
    }

    /** The record of a cell at work: every host is in it. */
    void joinAll() {
        lives++;
        config.hosts().forEach(host -> register.submit(++lastOp, join(host), System.nanoTime()));
        settle(config.hosts().size());
    }

    void decideAll(List<RecordChange> changes) {
        changes.forEach(change -> register.submit(++lastOp, change, System.nanoTime()));
        settle(changes.size());
    }

    CellRecord record() {
        return register.known().orElseThrow();
    }

    private RecordChange join(HostId host) {
        return new RecordChange.Join(host, new Incarnation(lives, new UUID(lives, config.indexOf(host))));
    }

    /** The host itself joins with a later incarnation: the smallest change there is. */
    Cost decide() {
        lives++;
        return cost(() -> register.submit(++lastOp, join(config.host()), System.nanoTime()));
    }

    Cost read() {
        return cost(() -> register.read(++lastOp, System.nanoTime()));
    }

    private Cost cost(Runnable question) {
        Procs before = workersNow();
        long readsBefore = reads;
        long roundsBefore = rounds;
        long beganNs = System.nanoTime();
        question.run();
        settle(1);
        double tookMs = (answeredNs - beganNs) / 1e6;
        return new Cost(reads - readsBefore, rounds - roundsBefore, workersNow().since(before), tookMs);
    }

    private static Procs workersNow() {
        List<Long> pids =
                ProcessHandle.current().children().map(ProcessHandle::pid).toList();
        return Procs.of(pids, "qf-lane");
    }

    /** Until all is answered and no storage is left to be told. */
    private void settle(int wanted) {
        int answered = 0;
        ask();
        while (!inFlight.isEmpty()) {
            take(next());
            for (RegisterOutcome outcome : register.takeOutcomes()) {
                if (outcome instanceof RegisterOutcome.Refused) {
                    throw new LabException("refused: " + outcome);
                }
                answered++;
                answeredNs = System.nanoTime();
            }
            ask();
        }
        if (answered != wanted) {
            throw new LabException(answered + " of " + wanted + " questions were answered");
        }
    }

    private void ask() {
        for (StorageId storage : config.storageIds()) {
            if (!inFlight.containsKey(storage)) {
                register.want(storage).ifPresent(want -> {
                    inFlight.put(storage, want);
                    workers.execute(command(storage, want));
                });
            }
        }
    }

    private StorageCommand command(StorageId storage, RegisterWant want) {
        if (want instanceof RegisterWant.Round round) {
            rounds++;
            return new StorageCommand.BallotRound(storage, ++lastOp, round.block());
        }
        reads++;
        return new StorageCommand.ReadBallots(storage, ++lastOp);
    }

    private void take(Observation observation) {
        if (!(observation instanceof StorageObservation.BallotsRead read)
                || !read.io().ok()) {
            throw new LabException("a storage failed: " + observation);
        }
        RegisterWant want = inFlight.remove(read.storage());
        if (want != null) {
            register.workerRead(read.storage(), want.generation(), read.blocks(), System.nanoTime());
        }
    }

    @Override
    public void close() {
        workers.close();
    }
}
