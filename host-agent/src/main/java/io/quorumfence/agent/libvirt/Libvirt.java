package io.quorumfence.agent.libvirt;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;

/**
 * Connects to libvirt at the first call, and again after an error: {@code virtqemud} never reopens a client's link to a
 * network, storage or secret daemon that has restarted. Each feature has its own, so that none waits for another.
 *
 * <p>Calls block and may come from any thread. Concurrent calls get a connection each, because libvirt serves only five
 * calls of one connection at a time. A user that listens for events therefore makes one call at a time.
 */
public final class Libvirt {
    private static final int IDLE_MAX = 16;
    private static final long ASK_MS = 1_000;
    private static final Set<ErrorNumber> ABSENCES = Set.of(
            ErrorNumber.VIR_ERR_NO_SUPPORT,
            ErrorNumber.VIR_ERR_NO_STORAGE_POOL,
            ErrorNumber.VIR_ERR_NO_STORAGE_VOL,
            ErrorNumber.VIR_ERR_OPERATION_INVALID);

    /** Something that is done with a connection or another object of libvirt. */
    public interface Call<R, T> {
        T on(R resource) throws LibvirtException, IOException;
    }

    /** The same without a result. */
    public interface Action<R> {
        void on(R resource) throws LibvirtException, IOException;
    }

    private final String uri;
    private final Action<LibvirtClient> setup;
    private final Queue<LibvirtClient> idle = new ArrayBlockingQueue<>(IDLE_MAX);
    private @Nullable Future<?> asked;

    public Libvirt(String uri) {
        this(uri, client -> {});
    }

    /** @param setup prepares each new connection. Events since the end of the last one are lost */
    public Libvirt(String uri, Action<LibvirtClient> setup) {
        this.uri = uri;
        this.setup = setup;
    }

    /** Makes the call on a connection of its own. */
    public static <T> T once(String uri, Call<LibvirtClient, T> call) throws IOException {
        Libvirt libvirt = new Libvirt(uri);
        try {
            return libvirt.call(call);
        } finally {
            libvirt.disconnect();
        }
    }

    /** Frees the object after its use. */
    public static <R, T> T using(R resource, Call<R, ?> free, Call<R, T> use) throws LibvirtException, IOException {
        try {
            return use.on(resource);
        } finally {
            free.on(resource);
        }
    }

    /** Whether the error is an answer: libvirt has no such driver, active pool or volume. */
    public static boolean isAbsence(@Nullable Throwable error) {
        return error instanceof LibvirtException e
                && ABSENCES.contains(e.getError().getCode());
    }

    /** Never repeats the call, and has no time limit. libvirt's error is the cause of the exception. */
    public <T> T call(Call<LibvirtClient, T> call) throws IOException {
        LibvirtClient client = idle.poll();
        boolean isSound = false;
        boolean isPrepared = false;
        try {
            if (client == null) {
                client = LibvirtClient.connect(uri);
                setup.on(client);
            }
            isPrepared = true;
            T result = call.on(client);
            isSound = true;
            return result;
        } catch (LibvirtException e) {
            isSound = isPrepared && isAbsence(e);
            throw new IOException(e.getMessage(), e);
        } catch (LinkageError e) {
            throw new IOException("the libvirt library cannot be loaded: " + e.getMessage(), e);
        } finally {
            if (client != null && !(isSound && idle.offer(client))) {
                client.disconnect();
            }
        }
    }

    /**
     * Reads from a driver that may fail or hang by itself. A failed read is repeated once, on a new connection.
     *
     * @throws InterruptedIOException after a second, while the read goes on; and at once until that read has ended
     */
    public synchronized <T> T ask(Call<LibvirtClient, T> read) throws IOException {
        if (asked != null && !asked.isDone()) {
            throw new InterruptedIOException("libvirt has not answered an earlier call");
        }
        Future<T> answer = Threads.call("libvirt-ask", () -> callOrRepeat(read));
        asked = answer;
        try {
            return answer.get(ASK_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(Causes.of(e), e);
        } catch (TimeoutException | InterruptedException e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new InterruptedIOException("libvirt did not answer within " + ASK_MS + " ms");
        }
    }

    private <T> T callOrRepeat(Call<LibvirtClient, T> read) throws IOException {
        boolean isNew = idle.isEmpty();
        try {
            return call(read);
        } catch (IOException e) {
            if (isNew || isAbsence(e.getCause())) {
                throw e;
            }
            return call(read);
        }
    }

    /** {@link #ask Asks} for the path of a pool's volume; empty if libvirt does not tell it. */
    public Optional<String> volumePath(String pool, String volume) {
        try {
            return Optional.of(ask(client -> client.volumePath(pool, volume)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Closes the connections that no call is using. */
    public void disconnect() {
        Stream.generate(idle::poll).takeWhile(Objects::nonNull).forEach(LibvirtClient::disconnect);
    }
}
