package io.quorumfence.agent.ceph.core;

import io.quorumfence.agent.ceph.core.BlocklistRules.Refusal;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Holds a request for a permit or a start until the blocklist is confirmed, and refuses it if that takes too long. */
final class BlocklistGate {
    /** Enough to list and add, and well below the deadlines of the API and the hook. */
    private static final Duration HOLD = Duration.ofSeconds(3);

    private final BlocklistWatch watch;
    private final EarlyProof early;

    /** The starts in the agent's core whose VMs write outside Ceph. */
    private final Set<ReplyId> exposed = new HashSet<>();

    private final List<Held> held = new ArrayList<>();

    private record Held(ReplyId id, Function<Turn, Optional<Refusal>> rule, BlocklistCommand pass, long untilNs) {}

    BlocklistGate(BlocklistWatch watch, EarlyProof early) {
        this.early = early;
        this.watch = watch;
    }

    static boolean concerns(Observation asked) {
        return asked instanceof RequestObservation.GrantAsked
                || asked instanceof RequestObservation.RedeemAsked
                || asked instanceof RequestObservation.StartAsked
                || asked instanceof RequestObservation.ArrivalAsked;
    }

    void request(Observation asked, Turn turn) {
        BlocklistCommand pass = new BlocklistCommand.AskCore(asked);
        if (asked instanceof RequestObservation.GrantAsked grant) {
            hold(grant.reply(), now -> ofPermit(now).or(() -> ofBasis(grant.basis(), now.agent())), pass, turn);
        } else if (concerns(asked)) {
            ReplyId id = ((RequestObservation) asked).reply();
            if (asked instanceof RequestObservation.StartAsked start && !early.isHarmless(start)) {
                exposed.add(id);
            }
            hold(id, ofStart(exposed.contains(id)), pass, turn);
        } else {
            turn.issue(pass);
        }
    }

    /** The core may have decided on a proof that it read after the request had passed, so its yes is checked too. */
    void reply(ReplyCommand reply, Turn turn) {
        BlocklistCommand pass = new BlocklistCommand.PassReply(reply);
        boolean isExposed = exposed.remove(reply.reply());
        if (reply instanceof ReplyCommand.ReplyAdmitted) {
            hold(reply.reply(), ofStart(isExposed), pass, turn);
        } else if (reply instanceof ReplyCommand.ReplyPermit given
                && given.permit().isOpen()) {
            boolean redeemed = given.permit().stage() == PermitStage.REDEEMED;
            hold(reply.reply(), redeemed ? ofStart(false) : this::ofPermit, pass, turn);
        } else {
            turn.issue(pass);
        }
    }

    /** Passes or refuses what is held, oldest first. */
    void review(Turn turn) {
        held.removeIf(one -> settle(one, turn));
    }

    private Optional<Refusal> ofPermit(Turn turn) {
        return watch.ofPermit(turn.agent());
    }

    private Function<Turn, Optional<Refusal>> ofStart(boolean isExposed) {
        return turn -> watch.ofStart(turn.agent()).or(() -> isExposed ? early.ofOtherDisks(turn) : Optional.empty());
    }

    private Optional<Refusal> ofBasis(PermitBasis basis, FencingSummary agent) {
        return basis instanceof PermitBasis.ProvenClaim proven
                ? agent.record().flatMap(it -> BlocklistRules.ofBasis(it, proven.token(), watch.findings()))
                : Optional.empty();
    }

    private void hold(ReplyId id, Function<Turn, Optional<Refusal>> rule, BlocklistCommand pass, Turn turn) {
        Held one = new Held(id, rule, pass, turn.nowNs() + HOLD.toNanos());
        if (!settle(one, turn)) {
            held.add(one);
        }
    }

    /** False while it has to wait. */
    private boolean settle(Held one, Turn turn) {
        Optional<Refusal> refusal = one.rule().apply(turn);
        if (refusal.isEmpty()) {
            turn.issue(one.pass());
        } else if (turn.nowNs() < one.untilNs()) {
            return false;
        } else {
            Refusal no = refusal.get();
            exposed.remove(one.id());
            turn.issue(
                    new BlocklistCommand.Refuse(new ReplyCommand.ReplyRefused(one.id(), no.code(), no.detail(), true)));
        }
        return true;
    }
}
