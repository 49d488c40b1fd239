package io.quorumfence.agent.vm.runner;

import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Fetches the peers' catalogs and writers, on a Vert.x of its own, so that no heartbeat waits for them. */
public final class PeerFeeds {

    private static final Duration WAIT = Duration.ofNanos(HostRecovery.FEED_WAIT_NS);

    private static final Duration WRITERS_LIMIT = Duration.ofSeconds(2);

    private final PeerClient client;
    private final Executor threads;

    public PeerFeeds(Vertx vertx, PeerSettings peers, Executor threads) {
        client = peers.client(vertx, WAIT);
        this.threads = threads;
    }

    public void serve(RecoveryRunner runner) {
        runner.serve(
                HostCommand.FetchChanges.class,
                it -> post(it.peer(), HostRecovery.CHANGES, it.cursor(), WAIT.multipliedBy(2)));
        runner.serve(
                HostCommand.FetchDefinitions.class,
                it -> post(it.peer(), HostRecovery.DEFINITIONS, new Bundle.Request(it.vms()), WAIT.multipliedBy(2)));
        runner.serve(
                HostCommand.AskWriters.class,
                it -> post(it.peer(), HostRecovery.WRITERS, it.question(), WRITERS_LIMIT));
    }

    private <Q extends Record, A extends Record> CompletionStage<A> post(
            HostId peer, AgentEndpoint<Q, A> endpoint, Q request, Duration limit) {
        return client.post(peer, endpoint.path(), request, limit)
                .toCompletionStage()
                .thenApplyAsync(
                        body -> {
                            try {
                                return ReplicaFiles.read(body, endpoint.answer());
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                        },
                        threads);
    }
}
