package io.quorumfence.agent.fencing.core.alert;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The networks on which a peer is silent while it is heard on another, for an alert about each. Immutable. */
final class LostNetworks {
    static final LostNetworks NONE = new LostNetworks(Map.of());

    /** In suspicion times, after the one that it takes to notice the silence. */
    private static final int RAISE_AFTER = 2;

    /** In suspicion times. A link that comes and goes raises one alert. */
    private static final int CLEAR_AFTER = 5;

    private record Link(HostId host, PlaneId plane) {}

    private record Silence(long firstNs, long lastNs, boolean isRaised) {}

    private final Map<Link, Silence> links;

    private LostNetworks(Map<Link, Silence> links) {
        this.links = links;
    }

    LostNetworks next(AgentContext context, NetworkView peers, boolean onHold, long nowNs) {
        long suspectNs = context.timing().suspectNs();
        Map<Link, Silence> next = new LinkedHashMap<>(links);
        next.values().removeIf(silence -> !silence.isRaised() || nowNs - silence.lastNs() > CLEAR_AFTER * suspectNs);
        for (Link link : silent(context, peers, nowNs)) {
            Silence before = links.getOrDefault(link, new Silence(nowNs, nowNs, false));
            if (before.isRaised() || !onHold) {
                next.put(
                        link,
                        new Silence(before.firstNs(), nowNs, nowNs - before.firstNs() >= RAISE_AFTER * suspectNs));
            }
        }
        return new LostNetworks(next);
    }

    /** A host that hears nobody on a network names its own link, so that all hosts name the same one. */
    private static List<Link> silent(AgentContext context, NetworkView peers, long nowNs) {
        long suspectNs = context.timing().suspectNs();
        List<Link> silent = new ArrayList<>();
        for (PlaneId plane : context.config().planes()) {
            List<Link> missing = new ArrayList<>();
            int heard = 0;
            for (PeerView peer : peers.all()) {
                if (nowNs - peer.lastSeenNs() < suspectNs) {
                    heard++;
                    if (peer.lastSeenNs() - peer.seenNs(plane) > suspectNs) {
                        missing.add(new Link(peer.host(), plane));
                    }
                }
            }
            silent.addAll(heard > 0 && missing.size() == heard ? List.of(new Link(context.self(), plane)) : missing);
        }
        return silent;
    }

    void addAlerts(HostId self, List<StandingAlert> alerts) {
        Map<HostId, List<String>> planes = new TreeMap<>();
        links.forEach((link, silence) -> {
            if (silence.isRaised()) {
                planes.computeIfAbsent(link.host(), host -> new ArrayList<>())
                        .add(link.plane().value());
            }
        });
        planes.forEach((host, names) -> alerts.add(new StandingAlert(
                AlertCode.NETWORK_LOST,
                host,
                (host.equals(self) ? host + " hears no peer" : "No heartbeat from " + host) + " on "
                        + Phrases.named("network", names) + ". Another network still works.")));
    }
}
