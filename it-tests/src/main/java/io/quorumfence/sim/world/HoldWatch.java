package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Checks that a claim in a host's mailbox stops its renewals. It reads the agent's state only to accuse it. */
final class HoldWatch {
    private final SimCell cell;

    /** Since when a claim is known to stand in the suspect's mailbox on a storage majority. */
    private final Map<FenceToken, Long> holds = new HashMap<>();

    HoldWatch(SimCell cell) {
        this.cell = cell;
    }

    void raised(FenceToken token) {
        holds.putIfAbsent(token, cell.time.nowNs());
    }

    /** Write-then-read on both sides: no round that began after the mail was there may renew (rule 6). */
    void look() {
        CellRecord record = cell.oracle.latest();
        if (record == null || holds.isEmpty()) {
            return;
        }
        holds.keySet()
                .removeIf(token -> record.claim(token)
                        .filter(claim -> claim.isOpen() || claim.isProven())
                        .isEmpty());
        holds.forEach((token, sinceNs) -> {
            Claim claim = record.claim(token).orElseThrow();
            SimHost host = cell.host(claim.suspect());
            AgentState state = host.agent.state();
            if (state != null && claim.incarnation().equals(host.tmpfs.incarnation)) {
                OptionalLong renewed = AgentInsight.storageRenewedNs(state);
                if (renewed.isPresent() && host.clock.trueAt(renewed.getAsLong()) > sinceNs) {
                    cell.oracle.broken(
                            "HOLD", host.id + " renewed by storage while token " + token + " stands in its mailbox");
                }
            }
        });
    }
}
