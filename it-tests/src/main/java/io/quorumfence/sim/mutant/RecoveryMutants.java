package io.quorumfence.sim.mutant;

import java.util.List;

/** What the recovery planner needs to bring VMs back, and what gets many permits through slow storage. */
final class RecoveryMutants {
    private static final String COORDINATOR = "coordinator/src/main/java/io/quorumfence/coordinator/";

    private RecoveryMutants() {}

    static List<Mutant> all() {
        return List.of(
                inCoordinator(
                                "each-destination-grants",
                                "LastHost.java",
                                "view.isStorageSlow(question.destination())",
                                "false")
                        .shownBy("many-permits-at-1s"),
                Mutant.of("proof-ends-no-permit-at-a-join", "I7")
                        .shared("record/JoinRules.java", "|| isProvenAbsent(permit, record)", "")
                        .shownBy("fenced-host-rejoins-first"),
                Mutant.of("void-permit-stays", "I7")
                        .core("PermitExpiry.java", "permits.end(wanted.permit(), false, nowNs);", "")
                        .shownBy("void-permit"),
                Mutant.of("void-permit-of-the-hook-stays", "I7")
                        .core("PermitExpiry.java", "permit.requestId().equals(wanted.claim())", "false")
                        .shownBy("void-permit-hook"),
                inCoordinator("reboot-is-no-loss", "CellFacts.java", "last.bootId() != null", "false")
                        .shownBy("recovery-after-blackout"),
                inCoordinator(
                                "foreign-permits-unused",
                                "Launches.java",
                                "if (awaitsOrder(permit, down) ||",
                                "if (awaitsOrder(permit, down) && permit.requestId().startsWith(ownPrefix) ||")
                        .shownBy("recovery-after-coordinator-death"),
                inCoordinator(
                                "failing-host-tried-for-ever",
                                "Placer.java",
                                "failure.count() >= TRIES_PER_HOST",
                                "false")
                        .shownBy("recovery-of-failing-starts"),
                Mutant.of("owner-stop-is-a-loss", "I7")
                        .shared(
                                "VmEntry.java",
                                "at, how, profile",
                                "at, how == State.STOPPED ? State.LOST : how, profile")
                        .shownBy("recovery-leaves-stopped-vms"));
    }

    static List<Mutant> ofFullHosts() {
        return List.of(
                inCoordinator("every-coordinator-leads", "Lead.java", "nowNs >= followUntilNs", "true")
                        .shownBy("full-host"),
                inCoordinator("lists-are-throttled", "StartQueue.java", "? question.isListed()", "? false")
                        .shownBy("full-host"),
                inCoordinator("no-recall", "Launches.java", "unusedNs > RECALL_NS", "false")
                        .shownBy("full-host-drained-destination"),
                inCoordinator(
                                "no-recall-of-unwanted",
                                "Launches.java",
                                "down.isEmpty() && isTaken(pass, permit)",
                                "false")
                        .shownBy("full-host-restarts-off"),
                Mutant.of("more-direct-permits-than-listed", "27")
                        .core("DirectGrants.java", " || isStandInFull()", "")
                        .shownBy("full-host-agent-dies"),
                inAgent("list-starts-all-at-once", "StartTurns.java", "begunNs.size() < atOnce", "true")
                        .shownBy("full-host"),
                inAgent("leader-stays-for-ever", "Leadership.java", "nowNs < untilNs", "!leader.isEmpty()")
                        .shownBy("full-host-leader-dies-early"),
                inAgent("waiting-start-loses-its-permit", "VmStarter.java", "core.jobs.queued.contains(vm)", "false")
                        .shownBy("full-host-slow-starts"));
    }

    private static Mutant inCoordinator(String name, String file, String find, String replace) {
        return Mutant.of(name, "I7").and(new Mutant.Edit(COORDINATOR, file, find, replace));
    }

    private static Mutant inAgent(String name, String file, String find, String replace) {
        return Mutant.of(name, "I7")
                .and(new Mutant.Edit("host-agent/src/main/java/io/quorumfence/agent/vm/core/", file, find, replace));
    }
}
