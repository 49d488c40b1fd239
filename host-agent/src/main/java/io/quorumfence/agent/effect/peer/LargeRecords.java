package io.quorumfence.agent.effect.peer;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.PeerObservation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A large record may be why a question for a promise fails: a slow
 * network takes too long. The peer may be able to read the record by itself, so the next question goes without. Belongs
 * to one event loop.
 */
final class LargeRecords {
    private final Set<HostId> failed = new HashSet<>();

    Question toSend(Question question) {
        if (question.command() instanceof PeerCommand.AskPromise asked
                && hasRecord(question)
                && failed.remove(question.peer())) {
            return Question.of(new PeerCommand.AskPromise(
                    asked.peer(), asked.work(), asked.claim(), asked.recordVersion(), Optional.empty()));
        }
        return question;
    }

    void ended(Question sent, PeerObservation outcome) {
        if (hasRecord(sent) && outcome instanceof PeerObservation.PeerCallFailed) {
            failed.add(sent.peer());
        }
    }

    private static boolean hasRecord(Question question) {
        return question.command() instanceof PeerCommand.AskPromise asked
                && asked.record().isPresent();
    }
}
