package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Cables;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Cuts, packet loss and delay, and their end. */
final class NetworkVerbs {
    private static final List<String> DIRECTIONS = List.of("both", "in", "out");

    private NetworkVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("cut", NetworkVerbs::cut);
        verbs.put("lose-packets", NetworkVerbs::lose);
        verbs.put("lose-large-packets", NetworkVerbs::loseLarge);
        verbs.put("delay-packets", NetworkVerbs::delay);
        verbs.put("limit-rate", NetworkVerbs::limit);
        verbs.put("heal", NetworkVerbs::heal);
    }

    private static Action cut(Yaml value, Cast cast) {
        Keys keys = value.keys("cut", "host");
        Cables.Direction direction = direction(keys);
        List<String> peers = keys.find("from").map(cast::hosts).orElse(List.of());
        return onLinks(keys, cast, (cables, host, plane) -> cables.cut(host, plane, direction, peers));
    }

    private static Action lose(Yaml value, Cast cast) {
        Keys keys = value.keys("lose-packets", "host");
        Cables.Direction direction = direction(keys);
        List<String> peers = keys.find("from").map(cast::hosts).orElse(List.of());
        int percent = keys.number("percent", 30);
        if (percent < 1 || percent > 100) {
            throw keys.wrong("percent is from 1 to 100, not " + percent);
        }
        return onLinks(keys, cast, (cables, host, plane) -> cables.lose(host, plane, direction, peers, percent));
    }

    private static Action loseLarge(Yaml value, Cast cast) {
        Keys keys = value.keys("lose-large-packets", "host");
        Cables.Direction direction = direction(keys);
        List<String> peers = keys.find("from").map(cast::hosts).orElse(List.of());
        int bytes = keys.number("above", 1400);
        return onLinks(keys, cast, (cables, host, plane) -> cables.loseLarge(host, plane, direction, peers, bytes));
    }

    private static Action delay(Yaml value, Cast cast) {
        Keys keys = value.keys("delay-packets", "host");
        Duration by = keys.duration("by", Duration.ofMillis(100));
        Duration jitter = keys.duration("jitter", Duration.ZERO);
        if (by.toMillis() < 1 || jitter.compareTo(by) > 0) {
            throw keys.wrong("'by' is at least 1ms, and 'jitter' at most as long");
        }
        return onLinks(keys, cast, (cables, host, plane) -> cables.delay(host, plane, by, jitter));
    }

    private static Action limit(Yaml value, Cast cast) {
        Keys keys = value.keys("limit-rate", "host");
        int mbit = keys.number("mbit", 100);
        Duration queue = keys.duration("queue", Duration.ofMillis(50));
        if (mbit < 1 || queue.toMillis() < 1) {
            throw keys.wrong("'mbit' is at least 1, and 'queue' at least 1ms");
        }
        return onLinks(keys, cast, (cables, host, plane) -> cables.limit(host, plane, mbit, queue));
    }

    private static Action heal(Yaml value, Cast cast) {
        Action heal = onLinks(value.keys("heal", "host"), cast, Cables::heal);
        return (stage, step) -> {
            heal.play(stage, step);
            return System.nanoTime();
        };
    }

    private interface LinkChange {
        void apply(Cables cables, String host, String plane);
    }

    private static Action onLinks(Keys keys, Cast cast, LinkChange change) {
        List<String> hosts = cast.hosts(keys.need("host"));
        List<String> planes = planes(keys);
        keys.end();
        return (stage, step) -> {
            long at = System.nanoTime();
            Cables cables = stage.cell().lab().cables();
            hosts.forEach(host -> planes.forEach(plane -> change.apply(cables, host, plane)));
            return at;
        };
    }

    private static Cables.Direction direction(Keys keys) {
        return Cables.Direction.valueOf(
                keys.oneOf("direction", DIRECTIONS, "both").toUpperCase(Locale.ROOT));
    }

    private static List<String> planes(Keys keys) {
        return keys.find("planes")
                .filter(value -> value.isList() || !value.text().equals("all"))
                .map(value -> {
                    List<String> planes = value.texts();
                    planes.stream()
                            .filter(plane -> !Cables.PLANES.contains(plane))
                            .findFirst()
                            .ifPresent(plane -> {
                                throw value.wrong("no plane '" + plane + "'; there are " + Cables.PLANES);
                            });
                    return planes;
                })
                .orElse(Cables.PLANES);
    }
}
