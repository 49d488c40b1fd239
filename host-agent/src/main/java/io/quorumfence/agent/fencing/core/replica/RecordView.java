package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets components decide by the cell record as this host knows it, without being able to propose changes. */
public interface RecordView {
    /** The newest record that this host knows. It may be older than the one on the storages. */
    Optional<CellRecord> known();

    long knownVersion();

    /** Whether this process has had an answer from the register; until then it knows only what tmpfs held. */
    boolean isRead();

    /** Whether an earlier process left a usable record on tmpfs. */
    boolean wasResumed();

    /** The newest version that any host is known to have. */
    long heardVersion();

    /** The newest version that this host's ballot block shows. */
    long shownVersion();

    /** The newest version that is surely on tmpfs. */
    long storedVersion();

    /** The epoch that beats and requests show; a successor never falls back behind it (decision 0003). */
    long storedEpoch();

    /**
     * Whether the known record may be counted with on the network: read by this process, or left by the last one beside
     * intact promises (H18b). A promise binds without the record, so an older one acknowledges nobody it must not.
     */
    boolean mayCountPeers();

    /**
     * Whether this host leaves the VM alone: the record it knows says so. An older record may do so longer than the
     * newest one; the exemption does not end before this incarnation has said that it knows (decision 0042).
     */
    boolean spares(VmId vm);

    /** The VMs that this host leaves alone. */
    Set<VmId> spared();

    /** The permits of the known record. */
    List<Permit> permits();

    /** Those of them for this host that have not ended. */
    List<Permit> ownPermits();

    /** How much the storages hold. */
    Capacity capacity();

    /** Those of them that were redeemed. */
    List<Permit> ownRedeemed();

    /** Since when this process could have seen something of a host's newest incarnation. */
    long watchedSinceNs(HostId host);

    /** When this process first saw the host as gone (rule 2); null when it is not. */
    @Nullable
    FirstSeen goneSeen(HostId host);

    /** When this process first saw the host's incarnation as ended; null when it is not. */
    @Nullable
    FirstSeen endedSeen(HostId host);

    /** Tokens whose claim is older than the storm window on this host's clock; unknown counts as now (rule 15). */
    Set<FenceToken> aged(long nowNs);

    /** Whether the record knows this host's newest incarnation as joined and not gone. */
    static boolean isPresent(CellRecord record, HostId host) {
        HostEntry entry = record.hosts().get(host);
        return entry != null && !entry.gone();
    }
}
