package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.definition.LeftImages;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.VmId;
import java.util.List;

/** What a scan calls for. Later scans repeat a change of a definition or an abort until it shows. */
public sealed interface HostAction {
    /** End a redeemed permit whose VM nobody is starting. */
    record EndPermit(long permit) implements HostAction {}

    /** Back up and remove a stored definition, if it still has this digest. */
    record RemoveDefinition(VmId vm, String name, String digest, String why) implements HostAction {}

    /** Make a VM persistent that a migration has left transient, as its source had it defined. */
    record AdoptDefinition(VmId vm, Definition source) implements HostAction {}

    /** Put the VM's current disks into a stored definition, if it still has this digest. Pending disks stay. */
    record UpdateDisks(VmId vm, String digest, Definition current, List<String> pending) implements HostAction {}

    /** Apply the extras to an active VM, then call {@link RecoveryCore#restored}. */
    record Restore(VmId vm, Definition.Extras extras) implements HostAction {}

    /** Define a stopped VM with all its extras, without starting it. Then call {@link Inquiries#received}. */
    record Receive(Hypervisor.Launch launch) implements HostAction {}

    /** End a half-received migration whose source is gone. */
    record AbortArrival(VmId vm, long id) implements HostAction {}

    /** Let the guest go on that a migration has brought paused. */
    record Release(VmId vm, Handover.Mark mark) implements HostAction {}

    /** End the copy that a migration has brought, because its source may have run the guest since. */
    record Discard(VmId vm, Handover.Mark mark) implements HostAction {}

    /** Look at these images, and pass the result to {@link LeftImages#answered}. */
    record LookAtImages(LeftImages.Question question) implements HostAction {}

    /** A sentence for the log. */
    record Note(String text) implements HostAction {}
}
