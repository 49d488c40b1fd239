package io.quorumfence.bench;

import io.quorumfence.agent.disk.Disks;
import io.quorumfence.agent.diskwatch.DiskWatch;
import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.fencing.core.Verdicts;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageCare;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CPU time of the watches of disks and guests. The VMs are domains of libvirt's test driver, which runs in
 * this process, and their disks are real files.
 */
@Command(
        name = "disks",
        description = "CPU time that watching the VMs' disks and guests costs.",
        mixinStandardHelpOptions = true)
final class DisksBench implements Callable<Integer> {
    private static final String DOMAIN = """
            <domain type='test'><name>v%d</name><uuid>%s</uuid><memory>1024</memory><os><type>hvm</type></os><devices>
              <disk type='file' device='disk'><driver cache='none'/><source file='%s'/><target dev='vda'/></disk>
            </devices></domain>
            """;

    @Option(names = "--vms", defaultValue = "500", description = "Default ${DEFAULT-VALUE}")
    private int vms;

    @Option(
            names = "--seconds",
            defaultValue = "120",
            description = "After as long a warm-up. Default ${DEFAULT-VALUE}")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        if (vms < 1 || vms > 5_000 || seconds < 1) {
            throw new IllegalArgumentException("--vms must be from 1 to 5000, and --seconds above 0");
        }
        Checkout checkout = Checkout.find();
        Path dir = Files.createTempDirectory(checkout.home().resolve("it-tests/target"), "disks");
        try {
            measure(checkout, dir);
        } finally {
            try (Stream<Path> files = Files.list(dir)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(dir);
        }
        return 0;
    }

    private void measure(Checkout checkout, Path dir) throws Exception {
        SimCell cell = new SimCell(
                Schedule.configs(3, 1, 1, Profile.NORMAL.deadlines(), SelfFenceAction.STOP_VMS, 3, false), 1, false);
        cell.powerOnAll();
        cell.run(10_000);
        AgentState agent = Objects.requireNonNull(cell.host(0).agent.state());
        long nowNs = cell.host(0).nowNs();
        DiskView view = new DiskView(
                DiskFacts.of(CoreView.of(agent), Verdicts.of(agent, nowNs), nowNs), vm -> false, Long.MAX_VALUE);
        CompletableFuture<List<DiskAlert>> raised = new CompletableFuture<>();
        String uri = "test://" + node(dir);
        try (WatchedGuests guests = new WatchedGuests(uri);
                DiskWatch watch = new DiskWatch(
                        new DiskWatch.Spec(
                                new DiskSettings(cell.host(0).config, Optional.of(StorageCare.LOST_AFTER), false),
                                uri,
                                checkout.hostPrograms().resolve("qf-lane"),
                                System::nanoTime,
                                () -> view,
                                new Disks(Map.of(
                                        "qf-lane", checkout.hostPrograms().resolve("qf-lane"))),
                                new HostVms(uri),
                                Map::of),
                        new DiskWatch.Outlets(
                                alerts -> Stream.of(alerts)
                                        .filter(any -> !any.isEmpty())
                                        .forEach(raised::complete),
                                command -> {}))) {
            watch.start();
            guests.start(vms, watch);
            TimeUnit.SECONDS.sleep(seconds);
            double[] before = cpuSeconds();
            double guestsBefore = guests.cpuSeconds();
            guests.questions.set(0);
            TimeUnit.SECONDS.sleep(seconds);
            double[] after = cpuSeconds();
            Map<String, Object> figures = new LinkedHashMap<>();
            figures.put("bench", "disks");
            figures.put("vms", vms);
            figures.put("seconds", seconds);
            figures.put(
                    "jvmOptions",
                    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                            .filter(option -> option.startsWith("-XX"))
                            .toList());
            figures.put("jvmCpuPercent", Figures.round(100 * (after[0] - before[0]) / seconds));
            figures.put("childrenCpuPercent", Figures.round(100 * (after[1] - before[1]) / seconds));
            figures.put("ofWhichGuestsPercent", Figures.round(100 * (guests.cpuSeconds() - guestsBefore) / seconds));
            figures.put("guestsAsked", guests.questions.get());
            figures.put("alertSeconds", breakLastDisk(dir, raised));
            figures.put("loadAverage", Figures.load());
            Figures.print(figures);
        }
    }

    /** Shows that the watch did its work. No guest runs, so only the routine check can find the error. */
    private double breakLastDisk(Path dir, CompletableFuture<List<DiskAlert>> raised) throws Exception {
        Path disk = dir.resolve(vms + ".raw");
        Files.delete(disk);
        // Nothing is mapped at address 0, so this read returns an I/O error.
        Files.createSymbolicLink(disk, Path.of("/proc/self/mem"));
        long brokenNs = System.nanoTime();
        List<DiskAlert> alerts = raised.get(5, TimeUnit.MINUTES);
        if (!alerts.stream().map(DiskAlert::name).toList().equals(List.of("v" + vms))) {
            throw new IllegalStateException("wrong alerts: " + alerts);
        }
        return Figures.round((System.nanoTime() - brokenNs) / 1e9);
    }

    private Path node(Path dir) throws IOException {
        StringBuilder xml = new StringBuilder("<node>\n");
        for (int i = 1; i <= vms; i++) {
            xml.append(DOMAIN.formatted(i, new UUID(1, i), Files.write(dir.resolve(i + ".raw"), new byte[4096])));
        }
        return Files.writeString(dir.resolve("node.xml"), xml + "</node>");
    }

    /** User and system time of this process, and of its children that have ended. */
    private static double[] cpuSeconds() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        List<Double> ticks = Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                .skip(11)
                .limit(4)
                .map(word -> Double.parseDouble(word) / Procs.TICKS_PER_SECOND)
                .toList();
        return new double[] {ticks.get(0) + ticks.get(1), ticks.get(2) + ticks.get(3)};
    }
}
