package io.quorumfence.sim.mutant;

import java.util.List;

/** Each switches off a whole feature that keeps VMs running. The default campaign has to fail without it. */
final class FeatureMutants {
    private static final long SEEDS = 300;

    private FeatureMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("without-stand-in", "21")
                        .core("Briefing.java", "context.config().reaction().standIn()", "false")
                        .within(SEEDS),
                Mutant.of("without-hold", "24")
                        .core("lease/Hold.java", "publish(s, wantedNs);", "")
                        .within(SEEDS),
                Mutant.of("without-freeze", "25")
                        .core("lease/Lease.java", "s.freeze.begin(s, nowNs, out)", "false")
                        .within(SEEDS));
    }
}
