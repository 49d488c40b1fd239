package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a VM that somebody starts off the disks of other VMs. */
final class SecondWriterMutants {
    private static final String CORE = "host-agent/src/main/java/io/quorumfence/agent/recovery/core/";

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
                        .shownBy("disk-shared-briefly"));
    }

    private static Mutant of(String name, String find, String replace) {
        Mutant.Edit edit = new Mutant.Edit(CORE, "DiskGuard.java", find, replace);
        return new Mutant(name, "DEFINITION", "", 0, List.of(edit), "", List.of());
    }
}
