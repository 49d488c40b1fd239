package io.quorumfence.net;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lets {@code qf} reach a host despite a dead network: tries its login, then each address. Internal; any thread. */
public final class SshWays {
    /** The way that names no address. */
    public static final String LOGIN = "";

    /** Only after these errors is it certain that the script has not begun. */
    private static final Pattern NOT_CONNECTED =
            Pattern.compile("ssh: connect to host|ssh: Could not resolve hostname|timed out during banner exchange");

    /** The way that last led to each login, so that only its first script waits for a dead network. */
    private final Map<String, String> lastWay = new ConcurrentHashMap<>();

    /**
     * Returns the first attempt that connected, or else that of the login.
     *
     * @param sshError what ssh said if it failed by itself; else empty
     */
    public <T> T first(
            String login, Collection<String> addresses, Function<String, T> attempt, Function<T, String> sshError) {
        List<String> ways = Stream.concat(Stream.of(lastWay.getOrDefault(login, LOGIN), LOGIN), addresses.stream())
                .distinct()
                .toList();
        T ofLogin = null;
        for (String way : ways) {
            T result = attempt.apply(way);
            String error = sshError.apply(result);
            if (!NOT_CONNECTED.matcher(error).find()) {
                lastWay.put(login, error.isEmpty() ? way : LOGIN);
                return result;
            }
            ofLogin = way.equals(LOGIN) ? result : ofLogin;
        }
        return Objects.requireNonNull(ofLogin);
    }
}
