package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators' REST for the command line. A read goes to the first coordinator that answers it. A change is sent
 * once, because a lost answer does not tell whether it was made. Blocks; every failure is one line.
 */
final class CoordinatorClient {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);
    /** A change waits for the cell record, which slow storage delays; the coordinator bounds that wait. */
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(10);

    private final String advice;
    private final List<URI> further;
    private final Credentials credentials;
    private final Consumer<String> notes;
    private final Map<URI, Connection> connections = new HashMap<>();

    /** The one that answered last comes first. */
    private final List<URI> addresses;

    CoordinatorClient(Coordinators coordinators, Credentials credentials, Consumer<String> notes) {
        this.addresses = new ArrayList<>(coordinators.addresses());
        this.further = coordinators.further();
        addresses.addAll(further);
        this.advice = coordinators.advice();
        this.credentials = credentials;
        this.notes = notes;
    }

    /** An answer, whatever its status, with the id of the intent that the call has begun. */
    record Answer(int status, JsonObject body, @Nullable String intent) {
        String text(String name) {
            return body.getString(name, "");
        }
    }

    /** Reads; anything but 200 is a fault. */
    JsonObject get(String path) {
        Answer answer = look(path);
        if (answer.status() != 200) {
            throw fault(answer);
        }
        return answer.body();
    }

    /** Reads, and leaves the status to the caller. It is 503 only if no coordinator does better. */
    Answer look(String path) {
        return look(path, ANSWER_LIMIT);
    }

    Answer look(String path, Duration limit) {
        List<CliFault> failures = new ArrayList<>();
        Map.Entry<URI, Answer> unavailable = null;
        for (URI address : List.copyOf(addresses)) {
            Connection connection = connection(address);
            try {
                Answer answer = connection.send("GET", path, null, limit);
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

    Answer post(String path, JsonObject body, Duration wait) {
        return change("POST", path, body, wait.plus(CHANGE_LIMIT));
    }

    Answer delete(String path) {
        return change("DELETE", path, null, CHANGE_LIMIT);
    }

    /** What an answer that is no verdict means for the caller. */
    static CliFault fault(Answer answer) {
        String code = answer.text("code");
        String line = code.isEmpty()
                ? "the coordinator answered HTTP " + answer.status()
                : code + ": " + answer.text("detail");
        if (answer.status() == 401 || answer.status() == 403) {
            String remedy =
                    "; give a token with --token-file or QF_TOKEN_FILE, or run qf as root on a coordinator's host";
            return new CliFault(Exit.NOT_PERMITTED, line + remedy);
        }
        if (answer.status() == 503 || answer.status() == 429) {
            return new CliFault(Exit.UNAVAILABLE, line);
        }
        return new CliFault(answer.status() >= 500 || code.isEmpty() ? Exit.SOFTWARE : Exit.USAGE, line);
    }

    private Answer change(String method, String path, @Nullable JsonObject body, Duration limit) {
        if (addresses.size() > 1) {
            // Finds a coordinator that works. A frozen one would accept the change's connection and never answer.
            look("/health");
        }
        return connection(addresses.get(0)).send(method, path, body, limit);
    }

    private Answer stayWith(URI address, Answer answer) {
        if (!address.equals(addresses.get(0))) {
            notes.accept("the coordinator at " + addresses.get(0) + " is not available; asking " + address);
            addresses.remove(address);
            addresses.add(0, address);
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
