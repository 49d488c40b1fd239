package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Puts recovery's permit calls to the core, as the HTTP API does for any other caller. Thread-safe. */
public final class CorePermits implements OwnPermits {
    /** The HTTP API counts reply ids up from 1, the hook down from -1. */
    private static final long FIRST_ID = 1L << 50;

    private final HostId self;
    private final Consumer<Observation> inbox;
    private final Supplier<Optional<CellRecord>> record;
    private final AtomicLong ids = new AtomicLong(FIRST_ID);
    private final Map<ReplyId, CompletableFuture<ReplyCommand>> waiting = new ConcurrentHashMap<>();

    public CorePermits(HostId self, Consumer<Observation> inbox, Supplier<Optional<CellRecord>> record) {
        this.self = self;
        this.inbox = inbox;
        this.record = record;
    }

    /** Takes the replies to its own calls and passes the others on. */
    Consumer<ReplyCommand> before(Consumer<ReplyCommand> others) {
        return reply -> {
            if (reply.reply().value() < FIRST_ID) {
                others.accept(reply);
            } else {
                Optional.ofNullable(waiting.get(reply.reply())).ifPresent(caller -> caller.complete(reply));
            }
        };
    }

    @Override
    public Optional<ReplyCommand.ReplyRefused> redeem(long permit, VmId vm) {
        ReplyId id = new ReplyId(ids.getAndIncrement());
        CompletableFuture<ReplyCommand> answer = new CompletableFuture<>();
        waiting.put(id, answer);
        inbox.accept(new RequestObservation.RedeemAsked(id, permit, vm));
        ReplyCommand.ReplyRefused none = new ReplyCommand.ReplyRefused(
                id, StartRefusal.NOT_REDEEMED.code(), "the agent did not redeem the permit", false);
        ReplyCommand reply = answer.completeOnTimeout(none, 5, TimeUnit.MINUTES).join();
        waiting.remove(id);
        if (reply instanceof ReplyCommand.ReplyPermit given && given.permit().stage() == PermitStage.REDEEMED) {
            return Optional.empty();
        }
        return Optional.of(reply instanceof ReplyCommand.ReplyRefused refused ? refused : none);
    }

    @Override
    public void end(long permit, boolean idle) {
        inbox.accept(new RequestObservation.EndAsked(new ReplyId(ids.getAndIncrement()), permit, idle));
    }

    /** The newest record that the agent knows. */
    Optional<CellRecord> record() {
        return record.get();
    }

    /** The redeemed ones, by that record. */
    public Map<Long, VmId> redeemed() {
        return new Scan.Cell(record(), Set.of(), false).redeemed(self);
    }
}
