package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation.ConfirmDeadAsked;
import io.quorumfence.record.CellRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The operators' confirmations that this host has accepted. A sign of life ends one (decision 0050). */
final class Confirmations {
    /** A confirmation that has led to no proof by then is forgotten, because the operator's check is too old. */
    private static final long KEPT_NS = 60_000 * Timing.MILLI;

    private final FencingContext s;
    private final AttemptLog attempts;
    private final Map<HostId, Confirmation> byHost = new LinkedHashMap<>();

    Confirmations(FencingContext s, AttemptLog attempts) {
        this.s = s;
        this.attempts = attempts;
    }

    void asked(ConfirmDeadAsked asked, long nowNs, Out out) {
        Optional<Refusal> no = refusal(asked, nowNs);
        if (no.isPresent()) {
            s.replica.readAgain(nowNs); // the host may have rejoined, and died before it told any peer
            String what = "confirmation by " + asked.by() + " that " + asked.host() + " is dead";
            out.event(new JournalEvent.RequestRefused(
                    what, no.get().code(), no.get().detail()));
            out.command(new ReplyCommand.ReplyRefused(
                    asked.reply(), no.get().code(), no.get().detail(), false));
            return;
        }
        byHost.put(
                asked.host(),
                new Confirmation(asked.host(), asked.life(), asked.by(), asked.why(), asked.overridesStorm(), nowNs));
        out.event(new JournalEvent.DeathConfirmed(
                asked.host(), asked.life(), asked.caller(), asked.by(), asked.why(), asked.overridesStorm()));
        out.command(new ReplyCommand.ReplyConfirmed(asked.reply(), asked.host(), asked.life()));
    }

    private Optional<Refusal> refusal(ConfirmDeadAsked asked, long nowNs) {
        HostId host = asked.host();
        if (host.equals(s.self())) {
            return no(
                    CellRefusal.HOST_SEEN.code(),
                    "the agent of host " + host + " is running and received this request");
        }
        if (!s.lease.lives(nowNs) || !s.replica.isRead() || s.record().isEmpty()) {
            return no(HostRefusal.AGENT_UNFIT.code(), "host " + s.self() + " has no lease");
        }
        if (s.config.reaction().shadow()) {
            return no("shadow", "host " + s.self() + " fences no host, because mode is shadow");
        }
        CellRecord record = s.record().get();
        HostEntry entry = record.hosts().get(host);
        if (entry == null) {
            return no(ApiRefusal.UNKNOWN_HOST.code(), "host " + host + " has never joined");
        }
        if (!entry.incarnation().equals(asked.life())) {
            return no(
                    CellRefusal.STALE_INCARNATION.code(),
                    "host " + host + " is in incarnation " + entry.incarnation().counter()
                            + ", but the confirmation names incarnation "
                            + asked.life().counter() + "; check the host again");
        }
        if (isProven(record, host, entry.incarnation())) {
            return no(CellRefusal.ALREADY_PROVEN.code(), "host " + host + " is already fenced");
        }
        if (!s.detector.isSuspected(host)) {
            return no(CellRefusal.HOST_SEEN.code(), seen(host, entry.incarnation(), nowNs));
        }
        return Optional.empty();
    }

    private static Optional<Refusal> no(String code, String detail) {
        return Optional.of(new Refusal(code, detail));
    }

    private String seen(HostId host, Incarnation incarnation, long nowNs) {
        return "host " + s.self() + " does not suspect host " + host + ": its last heartbeat came "
                + s.detector.storageAge(host, incarnation, nowNs) / Timing.MILLI + " ms ago on storage and "
                + s.detector.networkAge(host, nowNs) / Timing.MILLI + " ms ago on the network";
    }

    private static boolean isProven(CellRecord record, HostId host, Incarnation incarnation) {
        return record.standingClaimOn(host, incarnation).filter(Claim::isProven).isPresent();
    }

    /** Forgets what is over. */
    void progress(long nowNs, Out out) {
        if (byHost.isEmpty()) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        for (Confirmation given : List.copyOf(byHost.values())) {
            HostEntry entry = record.hosts().get(given.host());
            if (entry == null || !entry.incarnation().equals(given.incarnation())) {
                drop(given.host(), CellRefusal.STALE_INCARNATION.code(), "the host has rejoined", out);
            } else if (isProven(record, given.host(), given.incarnation())) {
                byHost.remove(given.host());
            } else if (!s.detector.isSuspected(given.host())) {
                drop(given.host(), CellRefusal.HOST_SEEN.code(), "this host sees it", out);
            } else if (nowNs - given.sinceNs() > KEPT_NS + 2 * s.workers.decisionDelayNs()) {
                drop(given.host(), CellRefusal.NO_PROOF_IN_TIME.code(), "it led to no proof within 60 s", out);
            }
        }
    }

    /** Ends a confirmation that was contradicted. What the record has decided stands. */
    void drop(HostId host, String code, String why, Out out) {
        Confirmation given = byHost.remove(host);
        if (given != null) {
            attempts.refused(host, code + ": the confirmation by " + given.by() + " was dropped: " + why);
            out.event(new JournalEvent.ConfirmationDropped(host, given.incarnation(), given.by(), code, why));
        }
    }

    /** Whether any incarnation of the host is confirmed dead. */
    boolean has(HostId host) {
        return byHost.containsKey(host);
    }

    Optional<Confirmation> of(HostId host, Incarnation incarnation) {
        return Optional.ofNullable(byHost.get(host))
                .filter(given -> given.incarnation().equals(incarnation));
    }
}
