package io.quorumfence.agent.admin.doctor;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.Member;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** In a cell of two hosts, only the storages or a fence device keep the survivor's lease. */
final class TwoHostCheck {
    private static final String CHECK = "two-hosts";

    private TwoHostCheck() {}

    /** Empty for a cell of another size. */
    static Optional<Finding> of(CellConfig cell) {
        List<HostId> peers = cell.members().stream()
                .filter(member -> !member.removed())
                .map(Member::host)
                .filter(host -> !host.equals(cell.host()))
                .toList();
        if (peers.size() != 1 || !cell.action().isEnforceable()) {
            return Optional.empty();
        }
        HostId peer = peers.get(0);
        if (cell.hosts().size() == 2 && cell.ladder().of(peer).powered()) {
            return Optional.of(Finding.ok(
                    CHECK, "while its fence device reports " + peer + " as off, a storage stall stops no VM here"));
        }
        Deadlines deadlines = cell.deadlines();
        Duration slack = deadlines.beat().multipliedBy(2);
        long proofSeconds =
                Duration.ofNanos(TakeoverTime.ns(cell)).minus(deadlines.self()).toSeconds();
        return Optional.of(Finding.note(
                CHECK,
                "if " + peer + " dies and the storages then stall for more than "
                        + DurationText.of(deadlines.self().minus(slack)) + ", this host stops its VMs too",
                "if a storage runs on these hosts or fails over with one, time that failover, and set deadlines.self "
                        + DurationText.of(slack) + " above it, such as "
                        + DurationText.of(Duration.ofMinutes(1).plus(slack))
                        + " for a minute; a failover then takes that lease plus at most " + proofSeconds
                        + "s. See docs/guide/fencing.md#two-hosts"));
    }
}
