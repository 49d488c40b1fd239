package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This host's incarnation and its phase. Only the membership begins an incarnation, and only the lease expiry ends one.
 */
public final class LocalHost implements HostView {
    private final Timing timing;
    private final StartupFacts facts;
    private final AgentContext context;

    private final Awake awake = new Awake();

    private HostPhase phase = HostPhase.JOINING;

    private @Nullable Incarnation incarnation;

    /** The host is being shut down, and nothing can start on it behind its agent's back. */
    private boolean goesDown;

    private Optional<Long> cellOrder = Optional.empty();

    public LocalHost(AgentContext context) {
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        resume();
    }

    /**
     * VMs outlive the agent, so a joined incarnation of this boot whose lease still lives is resumed at once, before
     * the record is read; an incarnation whose lease was ended for good, by the keeper, the last process or the clock,
     * is never resumed as itself (H19c).
     */
    private void resume() {
        if (facts.stored().isEmpty() || !facts.storedJoined()) {
            return;
        }
        incarnation = facts.stored().get();
        boolean latched = facts.latchedCounter() >= incarnation.counter();
        // Nobody counts on the end of an incarnation that promised none, so its lease may live again (decision 0004).
        // Judged by what the keeper held, not by today's configuration: an action may have been switched on in between.
        boolean expired = facts.endPromised() && facts.leaseEndNs() <= facts.processStartNs();
        phase = latched || expired ? HostPhase.LATCHED : HostPhase.JOINED;
    }

    @Override
    public HostPhase phase() {
        return phase;
    }

    @Override
    public @Nullable Incarnation incarnation() {
        return incarnation;
    }

    @Override
    public Incarnation requireIncarnation() {
        if (incarnation == null) {
            throw new IllegalStateException("host " + context.self() + " acts without an incarnation at " + phase);
        }
        return incarnation;
    }

    @Override
    public boolean isJoined() {
        return phase == HostPhase.JOINED && incarnation != null;
    }

    @Override
    public boolean isShown() {
        return incarnation != null && phase != HostPhase.JOINING;
    }

    @Override
    public boolean goesDown() {
        return goesDown;
    }

    @Override
    public long awakeSinceNs() {
        return awake.sinceNs();
    }

    /** Call it at every step, before anything is judged. */
    public void tick(long nowNs) {
        awake.step(timing.beatNs(), nowNs);
    }

    public void beginJoin(Incarnation next) {
        incarnation = next;
        phase = HostPhase.JOINING;
    }

    public void joinDecided() {
        phase = HostPhase.JOINED;
    }

    public void joinRefused() {
        incarnation = null;
    }

    public void expireLease() {
        phase = HostPhase.LATCHED;
    }

    /** The host is being shut down. That counts only where no VM can start behind the agent's back. */
    public void shutDown() {
        goesDown = context.asksForEachStart();
    }

    /** The same, perhaps by an order to shut the cell down. */
    public void shutDown(Optional<Long> order) {
        shutDown();
        cellOrder = order;
    }

    @Override
    public Optional<Long> cellOrder() {
        return cellOrder;
    }
}
