package io.quorumfence.coordinator.live;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.CellView.Sight;
import io.quorumfence.coordinator.core.status.HostView;
import io.quorumfence.coordinator.core.status.HostView.PlaneAge;
import io.quorumfence.coordinator.view.Live;
import io.quorumfence.model.HostId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who sees whom, as one matrix for each network and storage. A row is an observer and holds one character for each
 * host: {@code +} seen, {@code -} silent beyond the suspicion deadline, {@code ?} not reported, {@code =} itself.
 */
public final class Visibility {
    private final List<HostId> hosts;
    private final Map<String, char[][]> matrices = new TreeMap<>();

    private Visibility(List<HostId> hosts) {
        this.hosts = hosts;
    }

    public static List<Live.Matrix> matrices(CellView view, List<HostId> hosts) {
        Visibility all = new Visibility(hosts);
        for (int column = 0; column < hosts.size(); column++) {
            for (Sight sight : view.sightsOf(hosts.get(column))) {
                if (view.answering(sight.observer()).isPresent()) {
                    all.add(sight, column);
                }
            }
        }
        return all.matrices.entrySet().stream()
                .map(one -> new Live.Matrix(
                        one.getKey(),
                        Arrays.stream(one.getValue()).map(String::new).toList()))
                .toList();
    }

    private void add(Sight sight, int column) {
        int row = hosts.indexOf(sight.observer());
        if (row < 0) {
            return;
        }
        HostView seen = sight.view();
        for (PlaneAge plane : seen.planes()) {
            matrix("Network " + plane.plane())[row][column] = mark(seen, plane.ageMs());
        }
        for (PlaneAge storage : seen.storages()) {
            matrix("Storage " + storage.plane())[row][column] = mark(seen, storage.ageMs());
        }
    }

    private static char mark(HostView seen, @Nullable Long ageMs) {
        Long deadlineMs = seen.suspectAfterMs();
        return ageMs == null || (deadlineMs == null ? seen.suspected() : ageMs > deadlineMs) ? '-' : '+';
    }

    private char[][] matrix(String name) {
        return matrices.computeIfAbsent(name, unused -> {
            char[][] rows = new char[hosts.size()][hosts.size()];
            for (int i = 0; i < rows.length; i++) {
                Arrays.fill(rows[i], '?');
                rows[i][i] = '=';
            }
            return rows;
        });
    }
}
