package io.quorumfence.agent.vm;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.vm.host.OwnAddresses;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Asks a migration's destination for its {@link OwnAddresses}, because a console's network may not be the cell's. */
final class PeerAddresses {

    static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final AgentEndpoint<Question, Answer> CALL =
            AgentEndpoint.forMembers("/v1/recovery/addresses", Question.class, Answer.class);

    record Question(List<String> addresses) {}

    record Answer(Map<String, String> addresses) {}

    private PeerAddresses() {}

    static ApiCall<Question> route(OwnAddresses own, Executor threads) {
        return new ApiCall<>(CALL, threads, question -> {
            try {
                return CompletableFuture.completedFuture(new Answer(own.inNetworksOf(question.addresses)));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
    }

    /** Blocks. A host with 0.6 gets only a VM whose addresses it has itself. */
    static Map<String, String> ask(PeerClient client, HostId peer, List<String> addresses) throws IOException {
        try {
            byte[] answer = client.post(peer, CALL.path(), new Question(addresses), CALL_LIMIT)
                    // The client tries the next network after a call without an answer.
                    .recover(cause -> client.post(peer, CALL.path(), new Question(addresses), CALL_LIMIT))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            return ReplicaFiles.read(answer, Answer.class).addresses;
        } catch (CompletionException e) {
            if (e.getCause() instanceof UnsupportedOperationException) {
                return Map.of();
            }
            throw new IOException(peer + " does not name its address for the VM's console: " + Causes.of(e), e);
        }
    }
}
