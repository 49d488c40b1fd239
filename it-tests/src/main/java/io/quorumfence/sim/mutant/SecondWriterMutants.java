package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a VM that somebody starts off the disks of other VMs. */
final class SecondWriterMutants {
    private static final String CORE = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";

    private SecondWriterMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("source-from-old-record", "I7")
                        .core("HookStarts.java", "handover.withSource(wait, nowNs)", "wait")
                        .shownBy("moves-in-a-row"),
                of("owners-of-disks-ignored", "owners.get(other.vm())", "null").shownBy("disk-of-migrated-vm"),
                of("present-images-ignored", "present.get(other.vm())", "null").shownBy("disk-left-unscanned"),
                Mutant.of("every-refusal-waits", "I7")
                        .shared("model/RefusalStreak.java", "length < WAITS_MAX", "true")
                        .shownBy("refusals-in-a-row"),
                Mutant.of("hook-refuses-on-old-news", "I7")
                        .core("HandoverWait.java", "wait.askedNs() < limitNs", "wait.askedNs() < 0")
                        .shownBy("moves-in-a-row"),
                of("hook-ignores-disks", "standing.apply(other).isPresent()", "false")
                        .shownBy("disk-of-running-vm"),
                of("down-vm-frees-its-disk", "catalog.entries().policy(other).restartOrDefault()", "false")
                        .shownBy("disk-of-down-vm"),
                of("starts-of-peers-ignored", "changes.starts()", "null").shownBy("disk-of-starting-vm"),
                of("unknown-run-ignored", "refusal = unknownRun(request.vm, cell);", "")
                        .shownBy("disk-of-unknown-vm"),
                of("release-frees-no-disk", "releasedNs.put(vm, nowNs);", "").shownBy("disk-freed-unscanned"),
                of("stopped-twin-keeps-the-disk", "other.run() > running.stamp()", "false")
                        .shownBy("disk-shared-briefly"),
                paused("second-writer-runs-on", "mayPause ? rival.orElse(null) : null", "null")
                        .shownBy("plug-of-a-used-disk"),
                paused("stale-writer-resumes", "&& !qemu.isStale()", "").shownBy("plug-outlasts-its-owner"),
                paused("silent-owner-loses-its-disk", "counts.test(image.sinceNs())", "false")
                        .shownBy("plug-while-owner-is-cut-off"),
                paused("new-agent-forgets-its-pause", "qemus.put(qemu.vm, qemu);", "")
                        .shownBy("plug-while-agents-restart"),
                paused("silent-destination-is-ignored", "cell.owners(qemu.vm).containsKey(host)", "false")
                        .shownBy("virsh-migrate-is-cut-off"),
                paused("suspected-copy-never-counts", "change -> change.by().equals(host)", "change -> false")
                        .shownBy("virsh-migrate-is-cut-off"),
                of(
                                "stale-writer-pauses-restart",
                                "Holdings.java",
                                "Stream.ofNullable(pausedFor)",
                                "Stream.<Rival>empty()")
                        .shownBy("plug-outlasts-its-owner"),
                of(
                                "resumed-writer-keeps-its-rank",
                                "Holdings.java",
                                "images = List.of();\n            rivals",
                                "rivals")
                        .shownBy("plug-outlasts-its-owner"),
                of("resumed-source-keeps-its-rank", "Holdings.java", "&& !isOurMigration", "&& false")
                        .shownBy("virsh-migrate-loses-answer"),
                of("paused-writer-keeps-its-rank", "Writer.java", "return hasLost ||", "return isYounger || hasLost ||")
                        .shownBy("plug-then-owner-migrates"),
                of("tie-pauses-both", "Writer.java", "ORDER.compare(other, this) < 0", "true")
                        .shownBy("plugs-at-one-moment"),
                of("answer-from-an-old-look", "WriterLooks.java", "hasLooked = nextLook()", "hasLooked = () -> true")
                        .shownBy("virsh-migrate-outruns-events"));
    }

    private static Mutant of(String name, String find, String replace) {
        return of(name, "DiskGuard.java", find, replace);
    }

    private static Mutant paused(String name, String find, String replace) {
        return of(name, "SecondWriters.java", find, replace);
    }

    private static Mutant of(String name, String file, String find, String replace) {
        Mutant.Edit edit = new Mutant.Edit(CORE, file, find, replace);
        return new Mutant(name, "DEFINITION", "", 0, List.of(edit), "", List.of());
    }
}
