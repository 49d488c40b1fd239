package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** The guards of the action freeze. */
final class FreezeMutants {
    private FreezeMutants() {}

    static List<Mutant> all() {
        return Stream.concat(resumeRounds().stream(), frozenHosts().stream()).toList();
    }

    private static List<Mutant> resumeRounds() {
        return List.of(
                Mutant.of("claimed-frozen-host-counts", "25")
                        .core("ResumeRound.java", "&& unclaimed", "")
                        .shownBy("freeze-proven-pair"),
                Mutant.of("newer-record-counts", "25")
                        .core("ResumeRound.java", "answer.token() <= record.version()", "true")
                        .shownBy("freeze-unknown-proof"),
                Mutant.of("own-promise-forgotten", "25")
                        .core("lease/Freeze.java", "promisedVersion <= record.version()", "true")
                        .coveredBecause("a frozen peer knows the newer record")
                        .core("ResumeRound.java", "answer.token() <= record.version()", "true")
                        .shownBy("freeze-after-vote"),
                Mutant.of("frozen-host-acknowledges", "25")
                        .core("Acknowledging.java", "lease.isFrozen() ?", "false ?")
                        .shownBy("freeze-proven-pair"),
                Mutant.of("resumes-past-fenced", "25")
                        .core("lease/Freeze.java", "!isVetoed && ", "")
                        .shownBy("freeze-confirmed-dead"),
                Mutant.of("stand-in-vetoes-for-good", "25")
                        .core("lease/Freeze.java", "= isOverruled ?", "= false ?")
                        .shownBy("freeze-withdrawn-claim"),
                Mutant.of("stand-in-overrules-stand-in", "25")
                        .core("lease/ResumeRound.java", " && answer.knowsRecord()", "")
                        .shownBy("freeze-confirmer-away"),
                Mutant.of("agent-is-overruled", "25")
                        .core("lease/Freeze.java", "= ack.knowsRecord() ?", "= false ?")
                        .shownBy("freeze-confirmed-unread"),
                Mutant.of("long-expiry-while-frozen", "25")
                        .core("lease/Freeze.java", "nowNs + s.selfNs() + s.timing.actNs()", "nowNs + LIMIT_NS")
                        .shownBy("freeze-late-resume"));
    }

    private static List<Mutant> frozenHosts() {
        return List.of(
                Mutant.of("freeze-not-verified", "25")
                        .core("lease/Freeze.java", "if (!done.frozen())", "if (false)")
                        .shownBy("freeze-fails"),
                Mutant.of("reset-for-a-late-obstacle", "25")
                        .core("LeaseExpiry.java", "if (lease.cancelFreeze())", "if (false)")
                        .shownBy("freeze-mixed"),
                Mutant.of("freezes-under-intent", "25")
                        .core("LeaseExpiry.java", "fencing.mayBeSwitchingOff()", "false")
                        .shownBy("freeze-under-intent"),
                Mutant.of("stops-before-intent", "25")
                        .core("LeaseExpiry.java", "fencing.mayBeSwitchingOff()", "fencing.isPowerFencing()")
                        .shownBy("freeze-before-intent"),
                Mutant.of("no-probe", "25")
                        .core("lease/Freeze.java", "isProbe ? HostPhase.LATCHED", "false ? HostPhase.LATCHED")
                        .shownBy("freeze-deaf"),
                Mutant.of("no-wait-for-ports", "25")
                        .core("lease/Freeze.java", "nowNs - returnedNs < GRACE_NS", "false")
                        .shownBy("freeze-outage"),
                Mutant.of("idle-host-does-not-wait", "25")
                        .core("lease/Lease.java", "s.freeze.returned(nowNs);", "")
                        .shownBy("freeze-beside-idle"),
                Mutant.of("gives-up-at-the-first-claim", "25")
                        .core("lease/Freeze.java", "firstFencedNs >= GRACE_NS", "firstFencedNs >= 0")
                        .shownBy("freeze-early-claim"),
                Mutant.of("filter-forgotten", "25")
                        .core("LocalDesk.java", "s.policy.filterClosed(true);", "")
                        .shownBy("freeze-crash"),
                Mutant.of("frozen-for-ever", "25")
                        .core("lease/Freeze.java", ">= LIMIT_NS", "< 0")
                        .shownBy("freeze-limit"),
                Mutant.of("empty-host-abstains", "25")
                        .core("lease/Freeze.java", "isEmpty ? mayResume(s)", "isEmpty ? false")
                        .shownBy("freeze-half-empty"),
                Mutant.of("empty-host-keeps-a-new-vm", "25")
                        .core("lease/Freeze.java", "if (!hasNoVm(s))", "if (false)")
                        .shownBy("freeze-empty-gets-vm"),
                Mutant.of("empty-host-does-not-rejoin", "25")
                        .core("lease/Freeze.java", "worker.okEndNs() > s.leaseEndNs()", "false")
                        .shownBy("freeze-empty-survivor"),
                Mutant.of("obstacle-ignored", "25")
                        .core("lease/Freeze.java", "&& hindrance(s).isEmpty()", "")
                        .shownBy("freeze-obstacle"));
    }
}
