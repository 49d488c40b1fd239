package io.quorumfence.sim.mutant;

import java.util.List;

/** The guards of a change of quorum storages (rule 22). */
final class StorageChangeMutants {
    private static final String SEAL = "record/StorageSeal.java";
    private static final String RULES = "record/StorageRules.java";

    private StorageChangeMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("closed-storages-go-on", "22")
                        .shared(
                                "record/Seat.java",
                                "return StorageList.of(record).names(storages) && covers(record);",
                                "return covers(record);")
                        .shownBy("storages-hosts-off"),
                Mutant.of("copies-before-the-seals", "22")
                        .shared(SEAL, "isHeld(host, closed, reading)))", "true))")
                        .shownBy("storages-unaware"),
                Mutant.of("renews-on-closed-storages", "22")
                        .core("Beats.java", " && isOnOpenStorages(s)", "")
                        .shownBy("storages-left-behind"),
                Mutant.of("opens-before-the-copy", "22")
                        .shared("record/MembershipCheck.java", "return added.isEmpty() ||", "return true ||")
                        .shownBy("storages-too-early"),
                Mutant.of("last-beats-stay-behind", "22")
                        .shared(SEAL, "return Optional.of(last);", "return Optional.of(Map.of());")
                        .shownBy("storages-host-dies"),
                Mutant.of("closes-under-a-claim", "22")
                        .shared(RULES, "if (open.isPresent()) {", "if (open.isPresent() && record.version() < 0) {")
                        .shownBy("storages-open-claim"),
                Mutant.of("one-id-for-two-places", "22")
                        .shared(RULES, "begun.places().equals(wish.places())", "true")
                        .shownBy("storages-two-commands"),
                Mutant.of("a-storage-id-returns", "22")
                        .shared("record/StorageList.java", ".filter(retired::contains)", ".filter(id -> false)")
                        .shownBy("storages-two-commands"),
                Mutant.of("closes-beside-a-cut-off-host", "22")
                        .core("StorageChange.java", "detector.networkAge(host, nowNs) > suspectNs", "false")
                        .shownBy("storages-no-network"),
                Mutant.of("a-cut-off-host-closes", "22")
                        .core("StorageChange.java", "nowNs - lease.status().networkNs() > suspectNs", "false")
                        .shownBy("storages-no-majority"));
    }
}
