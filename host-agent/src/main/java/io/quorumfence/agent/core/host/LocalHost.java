package io.quorumfence.agent.core.host;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.StartupFacts;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** This host's incarnation and its phase. Only the membership begins an incarnation, and only the latch ends one. */
public final class LocalHost implements HostView {
    private final Timing timing;
    private final StartupFacts facts;
    private final AgentContext context;

    private final Awake awake;

    private HostPhase phase = HostPhase.JOINING;

    private @Nullable Incarnation life;

    /** The host is being shut down, and nothing can start on it behind its agent's back. */
    private boolean goesDown;

    private Optional<Long> cellOrder = Optional.empty();

    private LocalHost(AgentContext context, Awake awake) {
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.awake = awake;
    }

    public static LocalHost start(AgentContext context) {
        LocalHost started = new LocalHost(context, new Awake());
        started.resume();
        return started;
    }

    public LocalHost copy(AgentContext context) {
        LocalHost twin = new LocalHost(context, awake.copy());
        twin.phase = phase;
        twin.life = life;
        twin.goesDown = goesDown;
        twin.cellOrder = cellOrder;
        return twin;
    }

    /**
     * VMs outlive the agent, so a joined life of this boot whose lease still lives is resumed at once, before the
     * record is read; a life that was latched, by the keeper, the last process or the clock, is never resumed as itself
     * (H19c).
     */
    private void resume() {
        if (facts.stored().isEmpty() || !facts.storedJoined()) {
            return;
        }
        life = facts.stored().get();
        boolean latched = facts.latchedCounter() >= life.counter();
        // Nobody counts on the end of a life that promised none, so its lease may live again (decision 0004). Judged by
        // what the keeper held, not by today's configuration: an action may have been switched on in between.
        boolean expired = facts.endPromised() && facts.leaseEndNs() <= facts.processStartNs();
        phase = latched || expired ? HostPhase.LATCHED : HostPhase.JOINED;
    }

    @Override
    public HostPhase phase() {
        return phase;
    }

    @Override
    public @Nullable Incarnation life() {
        return life;
    }

    @Override
    public Incarnation requireLife() {
        if (life == null) {
            throw new IllegalStateException("host " + context.self() + " acts without an incarnation at " + phase);
        }
        return life;
    }

    @Override
    public boolean isJoined() {
        return phase == HostPhase.JOINED && life != null;
    }

    @Override
    public boolean isShown() {
        return life != null && phase != HostPhase.JOINING;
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
        life = next;
        phase = HostPhase.JOINING;
    }

    public void joinDecided() {
        phase = HostPhase.JOINED;
    }

    public void joinRefused() {
        life = null;
    }

    public void latch() {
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
