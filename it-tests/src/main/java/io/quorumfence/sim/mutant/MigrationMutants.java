package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a migration from harming its guest, and from holding other VMs up. */
final class MigrationMutants {
    private static final String AGENT = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String COORDINATOR = "coordinator/src/main/java/io/quorumfence/coordinator/";
    private static final String ARRIVES_RUNNING = """
            ordered.isFinished = true;
            if (isAwaited && finish.answer() == SimTransfer.Answer.ARRIVES) {
                to.after(0, () -> to.vms.releaseCopy(vm, ordered.mark));
            } else {
                to.vms.releaseCopy(vm, ordered.mark);
            }
            """;

    private MigrationMutants() {}

    static List<Mutant> all() {
        return List.of(
                planner("aborted-vm-tries-next-host", "Drains", "return Aborts.latest(entry).isEmpty()", "return true")
                        .shownBy("migration-aborted-by-hand"),
                planner(
                                "aborted-evacuation-goes-on",
                                "maintenance/Evacuations",
                                "&& !Aborts.barEvacuation(pass, entry)",
                                "")
                        .shownBy("busy-guest-on-degraded-host"),
                planner("silent-destination-bars-all", "Aborts", " && !failure.blamesDestination()", "")
                        .shownBy("migration-loses-its-link"),
                planner(
                                "aborted-return-bars-evacuation",
                                "Aborts",
                                "failure.abort().equals(Optional.of(Abort.OPERATOR))",
                                "true")
                        .shownBy("busy-return-then-degraded"),
                planner("return-tries-as-long-as-drain", "Migrations", "RETURN(20_000)", "RETURN(60_000)")
                        .shownBy("busy-guest-returns"),
                planner(
                                "pause-setting-is-not-sent",
                                "Migrations",
                                "new Migrate.Limits(pass.settings.moves().maxPause().toMillis(), need.stallMs)",
                                "null")
                        .shownBy("busy-guests-in-a-drain"),
                planner("long-migrations-share-link", "LinkSharing", "!mayJoin(pass.times, entry, other)", "false")
                        .shownBy("busy-guest-gets-the-link"),
                planner("shutdown-begins-huge-vm", "ShutdownQueue", "leastMs > WAIT_MAX_MS - waitedMs", "false")
                        .shownBy("shutdown-skips-huge-vm"),
                planner("shutdown-ignores-sizes", "ShutdownQueue", ".sorted(pass.smallestFirst())", "")
                        .shownBy("shutdown-skips-huge-vm"),
                planner("small-vms-go-last", "Drains", ".sorted(pass.smallestFirst())", "")
                        .shownBy("drain-90-vms-25-gbit"),
                planner("shutdown-ignores-its-end", "ShutdownQueue", "endMs <= WAIT_MS - waitedMs", "true")
                        .shownBy("shutdown-skips-huge-vm"),
                planner("throttled-guest-is-healthy", "VmReasons", "THROTTLE_PERCENT = 50", "THROTTLE_PERCENT = 100")
                        .shownBy("busy-guest-agent-restarts"),
                planner("reboot-ignores-progress", "HostReboot", "cell.sinceProgressMs(host)", "Optional.<Long>empty()")
                        .shownBy("reboot-waits-for-progress"),
                agent("old-abort-bars-shutdown", "HostShutdown", "forgetAborts(entry);", "")
                        .shownBy("busy-guest-returns"),
                agent("migration-is-never-aborted", "MigrationSupervisor", ".or(() -> reasonToAbort(nowMs))", "")
                        .shownBy("busy-guests-in-a-drain"),
                agent("hung-switch-over-is-only-aborted", "VmMover", "if (abort.disconnect())", "if (false)")
                        .shownBy("switch-over-loses-its-link"),
                agent("throttle-is-never-limited", "MigrationSupervisor", "return isNew ?", "return false ?")
                        .shownBy("reading-guest-on-qemu-10"),
                agent("new-agent-forgets-migration", "VmMover", "jobs.migrating.put(vm, order);", "")
                        .shownBy("busy-guest-agent-restarts"));
    }

    /** What leaves exactly one copy of a guest after its switch-over. */
    static List<Mutant> ofSwitchOvers() {
        return List.of(
                // The rule of 0.6: libvirt resumes the guest on the destination when it takes Finish.
                Mutant.of("guest-arrives-running", "MIGRATION")
                        .model("SimMove.java", "ordered.isFinished = true;", ARRIVES_RUNNING)
                        .shownBy("finish-answer-is-reset"),
                agent(
                                "failed-migration-releases",
                                "VmMover",
                                "OTHER -> decide(Outcome.STAYED)",
                                "OTHER -> decide(Outcome.LEFT)")
                        .shownBy("finish-answer-is-reset"),
                agent("held-guest-stays-paused", "VmMover", "handover.wasRunning() ?", "false ?")
                        .shownBy("finish-outlives-libvirt"),
                agent("new-agent-forgets-stale-copy", "VmMover", "(handover).adopt()", "(handover)")
                        .shownBy("finish-answer-is-reset"),
                agent(
                                "dead-source-releases",
                                "VmTracker",
                                "if (isHandedOver ||",
                                "if (isHandedOver || scan.cell().isOver(mark.from()) ||")
                        .shownBy("finish-leaves-stale-copy"),
                agent("stale-copy-outlives-source", "VmTracker", "if (!hasSourceEnded ||", "if (true ||")
                        .shownBy("finish-leaves-stale-copy"),
                agent("catalog-releases-nothing", "VmTracker", "if (isHandedOver ||", "if (false ||")
                        .shownBy("release-loses-its-way"),
                agent(
                                "virsh-migrate-has-no-destination",
                                "VmTracker",
                                "any -> scan.hasMigrated(entry.vm())",
                                "any -> false")
                        .shownBy("virsh-migrate-loses-destination"));
    }

    /** What keeps a qemu that hangs, and a libvirt that refuses a VM, from holding VMs up. */
    static List<Mutant> ofQemus() {
        return List.of(
                planner("hung-qemu-keeps-its-turn", "Pass", ".filter(entry -> !isStuck(entry))", "")
                        .shownBy("qemus-stop-in-drain"),
                agent("hung-qemu-keeps-its-job", "VmMover", "!jobs.stuck.contains(other)", "true")
                        .shownBy("qemus-deadlock-in-drain"),
                planner("hung-qemu-is-drained", "Drains", ".filter(entry -> !pass.isStuck(entry))", "")
                        .shownBy("qemu-deadlocks"),
                agent("working-qemu-hangs", "Qemus", " || track.seen.progress() != seen.progress()", "")
                        .shownBy("qemu-takes-snapshot"),
                agent("own-refusal-counts", "Refusals", "any -> isTrialValid(entry)", "any -> true")
                        .shownBy("own-libvirt-refuses-vm"),
                agent("refusal-is-not-reported", "Refusals", "tried = found;", "")
                        .shownBy("libvirt-refuses-vm"));
    }

    private static Mutant planner(String name, String type, String find, String replace) {
        return of(name, new Mutant.Edit(COORDINATOR, type + ".java", find, replace));
    }

    private static Mutant agent(String name, String type, String find, String replace) {
        return of(name, new Mutant.Edit(AGENT, type + ".java", find, replace));
    }

    private static Mutant of(String name, Mutant.Edit edit) {
        return new Mutant(name, "MIGRATION", "", 0, List.of(edit), "", List.of());
    }
}
