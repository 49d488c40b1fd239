package io.quorumfence.bench;

import io.quorumfence.agent.storage.InitPlan;
import io.quorumfence.agent.storage.StorageFormatter;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.agent.storage.StorageWorkers;
import io.quorumfence.config.CellConfig;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmList;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Serial storage requests of each worker operation: its time on the lab's file system, divided by the delay. */
@Command(
        name = "requests",
        description = "Serial storage requests of each lane operation, after a pause and back to back; needs root.",
        mixinStandardHelpOptions = true)
final class RequestsBench implements Callable<Integer> {
    private static final int DELAY_MS = 200;
    private static final double DELAY_NS = DELAY_MS * 1e6;

    private final BlockingQueue<Observation> answers = new LinkedBlockingQueue<>();

    @Option(names = "--hosts", split = ",", defaultValue = "3,16,64", description = "Default ${DEFAULT-VALUE}")
    private List<Integer> hosts = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException, StorageInitException {
        Checkout checkout = Checkout.find();
        String stallfs = checkout.labPrograms().resolve("qf-stallfs").toString();
        for (int count : hosts) {
            Path run = Files.createTempDirectory("qf-bench");
            Path mount = Files.createDirectory(run.resolve("mount"));
            String control = run.resolve("control").toString();
            run(stallfs, "--backing", run.toString(), "--mount", mount.toString(), "--control", control);
            try {
                CellConfig config = RecordBench.config(count, 1, mount);
                Layout layout = Layout.checkpointed(count);
                InitPlan plan = new InitPlan(config, Set.copyOf(config.storageIds()), layout, false, 1);
                new StorageFormatter(plan, RecordBench.KEY, checkout.hostPrograms(), run, line -> {}).format();
                run(stallfs, "--to", control, "slow", Integer.toString(DELAY_MS));
                measure(config, checkout.hostPrograms(), run);
            } finally {
                run("umount", "--lazy", mount.toString());
                RecordBench.remove(run);
            }
        }
        return 0;
    }

    private void measure(CellConfig config, Path natives, Path run) throws InterruptedException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "requests");
        figures.put("hosts", config.members().size());
        try (StorageWorkers workers =
                new StorageWorkers(config, RecordBench.KEY, natives, run, System::nanoTime, answers::add, () -> {})) {
            long startNs = System.nanoTime();
            workers.start();
            if (answers.take() instanceof StorageObservation.LaneShut shut) {
                throw new LabException("the lane did not open: " + shut.detail());
            }
            figures.put("open", Figures.round((System.nanoTime() - startNs) / DELAY_NS));
            for (StorageCommand command : commands(config)) {
                Thread.sleep(DELAY_MS);
                figures.put(
                        command.getClass().getSimpleName(),
                        List.of(requests(workers, command), requests(workers, command)));
            }
        }
        Figures.print(figures);
    }

    private double requests(StorageWorkers workers, StorageCommand command) throws InterruptedException {
        workers.execute(command);
        IoResult io = io(answers.take());
        if (!io.ok()) {
            throw new LabException("a lane operation failed: " + io.detail());
        }
        return Figures.round((io.endNs() - io.startNs()) / DELAY_NS);
    }

    private static IoResult io(Observation answer) {
        if (answer instanceof StorageObservation.BeatRoundDone done) {
            return done.io();
        } else if (answer instanceof StorageObservation.BeatsScanned done) {
            return done.io();
        } else if (answer instanceof StorageObservation.MailRoundDone done) {
            return done.io();
        }
        return ((StorageObservation.BallotsRead) answer).io();
    }

    private static List<StorageCommand> commands(CellConfig config) {
        StorageId storage = config.storageIds().get(0);
        HostId other = config.hosts().get(config.hosts().size() - 1);
        Terms terms = new Terms(SelfFenceAction.STOP_VMS, 6, 1, 2, WatchdogKind.FIFO_LAB, true, 2, 3);
        Beat beat = new Beat(
                config.host(),
                new Incarnation(1, new UUID(1, 1)),
                HostPhase.JOINED,
                1,
                1,
                1,
                1,
                terms,
                new VmList(List.of(), true),
                Optional.empty());
        MailEntry mail = new MailEntry(config.host(), other, 1, new FenceToken(1), MailStage.HOLD, 1);
        CellRecord record = CellRecord.first(config.cell(), config.hosts(), config.storageIds());
        return List.of(
                new StorageCommand.BeatRound(storage, 1, beat),
                new StorageCommand.MailRound(storage, 2, other, mail),
                new StorageCommand.BallotRound(storage, 3, BallotBlock.of(record)),
                new StorageCommand.ReadBallots(storage, 4),
                new StorageCommand.ReadBallot(storage, 5, other),
                new StorageCommand.ScanBeats(storage, 6));
    }

    private static void run(String... command) throws IOException, InterruptedException {
        int code = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        if (code != 0) {
            throw new LabException(String.join(" ", command) + " ended with code " + code);
        }
    }
}
