package io.quorumfence.bench;

import io.quorumfence.agent.storage.InitPlan;
import io.quorumfence.agent.storage.StorageFormatter;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Profile;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.record.RecordChange;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What beats, starts and a failover cost in a cell with the hook enforcing, on a storage of the default layout. */
@Command(
        name = "scale",
        description =
                "Storage I/O of a beat and of a start, and time to ALLOW, with 50 VMs and with up to 5,000; no root.",
        mixinStandardHelpOptions = true)
final class ScaleBench implements Callable<Integer> {
    private static final int FEW = 50;
    private static final int FULL_HOST = 500;
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final double KIB = 1024;

    @Option(names = "--hosts", split = ",", defaultValue = "3,16,64", description = "Default ${DEFAULT-VALUE}")
    private List<Integer> hosts = List.of();

    @Option(
            names = "--starts",
            defaultValue = "200",
            description = "Default ${DEFAULT-VALUE}: about one checkpoint's worth")
    private int starts;

    @Option(
            names = "--dir",
            defaultValue = "target",
            description = "Where the storage is made: a disk that knows O_DIRECT. Below the checkout unless absolute;"
                    + " default ${DEFAULT-VALUE}")
    private Path parent = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException, StorageInitException {
        if (starts < 1 || hosts.stream().anyMatch(count -> count < 3 || count > Layout.CAPACITY_DEFAULT)) {
            throw new IllegalArgumentException(
                    "--hosts takes 3 to " + Layout.CAPACITY_DEFAULT + ", --starts 1 or more");
        }
        System.err.println(
                "real: agent cores, codecs, lane processes, one file; simulated: clock, network, keeper, tmpfs,"
                        + " libvirt, and " + ScaleCell.STORAGE_NS / 1_000_000
                        + " ms for each storage operation; absent: journal,"
                        + " coordinator. Fields that begin with 'simulated' are on the simulated clock.");
        Path disk = Files.createDirectories(Checkout.find().home().resolve(parent));
        for (int count : hosts) {
            // The survivors must have room for the VMs of the full host.
            for (int vms : new int[] {FEW, Math.min(5000, FULL_HOST + 300 * (count - 1))}) {
                Path directory = Files.createTempDirectory(disk, "qf-bench");
                try {
                    measure(RecordBench.config(count, 1, directory, 0, Profile.NORMAL), vms, directory);
                } finally {
                    RecordBench.remove(directory);
                }
            }
        }
        return 0;
    }

