package io.quorumfence.sim.mutant;

import java.util.List;

/** What the blocklist guard needs to shut a fenced host out, and to cut off no other. */
final class BlocklistMutants {
    private static final String GUARD = "host-agent/src/main/java/io/quorumfence/agent/ceph/core/";

    private BlocklistMutants() {}

    static List<Mutant> all() {
        return List.of(
                inGuard(
                                "blocklist-holds-no-grant",
                                "BlocklistGate.java",
                                "now -> ofPermit(now).or(",
                                "now -> Optional.<Refusal>empty().or(")
                        .shownBy("blocklist-denied"),
                inGuard("blocklist-passes-an-unread-proof", "BlocklistRules.java", "return unread ?", "return false ?")
                        .shownBy("blocklist-denied"),
                inGuard(
                                "blocklist-passes-every-yes",
                                "BlocklistGate.java",
                                "reply instanceof ReplyCommand.ReplyAdmitted",
                                "false")
                        .shownBy("blocklist-late-proof"),
                inGuard(
                                "blocklist-confirms-unseen",
                                "BlocklistRules.java",
                                "!findings.blocked().contains(claim.token())",
                                "false")
                        .shownBy("blocklist-hangs"),
                inGuard(
                                "blocklist-failed-add-counts",
                                "BlocklistCheck.java",
                                "result instanceof BlocklistInput.Added",
                                "result instanceof BlocklistInput.Added || !pass.missing.isEmpty()")
                        .shownBy("blocklist-denied"),
                inGuard("blocklist-expiring-entry-counts", "BlocklistCheck.java", "expiring.isPresent()", "false")
                        .shownBy("blocklist-expiring"),
                inGuard("blocklist-lifts-at-once", "BlocklistCheck.java", "turn.agent().between() ||", "true ||")
                        .shownBy("blocklist-zombie"),
                inGuard("blocklist-lifts-with-unsent-data", "BlocklistCheck.java", "read.sending()", "false")
                        .shownBy("blocklist-return"),
                inGuard(
                                "blocklist-forgets-late-entries",
                                "BlocklistCheck.java",
                                "turn.nowNs() >= lateEntriesUntilNs",
                                "true")
                        .shownBy("blocklist-return"),
                inGuard(
                                "blocklist-ignores-the-own-entry",
                                "BlocklistWatch.java",
                                "BlocklistRules.ofDestination(self, agent.joined(), findings)",
                                "Optional.empty()")
                        .shownBy("blocklist-return"),
                inGuard(
                                "blocklist-adds-a-returned-host",
                                "BlocklistCheck.java",
                                "!fenced(turn.agent()).contains(claim)",
                                "false")
                        .shownBy("blocklist-old-record"));
    }

    static Mutant inGuard(String name, String file, String find, String replace) {
        return new Mutant(
                name, "BLOCKLIST", "", 0, List.of(new Mutant.Edit(GUARD, file, find, replace)), "", List.of());
    }
}
