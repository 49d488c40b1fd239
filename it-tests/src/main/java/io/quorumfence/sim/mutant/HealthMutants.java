package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What keeps recovery from moving or resetting a VM for nothing, and what orders its starts. */
final class HealthMutants {
    private static final String AGENT = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String PLANNER = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";

    private HealthMutants() {}

    static List<Mutant> all() {
        return Stream.of(hosts(), guests(), order()).flatMap(List::stream).toList();
    }

    private static List<Mutant> hosts() {
        return List.of(
                agent("brief-fault-moves-vms", "HostChecks", "isSteady ? Grade.LASTING : Grade.FAULTY", "Grade.LASTING")
                        .shownBy("uplink-flaps"),
                agent("flaps-add-up", "HostChecks", "now != reading || nowNs - readNs > staleNs", "sinceNs == 0")
                        .shownBy("uplink-flaps"),
                agent("vms-return-at-once", "HostChecks", "TimeUnit.MINUTES.toNanos(10)", "STEADY_NS")
                        .shownBy("uplinks-alternate"),
                agent("avoid-drains", "HostChecks", "avoided == Grade.LASTING ? Grade.FAULTY : avoided", "avoided")
                        .shownBy("health-avoid"),
                planner(
                                "unknown-host-is-better",
                                "HostVitals",
                                "&& grade(check.subject()) == Grade.SOUND",
                                "&& !grade(check.subject()).isFaulty()")
                        .shownBy("uplink-no-better-host"),
                planner(
                                "other-faults-ignored",
                                "HostVitals",
                                "badness(check.subject()) <= source.badness(check.subject())",
                                "true")
                        .shownBy("uplink-no-better-host"),
                planner(
                                "all-hosts-leave-at-once",
                                "Evacuations",
                                "leaving.isEmpty() || leaving.contains(source)",
                                "true")
                        .shownBy("uplinks-down-on-two"),
                planner("degraded-host-gets-vms", "HostOrder", "REFUSALS_PER_FAULT = 4", "REFUSALS_PER_FAULT = 0")
                        .shownBy("health-avoid"),
                planner(
                                "degraded-host-restarts-nothing",
                                "Placer",
                                ".or(() -> move == Kind.MIGRATION",
                                ".or(() -> vitals(host).newFault(entry, new HostVitals(null)))"
                                        + ".or(() -> move == Kind.MIGRATION")
                        .shownBy("uplinks-down"),
                planner("drain-ignores-faults", "HostVitals", "!source.grade(check.subject()).isFaulty()", "false")
                        .shownBy("drain-to-degraded"));
    }

    private static List<Mutant> guests() {
        return List.of(
                agent("reset-ignores-io", "Guest", "answer.activity() != activity", "false")
                        .shownBy("guest-is-mute"),
                agent("reset-ignores-time", "Guest", "silentUntilNs - silentSinceNs >= policy.resetAfterNs()", "true")
                        .shownBy("guest-hangs"),
                agent("reset-ignores-disks", "Guests", ": seen.anyDiskTrouble()", ": false")
                        .shownBy("guest-waits-for-disk"),
                agent("reset-ignores-freeze", "Guest", "isFrozen = reply == Reply.FROZEN;", "")
                        .shownBy("guest-is-frozen"),
                agent("reset-needs-no-first-answer", "Guest", ": isArmed ? \"\"", ": true ? \"\"")
                        .shownBy("guest-never-answered"),
                agent("reset-without-last-question", "Guests", "guest.answered(answer, nowNs);", "")
                        .shownBy("guest-wakes-up"),
                agent("reset-during-dump", "Guests", "answer.reply() == Reply.PANICKED", "true")
                        .shownBy("guest-dumps"),
                agent("resets-not-counted", "Guests", "catalog.count(guest.entry, VmEntry::reset);", "")
                        .shownBy("guest-panics"),
                planner("reset-ignores-policy", "Resets", "pass.isLeftAlone(entry)", "false")
                        .shownBy("guests-panic"),
                planner("shared-hang-is-reset", "Resets", "isHung && isShared", "false")
                        .shownBy("guests-hang"));
    }

    private static List<Mutant> order() {
        return List.of(
                agent("ready-without-agent", "Guest", "? hasAnswered :", "? true :")
                        .shownBy("order-after-blackout"),
                agent("ready-without-delay", "Guest", "nowNs - bootedNs >= policy.readyDelayNs()", "true")
                        .shownBy("order-after-blackout"),
                planner("order-ignored", "Restarts", "awaited.isPresent()", "false")
                        .shownBy("order-after-blackout"),
                planner(
                                "order-never-times-out",
                                "StartOrder",
                                "pass.catalog.policy(entry).afterTimeoutNs()",
                                "Long.MAX_VALUE")
                        .shownBy("order-times-out"),
                planner(
                                "order-times-out-in-outage",
                                "StartOrder",
                                "Math.min(pass.nowNs - lastPassNs, GAP_NS)",
                                "pass.nowNs - cellUpNs")
                        .shownBy("order-after-long-outage"),
                planner(
                                "crash-restarts-before-the-next-is-known",
                                "Attempt",
                                "isRepeated || followsRunningVm",
                                "isRepeated")
                        .shownBy("order-after-crashes"),
                planner("chain-times-out-at-once", "StartOrder", "missing.containsKey(other.vm())", "false")
                        .shownBy("order-times-out"),
                planner("order-waits-for-stopped-vm", "StartOrder", "pass.facts.isListed(entry.vm())", "true")
                        .shownBy("order-without-waiting"));
    }

    private static Mutant agent(String name, String type, String find, String replace) {
        return of(name, new Mutant.Edit(AGENT, type + ".java", find, replace));
    }

    private static Mutant planner(String name, String type, String find, String replace) {
        return of(name, new Mutant.Edit(PLANNER, type + ".java", find, replace));
    }

    private static Mutant of(String name, Mutant.Edit edit) {
        return new Mutant(name, "HEALTH", "", 0, List.of(edit), "", List.of());
    }
}
