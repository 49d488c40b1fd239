package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** What makes recovery start a VM only as the machine that it was. */
final class DefinitionMutants {
    private static final String AGENT = "host-agent/src/main/java/io/quorumfence/agent/vm/core/";
    private static final String MODEL = "shared-model/src/main/java/io/quorumfence/model/recovery/";
    private static final String PLANNER = "coordinator/src/main/java/io/quorumfence/coordinator/recovery/core/";
    private static final Mutant.Edit EVERY_CHANGE_IS_AN_EDIT =
            new Mutant.Edit(AGENT, "DefinitionChanges.java", "isWatched(vm) && digests.isEmpty()", "true");

    private static final Mutant.Edit NOTHING_GOES_BACK =
            new Mutant.Edit(AGENT, "DefinitionJudge.java", ".or(() -> goesBack(copy))", "");

    private DefinitionMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        catalog(),
                        images(),
                        owners(),
                        storedDefinitions(),
                        lastDefinitions(),
                        stoppedVms(),
                        lineage(),
                        edits(),
                        firmware(),
                        leftImages(),
                        awayChanges(),
                        deletions())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> catalog() {
        return List.of(
                agent("stamps-ignore-the-record", "HostCatalog", "recordVersion << VERSION_SHIFT", "0")
                        .shownBy("recovery-orders-by-record"),
                agent("beats-carry-no-marks", "HostCatalog", "if (isPublished()) {", "if (true) {")
                        .shownBy("recovery-behind"),
                model("behind-is-no-hold", "Catalog", "return isBehind(entry.vm())", "return Optional.<HostId>empty()")
                        .shownBy("recovery-mark-during-start"),
                model("omitted-marks-ignored", "Catalog", "marks.omitted() <= 0", "true")
                        .shownBy("recovery-behind-unnamed"),
                of(PLANNER, "coordinators-entry-suffices", "Holds", ".or(() -> unshared(entry))", "")
                        .shownBy("recovery-behind-coordinator"),
                agent("crash-holds-the-vm", "VmTracker", "if (isRestartAsKnown) {", "if (false) {")
                        .coveredBecause("a change that leaves the machine as all hosts know it holds no VM")
                        .and(new Mutant.Edit(AGENT, "HostCatalog.java", "isRerun ? true : null", "null"))
                        .shownBy("recovery-after-unheard-crash"),
                agent("start-ignores-news", "VmStarter", "if (!isCurrent() || (", "if ((")
                        .shownBy("recovery-undefine-during-start"),
                agent("start-ignores-marks", "VmStarter", ".map(Machine.Hold::why)", ".map(any -> (String) null)")
                        .shownBy("recovery-mark-during-start"));
    }

    private static List<Mutant> stoppedVms() {
        return List.of(
                agent("erased-host-undefines", "StoppedVms", "seen.filter(local::isDeletion).isPresent()", "true")
                        .shownBy("stopped-vm-host-erased"),
                agent("moved-definition-stays", "DefinitionJudge", "if (isDisplaced(copy)) {", "if (false) {")
                        .shownBy("stopped-vm-undefined"),
                of(PLANNER, "first-definition-wins", "StoredDoubt", "!StoredVm.differ(latest)", "true")
                        .shownBy("stopped-vm-differs"),
                model(
                                "stopped-vm-never-behind",
                                "Catalog",
                                "hold(StoredVm.entry(vm, copy, VmEntry.State.STOPPED))",
                                "Optional.ofNullable(copy.machine().hold())")
                        .shownBy("stopped-vm-ran-unheard"));
    }

    private static List<Mutant> firmware() {
        String file = "FirmwareHistory";
        return List.of(
                agent(
                                "old-variables-published",
                                "StoppedVms",
                                "!firmware.accepts(vm, found.description(), old.firmware())",
                                "false")
                        .shownBy("variables-restored-stopped-files-go-back"),
                agent("restored-history-counts", file, "(hadThem && mayDiffer)", "mayDiffer")
                        .shownBy("variables-restored-down-files-go-back"),
                agent("earlier-variables-win", file, "Set.copyOf(note.earlier)", "Set.of()")
                        .shownBy("variables-restored-down-files-stay"),
                agent("variables-change-while-off", file, "(hadThem && mayDiffer)", "hadThem")
                        .shownBy("variables-replaced-while-off"),
                agent("own-variables-never-win", file, "(hadThem && mayDiffer)", "false")
                        .shownBy("variables-of-last-moment"));
    }

    private static List<Mutant> leftImages() {
        return List.of(
                agent("left-image-is-an-edit", "DefinitionJudge", ".or(() -> goesBack(copy))", "")
                        .shownBy("left-image-defined"),
                agent(
                                "hook-trusts-the-last-scan",
                                "StoredDefinitions",
                                "left.ofStart(vm, all)",
                                "Optional.<String>empty()")
                        .shownBy("left-image-started-at-once"),
                agent(
                                "overlay-hides-left-image",
                                "LeftImages",
                                "loss(vm, disks, look, true)",
                                "loss(vm, disks, look, false)")
                        .shownBy("left-image-under-overlay"),
                agent("old-definition-published-unheld", "StoppedVms", "if (goesBack) {", "if (false) {")
                        .shownBy("left-image-defined-in-run"),
                agent("every-choice-is-forced", "StoredDefinitions", "(choice.isForced", "(true")
                        .shownBy("left-image-chosen"),
                agent("committed-overlay-starts", "LeftImages", "look.hidesWrites(need, below)", "false")
                        .shownBy("left-overlay-defined"),
                agent("overlay-name-is-spent", "LeftImages", "look.hidesWrites(need, below)", "true")
                        .shownBy("left-overlay-renewed"),
                agent("commit-needs-force", "LeftImages", "!(isSamePlace && isRewritten)", "true")
                        .shownBy("left-image-committed"));
    }

    private static List<Mutant> awayChanges() {
        String file = "AwayChanges";
        return List.of(
                agent("no-watch-list", file, "found.description().files()", "List.of()")
                        .shownBy("away-disk-moves"),
                agent("kept-reports-unread", "HostRecovery", "inherited.reports().forEach(this::reported);", "")
                        .shownBy("away-on-all-hosts"),
                agent("report-outdates-every-entry", file, "entry.stamp() < below", "true")
                        .shownBy("away-and-back"),
                agent("report-outdates-every-copy", file, "copy.revision() < below", "true")
                        .shownBy("away-stopped-vm-edited"),
                agent("stopped-vm-unreported", file, "catalog.copies().holdForItsHost(vm, copy, hold)", "{}")
                        .shownBy("away-stopped-vm-edited"),
                agent(
                                "hook-ignores-reports",
                                "HostCatalog",
                                "Machine.Hold.changedOn(host).equals(version.hold())",
                                "false")
                        .shownBy("away-spare-started"),
                agent("late-entry-lifts-hold", "Feeds", "core.away.holdAgain();", "")
                        .shownBy("away-entry-late"));
    }

    private static List<Mutant> deletions() {
        return List.of(
                agent("deleted-definition-counts", "DefinitionJudge", ".or(() -> deleted(copy))", "")
                        .shownBy("deleted-restored-files-go-back"),
                agent("only-own-undefine-counts", "DefinitionJudge", "isStray || last.host()", "last.host()")
                        .shownBy("deleted-elsewhere-files-stay"),
                agent("left-disks-unknown", "DefinitionJudge", "copy.disks()::contains", "disk -> false")
                        .shownBy("deleted-restored-files-stay"),
                agent("second-definition-unnoticed", "StoredDefinitions", "catalog.beginLifetime(vm);", "")
                        .shownBy("deleted-restored-files-stay"),
                model("forgotten-rows-are-taken", "Tombstones", "hasHadIt && !theirs.isTombstone()", "false")
                        .shownBy("forgotten-entry-relayed"),
                model("unlisted-vm-stays", "Tombstones", "endUnlisted(kept, theirs.forgotten())", "{}")
                        .shownBy("forgotten-entry-kept"),
                agent(
                                "beats-omit-forgotten-changes",
                                "HostCatalog",
                                "Math.max(lost, catalog.tombstones().forgotten(self))",
                                "lost")
                        .shownBy("forgotten-boots-first"),
                agent("defined-vm-is-forgotten", "StoredDefinitions", "scan.stored()::containsKey, ", "vm -> false, ")
                        .shownBy("forgotten-restored"),
                model("earlier-life-is-merged", "Lifetime", "return isUpTo(other.after);", "return false;")
                        .shownBy("forgotten-defined-again"),
                agent("revived-vm-keeps-its-life", "HostCatalog", "isKnown || recordVersion > 0 ?", "!isKnown ?")
                        .shownBy("tombstone-defined-again"),
                model("forgets-beyond-its-reach", "Tombstones", "Math.min(row.stamp(), upTo)", "upTo")
                        .shownBy("defined-while-cut-off"));
    }

    private static List<Mutant> lineage() {
        return List.of(
                agent(
                                "behind-host-starts",
                                "DefinitionJudge",
                                "behind(copy.vm(), copy.digest().equals(copy.lineageOrNone().base()))",
                                "Optional.<Verdict>empty()")
                        .shownBy("old-host-boots-first"),
                agent("later-report-wins", "DefinitionJudge", ".or(() -> unrelated(copy))", "")
                        .coveredBecause("a definition that goes back to an image that the VM has left is in doubt")
                        .and(NOTHING_GOES_BACK)
                        .shownBy("restored-stopped-files-go-back"),
                agent("contested-definition-starts", "DefinitionJudge", ".or(() -> contested(copy))", "")
                        .shownBy("new-definition-contested"),
                agent("stored-edit-unmarked", "StoredCopies", "isNews(vm, run, content) ?", "false ?")
                        .shownBy("edit-unheard"),
                agent("settled-stamp-ignored", "HostCatalog", "marks.settled() > catalog.reached(host)", "false")
                        .shownBy("restored-boots-first-files-go-back"),
                agent(
                                "any-peer-ends-the-loss",
                                "HostCatalog",
                                "fetchedFrom.containsAll(peers)",
                                "!fetchedFrom.isEmpty()")
                        .shownBy("restored-beside-stale-peer"),
                agent(
                                "hook-trusts-its-note",
                                "RecoveryCore",
                                "incoming ? Optional.empty() :",
                                "true ? Optional.empty() :")
                        .shownBy("restored-boots-first-files-are-lost"),
                agent(
                                "doubt-unpublished",
                                "StoredDefinitions",
                                "acts.doubt(vm, stored.name(), verdict.why(), out);",
                                "")
                        .shownBy("restored-down-files-go-back"),
                agent("unread-return-is-an-edit", "StoredDefinitions", "!hasUnusedDisks(before) && ", "")
                        .shownBy("restored-unused-edit-files-stay"),
                agent("doubt-outlasts-force", "StoredDefinitions", "&& !lineage.reported())", ")")
                        .shownBy("restored-down-files-go-back"),
                of(PLANNER, "author-has-its-change", "Holds", "confirmations.isLost(change)", "false")
                        .shownBy("change-lost-for-good"),
                agent("loss-ends-with-the-agent", "StoredDefinitions", "catalog.keepLoss(vm);", "")
                        .shownBy("lost-change-forgotten"),
                agent("old-local-disk-starts", "DefinitionJudge", "part.tiesToHost()", "false")
                        .shownBy("local-disk-left"),
                agent("doubted-undefine-deletes", "StoredDefinitions", "!judge.of(copy).isDoubt()", "true")
                        .shownBy("doubt-undefined"));
    }

    private static List<Mutant> edits() {
        String changes = "DefinitionChanges";
        return List.of(
                agent("every-change-is-an-edit", changes, "isWatched(vm) && digests.isEmpty()", "true")
                        .shownBy("restored-in-commit"),
                agent(
                                "outdated-spare-is-an-edit",
                                changes,
                                "isWatched(vm) && !keepsStaleDisk(before, stored, current)",
                                "true")
                        .coveredBecause("a definition that goes back to an image that the VM has left is in doubt")
                        .and(NOTHING_GOES_BACK)
                        .shownBy("spare-changes-while-off"),
                agent("deleted-vm-stays-deleted", changes, "isWatched(vm) && digests.isEmpty()", "false")
                        .coveredBecause("a definition that appears while the agent watches is an edit too")
                        .and(new Mutant.Edit(
                                AGENT,
                                "DefinitionChanges.java",
                                "isWatched(vm) || wasWatchedInThisBoot(vm) || current",
                                "current"))
                        .shownBy("deleted-vm-defined-again"),
                agent("restore-is-a-pivot", changes, "? before.bootId().equals(bootId)", "? true")
                        .shownBy("restored-in-commit"));
    }

    private static List<Mutant> images() {
        return List.of(
                agent("block-job-is-no-hold", "Descriptions", "job.isEmpty()", "true")
                        .shownBy("recovery-after-pivot"),
                agent("block-job-holds-for-ever", "OwnerActs", "isNewer || settlesHold", "isNewer")
                        .shownBy("recovery-during-block-job"),
                model("unproven-replica-starts", "VolumeFact", "return lacked.isEmpty()", "return true")
                        .shownBy("recovery-on-unproven-replica"),
                agent("hook-ignores-replicas", "StartQuestion", "replicas.isEmpty() ||", "true ||")
                        .shownBy("hand-start-on-unproven-replica"),
                agent("stopped-replicas-unproven", "StoppedVms", "VolumeFact.atRest(part, view)", "part")
                        .shownBy("stopped-on-proven-replica"),
                model("short-volume-ignored", "VolumeFact", ".or(() -> truncated(part, here.facts()))", "")
                        .shownBy("recovery-on-short-volume"),
                agent("busy-volume-ignored", "VmStarter", "view.facts().get(VolumeFact.BUSY)", "null")
                        .shownBy("recovery-on-busy-volume"),
                agent("overlay-ignored", "VmStarter", "!machine.overlaysIgnored()", "false")
                        .shownBy("recovery-after-snapshot"),
                agent("leftover-is-an-overlay", "VmStarter", "machine.leftovers().stream()", "Stream.empty()")
                        .shownBy("recovery-after-commit"),
                agent(
                                "next-agent-forgets-the-chain",
                                "RecoveryCore",
                                ".map(Machine::parts)\n                .orElse(List.of());",
                                ".map(machine -> List.<Part>of()).orElse(List.of());")
                        .shownBy("recovery-after-unseen-commit"),
                model("local-disk-is-no-tie", "VmEntry", "? machine.tie()", "? Optional.empty()")
                        .shownBy("recovery-of-local-disk"),
                agent(
                                "start-checks-no-identity",
                                "VmStarter",
                                "part.objection(found, isNamed, view.why())",
                                "Optional.<String>empty()")
                        .shownBy("recovery-on-other-export"),
                model("disk-in-use-ignored", "DiskUsers", " || mine.use() == Part.Use.DISK", "")
                        .shownBy("recovery-of-reused-disk"),
                model("disk-used-since-ignored", "DiskUsers", "other.entry.run() > mine.entry.stamp()", "false")
                        .shownBy("recovery-of-reused-disk"));
    }

    private static List<Mutant> owners() {
        return List.of(
                agent("undefine-ignored", "OwnerActs", "catalog.publishEdit(entry.ended(State.STOPPED), null);", "")
                        .shownBy("recovery-after-undefine"),
                agent("lost-definition-ignored", "OwnerActs", "else if (machine != null)", "else if (false)")
                        .shownBy("recovery-after-undefine-at-boot"),
                agent("edit-at-home-ignored", "OwnerActs", "isNewer || settlesHold", "settlesHold")
                        .shownBy("recovery-after-edit"),
                agent("edit-elsewhere-ignored", "OwnerActs", "!isHome ? isEdited", "!isHome ? isHome && isEdited")
                        .shownBy("recovery-after-edit-elsewhere"),
                agent("autostart-not-restored", "VmTracker", "out.add(new HostAction.Restore(vm, sent.get()));", "")
                        .shownBy("recovery-refuses-autostart"),
                agent("autostart-not-sent", "VmMover", "definition != null &&", "false &&")
                        .shownBy("recovery-drain"),
                agent("arrival-never-aborted", "VmTracker", "scan.cell().isOver(entry.at())", "false")
                        .shownBy("recovery-during-migration"));
    }

    private static List<Mutant> storedDefinitions() {
        String file = "StoredDefinitions";
        return List.of(
                agent("newer-edit-removed", "DefinitionJudge", " && !copy.isEditOf(entry)", "")
                        .shownBy("recovery-keeps-newer-edit"),
                agent("newer-edit-replaced", file, "|| copy.isEditOf(entry)", "")
                        .shownBy("recovery-keeps-newer-edit"),
                agent(
                                "other-disks-ignored",
                                "DefinitionJudge",
                                "KeptDefinitions.hasStaleDisk(copy.disks(), allowed, machine)",
                                "false")
                        .shownBy("recovery-removes-spare-copy"),
                agent("old-definition-stays", file, "verdict.is(Finding.OUTDATED)", "false")
                        .shownBy("recovery-refuses-autostart"),
                agent("hook-admits-old-definition", "RecoveryCore", "(incoming && isSpare)", "true")
                        .shownBy("recovery-refuses-autostart"),
                agent(
                                "hook-ignores-marks",
                                "DefinitionJudge",
                                "behind(copy.vm(), copy.digest().equals(copy.lineageOrNone().base()))",
                                "Optional.<Verdict>empty()")
                        .shownBy("recovery-refuses-cut-off-host"),
                agent("own-definition-is-an-edit", "VmStarter", "core.stored.storing(entry, definition);", "")
                        .coveredBecause("a change that does not follow the catalog's version is no edit,"
                                + " and one that goes back to an old image is in doubt")
                        .and(EVERY_CHANGE_IS_AN_EDIT)
                        .and(NOTHING_GOES_BACK)
                        .shownBy("recovery-after-broken-start"));
    }

    private static List<Mutant> lastDefinitions() {
        String file = "KeptDefinitions";
        return List.of(
                agent("arrival-stays-transient", "StoredDefinitions", "active.migrated()", "false")
                        .shownBy("recovery-after-plain-migration"),
                agent("arrival-keeps-old-disks", "Arrivals", "outdated.put(copy.vm(), copy);", "")
                        .shownBy("recovery-updates-on-arrival"),
                agent("spare-copy-refuses-arrival", "RecoveryCore", "incoming && isSpare", "false")
                        .shownBy("recovery-admits-arrival"),
                agent("new-definition-unwatched", "Arrivals", "watch(scan, vm, adoption, out)", "{}")
                        .shownBy("recovery-defines-during-snapshot"),
                agent("last-definition-removed", file, "entry.isTransient() ||", "")
                        .shownBy("recovery-keeps-last-definition"),
                agent("edit-on-source-removed", file, "copy.upkeepOrNone().unique()", "false")
                        .shownBy("recovery-keeps-edit-on-source"),
                agent("own-update-is-an-edit", file, "!followed.isEmpty()", "false")
                        .shownBy("recovery-after-late-update"),
                agent("edit-loses-its-base", "DefinitionChanges", "catalog.hasLostChanges()", "false")
                        .shownBy("edited-before-catalog"),
                agent("outdated-last-definition-removed", "StoredDefinitions", "|| cell.hookEnforces()", "")
                        .shownBy("recovery-refuses-last-definition"));
    }

    private static Mutant agent(String name, String type, String find, String replace) {
        return of(AGENT, name, type, find, replace);
    }

    private static Mutant model(String name, String type, String find, String replace) {
        return of(MODEL, name, type, find, replace);
    }

    private static Mutant of(String directory, String name, String type, String find, String replace) {
        Mutant.Edit edit = new Mutant.Edit(directory, type + ".java", find, replace);
        return new Mutant(name, "DEFINITION", "", 0, List.of(edit), "", List.of());
    }
}
