package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Port;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The VMs that run on one host or are placed there, with the names and ports that they take from other VMs. */
final class Occupants {
    private record Holder(VmEntry entry, Port port) {}

    private final HostId host;
    private final Map<String, VmEntry> names = new HashMap<>();
    private final Map<Integer, List<Holder>> ports = new HashMap<>();

    /** Those whose ports are not indexed yet. Most passes place no VM with a fixed port. */
    private final List<VmEntry> unread = new ArrayList<>();

    Occupants(HostId host) {
        this.host = host;
    }

    void add(VmEntry entry) {
        names.putIfAbsent(entry.profile().name(), entry);
        unread.add(entry);
    }

    void remove(VmEntry entry) {
        names.remove(entry.profile().name(), entry);
        unread.removeIf(other -> other.vm().equals(entry.vm()));
        ports.values()
                .forEach(holders -> holders.removeIf(other -> other.entry.vm().equals(entry.vm())));
    }

    /** Whether one of these VMs has this one's name, or a fixed port that collides with one of its own. */
    boolean collidesOnEveryHost(VmEntry entry) {
        return names.containsKey(entry.profile().name())
                || Port.fixed(entry).stream()
                        .anyMatch(port -> holders(port.number()).stream()
                                .anyMatch(other ->
                                        other.port.kind() != Port.Kind.AUTOMATIC && other.port.collidesWith(port)));
    }

    /** Completes "the host ..." if another VM has this one's name or one of its fixed ports. */
    Optional<String> objection(VmEntry entry, List<Port> fixed) {
        VmEntry named = names.getOrDefault(entry.profile().name(), entry);
        if (!named.vm().equals(entry.vm())) {
            return Optional.of(
                    verb(named) + " another VM named " + named.profile().name() + " (rename one of them)");
        }
        for (Port port : fixed) {
            for (Holder other : holders(port.number())) {
                if (!other.entry.vm().equals(entry.vm()) && other.port.collidesWith(port)) {
                    return Optional.of(verb(other.entry) + " VM "
                            + other.entry.profile().name() + " on port " + port.number() + ", which this VM needs");
                }
            }
        }
        return Optional.empty();
    }

    private String verb(VmEntry other) {
        return other.at().host().equals(host) ? "has" : "gets";
    }

    private List<Holder> holders(int number) {
        for (VmEntry entry : unread) {
            boolean runsHere = entry.at().host().equals(host) && entry.state() == VmEntry.State.RUNNING;
            (runsHere ? Port.of(entry) : Port.fixed(entry))
                    .forEach(port -> ports.computeIfAbsent(port.number(), any -> new ArrayList<>())
                            .add(new Holder(entry, port)));
        }
        unread.clear();
        return ports.getOrDefault(number, List.of());
    }
}
