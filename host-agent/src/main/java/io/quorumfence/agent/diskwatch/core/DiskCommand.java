package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.PeerObservation;
import java.util.List;

/** What {@link DiskCore} wants done. No command may block the caller, and none may wait for another. */
public sealed interface DiskCommand {
    /** Check these images, each independently of the others. */
    record Read(List<Request> requests) implements DiskCommand {}

    /** One check; {@code identify} says that the answer needs the image's ids on this host. */
    record Request(long id, DiskSource source, boolean identify) {}

    /** Resume this run of the VM, if it is still paused for an I/O error. */
    record Resume(VmId vm, long run) implements DiskCommand {}

    record AskPeer(HostId peer, DiskCalls.Question question) implements DiskCommand {}

    /** Ask the peer whether this host may reset itself now. */
    record AskTurn(HostId peer, long askedNs) implements DiskCommand {}

    /** Pass the report to the peer's agent core. It is repeated, so a lost one needs no answer. */
    record Report(HostId peer, PeerObservation.VmsReported report) implements DiskCommand {}

    /** Pass this to the agent's core, which stops VMs and keeps their start barriers. */
    record TellAgent(LocalObservation observation) implements DiskCommand {}
}
