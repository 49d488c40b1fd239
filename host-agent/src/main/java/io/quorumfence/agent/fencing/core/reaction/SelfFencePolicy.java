package io.quorumfence.agent.fencing.core.reaction;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.RequestObservation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which self-fencing action is in force: an operator can disarm it, and a cooldown prevents a reboot loop. The
 * local disk notes "armed in this boot" before the host promises its peers any action. However that boot ends, the next
 * one begins in the cooldown and promises nothing, so no peer counts on an action that the cooldown would leave out
 * (decision 0006).
 */
public final class SelfFencePolicy implements PolicyView {
    /** A disk that has not answered by then counts as failed. */
    public static final long STORE_WAIT_NS = 2_000 * Timing.MILLI;
    /** After a failed store this host promises nothing for so long. */
    static final long STORE_PAUSE_NS = 10_000 * Timing.MILLI;
    /**
     * A restart begins within this time of its decision, or not at all. Its cooldown counts from there: an agent that
     * is paused in between begins it that late.
     */
    static final long RESTART_WITHIN_NS = STORE_WAIT_NS + 1_000 * Timing.MILLI;

    private static final String UNREADABLE = "the agent, because its saved self-fencing state is unreadable";

    private final CellConfig config;
    private final Timing timing;
    private final StartupFacts facts;
    private final AgentContext context;
    private final HostView local;
    private final InventoryView inventory;

    private SelfFenceMemory memory;
    /** The memory that is being stored, and since when; 0 for none. */
    private long op;

    private SelfFenceMemory storing;
    private long storingSinceNs;
    /** Who switched the reaction, and is answered once the disk has said whether it keeps that. */
    private List<RequestObservation.ReactionAsked> switching = List.of();
    /** Why the memory could not be kept; empty when it could. */
    private String trouble = "";

    private long cooldownUntilNs = Timing.NEVER;
    /** Whether the cooldown lasted at the beginning of this step. */
    private boolean cooling;
    /** Whether this incarnation's end was promised to others when it came. */
    private boolean owed;
    /** Whether the packet filter may hold writes back, which only a reset discards. */
    private boolean filterClosed;
    /** Whether this host is to be reset although its action would only stop its VMs. */
    private boolean resetWanted;

    private Optional<FenceCause> resetCause = Optional.empty();
    /** Whether a reboot or a restart of the agent is due, and whether it was begun. */
    private boolean deedDue;

    private boolean deedBegun;
    private long deedNs;
    /** Whether the act of this incarnation has been counted. */
    private boolean actCounted;

    /** How often an incarnation began or ended, or its lease was lost. */
    private long transitions;

