package io.quorumfence.sim.world;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the oracle knows of power: nobody is switched off without an intent in the record, nor after its end. */
final class PowerWatch {
    private final SimCell cell;
    private final Oracle oracle;
    /** When each host's newest incarnation joined, by its own word. */
    private final Map<HostId, Long> joinedNs = new HashMap<>();

    /** Claims under which a device took the power of a host that had it. */
    final Set<FenceToken> cut = new HashSet<>();

    /** By sender and claim: the incarnation that an off was meant for. */
    private final Map<List<Object>, Incarnation> sentOff = new HashMap<>();

    PowerWatch(SimCell cell, Oracle oracle) {
        this.cell = cell;
        this.oracle = oracle;
    }

    void joined(HostId host) {
        joinedNs.put(host, cell.time.nowNs());
    }

    private Optional<Claim> claim(FenceToken token) {
        CellRecord record = oracle.latest();
        return record == null ? Optional.empty() : record.claim(token);
    }

    private boolean isHeld(FenceToken token, SimHost by) {
        return claim(token)
                .filter(claim -> claim.stage() == ClaimStage.POWER_INTENT
                        && claim.claimer().equals(by.id))
                .isPresent();
    }

    /** A process is about to ask a device. */
    void begins(SimHost by, LocalCommand.RunPower command) {
        SimHost target = cell.host(command.suspect());
        claim(command.token()).ifPresent(claim -> sentOff.put(List.of(by.id, claim.token()), claim.incarnation()));
        if (!isHeld(command.token(), by)) {
            oracle.broken("POWER", by.id + " switches " + target.id + " off, and the record shows no intent of it");
        }
        if (!by.keeper.isBounded()) {
            oracle.broken("POWER", by.id + " switches " + target.id + " off, and its own keeper has no expiry");
        }
        Incarnation incarnation = target.tmpfs.incarnation;
        boolean later = target.tmpfs.joined
                && incarnation != null
                && claim(command.token())
                        .filter(claim -> incarnation.isLaterThan(claim.incarnation()))
                        .isPresent();
        long fresh = by.config.deadlines().suspect().toNanos() + 500 * SimCell.MILLI;
        if (later && cell.time.nowNs() - joinedNs.getOrDefault(target.id, cell.time.nowNs()) > fresh) {
            oracle.broken("I5", by.id + " begins to switch " + target.id + " off, which has long joined anew");
        }
    }

    /**
     * What the incarnation before left alone, the next one of the same boot has from its first moment; an off that is
     * under way ends it, as it would have without the join. A boot in between left nothing, and nothing starts before
     * that.
     */
    private boolean isNew(VmId vm, FenceToken token, Incarnation incarnation) {
        CellRecord record = oracle.latest();
        boolean reborn = claim(token)
                .filter(claim -> incarnation.isRebornFrom(claim.incarnation()))
                .isPresent();
        return reborn || record == null || record.exemption(vm).isEmpty();
    }

    /** A host is switched on only by a host that sent it an off, at most once for that off, and after the proof. */
    void switchesOn(SimHost by, SimHost target, FenceToken token) {
        CellRecord record = oracle.latest();
        Incarnation incarnation = sentOff.remove(List.of(by.id, token));
        boolean proven = incarnation != null
                && record != null
                && (!record.isJoined(target.id, incarnation)
                        || record.standingClaimOn(target.id, incarnation)
                                .filter(Claim::isProven)
                                .isPresent());
        if (!proven || !by.config.ladder().of(target.id).switchOn()) {
            oracle.broken("POWER", by.id + " switches " + target.id + " on under token " + token);
        }
    }

    /** An off reaches the host, whatever incarnation it has by now. */
    void works(SimHost by, SimHost target, FenceToken token) {
        if (!isHeld(token, by)) {
            oracle.broken("POWER", "an off of " + target.id + " by " + by.id + " works after its intent has ended");
        }
        if (!target.powered) {
            return;
        }
        cut.add(token);
        Incarnation incarnation = target.tmpfs.incarnation;
        if (incarnation == null
                || claim(token)
                        .filter(claim -> claim.binds(target.id, incarnation))
                        .isPresent()) {
            oracle.switchedOff(by, target);
        } else if (target.vms.all().stream().anyMatch(vm -> isNew(vm, token, incarnation))) {
            oracle.falseFences++;
            oracle.broken("I5", by.id + " switches off a later life of " + target.id + ", which runs VMs");
        }
    }
}
