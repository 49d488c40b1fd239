package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** The guards of trust in a fence device, of a renewal by it, and of switching a host on again. */
final class PowerTrustMutants {
    private static final String TRUST = "DeviceTrust.java";
    private static final String SWITCHED = "SwitchedOffHosts.java";

    private PowerTrustMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofTrust(), ofRenewals(), ofSwitchingOn())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> ofTrust() {
        return List.of(
                Mutant.of("on-ends-distrust", "29")
                        .core(
                                TRUST,
                                "saidOnNs.put(host, nowNs);",
                                "saidOnNs.put(host, nowNs); distrusted.remove(host);")
                        .shownBy("false-off-again"),
                Mutant.of("distrust-is-forgotten", "29")
                        .core(TRUST, "distrusted.addAll(memory.distrusted());", "")
                        .shownBy("false-off-rebooted"),
                Mutant.of("any-recent-echo-shows-a-lie", "29")
                        .core(TRUST, "peer.echoedNs() > off.sinceNs()", "true")
                        .shownBy("bmc-old-echo"),
                Mutant.of("trust-is-forgotten", "29")
                        .core(TRUST, "trusted.addAll(memory.trusted());", "")
                        .shownBy("bmc-forgotten"),
                Mutant.of("distrust-of-a-peer-ignored", "29")
                        .core(TRUST, "distrustedByPeer.put(host, incarnation);", "")
                        .shownBy("false-off-seen-by-one"),
                Mutant.of("short-off-passes-a-hold", "29")
                        .core("FenceDevices.java", "!awaitsHold && ", "")
                        .shownBy("false-off-on-hold"),
                Mutant.of("restarted-device-believed", "29")
                        .core("FenceDevices.java", " && !trust.mayHaveRestarted(host);", ";")
                        .shownBy("false-off-restarted"),
                Mutant.of("restarted-device-believed-under-a-claim", "29")
                        .core("PowerMethod.java", "offs == 0 && trust.mayHaveRestarted(work.suspect)", "false")
                        .core("PowerMethod.java", "devices.isDoubtful(work.suspect, work.incarnation, nowNs)", "false")
                        .shownBy("false-off-restarted-late"),
                Mutant.of("cleared-device-not-asked", "29")
                        .core("FenceDevices.java", "tryUnjudged(entry, out);", "")
                        .shownBy("false-off-cleared"),
                Mutant.of("returned-device-not-asked", "I7")
                        .core("FenceDevices.java", "if (hasRejoinedSinceFailedCheck(entry))", "if (false)")
                        .shownBy("bmc-returns"),
                Mutant.of("claim-and-proof-apart", "I7")
                        .core("Declaration.java", "takeOverFrom == null ? ladder", "false ? ladder")
                        .shownBy("loss-one-change"),
                Mutant.of("claim-proven-by-one-status", "9")
                        .core("FenceDevices.java", "row.spanNs() >= trust.statusGapNs(host)", "true")
                        .shownBy("loss-last-writes"));
    }

    private static List<Mutant> ofRenewals() {
        return List.of(
                Mutant.of("off-renews-nothing", "30")
                        .core("DeviceRenewals.java", "s.renewals.devicesNs = coveredNs;", "")
                        .shownBy("death-stalls-storage"),
                Mutant.of("gone-members-not-asked", "30")
                        .core(
                                "DeviceRenewals.java",
                                "coveredNs = Math.min(coveredNs, peerNs);",
                                "coveredNs = s.record().get().gone().contains(peer.host()) ? coveredNs"
                                        + " : Math.min(coveredNs, peerNs);")
                        .shownBy("off-peer-third-returns"),
                Mutant.of("renewal-from-the-answer", "30")
                        .core("OffPeers.java", "query.askedNs(), Math::max", "askedNs, Math::max")
                        .shownBy("off-peer-answer-late"),
                Mutant.of("distrusted-off-renews", "30")
                        .core("OffPeers.java", "&& devices.trust.isBelieved(host)", "")
                        .shownBy("off-peer-distrusted"),
                Mutant.of("restarted-off-renews", "30")
                        .core("OffPeers.java", "&& !devices.trust.mayHaveRestarted(query.host())", "")
                        .shownBy("off-peer-restarted"),
                Mutant.of("dropped-status-is-a-restart", "30")
                        .core(TRUST, "steadyOffNs.put(host, nowNs);", "")
                        .shownBy("death-stalls-dropped-status"));
    }

    private static List<Mutant> ofSwitchingOn() {
        return List.of(
                Mutant.of("switched-on-before-the-proof", "9")
                        .core(SWITCHED, "claim.isProven() && !record.isBarred(host)", "true")
                        .shownBy("switched-off"),
                Mutant.of("switched-on-without-the-setting", "9")
                        .core(SWITCHED, "s.config.ladder().of(work.suspect).switchOn() && ", "")
                        .shownBy("switched-off-for-good"),
                Mutant.of("switched-on-in-a-loop", "9")
                        .core(SWITCHED, "return again ?", "return false ?")
                        .shownBy("switched-off-twice"),
                Mutant.of("switched-on-though-never-on", "9")
                        .core("PowerMethod.java", "statuses.wasOn()", "true")
                        .shownBy("off-by-operator-unseen"),
                Mutant.of("operators-off-unnoticed", "9")
                        .core("PowerMethod.java", "s.config.ladder().of(work.suspect).switchOn()", "false")
                        .shownBy("off-by-operator-later"),
                Mutant.of("switched-on-though-confirmed", "9")
                        .core(SWITCHED, "confirmations.has(host)", "false")
                        .core(SWITCHED, "isProvenBy(proven, List.of(FencingMethod.OPERATOR))", "false")
                        .shownBy("off-confirmed"),
                Mutant.of("switched-on-in-a-shutdown", "9")
                        .core(SWITCHED, " && !wasShuttingDown(work)", "")
                        .shownBy("off-in-shutdown"));
    }
}
