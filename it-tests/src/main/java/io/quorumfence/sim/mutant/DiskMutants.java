package io.quorumfence.sim.mutant;

import java.util.List;

/** What keeps the disk watch from stopping or resuming a VM without need, and rule 20. */
final class DiskMutants {
    private static final String WATCH = "host-agent/src/main/java/io/quorumfence/agent/diskwatch/core/";
    private static final String PLANNER = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";
    private static final String RULE = "StopRule.java";
    private static final String STOPS = "DiskStops.java";

    private DiskMutants() {}

    static List<Mutant> ofOwnHost() {
        return List.of(
                watch("stops-beside-a-hang", RULE, "reads.of(source).hangs(nowNs)", "false", "disk-second-hangs"),
                watch("stops-what-the-guest-never-felt", RULE, " && isFelt(guest, loss)", "", "disk-name-fails"),
                watch("stops-for-lack-of-space", RULE, "!failure.full() && ", "", "disk-full-then-lost"),
                watch("stops-in-maintenance", RULE, "!settings.isInMaintenance(loss.source())", "true", "LOSTMAINT"),
                watch(
                        "stops-what-its-owner-paused",
                        RULE,
                        "vm.pause() == RunningVm.Pause.OTHER",
                        "false",
                        "disk-owner-paused"),
                watch("stops-in-a-block-job", RULE, "if (disk.copying())", "if (false)", "disk-copying"),
                watch("stops-on-an-old-failure", RULE, "&& isConfirmed", "", "disk-late-hang"),
                watch("a-pause-counts-as-loss", "DiskCore.java", "reads.forgetLosses(nowNs);", "", "disk-unwatched"),
                watch(
                        "resumes-on-a-failing-disk",
                        "WatchedVm.java",
                        "!image.isLost() && !image.hangs(nowNs)",
                        "true",
                        "disk-mended"),
                watch("resumes-without-a-pause", "WatchedVm.java", "nowNs - resumedNs >= retryNs", "true", "disk-full"),
                watch(
                        "resumes-any-pause",
                        "WatchedVm.java",
                        "now.pause() != RunningVm.Pause.IO_ERROR",
                        "now.pause() == RunningVm.Pause.NONE",
                        "disk-owner-mended"),
                watch(
                        "resumes-in-shadow-mode",
                        "DiskCore.java",
                        "if (!settings.cell().reaction().shadow() && ",
                        "if (",
                        "disk-shadow"),
                Mutant.of("stops-an-ignored-vm", "0130")
                        .core(STOPS, "if (isIgnored)", "if (false)")
                        .shownBy("disk-ignored"),
                Mutant.of("stops-while-disarmed", "0130")
                        .core(STOPS, "return isOn ?", "return true ?")
                        .shownBy("disk-disarmed"),
                Mutant.of("obeys-an-old-request", "0130")
                        .core(STOPS, "nowNs - lost.judgedNs() > STALE_NS", "false")
                        .shownBy("disk-old-request"));
    }

    static List<Mutant> ofKnowledge() {
        return List.of(
                watch("stops-on-an-old-offer", RULE, "guest.hasOfferedAfter(peer, dueNs)", "true", "disk-peer-dies"),
                watch(
                        "stops-on-an-old-error",
                        RULE,
                        "failure.atNs() >= loss.image().workedNs",
                        "true",
                        "disk-error-over"),
                watch(
                        "a-good-read-ends-no-loss",
                        "Reads.java",
                        "!image.isLost() && image.result != ReadResult.HUNG",
                        "false",
                        "disk-flaps"),
                watch("stops-on-an-old-list", RULE, "nowNs - guest.listedNs > LISTED_NS", "false", "disk-no-libvirt"),
                Mutant.of("resumes-without-a-lease", "0130")
                        .core(
                                "PublishedDiskFacts.java",
                                "VmId vm) {\n        return hasLease",
                                "VmId vm) { return true")
                        .shownBy("disk-cut-off"),
                Mutant.of("resumes-what-another-host-owns", "0130")
                        .core("PublishedDiskFacts.java", "permit.destination().equals(view.config().host())", "true")
                        .shownBy("disk-owned-elsewhere"));
    }

