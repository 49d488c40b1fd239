package io.quorumfence.sim.world;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What is broken now, outside of the hosts. Faults of one kind may overlap, so each is counted. Index {@code hosts} in
 * the network is the gates' side.
 */
public final class SimFaults {
    private static final int REQUESTS_A_ROUND = 4;

    private final SimCell cell;
    private final int hosts;
    private final int planes;
    private final int[][] hung;
    private final int[][] failing;
    private final int[][] readOnly;
    private final long[][] slowNs;
    private final long[][] floorNs;
    /** Latency that outlasts {@link #heal}. */
    private final long[] latencyNs;

    private final int[][][] cut;
    /** Hosts whose packet filter lets only datagrams out. */
    private final boolean[] filtered;

    private final List<List<Runnable>> waiting = new ArrayList<>();

    private final long[][] tornUntilNs;
    private final long[][][] lostUntilNs;

    public double loss;
    public double duplicates;
    public double torn;
    public long delayNs;

    SimFaults(SimCell cell, int hosts, int storages, int planes) {
        this.cell = cell;
        this.hosts = hosts;
        this.planes = planes;
        hung = new int[hosts][storages];
        failing = new int[hosts][storages];
        readOnly = new int[hosts][storages];
        slowNs = new long[hosts][storages];
        floorNs = new long[hosts][storages];
        tornUntilNs = new long[hosts][storages];
        lostUntilNs = new long[planes][hosts][hosts];
        latencyNs = new long[hosts];
        filtered = new boolean[hosts + 1];
        cut = new int[planes][hosts + 1][hosts + 1];
        for (int i = 0; i < hosts * storages; i++) {
            waiting.add(new ArrayList<>());
        }
    }

    public int gates() {
        return hosts;
    }

    public int planes() {
        return planes;
    }

    void filter(int host, boolean closed) {
        filtered[host] = closed;
        for (int storage = 0; storage < hung[host].length; storage++) {
            hang(host, storage, 0);
        }
    }

    boolean isFiltered(int host) {
        return filtered[host];
    }

    // --- storages

    public void hang(int host, int storage, int by) {
        hung[host][storage] += by;
        if (!isHanging(host, storage)) {
            List<Runnable> queue = waiting.get(host * hung[0].length + storage);
            List<Runnable> released = List.copyOf(queue);
            queue.clear();
            released.forEach(action -> cell.time.after(cell.upTo(20 * SimCell.MILLI), action));
        }
    }

    /** Whether it hangs; the action then runs once it does no more. */
    boolean waits(int host, int storage, Runnable action) {
        if (!isHanging(host, storage)) {
            return false;
        }
        waiting.get(host * hung[0].length + storage).add(action);
        return true;
    }

    public void fail(int host, int storage, int by) {
        failing[host][storage] += by;
    }

    boolean isHanging(int host, int storage) {
        return hung[host][storage] > 0 || filtered[host];
    }

    boolean isFailing(int host, int storage) {
        return failing[host][storage] > 0;
    }

    /** Nothing that this host writes there lands, and it is told so. */
    public void readOnly(int host, int storage, int by) {
        readOnly[host][storage] += by;
    }

    boolean isReadOnly(int host, int storage) {
        return readOnly[host][storage] > 0;
    }

    public void slow(int host, int storage, long upToNs) {
        slowNs[host][storage] = upToNs;
    }

    /** No step takes less than that. */
    public void ioFloor(int host, int storage, long ns) {
        floorNs[host][storage] = ns;
    }

    /** From now on each storage request of the host takes this much longer. */
    public void latency(int host, long ns) {
        latencyNs[host] = ns;
    }

    long latencyNs(int host) {
        return latencyNs[host];
    }

    public long longestLatencyNs() {
        return Arrays.stream(latencyNs).max().orElse(0);
    }

    /** What a host needs of its lease to renew by storage and change the record: a beat and three rounds. */
    long renewalNs(SimHost host) {
        return host.config.deadlines().beat().toNanos() + 3 * REQUESTS_A_ROUND * latencyNs[host.index];
    }

    boolean isPathWell(int host, int storage) {
        return !isHanging(host, storage)
                && failing[host][storage] == 0
                && slowNs[host][storage] == 0
                && cell.time.nowNs() >= tornUntilNs[host][storage];
    }

    /** A torn read has cost the host one renewal on this storage. */
    void tore(SimHost host, int storage) {
        tornUntilNs[host.index][storage] = cell.time.nowNs() + renewalNs(host);
        cell.oracle.stops.update();
    }

    /** How long one step of an operation takes. */
    long ioNs(int host, int storage) {
        long slow = slowNs[host][storage];
        return 100_000L + latencyNs[host] + floorNs[host][storage] + cell.upTo(slow > 0 ? slow : SimCell.MILLI);
    }

    // --- network

    public void cut(int plane, int from, int to, int by) {
        cut[plane][from][to] += by;
    }

    boolean isCut(int plane, int from, int to) {
        return filtered[from] || dropsDatagrams(plane, from, to);
    }

    boolean dropsDatagrams(int plane, int from, int to) {
        return cut[plane][from][to] > 0;
    }

    /** Draws whether a datagram is lost. That spoils one round of the host that asked, with this peer on this plane. */
    boolean loses(int plane, SimHost from, SimHost to, boolean isRequest) {
        if (!cell.chance(loss)) {
            return false;
        }
        lostUntilNs[plane][(isRequest ? from : to).index][(isRequest ? to : from).index] =
                cell.time.nowNs() + 2 * delayNs + 10 * SimCell.MILLI;
        cell.oracle.stops.update();
        return true;
    }

    /** Whether some plane carries the host's present request to the peer, and the answer back. */
    boolean carriesRound(int host, int peer) {
        for (int plane = 0; plane < planes; plane++) {
            if (!dropsDatagrams(plane, host, peer)
                    && !dropsDatagrams(plane, peer, host)
                    && cell.time.nowNs() >= lostUntilNs[plane][host][peer]) {
                return true;
            }
        }
        return false;
    }

    /** Whether some plane carries everything between the two at once, in both directions. */
    boolean isLinkWell(int one, int other) {
        for (int plane = 0; plane < planes && loss == 0 && delayNs == 0; plane++) {
            if (!isCut(plane, one, other) && !isCut(plane, other, one)) {
                return true;
            }
        }
        return false;
    }

    /** Everything outside of the hosts works again. */
    public void heal() {
        loss = 0;
        duplicates = 0;
        torn = 0;
        delayNs = 0;
        for (int host = 0; host < hosts; host++) {
            for (int storage = 0; storage < hung[host].length; storage++) {
                failing[host][storage] = 0;
                readOnly[host][storage] = 0;
                slowNs[host][storage] = 0;
                floorNs[host][storage] = 0;
                if (hung[host][storage] > 0) {
                    hang(host, storage, -hung[host][storage]);
                }
            }
        }
        for (int[][] plane : cut) {
            Arrays.stream(plane).forEach(row -> Arrays.fill(row, 0));
        }
    }
}
