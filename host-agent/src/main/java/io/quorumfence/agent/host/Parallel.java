package io.quorumfence.agent.host;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;

/** Does blocking work for several hosts or storages at once, so that a command does not wait for each in turn. */
public final class Parallel {
    /** Below the ten unauthenticated connections that sshd accepts by default, should all go to one host. */
    private static final int WIDTH = 8;

    private Parallel() {}

    /** The results in order. If some fail, all still finish, and the first failure is thrown. */
    public static <T, R> List<R> map(List<T> items, Function<T, R> work) {
        return map(items, WIDTH, work);
    }

    /** The same for so many items at once. */
    public static <T, R> List<R> map(List<T> items, int width, Function<T, R> work) {
        ExecutorService threads = Threads.queueing("parallel", width);
        try {
            List<CompletableFuture<R>> results = items.stream()
                    .map(item -> CompletableFuture.supplyAsync(() -> work.apply(item), threads))
                    .toList();
            CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .join();
            return results.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            threads.shutdown();
        }
    }
}
