package io.quorumfence.sim.campaign;

import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.config.Reaction;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Rung;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.sim.schedule.Story;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** What must be true once the faults have ended and the cell had its time (I7). */
final class Rest {
    private final SimCell cell;

    Rest(SimCell cell) {
        this.cell = cell;
    }

    /** Whether every host is up, holds its lease, and has nobody to judge and nothing to answer. */
    boolean isReached() {
        CellRecord record = cell.oracle.latest();
        return record != null && cell.hosts().stream().allMatch(host -> isWell(host, record));
    }

    private static boolean isWell(SimHost host, CellRecord record) {
        AgentState state = host.agent.state();
        Incarnation life = host.tmpfs.life;
        return state != null
                && life != null
                && host.agent.isResponsive()
                && !host.resetting
                && AgentFacts.isQuiet(state, host.nowNs())
                && record.standingClaimOn(host.id, life).isEmpty()
                && !record.isBarred(host.id);
    }

    void judge(Story story) {
        if (story.isHarmless() && (cell.resets > 0 || cell.oracle.fences > 0)) {
            cell.oracle.broken("I5", "a witness saw everybody all the time, and somebody was fenced");
        }
        CellRecord record = cell.oracle.latest();
        if (record == null) {
            cell.oracle.broken("I7", "nobody has read a record");
            return;
        }
        List<SimHost> live =
                cell.hosts().stream().filter(host -> host.agent.isResponsive()).toList();
        live.forEach(host -> lives(host, record));
        long judges = live.stream()
                .filter(host -> !host.config.reaction().shadow() && !isStranded(host, record))
                .count();
        if (judges >= Quorum.blocking(cell.size())) {
            cell.hosts().stream().filter(host -> !host.powered).forEach(host -> proven(host, record));
        }
    }

    /** The cost of decision 0004: no lease under a dead host's claim, and no action that would end this life. */
    private boolean isStranded(SimHost host, CellRecord record) {
        AgentState state = host.agent.state();
        Incarnation life = host.tmpfs.life;
        return state != null
                && life != null
                && !host.config.action().isEnforceable()
                && !AgentFacts.leaseLives(state, host.nowNs())
                && record.openClaimOn(host.id, life)
                        .filter(claim -> !cell.host(claim.claimer()).powered)
                        .isPresent();
    }

    private void lives(SimHost host, CellRecord record) {
        AgentState state = host.agent.state();
        // A host that promised no end may stay claimed by a dead one: nothing can say that its VMs are gone.
        // One in its cooldown, or in shadow mode, has promised none.
        boolean can =
                host.config.action().isEnforceable() && host.config.watchdog().isCounted();
        if (state != null && host.handled && can && !host.resetting) {
            cell.oracle.broken("I7", host.id + " was switched on again, and promises no end");
        }
        boolean plain = host.config.reaction().equals(Reaction.PLAIN) && !host.handled;
        if (state == null || host.resetting || !plain || !cell.arms(host)) {
            return;
        }
        Incarnation life = host.tmpfs.life;
        if (life == null || !AgentFacts.isJoined(state) || !AgentFacts.leaseLives(state, host.nowNs())) {
            cell.oracle.broken("I7", host.id + " is up, and has no live lease");
        } else if ((record.standingClaimOn(host.id, life).isPresent() || record.isBarred(host.id))
                && !isHeldByTheDark(host, record)) {
            cell.oracle.broken("I7", host.id + " is up, and a claim stands on it");
        }
    }

    private void proven(SimHost dead, CellRecord record) {
        HostEntry entry = record.host(dead.id).orElse(null);
        if (entry == null
                || !isEndPromised(dead, entry.incarnation())
                || wasUnarmedToSomebody(dead)
                || countedAlone(dead, record)) {
            return;
        }
        boolean proven = record.standingClaimOn(dead.id, entry.incarnation())
                .filter(Claim::isProven)
                .isPresent();
        long counted = record.claims().stream().filter(Rest::countsForStorm).count();
        boolean waits = isHeldByTheDark(dead, record) || holdsTheDark(dead, record);
        if (!proven && !waits && counted < cell.stormLimit(dead)) {
            cell.oracle.broken("I7", dead.id + " is dead, had promised its end, and is not proven");
        }
    }

    /**
     * Rule 4: a claimer goes by the newest terms it was shown, and it may have heard nothing since the host armed, or
     * since it got an action.
     */
    private boolean wasUnarmedToSomebody(SimHost dead) {
        return cell.hosts().stream()
                .map(host -> host.agent.state())
                .anyMatch(state -> state != null
                        && AgentFacts.known(state)
                                .flatMap(record -> record.host(dead.id))
                                .isPresent()
                        && AgentFacts.outlook(state, dead.id).matches("(unarmed|no-watchdog|action-not-enforced).*"));
    }

    /** The last one of its cell renews with itself, so its lease has no end that time could prove (ALONELAST). */
    private boolean countedAlone(SimHost dead, CellRecord record) {
        long epoch = cell.storages().stream()
                .flatMap(storage -> storage.beat(dead.id).stream())
                .mapToLong(Beat::epoch)
                .max()
                .orElse(0);
        return record.goneHistory().stream()
                .filter(set -> set.epoch() >= epoch)
                .anyMatch(set -> record.countedWithout(set.gone()).equals(Set.of(dead.id)));
    }

    /**
     * Two that fell together while the one was switching the other off: the two alone may have renewed each other under
     * an epoch in which a third was out of the counts, so neither is proven before one of them boots (decision 0060).
     */
    private boolean holdsTheDark(SimHost dead, CellRecord record) {
        return record.claims().stream()
                .anyMatch(claim -> claim.stage() == ClaimStage.POWER_INTENT
                        && claim.claimer().equals(dead.id)
                        && !cell.host(claim.suspect()).powered);
    }

    /** An intent whose holder has no power waits for the holder's next kernel, or for somebody to prove it gone. */
    private boolean isHeldByTheDark(SimHost host, CellRecord record) {
        return record.claims().stream()
                .anyMatch(claim -> claim.suspect().equals(host.id)
                        && claim.stage() == ClaimStage.POWER_INTENT
                        && !cell.host(claim.claimer()).powered
                        && !record.isPowerHolderGone(claim));
    }

    private static boolean countsForStorm(Claim claim) {
        return claim.isOpen()
                || claim.stage() == ClaimStage.ABANDONED
                || claim.proof()
                        .filter(proof -> proof.rung() != Rung.REBORN && proof.rung() != Rung.HOST_SAYS)
                        .isPresent();
    }

    /** Whoever boots later and finds latched beats only has never been shown what it promised, and refuses. */
    private boolean isEndPromised(SimHost host, Incarnation life) {
        return cell.storages().stream()
                .flatMap(storage -> storage.beat(host.id).stream())
                .filter(beat -> beat.incarnation().equals(life) && beat.phase() == HostPhase.JOINED)
                .max(Comparator.comparingLong(Beat::sequence))
                .filter(beat -> beat.terms().isEndEnforced() && !cell.oracle.sightings.tookBack(host.index, beat))
                .isPresent();
    }
}
