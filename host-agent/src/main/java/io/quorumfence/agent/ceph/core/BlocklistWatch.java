package io.quorumfence.agent.ceph.core;

import io.quorumfence.agent.ceph.core.BlocklistRules.Findings;
import io.quorumfence.agent.ceph.core.BlocklistRules.Refusal;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Decides when to check the blocklist, and keeps the findings. */
final class BlocklistWatch {
    static final String ALERT = AlertCode.CEPH_BLOCKLIST.code();

    private static final Duration AT_REST = Duration.ofMinutes(1);

    private static final Duration RETRY = Duration.ofSeconds(2);
    /** One slow command or a returning host is no reason to wake anybody. */
    private static final Duration ALERT_AFTER = Duration.ofSeconds(15);

    private final HostId self;
    private final BlocklistCheck check;
    private Findings findings = Findings.NONE;
    private Optional<DeliverAlert> alert = Optional.empty();
    private List<Claim> checkedFor = List.of();
    private long checkedNs;
    private long untroubledNs;

    BlocklistWatch(HostId self, BlocklistCheck check, long nowNs) {
        this.self = self;
        this.check = check;
        untroubledNs = nowNs;
        checkedNs = nowNs - AT_REST.toNanos();
    }

    /** Takes the findings of a check that has ended, and begins the next one if it is due. */
    void advance(Turn turn) {
        check.takeFindings().ifPresent(found -> {
            findings = found;
            checkedNs = turn.nowNs();
            updateAlert(turn);
        });
        if (check.isUnderWay()) {
            return;
        }
        if (findings.trouble().isEmpty()) {
            untroubledNs = turn.nowNs();
        }
        List<Claim> fenced = check.fenced(turn.agent());
        boolean isListed = fenced.stream().map(Claim::token).allMatch(findings.blocked()::contains);
        boolean atRest =
                turn.agent().joined() != 0 && isListed && ofStart(turn.agent()).isEmpty();
        if (!fenced.equals(checkedFor) || turn.nowNs() - checkedNs >= (atRest ? AT_REST : RETRY).toNanos()) {
            checkedFor = fenced;
            check.begin(turn);
        }
    }

    private void updateAlert(Turn turn) {
        String trouble = findings.trouble();
        if (trouble.isEmpty()) {
            alert.ifPresent(raised -> turn.issue(
                    new BlocklistCommand.Alert(new DeliverAlert(ALERT, raised.text(), false, raised.subject()))));
            alert = Optional.empty();
        } else if (checkedNs - untroubledNs >= ALERT_AFTER.toNanos()) {
            DeliverAlert raised = new DeliverAlert(
                    ALERT, trouble + ". " + self + " starts no VM meanwhile.", true, AlertSubject.of(self));
            if (alert.isEmpty()) {
                turn.issue(new BlocklistCommand.Alert(raised));
            }
            alert = Optional.of(raised);
        }
    }

    Findings findings() {
        return findings;
    }

    Optional<DeliverAlert> alert() {
        return alert;
    }

    /** Why this agent may not give a permit now. */
    Optional<Refusal> ofPermit(FencingSummary agent) {
        return BlocklistRules.ofPermit(check.fenced(agent), findings);
    }

    /** Whether this host has no entry, and none is still to come. */
    boolean isUnlisted(FencingSummary agent) {
        return agent.joined() != 0 && findings.unlistedIn() == agent.joined();
    }

    /** Why no VM may start here now. */
    Optional<Refusal> ofStart(FencingSummary agent) {
        return ofPermit(agent).or(() -> BlocklistRules.ofDestination(self, agent.joined(), findings));
    }
}
