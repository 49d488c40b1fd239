package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Speeds up automatic recovery: this host grants itself a permit and redeems it in one change of the cell record. That
 * is a <i>direct</i> permit (rule 23). Like any redemption it waits until the watchdog is armed, so that time can prove
 * the VM gone (rule 12). Every request for a permit passes here, and waits a moment for a complete list of VMs.
 */
final class DirectGrants {
    /** A host that is not armed by then grants an ordinary permit, which another host can still end. */
    private static final long ARMING_NS = 2_000 * Timing.MILLI;

    /** The time in which a list is made. */
    private static final long LIST_NS = 1_500 * Timing.MILLI;

    /** A request of a batch may be malformed, or held up elsewhere. */
    private static final long BATCH_NS = 250 * Timing.MILLI;

    private record Batch(int missing, long untilNs) {}

    private record Wait(GrantAsked asked, long sinceNs, boolean deciding) {}

    private final PermitContext agent;
    private final LocalPermits permits;
    private final GrantRules rules;

    private final Map<ReplyId, Wait> waits = new LinkedHashMap<>();
    private Optional<Batch> batch = Optional.empty();

    DirectGrants(PermitContext agent, LocalPermits permits, GrantRules rules) {
        this.agent = agent;
        this.permits = permits;
        this.rules = rules;
    }

    boolean isWaiting() {
        return !waits.isEmpty();
    }

    boolean needsArming() {
        return waits.values().stream().anyMatch(wait -> isDirect(wait.asked()));
    }

    /** A prepared ballot would take the first request alone, so all of them wait for the last. */
    void announced(int count, long nowNs) {
        batch = Optional.of(gathering(nowNs)
                .map(open -> new Batch(open.missing + count, open.untilNs))
                .orElse(new Batch(count, nowNs + BATCH_NS)));
    }

    private Optional<Batch> gathering(long nowNs) {
        return batch.filter(open -> open.missing > 0 && nowNs < open.untilNs);
    }

    void asked(GrantAsked asked, long nowNs, Out out) {
        batch = gathering(nowNs).map(open -> new Batch(open.missing - 1, open.untilNs));
        if (rules.awaitsList(asked, nowNs)) {
            waits.put(asked.reply(), new Wait(asked, nowNs, false));
            out.command(new LocalCommand.ListVms(agent.nextId()));
        } else if (batch.isEmpty() && !isDirect(asked)) {
            rules.asked(asked, nowNs, out);
        } else if (rules.passes(asked, nowNs, out)) {
            waits.put(asked.reply(), new Wait(asked, nowNs, false));
        }
    }

    private boolean isDirect(GrantAsked asked) {
        return RecoveryCalls.isDirect(asked.requestId())
                && asked.destination().equals(agent.self())
                && agent.context.asksForEachStart();
    }

    void progress(long nowNs, Out out) {
        if (gathering(nowNs).isEmpty()) {
            List<Wait> due =
                    waits.values().stream().filter(wait -> !wait.deciding()).toList();
            agent.replica.together(() -> due.forEach(wait -> submit(wait, nowNs, out)), nowNs);
        }
    }

    /** If this agent dies, its stand-in must be able to give each direct permit up. Peers can end any other. */
    private boolean isStandInFull() {
        return permits.unstarted().size()
                        + waits.values().stream().filter(Wait::deciding).count()
                >= LocalCommand.ListUnusedPermits.MAX;
    }

    private void submit(Wait wait, long nowNs, Out out) {
        GrantAsked asked = wait.asked();
        if (nowNs - wait.sinceNs() <= LIST_NS && rules.awaitsList(asked, nowNs)) {
            return;
        }
        if (!isDirect(asked) || isStandInFull()) {
            waits.remove(asked.reply());
            rules.asked(asked, nowNs, out);
        } else if (!rules.passes(asked, nowNs, out)) {
            waits.remove(asked.reply());
        } else if (agent.lease.isArmed() || !agent.policy.canArm()) {
            waits.put(asked.reply(), new Wait(asked, wait.sinceNs(), true));
            agent.replica.submit(
                    new RecordChange.GrantRedeemed(GrantRules.change(asked), agent.local.requireIncarnation()),
                    new PermitRequest.GrantWanted(asked.reply(), asked.requestId(), asked.vm()),
                    nowNs);
        } else if (nowNs - wait.sinceNs() > ARMING_NS + agent.workers.beatGapNs()) {
            waits.remove(asked.reply());
            rules.asked(asked, nowNs, out);
        }
    }

    /**
     * Lets recovery use a direct permit that this process has had decided. That decision comes after every end of a
     * permit that an earlier process proposed. A permit that is merely seen in the record could still be ended so.
     */
    void decided(PermitRequest.GrantWanted wanted, CellRecord record) {
        if (waits.remove(wanted.reply()) == null) {
            return;
        }
        for (Permit permit : record.openPermits(wanted.vm())) {
            if (permit.requestId().equals(wanted.requestId()) && permits.isUntold(permit)) {
                permits.of(permit.id()).prepare();
            }
        }
    }

    void refused(PermitRequest.GrantWanted wanted) {
        waits.remove(wanted.reply());
    }
}