    static List<Mutant> ofPeers() {
        return List.of(
                watch("a-shared-outage-counts", RULE, "Math.max(sinceNs, offeredNs)", "sinceNs", "disk-last-back"),
                watch(
                        "ignores-the-policy",
                        RULE,
                        "!accepted.mayRestartOn(guest.vm.vm(), peer)",
                        "false",
                        "disk-policy"),
                watch(
                        "a-no-ends-no-offer",
                        "WatchedVm.java",
                        "offers.remove(peer)",
                        "offers.get(peer)",
                        "disk-peer-flaps"),
                watch(
                        "offers-what-it-cannot-read",
                        "Offers.java",
                        "image.result == ReadResult.READ",
                        "true",
                        "LOSTALL"),
                watch(
                        "offers-on-an-old-read",
                        "Offers.java",
                        "nowNs - image.begunNs < reads.freshNs(source)",
                        "true",
                        "disk-peer-hangs"),
                watch(
                        "offers-another-file",
                        "Offers.java",
                        "!Collections.disjoint(source.ids(), image.ids)",
                        "true",
                        "disk-other-file"),
                watch("offers-without-memory", "MemoryBudget.java", "left.fits(need, false)", "true", "disk-no-memory"),
                watch("offers-while-unfit", "Offers.java", "if (isFit && ", "if (", "disk-peer-unfit"),
                Mutant.of("redeems-a-permit-given-up", "20")
                        .core("Redemptions.java", " || permits.isLeftToPeers(asked.permit())", "")
                        .shownBy("report-late"),
                Mutant.of("an-heir-forgets-what-was-reported", "20")
                        .core("Permits.java", "reports.resume();", "")
                        .shownBy("report-late"),
                Mutant.of("an-old-report-overrules-a-beat", "20")
                        .core("Reports.java", "report.sequence() >= beat.sequence()", "true")
                        .shownBy("report-old"),
                Mutant.of("no-report-overrules-a-beat", "20")
                        .core("GrantRules.java", "reports.overrules(beat.get(), vm)", "false")
                        .shownBy("report-moves"),
                Mutant.of("a-report-ends-any-permit", "20")
                        .core("Reports.java", "permit.isHeldBy(report.host(), report.life())", "true")
                        .shownBy("report-foreign"));
    }

    static List<Mutant> ofRestarts() {
        return List.of(
                planner(
                        "returns-to-a-lost-disk",
                        "Placer.java",
                        "facts.host(host).disks().lost().contains(entry.vm())",
                        "lun-lost"),
                planner(
                        "places-without-storage",
                        "Placer.java",
                        "facts.host(host).lacksStorage()",
                        "storageless-bystander"),
                planner(
                        "ends-a-permit-without-storage",
                        "Launches.java",
                        "pass.facts.host(agent).lacksStorage()",
                        "storageless-granted"),
                Mutant.of("a-reporter-learns-no-record", "20")
                        .core("PeerDesk.java", "s.replica.shown(heard.record(), nowNs);", "")
                        .shownBy("storageless-unaware"),
                Mutant.of("a-reporters-permit-never-expires", "20")
                        .core("Reports.java", "heardNs.put(report.host(), nowNs);", "")
                        .shownBy("storageless-expiry"),
                watch(
                        "restarts-without-an-outage",
                        "Outage.java",
                        "firstErrorNs - badNs <= QUIET_NS && !hasOtherCause",
                        "true",
                        "locks-lost"),
                watch("restarts-for-a-bad-sector", "Outage.java", "hasOtherCause = true;", "", "bad-sector"));
    }

    private static Mutant planner(String name, String file, String condition, String script) {
        return Mutant.of(name, "0130").and(inPlanner(file, condition, "false")).shownBy(script);
    }

    static Mutant.Edit inPlanner(String file, String find, String replace) {
        return new Mutant.Edit(PLANNER, file, find, replace);
    }

    static Mutant watch(String name, String file, String find, String replace, String script) {
        return Mutant.of(name, "0130").and(inWatch(file, find, replace)).shownBy(script);
    }

    static Mutant.Edit inWatch(String file, String find, String replace) {
        return new Mutant.Edit(WATCH, file, find, replace);
    }
}
