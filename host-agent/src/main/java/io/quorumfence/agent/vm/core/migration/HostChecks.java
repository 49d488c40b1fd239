package io.quorumfence.agent.vm.core.migration;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Check;
import io.quorumfence.model.recovery.Vitals.Grade;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Grades this host's uplinks and health command by how long each has worked or failed, so VMs avoid or leave it. */
public final class HostChecks {
    /** A fault counts as lasting after this time, and a subject as sound. */
    private static final long STEADY_NS = TimeUnit.SECONDS.toNanos(30);

    /** For so long after a fault that VMs have left, no VM comes here because of another host's fault. */
    private static final long LEFT_NS = TimeUnit.MINUTES.toNanos(10);

    private static final long LINK_STALE_NS = TimeUnit.SECONDS.toNanos(10);

    /** Longer than the longest timeout of the command and the pause after it. */
    private static final long COMMAND_STALE_NS = TimeUnit.SECONDS.toNanos(75);

    private static final int NAMED_MAX = 5;

    /** What the health command said. */
    public enum Verdict {
        OK,
        AVOID,
        DRAIN,
        /** It hung, failed or printed something else. That is no evidence either way. */
        FAILED
    }

    private enum Reading {
        WORKS,
        FAILS,
        NONE
    }

    private static final class Track {
        final long staleNs;
        Reading reading = Reading.NONE;
        long sinceNs;
        long readNs;
        String fault = "";
        long failedNs;
        long recoveringUntilNs = Long.MIN_VALUE;
        boolean isLeft;

        Track(long staleNs) {
            this.staleNs = staleNs;
        }

        void read(Reading now, String why, long nowNs) {
            if (now != reading || nowNs - readNs > staleNs) {
                sinceNs = nowNs;
            }
            if (now == Reading.FAILS) {
                fault = why;
                failedNs = nowNs;
                isLeft &= nowNs < recoveringUntilNs;
                recoveringUntilNs = nowNs + (isLeft ? LEFT_NS : STEADY_NS);
            }
            reading = now;
            readNs = nowNs;
        }

        Grade grade(long nowNs) {
            boolean isFresh = nowNs - readNs <= staleNs;
            boolean isSteady = readNs - sinceNs >= STEADY_NS;
            if (isFresh && reading == Reading.FAILS) {
                return isSteady ? Grade.LASTING : Grade.FAULTY;
            }
            if (nowNs < recoveringUntilNs) {
                return Grade.RECOVERING;
            }
            return isFresh && isSteady && reading == Reading.WORKS ? Grade.SOUND : Grade.UNKNOWN;
        }

        /** An alert outlasts its fault, so that flapping raises it once. */
        boolean isAlarming(long nowNs) {
            return !fault.isEmpty() && (grade(nowNs).isFaulty() || nowNs - failedNs < STEADY_NS);
        }
    }

    private final Map<String, Track> links = new TreeMap<>();
    private final Track avoid = new Track(COMMAND_STALE_NS);
    private final Track drain = new Track(COMMAND_STALE_NS);
    private final Track command = new Track(COMMAND_STALE_NS);
    private Verdict said = Verdict.OK;
    private String saying = "";

    public HostChecks() {}

    /** Takes, for each network that has an uplink here, the devices without carrier: none while it works. */
    public void linksRead(Map<String, String> dead, long nowNs) {
        dead.forEach((need, devices) -> links.computeIfAbsent(need, any -> new Track(LINK_STALE_NS))
                .read(devices.isEmpty() ? Reading.WORKS : Reading.FAILS, "has no carrier on " + devices, nowNs));
        links.forEach((need, link) -> {
            if (!dead.containsKey(need)) {
                link.read(Reading.NONE, "", nowNs);
            }
        });
        links.values().removeIf(link -> link.reading == Reading.NONE && nowNs >= link.recoveringUntilNs);
    }

    /** Takes the verdict of one run, with the reason that the command gave or how it failed. */
    public void commandEnded(Verdict verdict, String detail, long nowNs) {
        if (verdict != said) {
            // A reason such as a temperature changes with each run, and each new text would be a new alert.
            saying = "has a health command that says " + verdict.name().toLowerCase(Locale.ROOT)
                    + (detail.isEmpty() ? "" : ": " + detail);
        }
        said = verdict;
        Reading unlessAsked = verdict == Verdict.OK ? Reading.WORKS : Reading.NONE;
        boolean isAvoided = verdict == Verdict.AVOID || verdict == Verdict.DRAIN;
        avoid.read(isAvoided ? Reading.FAILS : unlessAsked, saying, nowNs);
        drain.read(verdict == Verdict.DRAIN ? Reading.FAILS : unlessAsked, saying, nowNs);
        command.read(verdict == Verdict.FAILED ? Reading.FAILS : Reading.WORKS, detail, nowNs);
    }

    /** A VM with these needs has been migrated away. */
    public void left(List<String> needs, long nowNs) {
        Stream.concat(Stream.of(drain), needs.stream().map(links::get))
                .filter(track -> track != null && nowNs < track.recoveringUntilNs)
                .forEach(track -> {
                    track.isLeft = true;
                    track.recoveringUntilNs = nowNs + LEFT_NS;
                });
    }

    public List<Check> all(long nowNs) {
        List<Check> all = new ArrayList<>();
        Grade avoided = avoid.grade(nowNs);
        all.add(new Check(Vitals.DRAIN, drain.grade(nowNs), drain.fault));
        all.add(new Check(Vitals.AVOID, avoided == Grade.LASTING ? Grade.FAULTY : avoided, avoid.fault));
        links.forEach((need, link) -> all.add(new Check(need, link.grade(nowNs), link.fault)));
        return all;
    }

    /** One for each dead uplink, however many networks use it. */
    public List<ActiveAlert> alerts(HostId self, long nowNs) {
        Map<String, List<String>> needs = new TreeMap<>();
        links.forEach((need, link) -> {
            if (link.isAlarming(nowNs)) {
                needs.computeIfAbsent(link.fault, fault -> new ArrayList<>()).add(need);
            }
        });
        List<ActiveAlert> alerts = new ArrayList<>();
        needs.forEach((fault, all) -> alerts.add(new ActiveAlert(
                AlertCode.UPLINK_DOWN,
                self,
                self + " " + fault + ", the uplink of "
                        + all.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
                        + (all.size() > NAMED_MAX ? " and more" : ""))));
        if (avoid.isAlarming(nowNs)) {
            alerts.add(new ActiveAlert(AlertCode.HOST_DEGRADED, self, self + " " + avoid.fault));
        }
        if (command.isAlarming(nowNs)) {
            alerts.add(new ActiveAlert(
                    AlertCode.HEALTH_COMMAND_FAILED, self, "the health command of " + self + " " + command.fault));
        }
        return alerts;
    }
}
