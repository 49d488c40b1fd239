package io.quorumfence.coordinator.cloudstack;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;
import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Call;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Writes and removes the comments in CloudStack that tell any coordinator which VMs of a dead host to restart. It sends
 * a few at a time, so that they do not crowd out other calls. New comments go first, because stops wait for them. Only
 * comments are queued, and each is signed when its turn has come.
 */
final class CommentQueue {
    private static final int AT_ONCE = 4;

    private record Waiting(Call call, Promise<Void> done) {}

    private final CloudStackCalls calls;
    private final Queue<Waiting> additions = new ArrayDeque<>();
    private final Queue<Waiting> removals = new ArrayDeque<>();
    private int running;

    CommentQueue(CloudStackCalls calls) {
        this.calls = calls;
    }

    Future<Void> send(Call call) {
        Waiting waiting = new Waiting(call, Promise.promise());
        (call.api() == Api.MARK ? additions : removals).add(waiting);
        serve();
        return waiting.done().future();
    }

    private void serve() {
        Waiting next = running < AT_ONCE ? (additions.isEmpty() ? removals : additions).poll() : null;
        if (next != null) {
            running++;
            calls.send(next.call()).onComplete(result -> {
                running--;
                next.done().handle(result);
                serve();
            });
        }
    }
}
