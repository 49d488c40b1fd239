package io.quorumfence.agent.recovery.runner;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.PeerClient;
import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.step.HostCommand;
import io.quorumfence.agent.recovery.core.step.HostRecovery;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Fetches the peers' catalogs, on a Vert.x of its own, so that a large catalog never delays a heartbeat. */
public final class PeerFeeds {

    private static final Duration WAIT = Duration.ofNanos(HostRecovery.FEED_WAIT_NS);

    private final PeerClient client;
    private final Executor threads;

    public PeerFeeds(Vertx vertx, PeerSettings peers, Executor threads) {
        client = peers.client(vertx, WAIT);
        this.threads = threads;
    }

    public void serve(RecoveryRunner runner) {
        runner.serve(
                HostCommand.FetchChanges.class, it -> post(it.peer(), HostRecovery.CHANGES, it.cursor(), Feed.class));
        runner.serve(
                HostCommand.FetchDefinitions.class,
                it -> post(it.peer(), HostRecovery.DEFINITIONS, new Bundle.Request(it.vms()), Bundle.class));
    }

    private <T extends Record> CompletionStage<T> post(HostId peer, String path, Record request, Class<T> type) {
        return client.post(peer, path, request, WAIT.multipliedBy(2))
                .toCompletionStage()
                .thenApplyAsync(
                        body -> {
                            try {
                                return ReplicaFiles.read(body, type);
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                        },
                        threads);
    }
}
