package io.quorumfence.agent.peer;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.observation.PeerObservation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Leaves the cell record out of the next request for a promise after one with the record has failed. A large record may
 * take too long on a slow network, and the peer may be able to read it by itself. Belongs to one event loop.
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
