package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.List;

/** One agent process follows one peer's catalog over the simulated network, as PeerFeed does. */
final class SimFeed {
    private static final long RETRY_NS = 400 * SimCell.MILLI;

    private final SimRecoveryProcess reader;
    private final SimRecoveryAgent peer;
    private RecoveryCalls.Cursor cursor = RecoveryCalls.Cursor.START;
    private long retryNs;
    private boolean isTried;

    SimFeed(SimRecoveryProcess reader, SimRecoveryAgent peer) {
        this.reader = reader;
        this.peer = peer;
    }

    /** Whether the peer's catalog has been fetched once, or that has failed. */
    boolean isTried() {
        return isTried;
    }

    /** A long poll returns only with news, so nothing is sent while there is none. */
    void follow() {
        SimCell cell = reader.host.cell;
        SimRecoveryProcess source = peer.awake().orElse(null);
        if (source == null) {
            isTried = true;
        } else if (!source.cursor().equals(cursor) && cell.time.nowNs() >= retryNs) {
            isTried |= retryNs > 0;
            retryNs = cell.time.nowNs() + RETRY_NS + 4 * cell.faults.delayNs;
            RecoveryCalls.Cursor from = cursor;
            peer.call(reader.host.index, there -> there.since(from), feed -> reader.run(() -> absorb(feed)));
        }
    }

    private void absorb(RecoveryCalls.Feed feed) {
        List<VmId> lacking = reader.core.catalog().fed(peer.host.id, feed.changes());
        if (lacking.isEmpty()) {
            finish(feed);
            return;
        }
        peer.call(
                reader.host.index,
                there -> there.core.catalog().bundle(lacking, null),
                bundle -> reader.run(() -> {
                    reader.core.catalog().merge(bundle);
                    finish(feed);
                }));
    }

    private void finish(RecoveryCalls.Feed feed) {
        reader.core.fetched(peer.host.id, feed.changes());
        cursor = feed.next();
        isTried = true;
        retryNs = 0;
    }
}
