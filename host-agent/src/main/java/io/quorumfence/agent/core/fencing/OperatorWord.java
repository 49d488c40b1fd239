package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.Rung;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.CellRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.RequestObservation.ConfirmDeadAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An operator's word that one life of a host is dead. It takes the place of the proof alone (rung operator, VMS_GONE):
 * suspicion, second opinions, claim, mailbox and promises are as ever, and a sign of the host ends it (decision 0050).
 *
 * @param life the life he was shown; the word is void for every other one
 */
record OperatorWord(HostId host, Incarnation life, String by, String why, boolean overridesStorm, long sinceNs) {
    /** A word that led to nothing by then is forgotten: who gave it may have looked at something else since. */
    static final long KEPT_NS = 60_000 * Timing.MILLI;

    static void asked(FencingState s, ConfirmDeadAsked asked, long nowNs, Out out) {
        Optional<Refusal> no = refusal(s, asked, nowNs);
        if (no.isPresent()) {
            String what = "confirmation by " + asked.by() + " that " + asked.host() + " is dead";
            out.event(new JournalEvent.RequestRefused(
                    what, no.get().code(), no.get().detail()));
            out.command(new ReplyCommand.ReplyRefused(
                    asked.reply(), no.get().code(), no.get().detail(), false));
            return;
        }
        s.words.put(
                asked.host(),
                new OperatorWord(asked.host(), asked.life(), asked.by(), asked.why(), asked.overridesStorm(), nowNs));
        out.event(new JournalEvent.DeathConfirmed(
                asked.host(), asked.life(), asked.caller(), asked.by(), asked.why(), asked.overridesStorm()));
        out.command(new ReplyCommand.ReplyConfirmed(asked.reply(), asked.host(), asked.life()));
    }

    private static Optional<Refusal> refusal(FencingState s, ConfirmDeadAsked asked, long nowNs) {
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
            return no("shadow", "host " + s.self() + " is in shadow mode and fences no host");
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
            return no(CellRefusal.HOST_SEEN.code(), seen(s, host, entry.incarnation(), nowNs));
        }
        return Optional.empty();
    }

    private static Optional<Refusal> no(String code, String detail) {
        return Optional.of(new Refusal(code, detail));
    }

    private static String seen(FencingState s, HostId host, Incarnation life, long nowNs) {
        return "host " + s.self() + " does not suspect host " + host + ": its last heartbeat came "
                + s.detector.storageAge(host, life, nowNs) / Timing.MILLI + " ms ago on storage and "
                + s.detector.networkAge(host, nowNs) / Timing.MILLI + " ms ago on the network";
    }

    private static boolean isProven(CellRecord record, HostId host, Incarnation life) {
        return record.standingClaimOn(host, life).filter(Claim::isProven).isPresent();
    }

    /** Forgets what is over. */
    static void progress(FencingState s, long nowNs, Out out) {
        if (s.words.isEmpty()) {
            return;
        }
        CellRecord record = s.record().orElseThrow();
        for (OperatorWord word : List.copyOf(s.words.values())) {
            HostEntry entry = record.hosts().get(word.host);
            if (entry == null || !entry.incarnation().equals(word.life)) {
                drop(s, word.host, CellRefusal.STALE_INCARNATION.code(), "the host has rejoined", out);
            } else if (isProven(record, word.host, word.life)) {
                s.words.remove(word.host);
            } else if (!s.detector.isSuspected(word.host)) {
                drop(s, word.host, CellRefusal.HOST_SEEN.code(), "this host sees it", out);
            } else if (nowNs - word.sinceNs > KEPT_NS + 2 * s.lanes.decisionDelayNs()) {
                drop(s, word.host, CellRefusal.NO_PROOF_IN_TIME.code(), "it led to no proof within 60 s", out);
            }
        }
    }

    /** Whoever contradicts the word ends it; what has been decided without it stands. */
    static void drop(FencingState s, HostId host, String code, String why, Out out) {
        OperatorWord word = s.words.remove(host);
        if (word != null) {
            s.lastRefusal.put(host, code + ": the confirmation by " + word.by + " was dropped: " + why);
            out.event(new JournalEvent.ConfirmationDropped(host, word.life, word.by, code, why));
        }
    }

    /**
     * Whether another host need not agree that the suspect is silent: an operator confirmed the suspect dead, and the
     * other host is silent too or has no agent. So the last agent of a cell needs only a storage majority.
     */
    static boolean waives(FencingState s, HostId suspect, HostId other) {
        return s.words.containsKey(suspect) && s.fitness.isExcused(suspect, other);
    }

    /** The hosts of which half have to agree before the suspect is fenced (I5). */
    static Set<HostId> witnesses(FencingState s, HostId suspect, CellRecord record) {
        Set<HostId> hosts = new HashSet<>(EndedLives.living(record));
        hosts.removeIf(other -> waives(s, suspect, other));
        return hosts;
    }

    static Optional<OperatorWord> of(FencingState s, FenceWork work) {
        return Optional.ofNullable(s.words.get(work.suspect)).filter(word -> word.life.equals(work.life));
    }

    /**
     * The proof, once nobody can renew the host any more and its last writes have landed. He says that it was dead when
     * he spoke; a shell that finds its VM alive knows better.
     */
    static Optional<Proof> proof(FencingState s, FenceWork work, long nowNs, Out out) {
        Optional<OperatorWord> word = of(s, work);
        if (word.isEmpty()) {
            return Optional.empty();
        }
        if (work.sshVerdict == SshVerdict.STILL_ALIVE) {
            drop(
                    s,
                    work.suspect,
                    StartRefusal.STILL_ALIVE.code(),
                    "SSH fencing found a VM still running on " + work.suspect,
                    out);
            return Optional.empty();
        }
        boolean shellIsDue = Ladder.hasSsh(s, work.suspect) && (work.sshRunning || awaitsSsh(s, work, nowNs));
        boolean landed = nowNs - word.get().sinceNs > s.timing.flightNs();
        boolean proves =
                !work.wasSeen && TimeProof.mayBeBlocked(s, work, s.record().orElseThrow()) && !shellIsDue && landed;
        return proves ? Optional.of(word.get().asProof()) : Optional.empty();
    }

    /**
     * Whether the first SSH result is still worth waiting for. None comes once the ladder has given SSH up, and in a
     * large cell asking every sibling takes longer than a confirmation is kept.
     */
    private static boolean awaitsSsh(FencingState s, FenceWork work, long nowNs) {
        FenceLadder ladder = s.config.ladder();
        long limitNs = ladder.of(work.suspect)
                .shell()
                .after()
                .plus(ladder.shellTimeout())
                .toNanos();
        return work.sshVerdict == null && nowNs - work.climbedNs <= limitNs + s.lanes.decisionDelayNs();
    }

    /** He may err about the host; that it leaves the counts and passes a power intent on is not his to say. */
    private Proof asProof() {
        String storm = overridesStorm ? ", storm guard overridden" : "";
        return new Proof(Rung.OPERATOR, ProofLevel.VMS_GONE, "operator " + by + storm + ": " + why);
    }
}
