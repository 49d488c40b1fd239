package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps a host whose disks or libvirt hang from being reset without need. */
final class HangingHostMutants {
    private static final String RULE = "ResetRule.java";

    private HangingHostMutants() {}

    static List<Mutant> all() {
        return List.of(
                DiskMutants.watch("resets-by-default", RULE, "!settings.resetsHost() || ", "", "hung-disk"),
                DiskMutants.watch("resets-out-of-turn", RULE, " && turns.take(nowNs, out)", "", "hung-reset-in-turn"),
                DiskMutants.watch(
                        "resets-a-healthy-vm", RULE, "if (!hangs(guest, nowNs))", "if (false)", "hung-beside-healthy"),
                DiskMutants.watch(
                        "resets-writing-guests",
                        RULE,
                        "writes = now;",
                        "writes = new DiskInput.Writes(true, 0);",
                        "hung-only-for-agent"),
                DiskMutants.watch(
                        "resets-the-last-to-return",
                        RULE,
                        "Math.max(sinceNs, offeredNs)",
                        "sinceNs",
                        "hung-last-to-return"),
                Mutant.of("fence-order-spares-host", "31")
                        .core("ResetDesk.java", "s.policy.oweReset();", "")
                        .shownBy("hung-libvirt"),
                Mutant.of("reset-without-votes", "31")
                        .core("ResetDesk.java", "votes < Quorum.blocking(living.size())", "false")
                        .shownBy("hung-refused"),
                Mutant.of("reset-counts-no-stand-in", "31")
                        .core("ResetDesk.java", "(asks ? ", "(false ? ")
                        .shownBy("hung-beside-stand-in"),
                Mutant.of("reset-counts-every-stand-in", "31")
                        .core("ResetDesk.java", ".filter(AckRequest::votes)", "")
                        .shownBy("hung-beside-mute-stand-in"),
                Mutant.of("reset-without-claimer", "31")
                        .core("ResetDesk.java", "(asks ? ", "(true ? ")
                        .shownBy("hung-beside-stand-ins"),
                Mutant.of("crash-needs-libvirt", "13")
                        .core("VmInventory.java", "(scanned && areDescribed && hookEnforces)", "false")
                        .shownBy("hung-libvirt-crash"),
                Mutant.of("crash-has-no-last-writes", "0193")
                        .core(
                                "VmDisks.java",
                                "s.inventory.showsEnds(s.context.asksForEachStart())",
                                "listed.complete()")
                        .shownBy("hung-libvirt-late-write"),
                Mutant.of("reset-counts-only-heard-hosts", "31")
                        .core("ResetDesk.java", "seenByOthers(s, record, nowNs));", "0);")
                        .shownBy("hung-reset-unheard-voter"),
                Mutant.of("reset-ends-ignored-vm", "31")
                        .core("ResetDesk.java", "hanging.stream().anyMatch(s.replica::spares)", "false")
                        .shownBy("hung-ignored-vm"),
                Mutant.of("reset-on-hold", "31")
                        .core("ResetDesk.java", "s.lease.isOnHold(nowNs)", "false")
                        .shownBy("hung-refused"));
    }
}
