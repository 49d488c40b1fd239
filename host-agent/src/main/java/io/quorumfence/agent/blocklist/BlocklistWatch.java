package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.blocklist.BlocklistRules.Findings;
import io.quorumfence.agent.blocklist.BlocklistRules.Refusal;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Decides when to check the blocklist, and keeps the findings. One thread ticks; any thread may ask. */
final class BlocklistWatch {
    static final String ALERT = "ceph-blocklist";

    private static final Duration AT_REST = Duration.ofMinutes(1);

    private static final Duration RETRY = Duration.ofSeconds(2);
    /** One slow command or a returning host is no reason to wake anybody. */
    private static final Duration ALERT_AFTER = Duration.ofSeconds(15);

    private final HostId self;
    private final BlocklistCheck check;
    private final LocalHost host;
    private final Consumer<DeliverAlert> alerts;
    private volatile Findings findings = Findings.NONE;
    private volatile Optional<DeliverAlert> alert = Optional.empty();
    private List<Claim> checkedFor = List.of();
    private long checkedNs;
    private long untroubledNs;

    BlocklistWatch(HostId self, BlocklistCheck check, LocalHost host, Consumer<DeliverAlert> alerts) {
        this.self = self;
        this.check = check;
        this.host = host;
        this.alerts = alerts;
        untroubledNs = host.nowNs();
        checkedNs = untroubledNs - AT_REST.toNanos();
    }

    /** Blocks while it checks. */
    void tick() {
        LocalHost.State state = host.state();
        List<Claim> fenced = fenced(state);
        boolean atRest = state.joined() != 0 && ofStart().isEmpty();
        if (findings.trouble().isEmpty()) {
            untroubledNs = host.nowNs();
        }
        if (fenced.equals(checkedFor) && host.nowNs() - checkedNs < (atRest ? AT_REST : RETRY).toNanos()) {
            return;
        }
        try {
            findings = check.run();
        } catch (RuntimeException e) {
            findings = Findings.failed("the check failed: " + e);
        }
        checkedFor = fenced;
        checkedNs = host.nowNs();
        updateAlert();
    }

    private void updateAlert() {
        String trouble = findings.trouble();
        if (trouble.isEmpty()) {
            alert.ifPresent(raised -> alerts.accept(new DeliverAlert(ALERT, raised.text(), false)));
            alert = Optional.empty();
        } else if (checkedNs - untroubledNs >= ALERT_AFTER.toNanos()) {
            boolean isNew = alert.isEmpty();
            alert = Optional.of(new DeliverAlert(ALERT, trouble + "; this host starts no VM meanwhile", true));
            alert.filter(raised -> isNew).ifPresent(alerts);
        }
    }

    private List<Claim> fenced(LocalHost.State state) {
        return state.record().map(check::fenced).orElse(List.of());
    }

    Findings findings() {
        return findings;
    }

    Optional<DeliverAlert> alert() {
        return alert;
    }

    /** Why this agent may not give a permit now. */
    Optional<Refusal> ofPermit() {
        return BlocklistRules.ofPermit(fenced(host.state()), findings);
    }

    /** Why no VM may start here now. */
    Optional<Refusal> ofStart() {
        return ofPermit()
                .or(() -> BlocklistRules.ofDestination(self, host.state().joined(), findings));
    }
}
