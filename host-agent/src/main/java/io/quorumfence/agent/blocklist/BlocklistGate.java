package io.quorumfence.agent.blocklist;

import io.quorumfence.agent.blocklist.BlocklistRules.Refusal;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands between the callers and the core. It holds a request for a permit or a start until the blocklist is confirmed,
 * and refuses it if that takes too long. Never blocks; any thread.
 */
final class BlocklistGate {
    private static final Logger LOG = LoggerFactory.getLogger(BlocklistGate.class);
    /** Enough to list and add, and well below the deadlines of the API and the hook. */
    private static final Duration HOLD = Duration.ofSeconds(3);

    private final BlocklistWatch watch;
    private final LocalHost host;
    private final Executor later;
    private final Consumer<Observation> core;
    private final Consumer<ReplyCommand> callers;

    /** @param later runs a task after a short pause */
    BlocklistGate(
            BlocklistWatch watch,
            LocalHost host,
            Executor later,
            Consumer<Observation> core,
            Consumer<ReplyCommand> callers) {
        this.watch = watch;
        this.host = host;
        this.later = later;
        this.core = core;
        this.callers = callers;
    }

    void request(Observation asked) {
        Runnable pass = () -> core.accept(asked);
        if (asked instanceof RequestObservation.GrantAsked grant) {
            hold(grant.reply(), () -> watch.ofPermit().or(() -> ofBasis(grant.basis())), pass);
        } else if (asked instanceof RequestObservation.RedeemAsked
                || asked instanceof RequestObservation.StartAsked
                || asked instanceof RequestObservation.ArrivalAsked) {
            hold(((RequestObservation) asked).reply(), watch::ofStart, pass);
        } else {
            pass.run();
        }
    }

    /** The core may have decided on a proof that it read after the request had passed, so its yes is checked too. */
    void reply(ReplyCommand reply) {
        Runnable pass = () -> callers.accept(reply);
        if (reply instanceof ReplyCommand.ReplyAdmitted) {
            hold(reply.reply(), watch::ofStart, pass);
        } else if (reply instanceof ReplyCommand.ReplyPermit given
                && given.permit().isOpen()) {
            boolean redeemed = given.permit().stage() == PermitStage.REDEEMED;
            hold(reply.reply(), redeemed ? watch::ofStart : watch::ofPermit, pass);
        } else {
            pass.run();
        }
    }

    private Optional<Refusal> ofBasis(PermitBasis basis) {
        return basis instanceof PermitBasis.ProvenClaim proven
                ? host.state().record().flatMap(it -> BlocklistRules.ofBasis(it, proven.token(), watch.findings()))
                : Optional.empty();
    }

    private void hold(ReplyId id, Supplier<Optional<Refusal>> rule, Runnable pass) {
        hold(id, rule, pass, host.nowNs() + HOLD.toNanos());
    }

    private void hold(ReplyId id, Supplier<Optional<Refusal>> rule, Runnable pass, long untilNs) {
        Optional<Refusal> refusal = rule.get();
        if (refusal.isEmpty()) {
            pass.run();
        } else if (host.nowNs() < untilNs) {
            later.execute(() -> hold(id, rule, pass, untilNs));
        } else {
            Refusal no = refusal.get();
            LOG.warn("blocklist: refused code={} detail={}", no.code(), no.detail());
            callers.accept(new ReplyCommand.ReplyRefused(id, no.code(), no.detail(), true));
        }
    }
}
