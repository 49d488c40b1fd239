package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The guards of what the coordinator tells CloudStack. */
final class CloudStackMutants {
    private static final String COORDINATOR = "coordinator/src/main/java/io/quorumfence/coordinator/";
    private static final String PLANNER = "CloudStackPlanner.java";
    private static final String PLAN = "HostPlan.java";

    private CloudStackMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofPreconditions(), ofHosts(), ofVms())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> ofPreconditions() {
        return List.of(
                of(
                        "suspicion-is-proof",
                        "confirm-dead",
                        PLANNER,
                        "sight.isInShadowMode() && sight.isSuspected(host)",
                        "sight.isSuspected(host)",
                        "sight.unguardedHost(enforcing)",
                        "Optional.<String>empty()"),
                of(
                        "any-proof-will-do",
                        "ignored-vm",
                        PLANNER,
                        "FenceAnswer.Unproven unproven)",
                        "FenceAnswer.Unproven unproven && host == null)"),
                of("hook-unchecked", "hook-off", "CellSight.java", "!enforcing.contains(host)", "false"),
                of(
                        "silent-host-unchecked",
                        "cut-off-host",
                        "CellSight.java",
                        "else if (!hasProof(host)",
                        "else if (false"),
                of("outsiders-unchecked", "outsider", PLANNER, ".or(() -> outsider)", ""),
                of("removed-host-is-declared", "removed-host", "CellSight.java", "record.isOut(host)", "false"),
                of("first-name-wins", "same-name", "HostMapping.java", "found.size() == 1", "found.size() >= 1"),
                of("dry-run-calls", "dry-run", PLANNER, "dryRun || sight", "sight"),
                of("shadow-is-no-dry-run", "shadow", PLANNER, "dryRun || sight.isInShadowMode()", "dryRun"),
                of("first-page-only", "outsider", "ManagementApi.java", "size > 0 &&", "false &&"));
    }

    private static List<Mutant> ofHosts() {
        return List.of(
                of(
                        "old-proof-stands",
                        "rejoin-between-calls",
                        "CloudStackLoop.java",
                        "private void readHosts() {",
                        "private void readHosts() { GateState early = around.gate(); long earlyNs = around.nowNs();",
                        "hostsRead(read.result(), around.gate(), around.nowNs())",
                        "hostsRead(read.result(), early, earlyNs)"),
                of("calls-overlap", "server-slow", PLANNER, "!overlapping.contains(call.host())", "true"),
                of(
                        "maintenance-is-declared",
                        "maintenance",
                        PLAN,
                        "!cloud.isEnabled() && !cloud.resourceState()",
                        "false && !cloud.resourceState()"),
                of("disabled-host-is-marked", "disabled", PLAN, "if (!cloud.isEnabled()) {", "if (false) {"),
                of("unmarked-host-is-enabled", "degraded-by-hand", PLAN, "cloud.marks().isEmpty() || ", ""),
                of("mark-outranks-administrator", "degraded-again", PLAN, "!event.user().equals(mark.user())", "false"),
                of("mark-goes-before-the-job", "late-job", PLAN, "cloud.isUp() || !cloud.isEnabled()", "true"),
                of("newer-mark-is-ignored", "newer-mark", PLAN, "mark.incarnation() >= incarnation", "false"),
                of("mark-is-required", "no-comments", PLAN, "attempts.count(mark) >= MARK_TRIES", "false"),
                of("interrupted-job-stays", "server-dies-in-job", PLAN, "cloud.runningVms() > 0", "false"),
                of("running-job-is-cancelled", "two-coordinators", PLAN, "!cloud.hasJob()", "true"),
                of("declared-for-ever", "ha-off", PLAN, "attempts.count(cancel) == 0", "true"));
    }

    private static List<Mutant> ofVms() {
        return List.of(
                of("owner-unheard", "refused-vm-stopped", "RefusedVms.java", "cloud.isStoppedByOwner()", "false"),
                of(
                        "project-events-unread",
                        "refused-vm-stopped",
                        "CloudStackCalls.java",
                        "vm.containsKey(\"projectid\")",
                        "false"),
                of("retry-outranks-owner", "refused-vm-retried", "CloudVm.java", "&& !event.user().equals(SYSTEM)", ""),
                of(
                        "report-is-an-owner",
                        "refused-vm-missing",
                        "CloudVm.java",
                        "event.description().contains(\"Out of band\")",
                        "false"),
                of("any-vm-is-started", "refused-vm-without-ha", "CloudVm.java", "isHa && ", ""),
                of("running-vm-is-started", "refused-vm-alive", PLANNER, "!sight.isListed(vm)", "true"),
                of("refusal-counts-for-ever", "refused-vm-ran-since", "RefusedVms.java", "isOpen && ", ""),
                of(
                        "refusal-outlives-events",
                        "refused-vm-long-ago",
                        "RefusedVms.java",
                        "HOURS.toNanos(24)",
                        "HOURS.toNanos(2_400)"),
                of(
                        "starts-without-pause",
                        "refused-vm-failing",
                        "RefusedVms.java",
                        "attempts.isDue(read, nowNs)",
                        "true"),
                of(
                        "start-unchecked",
                        "refused-vm-second-death",
                        PLANNER,
                        "start.isPresent() && obstacle(sight).isEmpty()",
                        "start.isPresent()"),
                of("dry-run-starts", "refused-vm-dry-run", PLANNER, "start.isPresent() && isDryRun(sight)", "false"));
    }

    /** The texts are pairs of what is found and what replaces it. */
    private static Mutant of(String name, String script, String file, String... texts) {
        List<Mutant.Edit> edits = IntStream.range(0, texts.length / 2)
                .mapToObj(pair -> new Mutant.Edit(COORDINATOR, file, texts[2 * pair], texts[2 * pair + 1]))
                .toList();
        return new Mutant("cloudstack-" + name, "I7", "cloudstack-" + script, 0, edits, "", List.of());
    }
}
