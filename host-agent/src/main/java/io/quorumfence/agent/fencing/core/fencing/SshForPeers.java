package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.RequestObservation.ShellAsked;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * SSH fencing that this host carries out under a peer's claim (decision 0081). It does so only if it suspects the host
 * and has promised, and a record read that began after the request still shows the claim with that peer. The request
 * must be as fresh as a sign of life. This host judges that by its own clock, which the request echoes.
 */
final class SshForPeers {
    private final FencingContext s;
    private final Witnesses witnesses;
    /** By suspect: the newest request. */
    private final Map<HostId, PeerSshRequest> requests = new HashMap<>();

    SshForPeers(FencingContext s, Witnesses witnesses) {
        this.s = s;
        this.witnesses = witnesses;
    }

    /** Whether an attempt of this host may be at the suspect under a peer's claim. */
    boolean isRunning(HostId suspect) {
        PeerSshRequest request = requests.get(suspect);
        return request != null && request.sent && request.isUnderWay();
    }

    /** Whether it may be there under the very claim that this host has taken over since. */
    boolean isRunningFor(FenceWork work) {
        PeerSshRequest request = requests.get(work.suspect);
        return request != null
                && isRunning(work.suspect)
                && request.claim().token().equals(work.token);
    }

    /** @param ownAttempt an attempt under this host's own claim may be at the suspect */
    void asked(ShellAsked asked, boolean ownAttempt, long nowNs, Out out) {
        HostId suspect = asked.claim().suspect();
        PeerSshRequest known = requests.get(suspect);
        if (known != null) {
            expire(known, nowNs);
        }
        if (known != null && known.isFor(asked)) {
            reply(asked, known.answer, out);
        } else if (isOfAnEarlierProcess(asked, nowNs)) {
            // No refusal: what that process began for this very question may be at the suspect still.
            reply(asked, ShellAnswer.of(ShellAnswer.Kind.BUSY, "this agent has restarted since the request"), out);
        } else if (known != null && known.isLaterThan(asked)) {
            reply(asked, ShellAnswer.of(ShellAnswer.Kind.REFUSED, "a newer request has replaced this one"), out);
        } else if ((known != null && known.isUnderWay()) || ownAttempt) {
            reply(asked, ShellAnswer.of(ShellAnswer.Kind.BUSY, "an SSH attempt is already under way"), out);
        } else {
            begin(asked, nowNs, out);
        }
    }

    private void begin(ShellAsked asked, long nowNs, Out out) {
        Optional<String> refusal = refusal(asked, nowNs);
        ShellAnswer answer = refusal.map(why -> ShellAnswer.of(ShellAnswer.Kind.REFUSED, why))
                .orElseGet(() -> ShellAnswer.of(ShellAnswer.Kind.RUNNING, "reading the cell record"));
        PeerSshRequest request = new PeerSshRequest(s.nextId(), asked, answer, nowNs);
        // Kept also when refused: the same question may be delivered twice, and must not begin something then.
        requests.put(asked.claim().suspect(), request);
        if (refusal.isEmpty()) {
            s.replica.heardOf(asked.recordVersion(), nowNs);
            s.replica.read(new FenceRequest.ShellRead(asked.claim().suspect(), request.id), nowNs);
        }
        reply(asked, answer, out);
    }

    /** On slow or lost storages the record read may end too late to allow an attempt. */
    private void expire(PeerSshRequest request, long nowNs) {
        if (request.isUnderWay() && !request.sent && !isFresh(request.question, nowNs)) {
            request.answer = ShellAnswer.of(ShellAnswer.Kind.REFUSED, "the cell record was not read in time");
        }
    }

