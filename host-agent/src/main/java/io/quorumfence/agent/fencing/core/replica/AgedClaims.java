package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The claims that have left the storm window. The record holds no time, so a new process would otherwise count every
 * claim in it as new, however old.
 */
final class AgedClaims {
    private List<AgedClaim> known = List.of();

    void loaded(List<AgedClaim> claims) {
        known = Stream.concat(known.stream(), claims.stream()).distinct().toList();
    }

    boolean has(Claim claim) {
        return known.contains(of(claim));
    }

    void store(CellRecord record, Set<FenceToken> aged, Out out) {
        List<AgedClaim> now = record.claims().stream()
                .filter(claim -> aged.contains(claim.token()))
                .map(AgedClaims::of)
                .toList();
        if (!known.containsAll(now)) {
            known = now;
            out.command(new LocalCommand.StoreAgedClaims(now));
        }
    }

    private static AgedClaim of(Claim claim) {
        return new AgedClaim(claim.token(), claim.incarnation());
    }
}
