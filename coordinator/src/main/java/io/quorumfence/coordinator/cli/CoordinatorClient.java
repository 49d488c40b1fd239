package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.json.ApiWriter;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators' REST for the command line. A read goes to the first coordinator that answers it. A change is sent
 * once, because a lost answer does not tell whether it was made. Blocks; every failure is one line.
 * Several threads may use it at once.
 */
final class CoordinatorClient {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);
    /** A change waits for the cell record, which slow storage delays; the coordinator bounds that wait. */
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(10);

    /** For so long a request is repeated while the coordinator's rate limit lets none of this client through. */
    private static final long LIMITED_NS = TimeUnit.SECONDS.toNanos(5);

    private final Semaphore underWay = new Semaphore(100, true);
    private volatile long admittedNs = System.nanoTime();
    private final String advice;
    private final List<URI> further;
    private final Credentials credentials;
    private final Consumer<String> notes;
    private final Map<URI, Connection> connections = new ConcurrentHashMap<>();

    /** The one that answered last comes first. */
    private volatile List<URI> addresses;

    CoordinatorClient(Coordinators coordinators, Credentials credentials, Consumer<String> notes) {
        this.further = coordinators.further();
        addresses = Stream.concat(coordinators.addresses().stream(), further.stream())
                .toList();
        this.advice = coordinators.advice();
        this.credentials = credentials;
        this.notes = notes;
    }

    /** An answer, whatever its status, with the id of the intent that the call has begun. */
    record Answer(int status, JsonObject body, @Nullable String intent) {
        String text(String name) {
            return body.getString(name, "");
        }

        <T extends Record> Received<T> as(Class<T> type) {
            return Received.of(body, type);
        }

        <T extends Record> T value(Class<T> type) {
            return as(type).value();
        }

        /** For a read, where anything but 200 is a fault. */
        Answer ok() {
            if (status != 200) {
                throw fault();
            }
            return this;
        }

        /**
         * For a change, where status 409 is a refusal with an exit code of its own.
         *
         * @param refused begins the line about a refusal
         */
        Answer expect(String refused, Integer... statuses) {
            if (List.of(statuses).contains(status)) {
                return this;
            }
            throw status == 409
                    ? new CliFault(Exit.REFUSED, text("code"), refused + text("code") + ": " + text("detail"))
                    : fault();
        }

        /** What an answer that is no verdict means for the caller. */
        CliFault fault() {
            String code = text("code");
            String line = code.isEmpty() ? "the coordinator answered HTTP " + status : code + ": " + text("detail");
            if (status == 401 || status == 403) {
                String remedy =
                        "; give a token with --token-file or QF_TOKEN_FILE, or run qf as root on a coordinator's host";
                return new CliFault(Exit.NOT_PERMITTED, code, line + remedy);
            }
            if (status == 503 || status == 429) {
                return new CliFault(Exit.UNAVAILABLE, code, line);
            }
            return new CliFault(status >= 500 || code.isEmpty() ? Exit.SOFTWARE : Exit.USAGE, code, line);
        }
    }

    /** Reads, and leaves the status to the caller. It is 503 only if no coordinator does better. */
    Answer look(String path) {
        return look(path, ANSWER_LIMIT);
    }

    Answer look(String path, Duration limit) {
        List<CliFault> failures = new ArrayList<>();
        Map.Entry<URI, Answer> unavailable = null;
        for (URI address : addresses) {
            Connection connection = connection(address);
            try {
                Answer answer = admitted(() -> connection.send("GET", path, null, limit));
                if (answer.status() != 503) {
                    return stayWith(address, answer);
                }
                unavailable = unavailable == null ? Map.entry(address, answer) : unavailable;
            } catch (CliFault failure) {
                failures.add(failure);
            }
        }
        if (unavailable != null) {
            return stayWith(unavailable.getKey(), unavailable.getValue());
        }
        List<String> causes = failures.stream().map(CliFault::getMessage).toList();
        int exit = failures.stream().mapToInt(CliFault::exit).min().orElseThrow();
        throw new CliFault(exit, String.join("; ", causes) + (exit == Exit.UNAVAILABLE ? "; " + advice : ""));
    }

    Answer post(String path, Record body) {
        return change("POST", path, new JacksonCodec().toString(ApiWriter.body(body)), CHANGE_LIMIT);
    }

    Answer post(String path, JsonObject body, Duration wait) {
        return change("POST", path, body.encode(), wait.plus(CHANGE_LIMIT));
    }

    Answer delete(String path) {
        return change("DELETE", path, null, CHANGE_LIMIT);
    }

    private Answer change(String method, String path, @Nullable String body, Duration limit) {
        if (addresses.size() > 1) {
            // Finds a coordinator that works. A frozen one would accept the change's connection and never answer.
            look("/health");
        }
        Connection connection = connection(addresses.get(0));
        return admitted(() -> connection.send(method, path, body, limit));
    }

    /** The rate limit refuses a request before it has any effect, so a change may be sent again too. */
    private Answer admitted(Supplier<Answer> call) {
        underWay.acquireUninterruptibly();
        try {
            long begunNs = System.nanoTime();
            Answer answer = call.get();
            while (ApiRefusal.RATE_LIMITED.is(answer.text("code"))) {
                if (System.nanoTime() - Math.max(begunNs, admittedNs) > LIMITED_NS) {
                    return answer;
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                answer = call.get();
            }
            admittedNs = System.nanoTime();
            return answer;
        } finally {
            underWay.release();
        }
    }

    private synchronized Answer stayWith(URI address, Answer answer) {
        if (!address.equals(addresses.get(0))) {
            notes.accept("the coordinator at " + addresses.get(0) + " is not available; asking " + address);
            addresses = Stream.concat(Stream.of(address), addresses.stream())
                    .distinct()
                    .toList();
        }
        return answer;
    }

    /** One for each coordinator. */
    List<URI> addresses() {
        return addresses.stream().filter(address -> !further.contains(address)).toList();
    }

    Connection connection(URI address) {
        return connections.computeIfAbsent(address, url -> new Connection(url, credentials));
    }
}
