package io.quorumfence.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The CPU time of planning one host's loss, in turns with the planner of another build. */
@Command(
        name = "placement",
        description = "CPU time of planning a host's loss, against another build.",
        mixinStandardHelpOptions = true)
final class PlacementBench implements Callable<Integer> {
    private static final int HOSTS = 64;
    private static final int VMS = 5_000;
    private static final int WARM_UP_ROUNDS = 6;
    private static final int ROUNDS = 5;

    /**
     * Free GiB on each host. A lost host's VMs need 8 GiB of each other host: plenty, barely enough, and too little.
     */
    private static final List<Integer> FREE_GIB = List.of(64, 9, 7);

    @Option(names = "--against", paramLabel = "DIR", required = true, description = "Another built checkout")
    private Path against = Path.of("");

    private record Round(double msPerPlan, int stranded) {}

    @Override
    public Integer call() throws Exception {
        URL[] jars = {
            jar("shared-model"),
            jar("coordinator"),
            PlacementLoad.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader other = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Constructor<?> load = other.loadClass(PlacementLoad.class.getName()).getDeclaredConstructors()[0];
            load.setAccessible(true);
            for (int freeGiB : FREE_GIB) {
                compare(freeGiB, new PlacementLoad(HOSTS, VMS, freeGiB), (IntSupplier)
                        load.newInstance(HOSTS, VMS, freeGiB));
            }
        }
        return 0;
    }

    private static void compare(int freeGiB, IntSupplier ours, IntSupplier theirs) {
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            Round now = round(ours);
            Round before = round(theirs);
            if (round >= 0) {
                System.out.println(JsonObject.of(
                                "freeGiB",
                                freeGiB,
                                "ms",
                                rounded(now.msPerPlan),
                                "otherMs",
                                rounded(before.msPerPlan),
                                "ratio",
                                rounded(now.msPerPlan / before.msPerPlan),
                                "stranded",
                                now.stranded,
                                "otherStranded",
                                before.stranded)
                        .encode());
            }
        }
    }

    /** Loses each host once. */
    private static Round round(IntSupplier plan) {
        long beganNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        int stranded = IntStream.generate(plan).limit(HOSTS).sum();
        return new Round(
                (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beganNs) / 1e6 / HOSTS, stranded);
    }

    private static double rounded(double value) {
        return Math.round(100 * value) / 100.0;
    }

    private URL jar(String module) throws IOException {
        Path jar = against.resolve(module + "/target/" + module + ".jar");
        if (!Files.isRegularFile(jar)) {
            throw new IllegalArgumentException(jar + " does not exist; build that checkout first");
        }
        return jar.toUri().toURL();
    }
}