    public SelfFencePolicy(AgentContext context, HostView local, InventoryView inventory) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.local = local;
        this.inventory = inventory;
        memory = facts.memory().orElseGet(() -> SelfFenceMemory.blank(facts.bootId()));
        storing = memory;
        resume();
    }

    private void resume() {
        SelfFenceMemory found = memory;
        memory = facts.memoryIntact() ? found : found.withReaction(true, UNREADABLE);
        storing = memory;
        context.disable(memory.switchOrNone().disabled());
        long cooldown = timing.cooldownNs();
        boolean sameBoot = found.bootId().equals(facts.bootId());
        if (cooldown > 0 && (!facts.memoryIntact() || (!sameBoot && found.mayHaveActed()))) {
            // Of another boot nothing is measured but this one's age, which is never more than what has passed.
            cooldownUntilNs = facts.processStartNs() - facts.bootAgeNs() + cooldown;
        } else if (cooldown > 0 && sameBoot && found.actedNs() != 0) {
            cooldownUntilNs = found.actedNs() + cooldown;
        }
        cooling = facts.processStartNs() < cooldownUntilNs;
        owed = local.phase() == HostPhase.LATCHED && facts.endPromised();
    }

    @Override
    public SelfFenceAction inForce() {
        if (context.isShadow()) {
            return SelfFenceAction.SHADOW;
        }
        if (!config.reaction().on() || storing.disarmed()) {
            return SelfFenceAction.DISARMED;
        }
        return cooling && config.action().isDeed() ? SelfFenceAction.COOLDOWN : config.action();
    }

    @Override
    public boolean canArm() {
        return inForce().isEnforceable() && config.watchdog().isCounted();
    }

    /** Whether the end of this incarnation was promised to others when it came. */
    public boolean isEndOwed() {
        return owed;
    }

    /** The memory in force; the local disk may not have it yet. */
    public SelfFenceMemory memory() {
        return storing;
    }

    /** Why the local disk does not keep the memory; empty when it does. */
    public String trouble() {
        return trouble;
    }

    public long cooldownLeftNs(long nowNs) {
        return cooling ? Math.max(0, cooldownUntilNs - nowNs) : 0;
    }

    @Override
    public long transitions() {
        return transitions;
    }

    public void tick(long nowNs) {
        cooling = nowNs < cooldownUntilNs;
    }

    /**
     * Follows up on the local disk and begins the action that is due.
     *
     * @param promised whether the keeper holds a finite expiry; an operator's answer says so
     */
    public void progress(boolean promised, long leaseEndNs, long nowNs, Out out) {
        if (op != 0 && nowNs - storingSinceNs >= STORE_WAIT_NS) {
            failed(promised, nowNs, "it did not answer in time", out);
        } else if (op == 0 && !trouble.isEmpty() && nowNs - storingSinceNs >= STORE_PAUSE_NS) {
            store(storing, nowNs, out);
        }
        if (deedDue && !deedBegun && isDeedKept()) {
            deedBegun = true;
            long deadlineNs = local.isJoined() ? deedNs + RESTART_WITHIN_NS : leaseEndNs + timing.actNs();
            out.command(new LocalCommand.ActOnHost(config.action(), deadlineNs));
        }
    }

    /** Whether the next boot or process will know of this reboot or restart, and so keep the cooldown. */
    private boolean isDeedKept() {
        boolean here = memory.bootId().equals(facts.bootId());
        return timing.cooldownNs() == 0 || (here && ((owed && memory.armed()) || memory.actedNs() >= deedNs));
    }

    // --- arming

    /** Whether an end may be promised now: the disk has to say so first. */
    public boolean mayPromise(long nowNs, Out out) {

        if (!isArmedHere() && op == 0) {
            store(storing.withArmed(facts.bootId(), true), nowNs, out);
        }
        return isArmedHere();
    }

    /** Whether the disk says that this boot is armed. */
    public boolean isArmedHere() {
        boolean kept = storing.armed() && memory.armed() && memory.bootId().equals(facts.bootId());
        return timing.cooldownNs() == 0 || kept;
    }

    /** Nothing is promised any more, and everybody knows. */
    public void unarmed(long nowNs, Out out) {
        if (timing.cooldownNs() > 0) {
            store(storing.withArmed(facts.bootId(), false), nowNs, out);
        }
    }

    public boolean stopsVms() {
        boolean shadow = config.reaction().shadow() && !owed;
        return config.action() == SelfFenceAction.STOP_VMS && !shadow;
    }

    /** This incarnation ended. */
    public void latched(boolean promised) {
        owed = promised;
        deedDue = false;
        deedBegun = false;
        actCounted = false;
        transitions++;
    }

    /** Begins what the action asks of the host itself, once. */
    public void act(long nowNs, Out out) {
        // A host that has nothing to lose is not rebooted; one without a watchdog does it by its own trigger alone.
        boolean alone = !config.watchdog().isCounted() && inForce() == config.action() && inventory.listsProtected();
        boolean deed = config.action().isReset() && (owed || alone) && !deedDue;
        if (deed) {
            deedDue = true;
            deedNs = nowNs;
        }
        if ((deed || owed) && !actCounted && timing.cooldownNs() > 0) {
            count(nowNs, nowNs, out);
        }
    }

    private void count(long actNs, long nowNs, Out out) {
        actCounted = true;
        cooldownUntilNs = actNs + timing.cooldownNs();
        store(storing.withAct(facts.bootId(), actNs), nowNs, out);
    }

    /** An incarnation whose reset the watchdog owes does not come back before it. */
    public boolean isResetOwed() {
        return filterClosed || resetWanted || (config.action().isReset() && owed);
    }

    /** Call it before the lease expiry, and only while the watchdog is armed. */
    public void oweReset(FenceCause cause) {
        resetWanted = true;
        resetCause = Optional.of(cause);
    }

    /** Why this host lets its watchdog reset it, although it had its lease. */
    public Optional<FenceCause> resetCause() {
        return resetCause;
    }

    public void filterClosed(boolean closed) {
        filterClosed = closed;
        transitions++;
    }

    /** The lease of a host is over that has promised no end of it. */
    public void lost(long nowNs, Out out) {
        transitions++;
        SelfFenceAction inForce = inForce();
        if (inForce == SelfFenceAction.RESTART_AGENT) {
            long counter = local.requireIncarnation().counter();
            out.event(new JournalEvent.SelfFenceStarted(
                    context.self(), counter, inForce.word() + " because its lease expired"));
            deedDue = true;
            deedBegun = false;
            deedNs = nowNs;
            count(nowNs + RESTART_WITHIN_NS, nowNs, out);
        } else if (!inForce.isConfigurable() && config.action().isDeed()) {
            out.event(new JournalEvent.WouldHave(context.self(), config.wordOf(config.action()), why(nowNs)));
        }
    }

    /** Why the configured action is not in force, for people. */
    public String why(long nowNs) {
        return switch (inForce()) {
            case SHADOW -> context.whyShadow();
            case DISARMED -> config.reaction().on() ? "disarmed by " + storing.by() : "selfFence.reaction is off";
            case COOLDOWN ->
                trouble.isEmpty()
                        ? "its cooldown lasts another " + Math.max(0, cooldownUntilNs - nowNs) / (1_000 * Timing.MILLI)
                                + " s"
                        : "it cannot save on the local disk that it armed: " + trouble;
            default -> "selfFence.action is " + inForce().word();
        };
    }

    // --- the operator's word

    public void asked(RequestObservation.ReactionAsked asked, boolean promised, long nowNs, Out out) {
        boolean disarmed = !asked.on();
        if (storing.disarmed() != disarmed) {
            out.event(new JournalEvent.ReactionChanged(context.self(), asked.on(), asked.by()));
            store(storing.withReaction(disarmed, asked.by()), nowNs, out);
        }
        switching = Stream.concat(switching.stream(), Stream.of(asked)).toList();
        if (op == 0) {
            answer(promised, out);
        }
    }

    /** The order takes effect at once, whether or not the local disk keeps it. */
    public void heard(CellSwitch order, long nowNs, Out out) {
        if (order.replaces(storing.switchOrNone())) {
            if (order.disabled() != context.isDisabled()) {
                out.event(new JournalEvent.SwitchChanged(context.self(), order.disabled(), order.by()));
            }
            context.disable(order.disabled());
            transitions++;
            store(storing.with(order), nowNs, out);
        }
    }

    /** Whether the next boot will know whether Quorumfence is disabled. */
    public boolean isSwitchKept() {
        return memory.switchOrNone().equals(storing.switchOrNone());
    }

    /** Answers the operators after the write to disk, since a reboot would silently undo a disarm that is not there. */
    private void answer(boolean promised, Out out) {
        boolean kept = memory.disarmed() == storing.disarmed();
        for (RequestObservation.ReactionAsked asked : switching) {
            out.command(new ReplyCommand.ReplyReaction(asked.reply(), asked.on(), inForce(), promised, kept));
        }
        switching = List.of();
    }

    // --- the local disk

    private void store(SelfFenceMemory next, long nowNs, Out out) {
        op = context.nextId();
        storing = next;
        if (!next.armed()) {
            // From now on the disk may say so, whether it answers or not: what it said before counts no more.
            memory = memory.withArmed(memory.bootId(), false);
        }
        storingSinceNs = nowNs;
        out.command(new LocalCommand.StoreMemory(op, next));
    }

    public void stored(EffectObservation.MemoryStored stored, boolean promised, long nowNs, Out out) {
        if (stored.op() != op) {
            return; // an older one: what counts is what the newest says
        }
        if (stored.ok()) {
            op = 0;
            memory = storing;
            trouble = "";
            answer(promised, out);
        } else {
            failed(promised, nowNs, "it could not be written", out);
        }
    }

    /** Nothing is promised that the next boot would not know of. */
    private void failed(boolean promised, long nowNs, String why, Out out) {
        op = 0;
        trouble = why;
        deedDue &= !local.isJoined(); // an agent that would forget its restart would restart for ever
        if (timing.cooldownNs() > 0) {
            cooldownUntilNs = Math.max(cooldownUntilNs, nowNs + STORE_PAUSE_NS);
        }
        answer(promised, out);
    }
}
