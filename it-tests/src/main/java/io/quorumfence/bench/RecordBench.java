package io.quorumfence.bench;

import io.quorumfence.agent.storage.InitPlan;
import io.quorumfence.agent.storage.StorageFormatter;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What one decision of the cell record costs its storages, through the real register, codecs and workers, on files. */
@Command(
        name = "record",
        description =
                "Operations, bytes and time of one decision of the cell record; files and plain processes, no root.",
        mixinStandardHelpOptions = true)
final class RecordBench implements Callable<Integer> {
    static final MacKeys KEY = MacKeys.of(MacKey.ofHex("5a".repeat(32)));
    private static final int KIB = 1024;

    @Option(names = "--hosts", split = ",", defaultValue = "3,64,256", description = "Default ${DEFAULT-VALUE}")
    private List<Integer> hosts = List.of();

    @Option(names = "--storages", defaultValue = "3", description = "Quorum storages; default ${DEFAULT-VALUE}")
    private int storages;

    @Option(names = "--ballot-block", defaultValue = "32", description = "KiB; default ${DEFAULT-VALUE}")
    private int ballotBlock;

    @Option(names = "--decisions", defaultValue = "10", description = "Default ${DEFAULT-VALUE}")
    private int decisions;

    @Option(
            names = "--dir",
            defaultValue = "target",
            description = "Where the files are made, 0.55 GiB each for 256 hosts: a disk that knows O_DIRECT. Below the"
                    + " checkout unless absolute; default ${DEFAULT-VALUE}")
    private Path parent = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException, StorageInitException {
        Path disk = Checkout.find().home().resolve(parent);
        for (int count : hosts) {
            Path directory = Files.createTempDirectory(Files.createDirectories(disk), "qf-bench");
            try {
                measure(config(count, storages, directory), directory);
            } finally {
                remove(directory);
            }
        }
        return 0;
    }

    private void measure(CellConfig config, Path run) throws InterruptedException, StorageInitException {
        Path natives = Checkout.find().hostPrograms();
        Layout layout = new Layout(config.members().size(), ballotBlock * KIB);
        InitPlan plan = new InitPlan(config, Set.copyOf(config.storageIds()), layout, false, 1);
        new StorageFormatter(plan, KEY, natives, run, line -> {}).format();
        try (Proposer proposer = new Proposer(config, KEY, natives, run)) {
            proposer.joinAll();
            Proposer.Cost read = proposer.read();
            List<Proposer.Cost> costs = IntStream.range(0, decisions)
                    .mapToObj(i -> proposer.decide())
                    .toList();
            print(layout, read, costs);
        }
    }

    private void print(Layout layout, Proposer.Cost read, List<Proposer.Cost> costs) {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "record");
        figures.put("hosts", layout.capacity());
        figures.put("storages", storages);
        figures.put("ballotBlock", layout.ballotBlock());
        figures.put("decisions", decisions);
        double each = (double) decisions * storages;
        figures.put("readsPerStorage", sum(costs, Proposer.Cost::reads) / each);
        figures.put("roundsPerStorage", sum(costs, Proposer.Cost::rounds) / each);
        figures.put(
                "kibReadPerStorage", Figures.round(sum(costs, cost -> cost.io().diskReadBytes()) / each / KIB));
        figures.put(
                "kibWrittenPerStorage",
                Figures.round(sum(costs, cost -> cost.io().diskWrittenBytes()) / each / KIB));
        figures.put(
                "medianMs",
                Figures.round(
                        Figures.median(costs.stream().map(Proposer.Cost::tookMs).toList())));
        figures.put("kibReadPerStorageToLearn", Figures.round(read.io().diskReadBytes() / (double) storages / KIB));
        figures.put("load", Figures.load());
        Figures.print(figures);
    }

    private static long sum(List<Proposer.Cost> costs, ToLongFunction<Proposer.Cost> part) {
        return costs.stream().mapToLong(part).sum();
    }

    static CellConfig config(int count, int storages, Path directory) {
        return config(count, storages, directory, 0, Profile.FAST);
    }

    static CellConfig config(int count, int storages, Path directory, int self, Profile profile) {
        List<Member> members = IntStream.range(100, 100 + count)
                .mapToObj(i -> new Member(new HostId("kvm-" + i), Map.of(), Optional.empty(), false))
                .toList();
        List<StorageSpec> specs = IntStream.rangeClosed(1, storages)
                .mapToObj(i -> new StorageSpec(
                        new StorageId("s" + i),
                        directory.resolve("s" + i + ".cell").toString(),
                        Optional.empty()))
                .toList();
        return new CellConfig(
                new CellId("bench"),
                members.get(self).host(),
                members,
                List.of(new PlaneId("management")),
                specs,
                profile.deadlines(),
                1000,
                Duration.ofMillis(20),
                SelfFenceAction.STOP_VMS,
                WatchdogKind.FIFO_LAB,
                0,
                Duration.ofMinutes(10));
    }

    static void remove(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
