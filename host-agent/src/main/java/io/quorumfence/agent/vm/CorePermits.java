package io.quorumfence.agent.vm;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets recovery redeem and end permits at the fencing core, as other callers do over HTTP. Thread-safe. */
public final class CorePermits {
    private final HostId self;
    private final Consumer<Observation> inbox;
    private final Supplier<Optional<CellRecord>> record;
    private final ReplyRouter replies;

    public CorePermits(
            HostId self, Consumer<Observation> inbox, Supplier<Optional<CellRecord>> record, ReplyRouter replies) {
        this.replies = replies;
        this.self = self;
        this.inbox = inbox;
        this.record = record;
    }

    /** Blocks until the core answers. Empty if the VM may start now. */
    public Optional<ReplyCommand.ReplyRefused> redeem(long permit, VmId vm) {
        ReplyRouter.Ticket ticket = replies.open();
        inbox.accept(new RequestObservation.RedeemAsked(ticket.id(), permit, vm));
        ReplyCommand.ReplyRefused none = new ReplyCommand.ReplyRefused(
                ticket.id(), StartRefusal.NOT_REDEEMED.code(), "the agent did not redeem the permit", false);
        ReplyCommand reply =
                ticket.reply().completeOnTimeout(none, 5, TimeUnit.MINUTES).join();
        if (reply instanceof ReplyCommand.ReplyPermit given && given.permit().stage() == PermitStage.REDEEMED) {
            return Optional.empty();
        }
        return Optional.of(reply instanceof ReplyCommand.ReplyRefused refused ? refused : none);
    }

    /** @param idle nobody is starting its VM, so it may end although it was redeemed */
    public void end(long permit, boolean idle) {
        try (ReplyRouter.Ticket ticket = replies.open()) {
            inbox.accept(new RequestObservation.EndAsked(ticket.id(), permit, idle));
        }
    }
}
