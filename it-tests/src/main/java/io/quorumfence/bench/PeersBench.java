package io.quorumfence.bench;

import io.quorumfence.bench.peers.Fault;
import io.quorumfence.bench.peers.PeersChart;
import io.quorumfence.bench.peers.PeersTable;
import io.quorumfence.bench.peers.Setup;
import io.quorumfence.bench.peers.TrialLab;
import io.quorumfence.bench.peers.Trials;
import io.quorumfence.lab.ground.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Quorumfence, Pacemaker, SBD and sanlock under the same faults. The setups take turns, so load hits all alike. */
@Command(
        name = "peers",
        description = "Quorumfence beside Pacemaker, SBD and sanlock: downtime, healthy VMs killed, second writers.",
        mixinStandardHelpOptions = true)
final class PeersBench implements Callable<Integer> {
    @Option(
            names = "--setups",
            split = ",",
            paramLabel = "SETUP",
            description = "quorumfence, pacemaker, sbd or sanlock, each also with -tuned; default: all.")
    private List<String> setupNames = List.of();

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description = "power-loss, power-loss-no-bmc, power-loss-slow-storage, "
                    + "power-loss-slow-storage-no-bmc, power-loss-ceph, power-loss-ceph-on-hosts, "
                    + "management-cut, packet-loss, storage-stall "
                    + "or total-outage; default: all.")
    private List<String> faultNames = List.of();

    @Option(names = "--runs", defaultValue = "5", description = "Runs of each; default ${DEFAULT-VALUE}")
    private int runs;

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description = "Gets trials.jsonl, peers.md, peers.svg and logs. Trials that it holds are not repeated. "
                    + "Default: a new folder in target/bench-runs.")
    private @Nullable Path results;

    @Option(names = "--verbose", description = "Print each lab's timeline.")
    private boolean verbose;

    @Override
    public Integer call() throws IOException {
        List<Setup> setups = choose("--setups", Setup.values(), setupNames);
        List<Fault> faults = choose("--faults", Fault.values(), faultNames);
        if (runs < 1) {
            throw new IllegalArgumentException("--runs must be 1 or more");
        }
        Checkout checkout = Checkout.find();
        Path dir = folder(checkout);
        Trials trials = new Trials(dir.resolve("trials.jsonl"));
        System.err.println("results go to " + dir);
        for (int run = 1; run <= runs; run++) {
            for (Setup setup : setups) {
                Path logs = dir.resolve("logs").resolve(name(setup) + "-" + run);
                try (TrialLab lab = new TrialLab(checkout, setup, run, logs, this::show)) {
                    for (Fault fault : faults) {
                        if (setup.takesPartIn(fault) && !trials.has(setup, fault, run)) {
                            System.err.println("== " + name(setup) + ", " + name(fault) + ", run " + run);
                            System.out.println(trials.add(lab.play(fault)));
                        }
                    }
                }
            }
        }
        Files.writeString(dir.resolve("peers.md"), PeersTable.of(trials));
        Files.writeString(dir.resolve("peers.svg"), PeersChart.of(trials));
        System.err.print(PeersTable.of(trials));
        return 0;
    }

    private Path folder(Checkout checkout) {
        Path usual = checkout.home().resolve("target/bench-runs");
        try {
            return results != null
                    ? Files.createDirectories(results)
                    : Files.createTempDirectory(Files.createDirectories(usual), "peers-");
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot make the folder for the results: " + e, e);
        }
    }

    private void show(String line) {
        if (verbose) {
            System.err.println(line);
        }
    }

    private static <E extends Enum<E>> List<E> choose(String option, E[] all, List<String> names) {
        List<String> known = Arrays.stream(all).map(PeersBench::name).toList();
        return (names.isEmpty() ? known : names)
                .stream()
                        .map(given -> {
                            int index = known.indexOf(spelling(given));
                            if (index < 0) {
                                throw new IllegalArgumentException(option + " has no '" + given + "'; it has " + known);
                            }
                            return all[index];
                        })
                        .toList();
    }

    private static String name(Enum<?> constant) {
        return spelling(constant.name());
    }

    private static String spelling(String name) {
        return name.strip().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
