package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Claim;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.observation.RequestObservation.ShellAsked;

/** A peer's request for SSH fencing under its claim, and the answer so far. */
final class PeerSshRequest {
    /** Matches the result of the attempt to this request. */
    final long id;

    final ShellAsked question;
    final long askedNs;
    /** The attempt has begun. It may be at the suspect until its result arrives. */
    boolean sent;

    ShellAnswer answer;

    PeerSshRequest(long id, ShellAsked question, ShellAnswer answer, long askedNs) {
        this.id = id;
        this.question = question;
        this.answer = answer;
        this.askedNs = askedNs;
    }

    Claim claim() {
        return question.claim();
    }

    boolean isUnderWay() {
        return answer.kind() == ShellAnswer.Kind.RUNNING;
    }

    /** The same question, which may be asked again and again. */
    boolean isFor(ShellAsked other) {
        return question.asker().equals(other.asker())
                && claim().token().equals(other.claim().token())
                && question.echo() == other.echo()
                && question.attempt() == other.attempt();
    }

    /** A question that was overtaken on its way: its asker waits for it no more. */
    boolean isLaterThan(ShellAsked other) {
        boolean same = question.asker().equals(other.asker());
        return same
                && (other.echo() < question.echo()
                        || (other.echo() == question.echo() && other.attempt() < question.attempt()));
    }
}
