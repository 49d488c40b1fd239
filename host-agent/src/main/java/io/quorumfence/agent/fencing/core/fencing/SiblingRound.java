package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.record.CellRecord;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Asks the peers for SSH fencing after this host could not reach the suspect. It asks one at a time, goes on at once
 * when one cannot help, and stops when one has reached the suspect (decision 0081).
 */
final class SiblingRound {
    /** @param verdict empty while another peer may still be asked */
    record News(Optional<SshVerdict> verdict, String evidence) {}

    private static final long REPEAT_NS = 300 * Timing.MILLI;

    private final FencingContext s;
    private final FenceWork work;
    private final Promises promises;
    private final VettedSiblings vetted;

    private boolean on;
    private final Set<HostId> tried = new HashSet<>();
    /** The peer whose answer is awaited. */
    private @Nullable HostId asked;

    private long attempt;
    private long echo;
    private long repeatedNs;
    /** The peer has said that its attempt is running. */
    private boolean heard;
    /** Until then a peer's attempt may be running, whatever became of its answer. */
    private long openUntilNs = Timing.NEVER;
    /** The same without the current question: for earlier ones whose answers were lost. */
    private long earlierUntilNs = Timing.NEVER;

    SiblingRound(FencingContext s, FenceWork work, Promises promises, VettedSiblings vetted) {
        this.s = s;
        this.work = work;
        this.promises = promises;
        this.vetted = vetted;
    }

    boolean isOn() {
        return on;
    }

    boolean mayRun(long nowNs) {
        return nowNs < openUntilNs;
    }

    /** True when there is a peer to ask. */
    boolean begin() {
        asked = null;
        tried.clear();
        on = candidate().isPresent();
        return on;
    }

    /** Whether no answer is awaited, and a peer is left to ask. */
    boolean hasNext() {
        return on && asked == null && candidate().isPresent();
    }

    /** Vetted peers first, then in the configured order. Only those that promised, and so find it silent. */
    private Optional<PeerView> candidate() {
        CellRecord record = s.record().orElseThrow();
        return s.peers.all().stream()
                .filter(peer -> promises.byPeer().containsKey(peer.host())
                        && peer.nonce() > 0
                        && !peer.host().equals(work.suspect)
                        && !tried.contains(peer.host())
                        && !s.detector.isSuspected(peer.host())
                        && isUnclaimed(record, peer.host()))
                .sorted(Comparator.comparingInt(peer -> vetted.rank(work.suspect, peer.host())))
                .findFirst();
    }

    private static boolean isUnclaimed(CellRecord record, HostId host) {
        return record.host(host)
                .filter(entry -> !entry.gone()
                        && record.standingClaimOn(host, entry.incarnation()).isEmpty())
                .isPresent();
    }

    void askNext(long number, long nowNs, Out out) {
        PeerView next = candidate().orElseThrow();
        tried.add(next.host());
        asked = next.host();
        attempt = number;
        echo = next.nonce();
        heard = false;
        earlierUntilNs = openUntilNs;
        openUntilNs = Math.max(openUntilNs, nowNs + longestNs());
        out.event(new JournalEvent.SiblingAsked(work.requireToken(), work.suspect, next.host(), attempt));
        ask(next.host(), nowNs, out);
    }

    /** For a step that asks no new peer: repeats the question, or ends the round. */
    Optional<News> progress(long nowNs, Out out) {
        if (!on) {
            return Optional.empty();
        }
        HostId sibling = asked;
        if (sibling == null) {
            return end(SshVerdict.UNREACHABLE, "no peer that was asked can reach it");
        }
        if (nowNs >= openUntilNs) {
            return end(SshVerdict.AMBIGUOUS, "host " + sibling + " never reported the result of its SSH attempt");
        }
        if (nowNs - repeatedNs >= REPEAT_NS) {
            ask(sibling, nowNs, out);
        }
        return Optional.empty();
    }

    /** A peer refuses if its own configuration lets an attempt take longer. */
    private long waitNs() {
        return s.timing.suspectNs() + s.config.ladder().shellTimeout().toNanos();
    }

    /** A question begins nothing once it is that old, and what it began has ended by then. */
    private long longestNs() {
        return waitNs() + waitNs() / 1_000_000 * 2 * s.config.rhoPpm();
    }

    private void ask(HostId sibling, long nowNs, Out out) {
        repeatedNs = nowNs;
        s.record()
                .flatMap(record -> record.claim(work.requireToken()))
                .ifPresent(claim -> out.command(
                        new PeerCommand.AskShell(sibling, work.id, attempt, claim, work.claimVersion, echo, waitNs())));
    }

    Optional<News> answered(PeerObservation.ShellAnswered given, Out out) {
        ShellAnswer answer = given.answer();
        HostId sibling = given.peer();
        if (!isAwaited(sibling, given.attempt())) {
            return Optional.empty();
        }
        if (answer.kind() == ShellAnswer.Kind.RUNNING) {
            heard = true;
            return Optional.empty();
        }
        // A question that found the peer busy may be delivered once more and begin an attempt then. One that reached
        // an earlier process of the peer may have begun one.
        if (answer.kind() != ShellAnswer.Kind.BUSY) {
            openUntilNs = earlierUntilNs;
        }
        boolean looked = answer.kind() == ShellAnswer.Kind.ENDED;
        String result = looked ? answer.verdict().name() : answer.kind().name();
        out.event(
                new JournalEvent.SiblingAnswered(work.requireToken(), work.suspect, sibling, result, answer.detail()));
        if (!looked || answer.verdict() == SshVerdict.UNREACHABLE) {
            return goOn("host " + sibling + ": " + answer.detail());
        }
        return end(answer.verdict(), "by " + sibling + ": " + answer.detail());
    }

    /** Once a peer has said that its attempt is running, a lost repetition of the question does not end the wait. */
    Optional<News> failed(PeerObservation.ShellCallFailed failed, Out out) {
        if (!isAwaited(failed.peer(), failed.attempt()) || heard) {
            return Optional.empty();
        }
        out.event(new JournalEvent.SiblingAnswered(
                work.requireToken(), work.suspect, failed.peer(), "NO_ANSWER", failed.detail()));
        return goOn(failed.detail());
    }

    private Optional<News> goOn(String detail) {
        asked = null;
        return work.isClimbing() && candidate().isEmpty()
                ? end(SshVerdict.UNREACHABLE, detail)
                : Optional.of(new News(Optional.empty(), detail));
    }

    private Optional<News> end(SshVerdict verdict, String evidence) {
        on = false;
        asked = null;
        return Optional.of(new News(Optional.of(verdict), evidence));
    }

    private boolean isAwaited(HostId peer, long number) {
        return peer.equals(asked) && number == attempt;
    }
}
