package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Rung;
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
    private GrantRules() {}

    static void asked(PermitState s, GrantAsked asked, long nowNs, Out out) {
        Optional<Refusal> no = refuse(s, asked, nowNs);
        if (no.isPresent()) {
            String code = no.get().code();
            String detail = no.get().detail();
            out.event(new JournalEvent.RequestRefused("permit for VM " + asked.vm(), code, detail));
            out.command(new ReplyCommand.ReplyRefused(asked.reply(), code, detail, true));
            return;
        }
        s.replica.submit(
                new RecordChange.GrantPermit(
                        asked.requestId(),
                        asked.vm(),
                        asked.lastHost(),
                        asked.destination(),
                        asked.basis(),
                        asked.ttlMs()),
                new PermitRequest.GrantWanted(asked.reply(), asked.requestId(), asked.vm()),
                nowNs);
    }

    private static Optional<Refusal> refuse(PermitState s, GrantAsked asked, long nowNs) {
        if (!s.lease.lives(nowNs) || !s.replica.isRead() || s.record().isEmpty()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + s.self() + " has no lease"));
        }
        if (asked.destination().equals(s.self()) && s.local.goesDown()) {
            return Optional.of(new Refusal(HostRefusal.AGENT_UNFIT, "host " + s.self() + " is being shut down"));
        }
        if (asked.destination().equals(s.self()) && s.quarantine.holds().isPresent()) {
            return Optional.of(
                    new Refusal(HostRefusal.QUARANTINE, "host " + s.self() + " waits for an operator's release"));
        }
        Optional<Refusal> elsewhere = s.record().get().members().stream()
                .filter(host -> !host.equals(asked.lastHost()))
                .flatMap(host ->
                        (host.equals(s.self()) ? heldHere(s, asked.vm()) : heldAt(s, asked.vm(), host)).stream())
                .findFirst();
        return elsewhere.or(() -> rebornHoldsIt(s, asked, nowNs));
    }

    /**
     * What has come up since the permit was granted: its ground must still hold when it is used (I2). The last host's
     * newest beat may be from before its word, so it is asked only once the permit is older than any such beat. One
     * that is redeemed again is judged alike: its VM may have left while no agent looked, and no hook told of it. Nor
     * may it still be here, where it could be started once more as soon as it has moved on.
     */
    static Optional<Refusal> heldSince(PermitState s, Permit permit, long nowNs) {
        if (!permit.isOpen()) {
            return Optional.empty();
        }
        long sinceNs = s.grantedNs.getOrDefault(permit.id(), nowNs);
        boolean told = permit.stage() == PermitStage.REDEEMED && !PermitDesk.isUntold(s, permit);
        boolean old = permit.stage() == PermitStage.GRANTED
                ? nowNs - sinceNs > 2 * s.detector.suspectNs(permit.lastHost())
                : told && !s.sightsFrom.containsKey(permit.id());
        return s.disks
                .barred(permit.vm())
                .or(() -> told ? heldHere(s, permit.vm()) : Optional.empty())
                .or(() -> s.record().orElseThrow().members().stream()
                        .filter(host -> !host.equals(s.self()) && (old || !host.equals(permit.lastHost())))
                        .flatMap(host -> heldAt(s, permit.vm(), host).stream())
                        .findFirst());
    }

    /** A boot ends a VM, and a beat of the new life that is seen NOW has to say that it did not come back. */
    private static Optional<Refusal> rebornHoldsIt(PermitState s, GrantAsked asked, long nowNs) {
        if (!(asked.basis() instanceof PermitBasis.HostSays says) || says.rung() != Rung.REBORN) {
            return Optional.empty();
        }
        HostId host = asked.lastHost();
        if (host.equals(s.self())) {
            return heldHere(s, asked.vm());
        }
        Optional<Beat> beat = s.lanes
                .newestBeat(host)
                .filter(seen ->
                        seen.phase() == HostPhase.JOINED && seen.incarnation().equals(says.life()));
        boolean fresh = s.detector.storageAge(host, says.life(), nowNs) < s.detector.suspectNs(host);
        if (beat.isEmpty() || !fresh) {
            return Optional.of(new Refusal(
                    StartRefusal.SILENT_HOST_MAY_HAVE_IT,
                    "this host has seen no new heartbeat of " + host + " since it rejoined"));
        }
        return listed(asked.vm(), host, beat.get());
    }

    /** The same for a start that a host claims for itself: nobody but this host may have it, {@code ground} apart. */
    static Optional<Refusal> heldElsewhere(PermitState s, VmId vm, Optional<HostId> ground) {
        return s.disks
                .barred(vm)
                .or(() -> s.record().orElseThrow().members().stream()
                        .filter(host -> !host.equals(s.self()) && !ground.equals(Optional.of(host)))
                        .flatMap(host -> heldAt(s, vm, host).stream())
                        .findFirst());
    }

    /**
     * Whether the host that shall hand over a VM is one that does: seen advancing now, and with the VM in its list. A
     * record that names it may be older than that.
     */
    static Optional<Refusal> notRunningAt(PermitState s, Permit held, long nowNs) {
        HostId host = held.destination();
        if (s.detector.isSuspected(host)) {
            return Optional.of(new Refusal(
                    StartRefusal.SOURCE_UNFIT, "host " + host + " sends no heartbeat on any storage or network"));
        }
        Optional<Beat> beat = s.lanes
                .newestBeat(host)
                .filter(seen ->
                        seen.phase() == HostPhase.JOINED && seen.incarnation().equals(held.destinationIncarnation()));
        boolean fresh = s.detector.storageAge(host, held.destinationIncarnation(), nowNs)
                < s.detector.suspectNs(host) + s.lanes.sightingDelayNs();
        if (beat.isEmpty() || !fresh) {
            return Optional.of(
                    new Refusal(StartRefusal.SOURCE_UNFIT, "this host sees no new heartbeat of host " + host));
        }
        return beat.get().vms().names(held.vm())
                ? Optional.empty()
                : Optional.of(new Refusal(
                        StartRefusal.SOURCE_UNSEEN, "the latest heartbeat of host " + host + " does not list the VM"));
    }

    private static Optional<Refusal> heldAt(PermitState s, VmId vm, HostId host) {
        CellRecord record = s.record().orElseThrow();
        HostEntry entry = record.hosts().get(host);
        Optional<Beat> beat = s.lanes.newestBeat(host);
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
        return over || Reports.overrules(s, beat.get(), vm) ? Optional.empty() : listed(vm, host, beat.get());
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

    private static Optional<Refusal> heldHere(PermitState s, VmId vm) {
        if (s.inventory.lists(vm)) {
            return Optional.of(new Refusal(StartRefusal.VM_SEEN_ELSEWHERE, "host " + s.self() + " lists the VM"));
        }
        return s.inventory.isComplete()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        StartRefusal.SILENT_HOST_MAY_HAVE_IT, "host " + s.self() + " could not list its VMs"));
    }
}