    void recordRead(FenceRequest.ShellRead read, long nowNs, Out out) {
        PeerSshRequest request = requests.get(read.suspect());
        if (request == null || request.id != read.id() || !request.isUnderWay() || request.sent) {
            return;
        }
        ShellAsked asked = request.question;
        Optional<String> refusal = refusal(asked, nowNs).or(() -> spent(asked));
        if (refusal.isPresent()) {
            request.answer = ShellAnswer.of(ShellAnswer.Kind.REFUSED, refusal.get());
            return;
        }
        request.sent = true;
        request.answer = ShellAnswer.of(ShellAnswer.Kind.RUNNING, "its SSH attempt is under way");
        Claim claim = asked.claim();
        out.event(new JournalEvent.ShellLent(claim.token(), claim.suspect(), asked.asker()));
        // No exemption begins or ends while the claim stands (decision 0042), so the claimer spares the same.
        // As old as the read: what waits longer than a login may take is not carried out.
        out.command(new LocalCommand.FenceBySsh(
                request.id,
                asked.attempt(),
                claim.suspect(),
                claim.incarnation(),
                claim.token(),
                request.askedNs,
                s.replica.spared()));
    }

    /** Why the request is refused, apart from what the record shows; empty when it is not. */
    private Optional<String> refusal(ShellAsked asked, long nowNs) {
        Claim claim = asked.claim();
        HostId suspect = claim.suspect();
        if (suspect.equals(s.self()) || !s.peers.contains(suspect) || !s.hasSsh(suspect)) {
            return Optional.of("members[].ssh is not configured for " + suspect);
        }
        if (witnesses.abstains(suspect)) {
            return Optional.of(s.context.whyShadow());
        }
        if (!isFresh(asked, nowNs)) {
            return Optional.of("the request is too old");
        }
        if (nowNs - asked.echo()
                > asked.waitNs() - s.config.ladder().shellTimeout().toNanos()) {
            return Optional.of("its SSH attempt may take longer than the requesting host waits");
        }
        if (!s.witness.hasPromised(claim.token())) {
            return Optional.of("this host has made no promise for fence claim " + claim.token());
        }
        if (!s.detector.isSuspected(suspect)) {
            return Optional.of("this host does not suspect " + suspect);
        }
        return witnesses.unfit(suspect, nowNs).map(why -> "this host cannot fence it: " + why);
    }

    /** The number is this process's own: its clock at an acknowledgement that the asker has had since. */
    private boolean isFresh(ShellAsked asked, long nowNs) {
        return !isOfAnEarlierProcess(asked, nowNs) && nowNs - asked.echo() <= s.timing.suspectNs();
    }

    private boolean isOfAnEarlierProcess(ShellAsked asked, long nowNs) {
        return asked.echo() < s.facts.processStartNs() || asked.echo() > nowNs;
    }

    /** By the record that was just read. */
    private Optional<String> spent(ShellAsked asked) {
        CellRecord record = s.record().orElseThrow();
        Claim wanted = asked.claim();
        boolean stands = record.claim(wanted.token())
                .filter(claim -> claim.isOpen()
                        && claim.suspect().equals(wanted.suspect())
                        && claim.incarnation().equals(wanted.incarnation())
                        && claim.claimer().equals(asked.asker())
                        && record.isJoined(claim.claimer(), claim.claimerIncarnation()))
                .isPresent();
        boolean lives = record.isJoined(wanted.suspect(), wanted.incarnation());
        return stands && lives
                ? Optional.empty()
                : Optional.of("the cell record shows no open fence claim " + wanted.token() + " by " + asked.asker());
    }

    /** True when this is the end of an attempt for a peer. */
    boolean finished(EffectObservation.SshFinished done, Out out) {
        for (PeerSshRequest request : requests.values()) {
            if (request.id == done.work() && request.sent && request.isUnderWay()) {
                request.answer = new ShellAnswer(ShellAnswer.Kind.ENDED, done.verdict(), done.evidence(), done.ended());
                out.event(new JournalEvent.SshAttempted(
                        request.claim().token(), request.claim().suspect(), done.verdict(), done.evidence()));
                return true;
            }
        }
        return false;
    }

    private static void reply(ShellAsked asked, ShellAnswer answer, Out out) {
        out.command(new ReplyCommand.ReplyShell(asked.reply(), answer));
    }
}
