package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.RequestObservation.GrantAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.record.RecordChange;
import java.util.Optional;

/**
 * What a deciding agent checks before it proposes a permit, beside the record's own rules: no other host may hold the
 * VM, by the last list in every host's beat (safety.md, the start gate).
 */
final class GrantRules {
    private final PermitContext agent;
    private final LocalPermits permits;
    private final Reports reports;

    GrantRules(PermitContext agent, LocalPermits permits, Reports reports) {
        this.agent = agent;
        this.permits = permits;
        this.reports = reports;
    }

    void asked(GrantAsked asked, long nowNs, Out out) {
        if (passes(asked, nowNs, out)) {
            agent.replica.submit(
                    change(asked), new PermitRequest.GrantWanted(asked.reply(), asked.requestId(), asked.vm()), nowNs);
        }
    }

    /** Answers the caller if it does not. */
    boolean passes(GrantAsked asked, long nowNs, Out out) {
        Optional<Refusal> refusal = refuse(asked, nowNs);
        refusal.ifPresent(no -> {
            out.event(new JournalEvent.RequestRefused("permit for VM " + asked.vm(), no.code(), no.detail()));
            out.command(new ReplyCommand.ReplyRefused(asked.reply(), no.code(), no.detail(), true));
        });
        return refusal.isEmpty();
    }

    static RecordChange.GrantPermit change(GrantAsked asked) {
        return new RecordChange.GrantPermit(
                asked.requestId(), asked.vm(), asked.lastHost(), asked.destination(), asked.basis(), asked.ttlMs());
    }

    void granted(PermitRequest.GrantWanted wanted, CellRecord record, Out out) {
        Optional<Permit> permit = record.permits().stream()
                .filter(p -> p.requestId().equals(wanted.requestId()) && p.vm().equals(wanted.vm()) && p.isOpen())
                .findFirst();
        Replies.answer(wanted.reply(), permit, out);
    }

    /** Whether the grant would be refused for this host's incomplete list, of which the next may be complete. */
    boolean awaitsList(GrantAsked asked, long nowNs) {
        return !isOwnListComplete() && refuse(asked, nowNs).equals(Optional.of(unlisted()));
    }

