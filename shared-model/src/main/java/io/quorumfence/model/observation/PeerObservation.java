package io.quorumfence.model.observation;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmList;
import io.quorumfence.record.CellRecord;
import java.util.List;

/**
 * What peers sent, by which the fencing core renews its lease, suspects hosts and fences them. Datagrams arrive
 * verified (MAC, cell) and HTTP answers authenticated.
 */
public sealed interface PeerObservation extends Observation {

    record AckRequestArrived(PlaneId plane, AckRequest request) implements PeerObservation {}

    record AckArrived(PlaneId plane, Ack ack) implements PeerObservation {}

    record MessageArrived(PlaneId plane, PeerMessage message) implements PeerObservation {}

    /**
     * @param work names the fence work that asked
     * @param distrustsDevice the suspect's fence device has reported a running host as off to that peer
     */
    record OpinionGiven(HostId peer, long work, Opinion opinion, boolean distrustsDevice) implements PeerObservation {}

    /** The answer to a promise call; its arrival time is the step's {@code nowNs}. */
    record PromiseGiven(HostId peer, long work, PromiseAnswer answer) implements PeerObservation {}

    /** Whether the peer can use a storage. */
    record StorageSaid(HostId peer, long work, StorageId storage, boolean usable) implements PeerObservation {}

    /**
     * A host without a storage majority says what it cannot write there.
     *
     * @param sequence none of its beats had a higher one when it listed its VMs
     * @param endedPermits its redeemed permits whose VMs it has verified gone
     */
    record VmsReported(HostId host, Incarnation life, long sequence, VmList vms, List<Long> endedPermits)
            implements PeerObservation {
        public VmsReported {
            endedPermits = List.copyOf(endedPermits);
        }
    }

    /** A peer has answered this host's {@link VmsReported report} with the newest record that it knows. */
    record RecordHeard(CellRecord record) implements PeerObservation {}

    /** How far a peer has come with the SSH fencing that this host asked of it in this attempt. */
    record ShellAnswered(HostId peer, long work, long attempt, ShellAnswer answer) implements PeerObservation {}

    /** The request to fence by SSH got no answer; whether it arrived is not known. */
    record ShellCallFailed(HostId peer, long work, long attempt, String detail) implements PeerObservation {}

    /** An opinion or promise call failed or timed out; proves nothing. */
    record PeerCallFailed(HostId peer, long work, String detail) implements PeerObservation {}
}
