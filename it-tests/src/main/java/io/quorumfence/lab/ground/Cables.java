package io.quorumfence.lab.ground;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Cuts, packet loss and delay on the lab's switch. Each is silent, concerns one plane, and stays through a power cycle
 * of the box, as a pulled cable does. The faults are kept in the lab's directory, so that another process can add to
 * them or heal them. Any thread.
 */
public final class Cables {
    /** The planes, in the order of their addresses 10.77.1, 10.77.2, 10.77.3. */
    public static final List<String> PLANES = List.of("management", "storage", "third");

    private final Path labDir;
    private final Path boxScript;
    private final List<String> hosts;

    Cables(Path labDir, Path boxScript, List<String> hosts) {
        this.labDir = labDir;
        this.boxScript = boxScript;
        this.hosts = hosts;
    }

    /** Which way the packets of a cut no longer go, seen from the host. */
    public enum Direction {
        BOTH,
        IN,
        OUT
    }

    /** Cuts a host from everybody on a plane, or from the named peers only. */
    public void cut(String host, String plane, Direction direction, List<String> peers) {
        drop(matches(host, plane, direction, peers), " drop");
    }

    /** Drops each packet that a cut would drop with the given probability. Repeating it replaces the probability. */
    public void lose(String host, String plane, Direction direction, List<String> peers, int percent) {
        drop(matches(host, plane, direction, peers), " numgen random mod 100 <= " + (percent - 1) + " drop");
    }

    /** Drops those packets of a cut that are longer than so many bytes, as a port with too small an MTU does. */
    public void loseLarge(String host, String plane, Direction direction, List<String> peers, int bytes) {
        drop(matches(host, plane, direction, peers), " meta length > " + bytes + " drop");
    }

    /** Delays each packet to and from the host by {@code by}, plus or minus up to {@code jitter}. */
    public synchronized void delay(String host, String plane, Duration by, Duration jitter) {
        Command.of("bash", boxScript, "delay", labDir, host, plane, by.toMillis() + "+" + jitter.toMillis())
                .check("cannot delay the packets of " + host);
    }

    /**
     * Limits what the switch sends to the host, until the host is powered off. All packets wait in one queue, which
     * drops them when it is full.
     */
    public synchronized void limit(String host, String plane, int mbit, Duration queue) {
        shaping("replace", host, plane)
                .with("tbf", "rate", mbit + "mbit", "burst", "128k", "latency", queue.toMillis() + "ms")
                .check("cannot limit the rate of " + host);
        LabBoot.write(limitFile(host, plane), mbit + "\n");
    }

    private Command shaping(String verb, String host, String plane) {
        return Command.of(Namespaces.network(labDir.resolve("switch.pid")), "tc", "qdisc", verb)
                .with("dev", "p" + link(host, plane), "root");
    }

    private Path limitFile(String host, String plane) {
        return labDir.resolve("limit-" + host + "-" + plane);
    }

    /** Ends the host's delay and rate limit on the plane, and every cut and loss there, whoever it was cut from. */
    public synchronized void heal(String host, String plane) {
        String ports = ports(host, plane);
        change(rules -> rules.removeIf(rule -> rule.contains(ports)));
        if (!host.startsWith("coord") && Files.exists(labDir.resolve("delays").resolve(link(host, plane)))) {
            Command.of("bash", boxScript, "undelay", labDir, host, plane).check("cannot end the delay of " + host);
        }
        if (limitFile(host, plane).toFile().delete()) {
            shaping("delete", host, plane).run(); // It is gone if the host has been off.
        }
    }

    public synchronized void healAll() {
        change(List::clear);
        hosts.forEach(host -> PLANES.forEach(plane -> heal(host, plane)));
    }

    private void drop(List<String> matches, String verdict) {
        change(rules -> matches.forEach(match -> {
            rules.removeIf(rule -> rule.equals(match + verdict) || rule.startsWith(match + " numgen "));
            rules.add(match + verdict);
        }));
    }

    private static List<String> matches(String host, String plane, Direction direction, List<String> peers) {
        String own = ports(host, plane);
        List<String> others = peers.isEmpty()
                ? List.of("")
                : peers.stream().map(peer -> ports(peer, plane)).toList();
        return others.stream()
                .flatMap(other -> {
                    String out = "iifname " + own + (other.isEmpty() ? "" : " oifname " + other);
                    String in = (other.isEmpty() ? "" : "iifname " + other + " ") + "oifname " + own;
                    return switch (direction) {
                        case BOTH -> Stream.of(out, in);
                        case IN -> Stream.of(in);
                        case OUT -> Stream.of(out);
                    };
                })
                .toList();
    }

    /** A host's port on the plane, and the tap that takes its place while it is delayed (see box.sh). */
    private static String ports(String host, String plane) {
        if (!PLANES.contains(plane)) {
            throw new LabException("no plane '" + plane + "'; there are " + PLANES);
        }
        return host.startsWith("coord") ? "\"x" + host + "\"" : "{ \"p%1$s\", \"b%1$s\" }".formatted(link(host, plane));
    }

    private static String link(String host, String plane) {
        return LabPlan.indexOf(host) + plane.substring(0, 1);
    }

    private synchronized void change(Consumer<List<String>> edit) {
        Path file = labDir.resolve("cables.rules");
        try (FileChannel lock =
                FileChannel.open(labDir.resolve("cables.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // released when the channel closes
            List<String> before = Files.exists(file) ? Files.readAllLines(file) : List.of();
            List<String> rules = new ArrayList<>(before);
            edit.accept(rules);
            if (!rules.equals(before)) {
                apply(rules);
                Files.write(file, rules);
            }
        } catch (IOException e) {
            throw new LabException("cannot update " + file + ": " + e.getMessage(), e);
        }
    }

    /** A delayed packet crosses two bridges. The rules apply on the plane's only, or it would risk a loss twice. */
    private void apply(List<String> rules) {
        String table = """
                table bridge qflab {}
                delete table bridge qflab
                table bridge qflab {
                  chain cuts {
                    type filter hook forward priority 0; policy accept;
                    iifname "a*" accept
                    oifname "a*" accept
                    %s
                  }
                }
                """;
        Command.of(Namespaces.network(labDir.resolve("switch.pid")), "nft", "-f", "-")
                .input(String.format(table, String.join("\n", rules)))
                .check("cannot change the rules of the switch");
    }
}
