package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.List;

/** What {@link DiskCore} takes in. */
public sealed interface DiskInput {
    /** All active VMs. A list that libvirt did not give in full is not passed on. */
    record Listed(List<RunningVm> vms, long begunNs) implements DiskInput {}

    /** qemu reported an error on this disk of the VM; {@code full} for lack of space. */
    record GuestError(VmId vm, String target, boolean full) implements DiskInput {}

    /** Answers one request of {@link DiskCommand.Read}, with the ids that the image has here if they were asked for. */
    record ReadEnded(long id, ReadResult result, List<String> ids) implements DiskInput {}

    /** Answers {@link DiskCommand.Resume}, whether or not it worked. */
    record ResumeEnded(VmId vm) implements DiskInput {}

    /** Answers {@link DiskCommand.AskPeer}. A call that fails has no answer. */
    record PeerAnswered(HostId peer, DiskCalls.Question question, DiskCalls.Answer answer) implements DiskInput {}

    /** What the guests' own counters show. */
    record Writes(List<Counter> disks) implements DiskInput {}

    /** One disk of a guest: whether a write stays pending, and when one was last found completed. */
    record Counter(VmId vm, String target, boolean isPending, long completedNs) {}

    /** A coordinator has said where the VMs could go. */
    record Accepted(RecoveryCalls.Destinations destinations) implements DiskInput {}

    /** Answers {@link DiskCommand.AskTurn}. */
    record TurnAnswered(HostId peer, long askedNs, DiskCalls.Turn turn) implements DiskInput {}
}
