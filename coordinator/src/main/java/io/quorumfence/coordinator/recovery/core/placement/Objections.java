package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VmFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says why no host takes a VM, giving each reason once however many hosts share it. */
public final class Objections {
    private static final int REASONS_MAX = 4;
    private static final Map<String, String> PLURALS =
            Map.of("is", "are", "has", "have", "does", "do", "cannot", "cannot", "must", "must");

    private final Map<String, List<HostId>> byReason = new LinkedHashMap<>();
    private final Map<String, List<VmFailure>> byFailure = new LinkedHashMap<>();

    /** @param why completes "the host ..." */
    public void add(HostId host, String why) {
        byReason.computeIfAbsent(why, reason -> new ArrayList<>()).add(host);
    }

    void add(VmFailure failure) {
        byFailure.computeIfAbsent(failure.reason(), reason -> new ArrayList<>()).add(failure);
    }

    /**
     * libvirt's reasons come first.
     *
     * @param general what rules out the hosts that were not added
     */
    public String text(Optional<String> general) {
        List<String> parts = new ArrayList<>();
        byFailure.forEach((reason, failures) -> parts.add(reason + " (failed "
                + Phrases.some(failures.stream()
                        .map(failure -> Phrases.count(failure.count(), "time") + " on " + failure.host())
                        .toList())
                + ")"));
        general.ifPresent(parts::add);
        // In a large cell the numbers in a reason differ from host to host.
        byReason.entrySet().stream()
                .limit(REASONS_MAX)
                .forEach(shared -> parts.add(clause(shared.getValue(), shared.getKey())));
        int others = byReason.values().stream()
                .skip(REASONS_MAX)
                .mapToInt(List::size)
                .sum();
        if (others > 0) {
            parts.add(Phrases.count(others, "more host") + " cannot take it either");
        }
        return parts.isEmpty() ? "the cell has no other host" : String.join("; ", parts);
    }

    private static String clause(List<HostId> hosts, String why) {
        if (hosts.size() == 1) {
            return hosts.get(0) + " " + why;
        }
        String verb = why.split(" ", 2)[0];
        String plural = PLURALS.get(verb);
        return plural == null
                ? "each of " + Phrases.some(hosts) + " " + why
                : Phrases.some(hosts) + " " + plural + why.substring(verb.length());
    }
}
