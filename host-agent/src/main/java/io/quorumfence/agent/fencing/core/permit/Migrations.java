package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.RecordChange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Records a VM that migrates to this host, so that a proof on its source alone lets no third host start it (rule 13).
 * The hook asks twice (decision 0053). When the migration begins, the cell record gets a reservation for this host.
 * Before the incoming qemu starts, a VM claim replaces the reservation.
 */
final class Migrations {
    /** So long libvirt may take from the one question to the other; then nothing comes of it any more. */
    static final long RESERVED_NS = 30_000 * Timing.MILLI;

    private final PermitContext agent;
    private final LocalPermits permits;
    private final GrantRules rules;

    Migrations(PermitContext agent, LocalPermits permits, GrantRules rules) {
        this.agent = agent;
        this.permits = permits;
        this.rules = rules;
    }

    /** A start whose definition tells of a reservation that is over is a start like any other. */
    boolean isMove(StartWait wait, List<Permit> own) {
        return wait.way().incoming() || reservation(wait, own).isPresent();
    }

    private Optional<Permit> reservation(StartWait wait, List<Permit> own) {
        return own.stream()
                .filter(permit -> permit.id() == wait.way().reservation()
                        && permit.isMove()
                        && permit.isHeldBy(agent.self(), agent.local.requireIncarnation()))
                .findFirst();
    }

    /** Submits the reservation or the claim that takes its place, or refuses. */
    Optional<Refusal> decide(StartWait wait, List<Permit> own, long nowNs) {
        Optional<Permit> reserved = reservation(wait, own);
        if (reserved.isEmpty() && !own.isEmpty()) {
            String detail = "permit " + own.get(0).id() + " for host " + agent.self() + " has not ended yet; try again";
            return Optional.of(new Refusal(StartRefusal.MIGRATION_UNDER_WAY, detail));
        }
        List<Permit> held = agent.replica.permits().stream()
                .filter(permit -> permit.isOpen()
                        && permit.vm().equals(wait.vm())
                        && !permit.destination().equals(agent.self()))
                .toList();
        if (held.isEmpty()) {
            String detail = "no host owns this VM yet; the host that runs it records its ownership as soon as it can";
            return Optional.of(new Refusal(StartRefusal.NO_SOURCE, detail));
        }
        if (wait.way().incoming() && held.get(0).id() >= wait.way().knownBelow()) {
            if (held.size() > 1) {
                String detail = "hosts " + held.get(0).destination() + " and "
                        + held.get(1).destination() + " both own the VM; try again";
                return Optional.of(new Refusal(StartRefusal.MIGRATION_UNDER_WAY, detail));
            }
            String detail = "host " + held.get(0).destination()
                    + " has taken over the VM since this migration began; try again";
            return Optional.of(new Refusal(StartRefusal.NO_SOURCE, detail));
        }
        // If there is another one, the record refuses.
        HostId from = held.get(0).destination();
        Optional<Refusal> no =
                rules.notRunningAt(held.get(0), nowNs).or(() -> rules.heldElsewhere(wait.vm(), Optional.of(from)));
        if (no.isEmpty()) {
            submit(wait, reserved, from, nowNs);
        }
        return no;
    }

    private void submit(StartWait wait, Optional<Permit> reserved, HostId from, long nowNs) {
        String claim = wait.claim(agent.local.requireIncarnation());
        VmId vm = wait.vm();
        RecordChange change = reserved.isPresent()
                ? new RecordChange.TakeMoved(
                        reserved.get().id(), claim, vm, agent.self(), agent.local.requireIncarnation())
                : new RecordChange.ReserveMove(claim, vm, from, agent.self(), agent.local.requireIncarnation());
        // Nobody has begun anything under what it replaces, so an answer that comes too late ends it in either case.
        agent.replica.submit(change, new PermitRequest.StartWanted(wait.reply(), vm, claim, true), nowNs);
    }

    /**
     * Ends the reservations whose qemu never came. That is safe even for those of an earlier agent process: a qemu
     * starts only after a VM claim has replaced the reservation, and the record decides which change comes first.
     */
    void expire(Predicate<VmId> asked, long nowNs) {
        for (Permit permit : agent.replica.ownPermits()) {
            if (!permit.isMove() || permit.stage() != PermitStage.REDEEMED) {
                continue;
            }
            LocalPermit local = permits.of(permit.id());
            long sinceNs = local.reservedSinceNs.orElse(nowNs);
            local.reservedSinceNs = OptionalLong.of(sinceNs);
            boolean over = !asked.test(permit.vm()) && nowNs - sinceNs > RESERVED_NS;
            if (over && agent.lease.lives(nowNs)) {
                permits.end(permit.id(), true, nowNs);
            }
        }
    }
}
