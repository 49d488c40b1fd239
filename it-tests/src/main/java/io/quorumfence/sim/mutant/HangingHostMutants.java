package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What keeps a host whose disks or libvirt hang from being reset without need. */
final class HangingHostMutants {
    private static final String RULE = "ResetRule.java";

    private HangingHostMutants() {}

    static List<Mutant> all() {
        return Stream.concat(ofRule().stream(), ofVotes().stream()).toList();
    }

    private static List<Mutant> ofRule() {
        return List.of(
                DiskMutants.watch("resets-by-default", RULE, "!settings.resetsHost() || ", "", "hung-disk"),
                DiskMutants.watch("resets-out-of-turn", RULE, " && turns.take(nowNs, out)", "", "hung-reset-in-turn"),
                DiskMutants.watch("resets-a-healthy-vm", RULE, "!awaitsMigrations && ", "", "hung-beside-slow-leaver"),
                DiskMutants.watch(
                                "migrates-a-hanging-disk",
                                RULE,
                                "if (!works(guest, nowNs))",
                                "if (false)",
                                "hung-beside-healthy")
                        .coveredBecause("recovery migrates no VM whose disks are reported in trouble")
                        .and(DiskMutants.inPlanner("DiskFailovers.java", "!isTroubled(pass, entry) && ", "")),
                DiskMutants.watch(
                        "empties-in-vain", RULE, "!accepted.willMigrate(guest.vm.vm())", "false", "hung-beside-pinned"),
                DiskMutants.watch(
                        "resets-unaccepted",
                        "Acceptances.java",
                        "nowNs - one.heardNs() > VALID_NS",
                        "false",
                        "hung-without-coordinator"),
                DiskMutants.watch(
                        "resets-idle-guests",
                        RULE,
                        "stuck.stream().noneMatch(guest -> waits(guest, nowNs))",
                        "false",
                        "hung-idle"),
                DiskMutants.watch(
                        "resets-the-new-host",
                        RULE,
                        "turns.hasComeFromReset(guest.vm.vm(), nowNs)",
                        "false",
                        "hung-again"),
                DiskMutants.watch("resets-despite-a-veto", "Turns.java", "!isVetoed(nowNs) && ", "", "hung-again"),
                DiskMutants.watch("resets-a-slow-host", RULE, "reads.of(source).maybeWorkedNs", "0", "hung-slow")
                        .coveredBecause("the peers' offers lapse before the next check counts as hung")
                        .and(DiskMutants.inWatch("WatchedVm.java", " && nowNs - old.lastNs() <= OFFER_NS", "")),
                Mutant.of("no-migration-without-storage", "20")
                        .core("GrantRules.java", "reports.showsRunning(held, nowNs)", "false")
                        .shownBy("hung-migrates-unrecorded"),
                DiskMutants.watch("resets-writing-guests", RULE, "guest.completedNs(disk)", "0", "hung-some-writes"),
                DiskMutants.watch(
                        "resets-the-last-to-return",
                        RULE,
                        "Objects.requireNonNull(guest.offers(nowNs).get(peer))",
                        "sinceNs",
                        "hung-last-to-return"));
    }

    private static List<Mutant> ofVotes() {
        return List.of(
                Mutant.of("fence-order-spares-host", "31")
                        .core("ResetDesk.java", "s.policy.oweReset(cause);", "")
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
                        .core("ResetDesk.java", "hanging.stream().anyMatch(isIgnored)", "false")
                        .coveredBecause("recovery accepts no host for such a VM")
                        .and(DiskMutants.inPlanner("DiskFailovers.java", " && pass.exclusion(entry).isEmpty()", ""))
                        .shownBy("hung-ignored-vm"),
                Mutant.of("reset-on-hold", "31")
                        .core("ResetDesk.java", "s.lease.isOnHold(nowNs)", "false")
                        .shownBy("hung-refused"));
    }
}
