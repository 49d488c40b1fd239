package io.quorumfence.bench;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.report.RunResult;
import io.quorumfence.lab.scenario.ScenarioRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Failover time against storage latency: one lab run on the default profile for each latency. */
@Command(
        name = "latency",
        description = "Seconds from power loss to ALLOW while every storage request is delayed.",
        mixinStandardHelpOptions = true)
final class LatencyBench implements Callable<Integer> {
    /** A failover may take the profile's budget and this many storage requests. */
    private static final int REQUESTS = 60;

    @Option(
            names = "--ms",
            split = ",",
            defaultValue = "1,20,100,250,500,1000",
            description = "Delay of each request; default ${DEFAULT-VALUE}")
    private List<Integer> latenciesMs = List.of();

    @Option(names = "--hosts", defaultValue = "3", description = "Default ${DEFAULT-VALUE}")
    private int hosts;

    @Override
    public Integer call() throws IOException {
        if (latenciesMs.stream().anyMatch(ms -> ms < 1)) {
            throw new IllegalArgumentException("--ms takes delays of 1 ms or more");
        }
        Checkout checkout = Checkout.find();
        ScenarioRunner runner =
                new ScenarioRunner(checkout, checkout.home().resolve("target/bench-runs"), false, 0, line -> {});
        boolean passed = true;
        for (int ms : latenciesMs) {
            long limitSeconds = Profile.NORMAL.budget().toSeconds() + (long) Math.ceil(REQUESTS * (ms / 1000.0));
            Path folder =
                    Files.createDirectories(checkout.home().resolve("target/bench-scenarios/latency-" + ms + "ms"));
            Files.writeString(folder.resolve("scenario.yaml"), scenario(ms, limitSeconds));
            passed &= runner.run(List.of(folder), "", 1, false, result -> print(ms, limitSeconds, result));
        }
        return passed ? 0 : 1;
    }

    /** Asks beyond the limit, so that a late ALLOW is still measured. */
    private String scenario(int ms, long limitSeconds) {
        return """
                hosts: %d
                storages: 3
                profile: normal
                vms: [{name: v1, on: h1}]
                steps:
                  - slow: {host: all, storage: all, by: %dms}
                  - wait: 5s
                  - power-off: h1
                  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: %ds}
                expect: {decision: ALLOW, within: {seconds: %d, of: power-off}, self-fenced: none}
                """.formatted(hosts, ms, 2 * limitSeconds, limitSeconds);
    }

    private void print(int ms, long limitSeconds, RunResult result) {
        System.err.println(result.line());
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "latency");
        figures.put("hosts", hosts);
        figures.put("latencyMs", ms);
        figures.put("decision", result.decision());
        figures.put("seconds", result.secondsToDecision() < 0 ? Double.NaN : Figures.round(result.secondsToDecision()));
        figures.put("limitSeconds", limitSeconds);
        figures.put("passed", result.passed());
        figures.put("load", Figures.load());
        Figures.print(figures);
    }
}