    private void measure(CellConfig config, int vms, Path directory)
            throws IOException, InterruptedException, StorageInitException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "scale");
        figures.put("hosts", config.hosts().size());
        figures.put("vms", vms);
        try (ScaleCell cell = new ScaleCell(config, populated(config, vms, directory), directory)) {
            cell.run(config.deadlines().suspect());
            starts(cell, figures);
            if (vms > FEW) {
                failover(cell, figures);
            }
            long longestNs = cell.hosts.stream()
                    .mapToLong(host -> host.longestStepNs)
                    .max()
                    .orElse(0);
            figures.put("longestStepCpuMs", Figures.round(longestNs / 1e6));
        }
        figures.put("load", Figures.load());
        Figures.print(figures);
    }

    /** With many VMs the first host is full. */
    private static CellRecord populated(CellConfig config, int vms, Path run)
            throws InterruptedException, StorageInitException {
        Path natives = Checkout.find().hostPrograms();
        Layout layout = Layout.checkpointed(Layout.CAPACITY_DEFAULT);
        InitPlan plan = new InitPlan(config, Set.copyOf(config.storageIds()), layout, false, 1);
        new StorageFormatter(plan, RecordBench.KEY, natives, run, line -> {}).format();
        try (Proposer proposer = new Proposer(config, RecordBench.KEY, natives, run)) {
            proposer.joinAll();
            Random random = new Random(1);
            List<HostId> all = config.hosts();
            List<RecordChange> claims = new ArrayList<>();
            for (int vm = 0; vm < vms; vm++) {
                HostId host = all.get(vms > FEW && vm < FULL_HOST ? 0 : 1 + vm % (all.size() - 1));
                claims.add(new RecordChange.TakeClaim(
                        Permit.RUN_CLAIM + "1-" + (random.nextLong() >>> 12),
                        new VmId(new UUID(random.nextLong(), random.nextLong())),
                        host,
                        proposer.record().host(host).orElseThrow().incarnation()));
            }
            proposer.decideAll(claims);
            return proposer.record();
        }
    }

    /** The hosts take turns to restart a VM, and every host learns of each start before the next. */
    private void starts(ScaleCell cell, Map<String, Object> figures) {
        List<ScaleHost> busy =
                cell.hosts.stream().filter(host -> !host.vms.isEmpty()).toList();
        long recordBefore = sum(cell, host -> host.recordBytes);
        long dearest = 0;
        List<Double> simulatedMs = new ArrayList<>();
        List<Double> realMs = new ArrayList<>();
        for (int start = 0; start < starts; start++) {
            ScaleHost host = busy.get(start % busy.size());
            long bytes = sum(cell, one -> one.recordBytes);
            long askedNs = cell.nowNs();
            long realNs = host.recordNs + host.stepsNs;
            AtomicInteger allowed = new AtomicInteger();
            start(cell, host, host.vms.get(start / busy.size() % host.vms.size()), allowed);
            cell.runUntil(() -> allowed.get() == 1, LIMIT, "a start");
            simulatedMs.add((cell.nowNs() - askedNs) / 1e6);
            realMs.add((host.recordNs + host.stepsNs - realNs) / 1e6);
            long version = host.view().known().orElseThrow().version();
            cell.runUntil(
                    () -> cell.hosts.stream()
                            .allMatch(one -> one.view().known().orElseThrow().version() >= version),
                    LIMIT,
                    "all hosts know the start");
            dearest = Math.max(dearest, sum(cell, one -> one.recordBytes) - bytes);
        }
        figures.put(
                "kibPerBeatOfOneHost",
                Figures.round(sum(cell, host -> host.beatBytes) / KIB / sum(cell, host -> host.beats)));
        figures.put(
                "kibPerStartOfAllHosts",
                Figures.round((sum(cell, host -> host.recordBytes) - recordBefore) / KIB / starts));
        figures.put("kibOfDearestStart", Figures.round(dearest / KIB));
        figures.put("simulatedMsToAllow", Figures.round(Figures.median(simulatedMs)));
        figures.put("realMsOfStartingHost", Figures.round(Figures.median(realMs)));
    }

    private static void start(ScaleCell cell, ScaleHost host, VmId vm, AtomicInteger allowed) {
        cell.ask(host, id -> new RequestObservation.StartAsked(id, vm, false, 0, cell.nowNs()), reply -> {
            expect(ReplyCommand.ReplyAdmitted.class, reply);
            if (!host.vms.contains(vm)) {
                host.vms.add(vm);
            }
            allowed.incrementAndGet();
        });
    }

    /**
     * The full host loses power. One agent is asked for all permits at once, and a second later all VMs start at once.
     */
    private static void failover(ScaleCell cell, Map<String, Object> figures) {
        ScaleHost dead = cell.hosts.get(0);
        ScaleHost asked = cell.hosts.get(1);
        long lostNs = cell.nowNs();
        dead.powerOff();
        Supplier<Optional<Claim>> proof = () -> asked.view().known().orElseThrow().claims().stream()
                .filter(Claim::isProven)
                .findFirst();
        cell.runUntil(() -> proof.get().isPresent(), LIMIT, "a proof");
        PermitBasis basis =
                new PermitBasis.ProvenClaim(proof.get().orElseThrow().token());
        Map<VmId, ScaleHost> granted = new LinkedHashMap<>();
        for (int place = 0; place < dead.vms.size(); place++) {
            VmId vm = dead.vms.get(place);
            ScaleHost to = cell.hosts.get(1 + place % (cell.hosts.size() - 1));
            cell.ask(
                    asked,
                    id -> new RequestObservation.GrantAsked(id, vm.toString(), vm, dead.id, to.id, basis, 120_000),
                    reply -> {
                        expect(ReplyCommand.ReplyPermit.class, reply);
                        granted.put(vm, to);
                    });
        }
        cell.runUntil(() -> granted.size() == dead.vms.size(), LIMIT, "the permits");
        figures.put("failoverVms", granted.size());
        figures.put("simulatedSToLastAllow", Figures.round((cell.nowNs() - lostNs) / 1e9));
        cell.run(Duration.ofSeconds(1));
        AtomicInteger allowed = new AtomicInteger();
        granted.forEach((vm, to) -> start(cell, to, vm, allowed));
        cell.runUntil(() -> allowed.get() == granted.size(), LIMIT, "the starts");
        figures.put("simulatedSToLastStart", Figures.round((cell.nowNs() - lostNs) / 1e9));
    }

    private static void expect(Class<? extends ReplyCommand> kind, ReplyCommand reply) {
        if (!kind.isInstance(reply)) {
            throw new LabException("refused: " + reply);
        }
    }

    private static long sum(ScaleCell cell, ToLongFunction<ScaleHost> part) {
        return cell.hosts.stream().mapToLong(part).sum();
    }
}
