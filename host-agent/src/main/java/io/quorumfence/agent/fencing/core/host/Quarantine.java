package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Rejoin;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.util.Optional;
import java.util.UUID;

/**
 * With {@code rejoin: operator}, keeps a host that was fenced, or fenced itself, from starting VMs until an operator
 * releases it. The host still joins, because only its join tells the peers that the old incarnation is over. The
 * barrier for all VMs is stored on tmpfs with the others, so it outlives the agent but not the boot.
 */
public final class Quarantine {
    /** Not a VM: the barrier that stands for all of them. */
    public static final VmId ANY = new VmId(new UUID(0, 0));

    private final CellConfig config;
    private final StartupFacts facts;
    private final AgentContext context;
    private final HostView local;
    private final StartBarriers barriers;

    /** What the incarnation before the present one came to, for the quarantine. */
    private long formerCounter;

    private boolean formerLatched;
    private String quarantineWhy = "";

    public Quarantine(AgentContext context, HostView local, StartBarriers barriers) {
        config = context.config();
        facts = context.facts();
        this.context = context;
        this.local = local;
        this.barriers = barriers;
    }

    /** Why this host waits for an operator; empty when it does not. */
    public Optional<String> holds() {
        if (!barriers.contains(ANY)) {
            return Optional.empty();
        }
        return Optional.of(quarantineWhy.isEmpty() ? "it was fenced earlier" : quarantineWhy);
    }

    /**
     * A new incarnation is about to join: what the one before came to is known only now. Whoever is to wait is barred
     * before the JOIN can be decided, or an agent that ends in between would leave a successor that sees only the new
     * incarnation.
     */
    public void begins(CellRecord record, Out out) {
        Optional<Incarnation> shown = record.host(context.self()).map(HostEntry::incarnation);
        // A process that ended at its join may have joined, and so may others before it: then the record does not show
        // which incarnation was the last one at work, and any since the last lease expiry may be it (I8).
        boolean endedAtJoin = local.phase() != HostPhase.LATCHED
                && !facts.storedJoined()
                && shown.filter(incarnation -> incarnation.bootId().equals(facts.bootId()))
                        .isPresent();
        long newest = shown.map(Incarnation::counter).orElse(0L);
        formerCounter = endedAtJoin ? facts.latchedCounter() : newest;
        formerLatched = local.phase() == HostPhase.LATCHED || (endedAtJoin && formerCounter > 0);
        boolean claimed = record.host(context.self())
                .flatMap(entry -> record.standingClaimOn(context.self(), entry.incarnation()))
                .filter(claim -> !claim.isOwnWord())
                .isPresent();
        if (config.rejoin() == Rejoin.OPERATOR && (claimed || formerLatched)) {
            bar(out);
        }
    }

    private void bar(Out out) {
        barriers.add(ANY);
        out.command(LocalCommand.StoreBarrier.atOnce(ANY));
    }

    /** The join is decided; nothing can have been started yet. */
    public void joined(CellRecord record, Out out) {
        if (config.rejoin() != Rejoin.OPERATOR) {
            return;
        }
        Optional<Claim> fenced = record.claims().stream()
                .filter(claim -> claim.isProven()
                        && !claim.isOwnWord()
                        && claim.suspect().equals(context.self())
                        && claim.incarnation().counter() >= formerCounter
                        && claim.incarnation().counter()
                                < local.requireIncarnation().counter())
                .findFirst();
        if (fenced.isEmpty() && !formerLatched) {
            return;
        }
        quarantineWhy = fenced.map(claim -> "it was fenced (incarnation "
                        + claim.incarnation().counter() + ", fence claim " + claim.token() + ")")
                .orElse("it fenced itself (incarnation " + formerCounter + ")");
        bar(out);
        out.event(new JournalEvent.ReleaseAwaited(context.self(), quarantineWhy));
    }

    public void releaseAsked(RequestObservation.ReleaseAsked asked, Out out) {
        if (holds().isEmpty()) {
            String detail = "host " + context.self() + " is not waiting for a release"
                    + (config.rejoin() == Rejoin.OPERATOR ? "" : "; it rejoins by itself (rejoin: automatic)");
            out.event(new JournalEvent.RequestRefused(
                    "release by " + asked.by(), CellRefusal.NOTHING_TO_RELEASE.code(), detail));
            out.command(
                    new ReplyCommand.ReplyRefused(asked.reply(), CellRefusal.NOTHING_TO_RELEASE.code(), detail, false));
            return;
        }
        barriers.lift(ANY, out);
        out.event(new JournalEvent.HostReleased(context.self(), asked.caller(), asked.by(), asked.why()));
        out.command(new ReplyCommand.ReplyReleased(asked.reply(), context.self()));
    }
}
