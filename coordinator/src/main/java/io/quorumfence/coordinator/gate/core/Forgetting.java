package io.quorumfence.coordinator.gate.core;

import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import java.util.List;
import java.util.Map;
import org.pcollections.OrderedPMap;

/**
 * Bounds the requests that the gate remembers by dropping the oldest. Refusals and final verdicts each have their own
 * bound. With one for both, a refusal could be dropped before its caller has read it.
 */
final class Forgetting {
    private Forgetting() {}

    /**
     * Whether a step that brought the number of requests from {@code before} to {@code now} looks for surplus ones.
     * Looking reads every request, so it happens once for each thirty-second of {@code max} that is added.
     */
    static boolean isDue(int before, int now, int max) {
        int stride = Math.max(1, max / 32);
        return now / stride > before / stride;
    }

    static Map<String, StartRequest> bounded(Map<String, StartRequest> settled, int max) {
        if (settled.size() <= max) {
            return settled;
        }
        Map<Boolean, List<String>> idsByKind = settled.values().stream()
                .collect(partitioningBy(
                        request -> request.shown() instanceof Refuse, mapping(StartRequest::id, toList())));
        OrderedPMap<String, StartRequest> kept = OrderedPMap.from(settled);
        for (List<String> ids : idsByKind.values()) {
            kept = kept.minusAll(ids.subList(0, Math.max(0, ids.size() - max)));
        }
        return kept;
    }
}
