package io.quorumfence.agent.vm.host.port;

import io.quorumfence.model.VmId;
import java.util.List;

/**
 * A change that recovery has the hypervisor make after a scan, such as the removal of an outdated definition. Later
 * scans repeat a change of a definition or an abort until it shows.
 */
public interface HostAction {

    /** Back up and remove an inactive VM's stored definition and saved image, if it still has this digest. */
    record RemoveDefinition(VmId vm, String name, String digest, String why) implements HostAction {}

    /** Make a VM persistent that a migration has left transient, as its source had it defined. */
    record AdoptDefinition(VmId vm, Definition source) implements HostAction {}

    /**
     * Put the VM's current disks into a stored definition, if it still has this digest. Pending disks stay.
     *
     * @param current names those disks, unless the VM is active here
     */
    record UpdateDisks(VmId vm, String digest, Definition current, List<String> pending) implements HostAction {}

    /** Give an active VM its autostart, and the snapshots and checkpoints that it lacks. */
    record Restore(VmId vm, Definition.Extras extras) implements HostAction {}

    /** Define a stopped VM with all its extras, without starting it. A failure changes nothing. */
    record Receive(Hypervisor.Launch launch) implements HostAction {}

    /** End a half-received migration whose source is gone. */
    record AbortArrival(VmId vm, long id) implements HostAction {}

    /** Let the guest go on that a migration has brought paused, unless its owner had paused it. */
    record Release(VmId vm, Handover.Mark mark) implements HostAction {}

    /** End the copy that a migration has brought, because its source may have run the guest since. */
    record Discard(VmId vm, Handover.Mark mark) implements HostAction {}

    /** A sentence for the log. */
    record Note(String text) implements HostAction {}
}
