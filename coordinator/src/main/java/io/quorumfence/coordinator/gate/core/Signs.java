package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.StorageRound;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the signs of life that other agents saw of a silent host, so that the gate can refuse to restart its VMs and
 * say why. All ages are reckoned on the coordinator's own clock.
 */
final class Signs {
    private static final long NS_PER_MS = 1_000_000;
    private static final long DEFAULT_SUSPECT_MS = 3_000;
    private static final int SIGHTING_ROUNDS = 8;

    private Signs() {}

    /**
     * Signs of life after the ask. Half a suspicion time is left out: an observer reads once a round, so the last
     * beat of a host that has just lost its power may be seen a round later. A latched incarnation gives no sign (rule
     * 18).
     */
    static List<Evidence> seenSince(long sinceNs, HostId host, List<ObserverView> views, CellView view) {
        List<Evidence> found = new ArrayList<>();
        for (ObserverView seen : views) {
            if (seen.view().phase() == AgentPhase.LATCHED) {
                continue;
            }
            sign(
                            seen,
                            seen.view().storageAgeMs(),
                            sinceNs + readLagNs(seen, view),
                            "storage",
                            "saw a new heartbeat",
                            host,
                            view)
                    .ifPresent(found::add);
            List<HostView.PlaneAge> planes = seen.view().planes();
            if (planes.isEmpty()) {
                sign(seen, seen.view().networkAgeMs(), sinceNs, "network", "got an acknowledgement", host, view)
                        .ifPresent(found::add);
            }
            planes.forEach(plane -> sign(
                            seen,
                            plane.ageMs(),
                            sinceNs,
                            "plane " + plane.plane(),
                            "got an acknowledgement",
                            host,
                            view)
                    .ifPresent(found::add));
        }
        return found;
    }

    /** A dead host's last write lands late on slow storage, and the observer's read of it waits behind other rounds. */
    private static long readLagNs(ObserverView seen, CellView view) {
        long roundMs = Math.max(
                view.storageRound().ms(), StorageRound.slowestMs(seen.answer().status()));
        // The caller has already left out half a suspicion time, which covers fast storage.
        return Math.max(0, SIGHTING_ROUNDS * roundMs - suspectMs(seen.view()) / 2) * NS_PER_MS;
    }

    private static Optional<Evidence> sign(
            ObserverView seen,
            @Nullable Long ageMs,
            long sinceNs,
            String plane,
            String saw,
            HostId host,
            CellView view) {
        if (ageMs == null || seen.notBeforeNs(ageMs) <= sinceNs) {
            return Optional.empty();
        }
        long nowAgeMs = (view.nowNs() - seen.notBeforeNs(ageMs)) / NS_PER_MS;
        return Optional.of(Evidence.seen(seen.observer(), host, saw, plane, nowAgeMs));
    }

    /** The longest suspicion time that anybody publishes for the host. */
    static long suspectMs(HostId host, CellView view, List<ObserverView> views) {
        long published =
                views.stream().mapToLong(seen -> suspectMs(seen.view())).reduce(0, Math::max);
        long observers = view.hosts().stream()
                .filter(other -> !other.equals(host))
                .flatMap(other -> view.recent(other).stream())
                .map(status -> status.terms())
                .filter(Objects::nonNull)
                .mapToLong(StatusMessage.Terms::suspectMs)
                .reduce(0, Math::max);
        long known = Math.max(published, observers);
        return known == 0 ? DEFAULT_SUSPECT_MS : known;
    }

    /** When each observer last saw the host. */
    static List<Evidence> lastSeen(HostId host, CellView view) {
        return view.viewsOf(host).stream()
                .map(seen -> {
                    OptionalLong seenNs = seen.lastSeenNs();
                    return seenNs.isPresent()
                            ? new Evidence(
                                    seen.observer().value(),
                                    host,
                                    "last saw it" + (seen.view().suspected() ? " and suspects it" : ""),
                                    null,
                                    Math.max(0, (view.nowNs() - seenNs.getAsLong()) / NS_PER_MS))
                            : Evidence.of(seen.observer().value(), host, "has never seen it");
                })
                .toList();
    }

    private static long suspectMs(HostView view) {
        Long after = view.suspectAfterMs();
        StatusMessage.Terms terms = view.terms();
        return Math.max(after == null ? 0 : after, terms == null ? 0 : terms.suspectMs());
    }
}
