package io.quorumfence.coordinator.status;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.CellView.ObserverView;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.HostView.PlaneAge;
import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.model.HostId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Shows on the web page who sees whom, so that an operator can tell a dead host from a broken network or storage. Each
 * of those has a matrix. A row is an observer and holds one character for each host: {@code +} seen, {@code -} silent
 * beyond the suspicion deadline, {@code ?} not reported, {@code =} itself.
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
            for (ObserverView seen : view.viewsOf(hosts.get(column))) {
                if (view.answering(seen.observer()).isPresent()) {
                    all.add(seen, column);
                }
            }
        }
        return all.matrices.entrySet().stream()
                .map(one -> new Live.Matrix(
                        one.getKey(),
                        Arrays.stream(one.getValue()).map(String::new).toList()))
                .toList();
    }

    private void add(ObserverView observed, int column) {
        int row = hosts.indexOf(observed.observer());
        if (row < 0) {
            return;
        }
        HostView seen = observed.view();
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
