package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The guards of what the coordinator tells CloudStack. */
final class CloudStackMutants {
    private static final String COORDINATOR = "coordinator/src/main/java/io/quorumfence/coordinator/";
    private static final String PLANNER = "CloudStackPlanner.java";
    private static final String PLAN = "HostPlan.java";
    private static final String VM = "FollowedVm.java";
    private static final String VMS = "FollowedVms.java";
    private static final String EVENTS = "VmEvents.java";
    private static final String RULES = "CloudRules.java";
    private static final String PACER = "StartPacer.java";
    private static final String RACE = "StartRace.java";
    private static final String LOOP = "CloudStackLoop.java";
    private static final String CALLS = "CloudStackCalls.java";

    private CloudStackMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofPreconditions(), ofHosts(), ofVms(), ofRestarts(), ofStops(), ofRouters(), ofPlacement())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> ofPreconditions() {
        return List.of(
                of(
                        "suspicion-is-proof",
                        "confirm-dead",
                        PLANNER,
                        "view.isInShadowMode() && view.isSuspected(host)",
                        "view.isSuspected(host)",
                        "view.unguardedHost(enforcing)",
                        "Optional.<String>empty()"),
                of(
                        "any-proof-will-do",
                        "ignored-vm",
                        PLANNER,
                        "FenceAnswer.Unproven unproven)",
                        "FenceAnswer.Unproven unproven && host == null)"),
                of("hook-unchecked", "hook-off", "ObservedCell.java", "!enforcing.contains(host)", "false"),
                of(
                        "silent-host-unchecked",
                        "cut-off-host",
                        "ObservedCell.java",
                        "else if (!hasProof(host)",
                        "else if (false"),
                of("outsiders-unchecked", "outsider", PLANNER, ".or(() -> outsider)", ""),
                of("removed-host-is-declared", "removed-host", "ObservedCell.java", "record.isOut(host)", "false"),
                of("first-name-wins", "same-name", "HostMapping.java", "found.size() == 1", "found.size() >= 1"),
                of("dry-run-calls", "dry-run", PLANNER, "dryRun || view", "view"),
                of("shadow-is-no-dry-run", "shadow", PLANNER, "dryRun || view.isInShadowMode()", "dryRun"),
                of("first-page-only", "outsider", "ManagementApi.java", "size > 0 &&", "false &&"));
    }

    private static List<Mutant> ofHosts() {
        return List.of(
                of(
                        "old-proof-stands",
                        "rejoin-between-calls",
                        LOOP,
                        "private void readHosts() {",
                        "private void readHosts() { GateState early = around.gate(); long earlyNs = around.nowNs();",
                        "hostsRead(read.result(), around.gate(), around.nowNs())",
                        "hostsRead(read.result(), early, earlyNs)"),
                of("calls-overlap", "old-reading", PLANNER, "!overlapping.contains(call.host())", "true"),
                of("maintenance-is-declared", "maintenance", PLAN, "cloud.isInMaintenance()", "false"),
                of("evicted-host-is-enabled", "evicted", "Evictions.java", "pool.hasEvicted(host)", "false"),
                of("enabled-before-pools-are-read", "evicted", PLAN, "evictions.isCurrent(nowNs)", "true"),
                of("eviction-forgotten", "evicted", "Evictions.java", "nowNs - answeredNs > KEPT_NS", "true"),
                of("eviction-kept", "evicted-unknown", "Evictions.java", "nowNs - answeredNs > KEPT_NS", "false"),
                of("disabled-host-is-marked", "disabled", PLAN, "if (!cloud.isEnabled()) {", "if (false) {"),
                of("unmarked-host-is-enabled", "degraded-by-hand", PLAN, "cloud.marks().isEmpty() || ", "")
                        .coveredBecause("a cancellation waits for the pools, which are read only for a marked host")
                        .and(new Mutant.Edit(
                                COORDINATOR,
                                PLANNER,
                                "cloud.isDegraded() && !cloud.marks().isEmpty()",
                                "cloud.isDegraded()")),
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
                of("owner-unheard", "refused-vm-stopped", EVENTS, ".isPresent()", ".isPresent() && false"),
                of("project-events-unread", "refused-vm-stopped", CALLS, "vm.containsKey(\"projectid\")", "false"),
                of("retry-outranks-owner", "refused-vm-retried", EVENTS, " && !isOfHa(event)", ""),
                of("report-is-an-owner", "refused-vm-missing", EVENTS, " && !isReport(event)", ""),
                of("any-vm-is-started", "without-ha", RULES, "hasHaFlag ||", "true ||"),
                of(
                        "running-vm-is-started",
                        "refused-vm-alive",
                        PLANNER,
                        "view.isListed(vm)",
                        "false",
                        "view::isListed",
                        "vm -> false"),
                of("refusal-counts-for-ever", "refused-vm-ran-since", VM, "settledNs < newsNs", "true"),
                of("refusal-outlives-events", "refused-vm-long-ago", VMS, "toNanos(24)", "toNanos(2_400)"),
                of("starts-without-pause", "refused-vm-failing", VM, "nowNs >= dueNs", "true"),
                of(
                        "start-unchecked",
                        "refused-vm-second-death",
                        PLANNER,
                        "isDryRun(view) || obstacle(view).isPresent()",
                        "isDryRun(view)"),
                of("dry-run-starts", "refused-vm-dry-run", PLANNER, "call.isPresent() && isDryRun(view)", "false"));
    }

    private static List<Mutant> ofRestarts() {
        return List.of(
                of("one-vm-after-another", "ninety-vms", RULES, "permitted.contains(kind)", "false"),
                of("own-stop-is-an-owner", "power-loss", EVENTS, "!isOurs(event) && ", ""),
                of(
                        "events-unsorted",
                        "owner-stops",
                        EVENTS,
                        "CloudEvent::atSeconds",
                        "events::indexOf",
                        "Comparator.comparingLong",
                        "Comparator.<CloudEvent>comparingLong"),
                of("stop-before-mark-unheard", "owner-stops", EVENTS, "SECONDS = 600", "SECONDS = 0"),
                of("old-stop-counts", "owner-stopped-long-ago", EVENTS, "SECONDS = 600", "SECONDS = 6_000"),
                of("heartbeat-suffices", "old-heartbeat", VM, "!isWanted || ", ""),
                of("heartbeat-unread", "down-before-proof", VMS, "view.lastVms(host)", "List.<VmId>of()"),
                of("force-ha-unread", "force-ha", RULES, " || forcesHa", ""),
                of("ha-tag-unread", "ha-tag", RULES, "hasHaHosts || ", ""),
                of("pauses-grow-at-once", "start-fails", VM, "nowNs - openedNs < EAGER_NS", "false"),
                of("failing-list-blocks", "router-unlisted", VMS, "SECONDS.toNanos(20)", "HOURS.toNanos(1)"),
                of(
                        "dead-server-unexplained",
                        "server-dies-with-host",
                        PLANNER,
                        "known.isUp() && known.hasJob()",
                        "false"));
    }

    private static List<Mutant> ofStops() {
        return List.of(
                of("stop-before-mark", "successors", VM, " && !lacksMark()", ""),
                of("stop-without-permission", "no-start-permission", RULES, "permitted.contains(kind)", "true"),
                of("stop-runs-twice", "repeated-stop", CALLS, "\"customjobid\"", "\"unused\""),
                of(
                        "stop-never-expires",
                        "late-stop",
                        "ManagementLink.java",
                        "parameters.containsKey(\"forced\")",
                        "false"),
                of("declaration-overtakes-stop", "lost-stops", VM, "nowNs - stopSentNs < STOP_IN_FLIGHT_NS", "false"),
                of("stop-on-old-reading", "slow-reading", VM, "nowNs - askedNs < FRESH_NS", "true"),
                of("stop-behind-a-job", "owner-restarts", VM, " && !vm.hasJob()", ""),
                of("start-during-declaration", "declaration-beside-stops", VM, "events.hasStop() &&", "false &&"));
    }

    private static List<Mutant> ofRouters() {
        return List.of(
                of("router-is-not-first", "slow-router", VMS, "router.isEmpty() && ", ""),
                of("router-delays-all", "slow-router", VM, "!Collections.disjoint(", "true | Collections.disjoint("),
                of("router-awaited-for-ever", "router-never-boots", VM, "nowNs - freedNs < ROUTER_WAIT_NS", "true"),
                of(
                        "failing-router-given-up",
                        "controller-moves",
                        VM,
                        "&& !Collections.disjoint(",
                        "&& router.failedStarts < 2 && !Collections.disjoint("),
                of("twin-router-unseen", "router-redundant", "CloudStackCalls.java", "isCovered.result()", "false"),
                of("booting-router-unplaced", "slow-router-full", PACER, "? RETRY_NS : 0", "? RETRY_NS : STUCK_NS"),
                of("starts-wait-for-list", "slow-lists", PACER, "isRenewing || ", ""),
                of("comments-go-first", "slow-server", "CommentQueue.java", "AT_ONCE = 4", "AT_ONCE = 400"),
                of("failed-stop-repeated", "stop-forbidden", LOOP, "no.isOfJob", "false"),
                of("old-losses-counted", "counted-anew", VMS, "vm.isAwaited() || vm.incarnation >=", "true || 0 >="));
    }

    private static List<Mutant> ofPlacement() {
        return List.of(
                of("starts-race", "full-host", RACE, "!together.fitsIn(limit.free())", "false"),
                of("cpu-unchecked", "full-cpu", "CloudSize.java", " && cpuMhz <= free.cpuMhz", ""),
                of("threshold-raced", "threshold", RACE, "capacity.thresholds().keySet()", "Set.<String>of()"),
                of("unknown-size-is-none", "full-old-role", RACE, "return null;", "continue;"),
                of("failed-start-keeps-room", "full-failing-host", RACE, "fitsIn(freeAtMost)", "fitsIn(free)"),
                of("group-unchecked", "affinity", RACE, "!Collections.disjoint(", "false && Collections.disjoint("),
                of("starts-unnumbered", "full-rivals", PACER, "if (!needsNumber)", "if (true)"),
                of("queued-start-unseen", "full-successors", PACER, "StartSeries.isNumbered(stage.job())", "false"),
                of("unread-capacity-blocks", "full-unread", PACER, "nowNs - failingSinceNs >= UNREAD_NS", "false"),
                of("unread-starts-race", "full-unread", PACER, "vm.hasRecentStart(nowNs)", "false"),
                of("unread-rival-ignored", "full-unread", LOOP, "start.awaitsRival()", "false"),
                of("far-host-counts", "full-neighbour", "CapacityReader.java", "has && wide", "wide"));
    }

    /** The texts are pairs of what is found and what replaces it. */
    private static Mutant of(String name, String script, String file, String... texts) {
        List<Mutant.Edit> edits = IntStream.range(0, texts.length / 2)
                .mapToObj(pair -> new Mutant.Edit(COORDINATOR, file, texts[2 * pair], texts[2 * pair + 1]))
                .toList();
        return new Mutant("cloudstack-" + name, "I7", "cloudstack-" + script, 0, edits, "", List.of());
    }
}
