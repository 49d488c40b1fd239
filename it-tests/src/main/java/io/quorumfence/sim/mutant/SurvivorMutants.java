package io.quorumfence.sim.mutant;

import java.util.List;

/** What lets a few survivors go on, and what keeps them from going too far. */
final class SurvivorMutants {
    private SurvivorMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("ended-lives-owe-a-promise", "0196")
                        .core("Promises.java", "promised.addAll(EndedIncarnations.of(record));", "")
                        .shownBy("LASTOF3"),
                Mutant.of("ended-lives-owe-an-opinion", "0196")
                        .shared("record/EndedIncarnations.java", "living.removeAll(of(record));", "")
                        .shownBy("LASTOF3"),
                Mutant.of("who-counted-alone-is-left-alone", "15")
                        .core(
                                "Promises.java",
                                ".filter(counted -> strict || !counted.equals(Set.of(work.suspect)))",
                                "")
                        .coveredBecause("behind an operator's word the epoch in force is enough")
                        .core("Promises.java", "knownDead ? record.epoch() : newestEpoch()", "newestEpoch()")
                        .shownBy("ALONELAST"),
                Mutant.of("a-word-waits-for-old-counts", "15")
                        .core("Promises.java", "knownDead ? record.epoch() : newestEpoch()", "newestEpoch()")
                        .coveredBecause("after a death confirmation, other silent hosts need not promise")
                        .core("Promises.java", "witnesses.isWaived(work.suspect, other)", "false")
                        .shownBy("PAIRLAST"),
                Mutant.of("ended-lives-are-to-be-reached", "0196")
                        .core("Fitness.java", "&& !EndedIncarnations.isEnded(record, peer.host());", ";")
                        .shownBy("LASTOF3"),
                Mutant.of("a-shell-ends-a-life", "0196")
                        .shared(
                                "record/EndedIncarnations.java",
                                "method == FencingMethod.TIME || method == FencingMethod.PILL",
                                "true")
                        .shownBy("H1a"),
                awaitedWithoutStorages(),
                noWitnessWithoutStorages(),
                learnsFromStoragesOnly(),
                aLaterIncarnationHasEndedToo(),
                endedIncarnationsHaveNoAge(),
                theDeadWaitForOneAnother(),
                aNewcomerAlwaysCounts(),
                shownAtNoTime(),
                fewEpochsInALargeCell(),
                showsACountItMayForget(),
                onceAliveAlwaysAlive(),
                theOldestTermsHold(),
                anyArmedTermsHold());
    }

    private static Mutant awaitedWithoutStorages() {
        return Mutant.of("a-host-without-storages-is-awaited-there", "0200")
                .core(
                        "FailureDetector.java",
                        "                    && !storageless.isWithout(other, worker.id(), windowNs, nowNs)",
                        "")
                .shownBy("BLINDTHIRD");
    }

    private static Mutant noWitnessWithoutStorages() {
        return Mutant.of("a-host-without-storages-is-no-witness", "0200")
                .core("Witness.java", "fitness.unfitToWitness(", "fitness.unfit(")
                .shownBy("BLINDTHIRD");
    }

    private static Mutant learnsFromStoragesOnly() {
        return Mutant.of("claims-are-learnt-from-storages-only", "0200")
                .core("Witness.java", "asked.record().ifPresent(record -> replica.shown(record, nowNs));", "")
                .shownBy("BLINDTHIRD");
    }

    private static Mutant aLaterIncarnationHasEndedToo() {
        return Mutant.of("a-later-life-has-ended-too", "0196")
                .shared(
                        "record/EndedIncarnations.java",
                        "record.standingClaimOn(host, entry.incarnation())",
                        "record.claims().stream().filter(one -> one.suspect().equals(host))\n"
                                + "                        .reduce((a, b) -> b)")
                .shownBy("COMESBACK");
    }

    private static Mutant endedIncarnationsHaveNoAge() {
        return Mutant.of("ended-lives-have-no-age", "0196")
                .core(
                        "TimeMethod.java",
                        "if (record.host(dead).isEmpty()) {",
                        "if (record.host(dead).isEmpty() || !record.gone().contains(dead)) {")
                .shownBy("ENDEDAGE");
    }

    private static Mutant theDeadWaitForOneAnother() {
        return Mutant.of("the-dead-wait-for-one-another", "0007")
                .core("TimeMethod.java", "&& !promises.isBlockedBy(promised)) {", ") {")
                .shownBy("TOGETHER");
    }

    private static Mutant aNewcomerAlwaysCounts() {
        return Mutant.of("a-newcomer-always-counts", "0007")
                .core("TimeMethod.java", "if (promise.getValue().terms().isPresent()) {", "if (!promised.isEmpty()) {")
                .shownBy("BACKBESIDE");
    }

    private static Mutant shownAtNoTime() {
        return Mutant.of("terms-were-shown-at-no-time", "4")
                .core("TimeMethod.java", "if (promise.getValue().terms().isPresent()) {", "if (promised.isEmpty()) {")
                .shownBy("SHOWNONCE");
    }

    private static Mutant fewEpochsInALargeCell() {
        return Mutant.of("few-epochs-in-a-large-cell", "15")
                .shared("record/Compaction.java", "Math.min(EPOCHS_MAX, Math.max(EPOCHS, members))", "EPOCHS")
                .shownBy("RACK");
    }

    private static Mutant showsACountItMayForget() {
        return Mutant.of("shows-a-count-it-may-forget", "15")
                .core("Beats.java", "s.replica.storedEpoch(),", "s.record().orElseThrow().epoch(),")
                .core("Rounds.java", "s.replica.storedEpoch(),", "s.record().orElseThrow().epoch(),")
                .shownBy("EPOCHLOST");
    }

    private static Mutant onceAliveAlwaysAlive() {
        return Mutant.of("once-alive-always-alive", "6")
                .core("SshMethod.java", "\n                || evidence().foundAlive();", ";")
                .shownBy("ONCEALIVE");
    }

    private static Mutant theOldestTermsHold() {
        return Mutant.of("the-oldest-terms-hold", "0197")
                .shared(
                        "model/ShownTerms.java",
                        "newest.terms.withSpansOf(older.terms)",
                        "newest.terms.withArmed(newest.terms.armed() && older.terms.armed())")
                .shownBy("OLDTERMS");
    }

    private static Mutant anyArmedTermsHold() {
        return Mutant.of("any-armed-terms-hold", "0197")
                .shared(
                        "model/ShownTerms.java",
                        "newest.terms.withSpansOf(older.terms)",
                        "newest.terms.withArmed(newest.terms.armed() || older.terms.armed())")
                .shownBy("WEAKER");
    }
}