    private Optional<Refusal> refuse(GrantAsked asked, long nowNs) {
        if (!agent.lease.lives(nowNs)
                || !agent.replica.isRead()
                || agent.record().isEmpty()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + agent.self() + " has no lease"));
        }
        if (asked.destination().equals(agent.self()) && agent.local.goesDown()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + agent.self() + " is being shut down"));
        }
        if (asked.destination().equals(agent.self()) && agent.quarantine.holds().isPresent()) {
            return Optional.of(
                    new Refusal(HostRefusal.QUARANTINE, "host " + agent.self() + " waits for an operator's release"));
        }
        Optional<Refusal> elsewhere = agent.record().get().members().stream()
                .filter(host -> !host.equals(asked.lastHost()))
                .flatMap(host -> (host.equals(agent.self()) ? heldHere(asked.vm()) : heldAt(asked.vm(), host)).stream())
                .findFirst();
        return elsewhere.or(() -> rebornHoldsIt(asked, nowNs));
    }

    /**
     * What has come up since the permit was granted: its ground must still hold when it is used (I2). The last host's
     * newest beat may be from before its word, so it is asked only once the permit is older than any such beat. One
     * that is redeemed again is judged alike: its VM may have left while no agent looked, and no hook told of it. Nor
     * may it still be here, where it could be started once more as soon as it has moved on.
     */
    Optional<Refusal> heldSince(Permit permit, long nowNs) {
        if (!permit.isOpen()) {
            return Optional.empty();
        }
        long sinceNs = permits.of(permit.id()).unusedSinceNs.orElse(nowNs);
        boolean told = permit.stage() == PermitStage.REDEEMED && !permits.isUntold(permit);
        boolean unused = permit.stage() == PermitStage.GRANTED || permits.isAt(permit.id(), LocalPermit.Stage.PREPARED);
        boolean old = unused
                ? nowNs - sinceNs > 2 * agent.detector.suspectNs(permit.lastHost())
                : told && !permits.awaitsList(permit.id());
        return agent.disks
                .barred(permit.vm())
                .or(() -> told ? heldHere(permit.vm(), agent.inventory.isComplete()) : Optional.empty())
                .or(() -> agent.record().orElseThrow().members().stream()
                        .filter(host -> !host.equals(agent.self()) && (old || !host.equals(permit.lastHost())))
                        .flatMap(host -> heldAt(permit.vm(), host).stream())
                        .findFirst());
    }

    /** A boot ends a VM, and a beat of the new incarnation that is seen NOW has to say that it did not come back. */
    private Optional<Refusal> rebornHoldsIt(GrantAsked asked, long nowNs) {
        if (!(asked.basis() instanceof PermitBasis.HostSays says) || says.rung() != FencingMethod.REBORN) {
            return Optional.empty();
        }
        HostId host = asked.lastHost();
        if (host.equals(agent.self())) {
            return heldHere(asked.vm());
        }
        Optional<Beat> beat = agent.workers
                .newestBeat(host)
                .filter(seen ->
                        seen.phase() == HostPhase.JOINED && seen.incarnation().equals(says.life()));
        boolean fresh = agent.detector.storageAge(host, says.life(), nowNs) < agent.detector.suspectNs(host);
        if (beat.isEmpty() || !fresh) {
            return Optional.of(new Refusal(
                    StartRefusal.SILENT_HOST_MAY_HAVE_IT,
                    "this host has seen no new heartbeat of " + host + " since it rejoined"));
        }
        return listed(asked.vm(), host, beat.get());
    }

    /** The same for a start that a host claims for itself: nobody but this host may have it, {@code ground} apart. */
    Optional<Refusal> heldElsewhere(VmId vm, Optional<HostId> ground) {
        return agent.disks
                .barred(vm)
                .or(() -> agent.record().orElseThrow().members().stream()
                        .filter(host -> !host.equals(agent.self()) && !ground.equals(Optional.of(host)))
                        .flatMap(host -> heldAt(vm, host).stream())
                        .findFirst());
    }

    /**
     * Whether the host that shall hand over a VM is one that does: seen advancing now, and with the VM in its list or
     * report. A record that names it may be older than that.
     */
    Optional<Refusal> notRunningAt(Permit held, long nowNs) {
        HostId host = held.destination();
        if (agent.detector.isSuspected(host)) {
            return Optional.of(new Refusal(
                    StartRefusal.SOURCE_UNFIT, "host " + host + " sends no heartbeat on any storage or network"));
        }
        if (reports.showsRunning(held, nowNs)) {
            return Optional.empty();
        }
        Optional<Beat> beat = agent.workers
                .newestBeat(host)
                .filter(seen ->
                        seen.phase() == HostPhase.JOINED && seen.incarnation().equals(held.destinationIncarnation()));
        boolean fresh = agent.detector.storageAge(host, held.destinationIncarnation(), nowNs)
                < agent.detector.suspectNs(host) + agent.workers.sightingDelayNs();
        if (beat.isEmpty() || !fresh) {
            return Optional.of(
                    new Refusal(StartRefusal.SOURCE_UNFIT, "this host sees no new heartbeat of host " + host));
        }
        return beat.get().vms().names(held.vm())
                ? Optional.empty()
                : Optional.of(new Refusal(
                        StartRefusal.SOURCE_UNSEEN, "the latest heartbeat of host " + host + " does not list the VM"));
    }

    private Optional<Refusal> heldAt(VmId vm, HostId host) {
        CellRecord record = agent.record().orElseThrow();
        HostEntry entry = record.hosts().get(host);
        Optional<Beat> beat = agent.workers.newestBeat(host);
        if (entry == null) {
            return Optional.empty(); // it never joined: nothing was ever let start there
        }
        if (entry.gone() && (beat.isEmpty() || record.retired().contains(host))) {
            return Optional.empty(); // its beats may be on storages that were made anew, or that the cell has no more
        }
        if (beat.isEmpty()) {
            return Optional.of(new Refusal(
                    StartRefusal.SILENT_HOST_MAY_HAVE_IT, "this host has seen no heartbeat of host " + host));
        }
        boolean over = record.standingClaimOn(host, beat.get().incarnation())
                        .filter(claim -> claim.isProven() && record.speaksOf(claim, vm))
                        .isPresent()
                || entry.incarnation().isRebornFrom(beat.get().incarnation());
        return over || reports.overrules(beat.get(), vm) ? Optional.empty() : listed(vm, host, beat.get());
    }

    private static Optional<Refusal> listed(VmId vm, HostId host, Beat beat) {
        if (beat.vms().names(vm)) {
            return Optional.of(new Refusal(
                    StartRefusal.VM_SEEN_ELSEWHERE, "the latest heartbeat of host " + host + " lists the VM"));
        }
        return beat.vms().complete()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        StartRefusal.SILENT_HOST_MAY_HAVE_IT,
                        "host " + host + " could not list all its VMs, so it may have this one"));
    }

    /** A grant judges this host by the list in its beats, as any other host does (rule 13). */
    private boolean isOwnListComplete() {
        return agent.inventory.published().complete();
    }

    private Optional<Refusal> heldHere(VmId vm) {
        return heldHere(vm, isOwnListComplete());
    }

    private Optional<Refusal> heldHere(VmId vm, boolean isComplete) {
        if (agent.inventory.lists(vm)) {
            return Optional.of(new Refusal(StartRefusal.VM_SEEN_ELSEWHERE, "host " + agent.self() + " lists the VM"));
        }
        return isComplete ? Optional.empty() : Optional.of(unlisted());
    }

    private Refusal unlisted() {
        return new Refusal(StartRefusal.SILENT_HOST_MAY_HAVE_IT, "host " + agent.self() + " could not list its VMs");
    }
}
