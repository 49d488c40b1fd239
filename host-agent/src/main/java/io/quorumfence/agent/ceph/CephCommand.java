package io.quorumfence.agent.ceph;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.ProgramRun;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Talks to Ceph's monitors as the guard's user. A failover waits for three such calls, so they go through {@code
 * qf-lane}, which starts much faster than {@code ceph}. Blocks for at most the limit. Thread-safe.
 */
record CephCommand(AgentConfig.Blocklisting config) {
    static final String ADDRESS = "(\\d+\\.\\d+\\.\\d+\\.\\d+|\\[[0-9a-f:.]+\\])";

    /** Address and port in the output of {@code mon dump}. */
    static final Pattern MONITOR = Pattern.compile("v[12]:" + ADDRESS + ":(\\d+)/");

    String run(Duration limit, String command) throws IOException {
        return run(limit, command, Map.of());
    }

    String run(Duration limit, String command, Map<String, Object> arguments) throws IOException {
        String json =
                new JsonObject(new HashMap<>(arguments)).put("prefix", command).encode();
        return worker("--ceph-command", json, "done\n", "ceph " + command, limit);
    }

    /** The address by which Ceph knows a new client of this host. */
    InetAddress clientAddress(Duration limit) throws IOException {
        return InetAddress.getByName(worker("--rbd-address", "", "address ", "the login to Ceph", limit)
                .strip());
    }

    private String worker(String option, String name, String success, String what, Duration limit) throws IOException {
        String keyring = config.keyring().map(Path::toString).orElse("");
        String input = String.join(
                "\0", name, "", config.cephConf().toString(), config.user(), "", keyring, limit.toSeconds() + 1 + "\0");
        ProgramRun run =
                ProgramRun.of(List.of(Natives.directory().resolve("qf-lane").toString(), option), input, limit);
        if (run.out().startsWith(success)) {
            return run.out().substring(success.length());
        }
        String[] words = run.out().strip().split(" ", 2);
        String why = words.length < 2
                ? run.complaint()
                : words[0].equals("refused") ? words[1] : "cannot log in with cephConf, user and keyring: " + words[1];
        throw new IOException(what + " failed: " + why);
    }

    /** An address from which this host would reach one of these monitors, and which is not its own in the settings. */
    static Optional<InetAddress> unlistedSource(String monitors, List<InetAddress> own) throws IOException {
        Matcher monitor = MONITOR.matcher(monitors);
        while (monitor.find()) {
            InetAddress source = sourceTowards(monitor.group(1), Integer.parseInt(monitor.group(2)));
            if (!source.isAnyLocalAddress() && !own.contains(source)) {
                return Optional.of(source);
            }
        }
        return Optional.empty();
    }

    /** Asks the routing table and sends nothing. Without a route the answer is the wildcard address. */
    private static InetAddress sourceTowards(String address, int port) throws IOException {
        InetSocketAddress monitor = new InetSocketAddress(InetAddress.getByName(address), port);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(monitor);
            return socket.getLocalAddress();
        } catch (SocketException e) {
            return new InetSocketAddress(0).getAddress();
        }
    }
}
