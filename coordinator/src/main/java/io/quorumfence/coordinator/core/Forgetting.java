package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.core.Verdict.Refuse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the number of remembered requests bounded: the oldest refused ones go, and the oldest final answers, each
 * beyond a bound of their own. One for both would forget a refusal before its caller has read it.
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
        List<String> surplus = new ArrayList<>(oldest(settled, true, max));
        surplus.addAll(oldest(settled, false, max));
        if (surplus.isEmpty()) {
            return settled;
        }
        Map<String, StartRequest> kept = new LinkedHashMap<>(settled);
        surplus.forEach(kept::remove);
        return kept;
    }

    /** Those beyond the newest {@code max}. */
    private static List<String> oldest(Map<String, StartRequest> settled, boolean refused, int max) {
        List<String> ids = settled.values().stream()
                .filter(request -> request.shown() instanceof Refuse == refused)
                .map(StartRequest::id)
                .toList();
        return ids.subList(0, Math.max(0, ids.size() - max));
    }
}
