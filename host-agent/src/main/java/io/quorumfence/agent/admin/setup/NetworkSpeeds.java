package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How fast a cell's networks are, so that {@code qf cell init} and {@code qf doctor} can point to a faster one for live
 * migrations. A network is as fast as its slowest host's card.
 *
 * @param mbit by plane, in the order of the cell file; without those for which a host knows no speed
 */
record NetworkSpeeds(Map<String, Long> mbit) {
    /** Asks the hosts, unless there is no choice of networks. Hosts that do not answer are left out. */
    static NetworkSpeeds of(CellFile cell, RemoteShell shell) {
        Map<String, Long> mbit = new LinkedHashMap<>();
        if (cell.planes().size() > 1 && cell.hosts().size() > 1) {
            List<List<String>> answers = Parallel.map(cell.hosts(), host -> ask(cell, host, shell)).stream()
                    .filter(lines -> lines.size() == cell.planes().size())
                    .toList();
            for (String plane : cell.planes()) {
                int index = cell.planes().indexOf(plane);
                answers.stream()
                        .map(lines -> lines.get(index).matches("\\d{1,9}") ? Long.valueOf(lines.get(index)) : 0L)
                        .min(Long::compare)
                        .filter(slowest -> slowest > 0)
                        .ifPresent(slowest -> mbit.put(plane, slowest));
            }
        }
        return new NetworkSpeeds(mbit);
    }

    /** One line for each plane, about the way to the next host. */
    private static List<String> ask(CellFile cell, CellFile.Host host, RemoteShell shell) {
        CellFile.Host next =
                cell.hosts().get((cell.hosts().indexOf(host) + 1) % cell.hosts().size());
        String addresses = cell.planes().stream()
                .map(plane -> Scripts.quoted(next.addresses().getOrDefault(plane, "")))
                .collect(Collectors.joining(" "));
        try {
            return shell.run(host, "qf-agent cell link-speeds " + addresses)
                    .lines()
                    .toList();
        } catch (StartException e) {
            return List.of();
        }
    }

    /** The fastest network, if it is known to be faster than this one. */
    Optional<String> fasterThan(String plane) {
        long ownMbit = mbit.getOrDefault(plane, Long.MAX_VALUE);
        return mbit.entrySet().stream()
                .filter(other -> other.getValue() > ownMbit)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /** Such as "storage (25 Gbit/s)". */
    String shown(String plane) {
        return plane + " ("
                + Optional.ofNullable(mbit.get(plane))
                        .map(speed -> BigDecimal.valueOf(speed, 3)
                                        .stripTrailingZeros()
                                        .toPlainString() + " Gbit/s")
                        .orElse("speed unknown")
                + ")";
    }
}
