package io.quorumfence.agent.fencing;

import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Numbers the requests to the core, and hands each reply to the caller that waits for it. Any thread; never blocks. */
public final class ReplyRouter {
    private static final Logger LOG = LoggerFactory.getLogger(ReplyRouter.class);

    private final AtomicLong nextId;
    private final Map<ReplyId, CompletableFuture<ReplyCommand>> waiting = new ConcurrentHashMap<>();

    /** One request's id and reply. The caller closes it when it stops waiting. */
    public record Ticket(ReplyId id, CompletableFuture<ReplyCommand> reply) implements AutoCloseable {
        @Override
        public void close() {
            reply.cancel(false);
        }
    }

    /** @param firstId the agent has one router; adapters with routers of their own must not repeat each other's ids */
    public ReplyRouter(long firstId) {
        nextId = new AtomicLong(firstId);
    }

    public Ticket open() {
        Ticket ticket = new Ticket(new ReplyId(nextId.getAndIncrement()), new CompletableFuture<>());
        waiting.put(ticket.id, ticket.reply);
        var unused = ticket.reply.whenComplete((reply, closed) -> waiting.remove(ticket.id));
        return ticket;
    }

    /** Drops a reply for which nobody waits. */
    public void deliver(ReplyCommand reply) {
        deliver(
                reply,
                late -> LOG.debug(
                        "No caller waits for this reply. id={}", late.reply().value()));
    }

    /** Passes on a reply for which nobody waits here. */
    public void deliver(ReplyCommand reply, Consumer<ReplyCommand> others) {
        CompletableFuture<ReplyCommand> caller = waiting.get(reply.reply());
        if (caller == null) {
            others.accept(reply);
        } else {
            caller.complete(reply);
        }
    }
}
