package io.quorumfence.sim.campaign;

import com.sun.management.OperatingSystemMXBean;
import io.quorumfence.config.Profile;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.sim.world.Violation;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The sum of many runs. Any thread adds to it and asks for the progress; the rest is read when all have ended. */
public final class Summary {
    private static final int FAILURES_KEPT = 20;

    private long schedules;
    private long simulatedNs;
    private long steps;
    private long starts;
    private long fences;
    private long resets;
    private long falseFences;
    /** Of all runs, in whatever order they ended: equal for the same seeds as long as nothing decides otherwise. */
    private long fingerprint;

    private final Map<String, Long> proofs = new TreeMap<>();
    private final Map<String, Long> checks = new LinkedHashMap<>();
    private final Map<String, Long> excuses = new TreeMap<>();
    private final Map<String, Long> violations = new TreeMap<>();
    private final List<Long> permitNs = new ArrayList<>();
    private final List<Run.Result> failures = new ArrayList<>();

    synchronized void add(Run.Result result) {
        schedules++;
        simulatedNs += result.simulatedNs();
        steps += result.steps();
        starts += result.starts();
        fences += result.fences();
        resets += result.resets();
        falseFences += result.falseFences();
        fingerprint += result.fingerprint() * (2 * result.seed() + 1);
        permitNs.addAll(result.permitNs());
        result.proofs().forEach((method, number) -> proofs.merge(method, (long) number, Long::sum));
        result.checks().forEach((name, number) -> checks.merge(name, (long) number, Long::sum));
        result.excuses().forEach((name, number) -> excuses.merge(name, (long) number, Long::sum));
        result.violations().stream()
                .map(Violation::invariant)
                .distinct()
                .forEach(invariant -> violations.merge(invariant, 1L, Long::sum));
        if (!result.violations().isEmpty()) {
            failures.add(result);
        }
    }

    /** How far a campaign of so many seeds is, as a line for people. */
    synchronized String progress(long seeds, double wallSeconds) {
        double perSecond = Math.max(schedules, 1) / wallSeconds;
        return String.format(
                Locale.ROOT,
                "%,d of %,d seeds, %,d failed; %.0f a second, about %.0f min to go",
                schedules,
                seeds,
                failures.size(),
                perSecond,
                Math.ceil((seeds - schedules) / perSecond / 60));
    }

    public long schedules() {
        return schedules;
    }

    public long starts() {
        return starts;
    }

    /** What the checks of liveness and of VM stops have counted. */
    public Map<String, Long> checks() {
        return checks;
    }

    public Map<String, Long> excuses() {
        return excuses;
    }

    /** The share of VMs that needed an excuse. */
    public double vmsExcusedPercent() {
        return Math.round(1_000.0 * checks.getOrDefault("vmsExcused", 0L) / Math.max(1, checks.getOrDefault("vms", 0L)))
                / 10.0;
    }

    public long falseFences() {
        return falseFences;
    }

    public Map<String, Long> violations() {
        return violations;
    }

    /** The failing runs, lowest seed first. */
    public List<Run.Result> failures() {
        failures.sort((a, b) -> Long.compare(a.seed(), b.seed()));
        return failures.subList(0, Math.min(failures.size(), FAILURES_KEPT));
    }

    /** Seconds from a host's power loss to the permit for one of its VMs; 0 when there was none. */
    public double permitSeconds(double quantile) {
        if (permitNs.isEmpty()) {
            return 0;
        }
        Collections.sort(permitNs);
        int last = permitNs.size() - 1;
        return permitNs.get((int) Math.ceil(quantile * last)) / 1e9;
    }

    public static final String HEADINGS = String.format(
            Locale.ROOT,
            "%-16s %9s %8s %7s %7s %6s %11s %7s %7s %7s  %s",
            "story",
            "schedules",
            "hours",
            "starts",
            "fences",
            "resets",
            "falseFences",
            "permits",
            "p50 s",
            "max s",
            "broken");

    /** One line of the table of stories. */
    public String row(Story story) {
        return String.format(
                Locale.ROOT,
                "%-16s %9d %8.1f %7d %7d %6d %11d %7d %7.1f %7.1f  %s",
                story.name().toLowerCase(Locale.ROOT),
                schedules,
                simulatedNs / 3.6e12,
                starts,
                fences,
                resets,
                falseFences,
                permitNs.size(),
                permitSeconds(0.5),
                permitSeconds(1),
                violations.isEmpty() ? "-" : violations);
    }

    /** What this process has used so far, the compiler's and the collector's threads included. */
    private static double cpuSeconds() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean bean
                ? bean.getProcessCpuTime() / 1e9
                : 0;
    }

    public static String replayOf(long seed, String pins) {
        return "./qf sim replay " + seed + pins;
    }

    /**
     * The closing figures.
     *
     * @param profile decides which published budget the permits are held against; empty: the seeds drew their deadlines
     * @param pins what a replay has to repeat
     */
    public Map<String, Object> json(double wallSeconds, Optional<Profile> profile, String pins) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("schedules", schedules);
        json.put("simulatedHours", Math.round(simulatedNs / 3.6e11) / 10.0);
        json.put("steps", steps);
        json.put("starts", starts);
        json.put("fences", fences);
        json.put("resets", resets);
        json.put("proofs", proofs);
        json.put("checks", checks);
        json.put("excuses", excuses);
        json.put("vmsExcusedPercent", vmsExcusedPercent());
        json.put("violations", violations);
        json.put("falseFences", falseFences);
        json.put("fingerprint", Long.toHexString(fingerprint));
        json.put("permits", permitNs.size());
        Map<String, Object> permit = new LinkedHashMap<>();
        permit.put("p50", permitSeconds(0.5));
        permit.put("p99", permitSeconds(0.99));
        permit.put("max", permitSeconds(1));
        profile.ifPresent(known -> permit.put("budget", known.budget().toSeconds()));
        json.put("permitSeconds", permit);
        json.put("wallSeconds", Math.round(wallSeconds * 10) / 10.0);
        json.put("schedulesPerSecond", Math.round(schedules / Math.max(wallSeconds, 0.001)));
        double cpuSeconds = cpuSeconds();
        json.put("cpuSeconds", Math.round(cpuSeconds * 10) / 10.0);
        json.put("schedulesPerCpuSecond", Math.round(schedules / Math.max(cpuSeconds, 0.001)));
        json.put(
                "failures",
                failures().stream()
                        .map(failure -> Map.of(
                                "seed", failure.seed(),
                                "invariant", failure.violations().get(0).invariant(),
                                "what", failure.violations().get(0).what(),
                                "replay", replayOf(failure.seed(), pins)))
                        .toList());
        return json;
    }
}
