package io.quorumfence.sim.mutant;

import java.util.List;

/** What stands between somebody's start and a second process of a VM. */
final class HookMutants {
    private HookMutants() {}

    static List<Mutant> all() {
        return List.of(
                claimBesideAClaim(),
                startClaimEndsUnseen(),
                oldListExcusesAStart(),
                permitUsedTwice(),
                permitUsedAgainAfterItsStart(),
                permitIsAClaim(),
                beatNamesAStart(),
                anAnswerLostIsLostForGood(),
                aVmThatOutlivesTheFirstShellIsForgotten(),
                aLateClaimStays(),
                anEndIsToldOnce(),
                anOldWordEndsAClaim(),
                Mutant.of("the-hook-ignores-slow-storage", "I7")
                        .core("HookStarts.java", "answerNs() + extraNs", "answerNs()")
                        .shownBy("starts-at-700ms"),
                Mutant.of("the-hook-waits-without-a-bound", "I7")
                        .shared("config/Hook.java", "Math.min(wantedNs,", "Math.max(wantedNs,")
                        .shownBy("start-on-hung-storage"),
                Mutant.of("a-late-list-is-no-answer", "13")
                        .core("LocalDesk.java", "if (s.inventory.published().complete()) {", "if (nowNs < 0) {")
                        .shownBy("busy-list-failover"),
                Mutant.of("a-start-hides-all-ends", "13")
                        .core("VmInventory.java", "undescribed.filter(vms -> vms.contains(vm))", "undescribed")
                        .shownBy("busy-list-undescribed"),
                Mutant.of("an-undescribed-vm-ends", "13")
                        .core("VmEnds.java", "&& !agent.inventory.isUndescribed(permit.vm())", "")
                        .shownBy("busy-list-undescribed"),
                Mutant.of("a-hung-libvirt-bars-the-cell", "0201")
                        .core("Permits.java", " || (listed.scanned() && agent.context.asksForEachStart())", "")
                        .shownBy("HUNGLIST"),
                Mutant.of("a-process-table-is-a-whole-list", "0201")
                        .core(
                                "Permits.java",
                                "listed.scanned() && agent.context.asksForEachStart()",
                                "listed.scanned()")
                        .shownBy("HUNGLIST-OFF"));
    }

    private static Mutant aLateClaimStays() {
        return Mutant.of("a-late-claim-stays", "11")
                .core("HookStarts.java", "} else if (late.isClaim()) {", "} else if (late.id() < 0) {")
                .shownBy("LATECLAIM");
    }

    private static Mutant anEndIsToldOnce() {
        return Mutant.of("an-end-is-told-once", "11")
                .model(
                        "SimVms.java",
                        "host.tmpfs.released.put(vm, saidNs);",
                        "if (!host.agent.isUp()) host.tmpfs.released.put(vm, saidNs);")
                .shownBy("HEARDONCE");
    }

    private static Mutant claimBesideAClaim() {
        return Mutant.of("claim-beside-a-claim", "11")
                .shared("record/VmClaimRules.java", "if (elsewhere.isPresent()) {", "if (wish.claim().isEmpty()) {")
                .shownBy("BACKDOOR");
    }

    private static Mutant startClaimEndsUnseen() {
        return Mutant.of("start-claim-ends-unseen", "11")
                .core("VmEnds.java", "if (permits.awaitsList(permit.id()) ||", "if (")
                .coveredBecause("what seems to have ended is looked for again behind its start barrier")
                .core("VmEnds.java", "&& isBarred(permit.vm(), listed, out)", "")
                .shownBy("OLDSIGHT");
    }

    private static Mutant oldListExcusesAStart() {
        return Mutant.of("old-list-excuses-a-start", "10")
                .core(
                        "SshMethod.java",
                        "(permit.isStartClaim() || !listed.names(permit.vm())))",
                        "!listed.names(permit.vm()))")
                .shownBy("STARTAGAIN");
    }

    private static Mutant permitUsedTwice() {
        return Mutant.of("permit-used-twice", "11")
                .core("HookStarts.java", CLAIMS, ADMITS_AT_ONCE)
                .shownBy("REUSED");
    }

    private static Mutant permitUsedAgainAfterItsStart() {
        return Mutant.of("permit-used-again-after-its-start", "11")
                .core("HookStarts.java", CLAIMS, ADMITS_AT_ONCE)
                .shownBy("REPEATED");
    }

    /** Of a permit that the hook redeems, its start begins under it. */
    private static Mutant permitIsAClaim() {
        return Mutant.of("permit-is-a-claim", "11")
                .core(
                        "HookStarts.java",
                        "if (wait != null && !wanted.claim().equals(wait.claim(agent.local.requireIncarnation()))) {",
                        "if (wait == null && wanted.first()) {")
                .core("HookStarts.java", CLAIMS, ADMITS_AT_ONCE)
                .shownBy("BELATED");
    }

    private static Mutant anOldWordEndsAClaim() {
        return Mutant.of("an-old-word-ends-a-claim", "11")
                .core("VmEnds.java", "&& takenNs(permit) < released.saidNs();", ";")
                .shownBy("OLDWORD");
    }

    private static Mutant beatNamesAStart() {
        return Mutant.of("beat-names-a-start", "10")
                .core("Permits.java", "seen.pid() > 0 || !mayBeStarting(seen.vm())", "true")
                .shownBy("UNFORKED-OFF");
    }

    private static Mutant anAnswerLostIsLostForGood() {
        return Mutant.of("an-answer-lost-is-lost-for-good", "10")
                .model("SimTmpfs.java", "if (!token.equals(foundFor)) {", "if (!found.isEmpty()) {")
                .shownBy("LOSTWORD");
    }

    private static Mutant aVmThatOutlivesTheFirstShellIsForgotten() {
        return Mutant.of("a-vm-that-outlives-the-first-shell-is-forgotten", "10")
                .model("SimTmpfs.java", "if (!token.equals(foundFor)) {", "if (!found.isEmpty()) {")
                .shownBy("STUCK");
    }

    private static final String CLAIMS =
            "        starts.put(wait.reply(), wait.asDeciding());\n" + "        if (granted.isPresent()) {";
    private static final String ADMITS_AT_ONCE =
            "        if (own.stream().anyMatch(permit -> permit.isHeldBy(agent.self(), agent.local.incarnation()))) {\n"
                    + "            admit(wait, own.get(0), record.nextNumber(), out);\n"
                    + "            return;\n"
                    + "        }\n" + CLAIMS;
}
