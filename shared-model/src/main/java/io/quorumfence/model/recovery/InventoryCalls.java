package io.quorumfence.model.recovery;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The calls by which a coordinator has agents look at, move or discard a stopped VM. None carries a definition. */
public final class InventoryCalls {
    public static final AgentEndpoint<Inquiry, Receipt> INQUIRE =
            AgentEndpoint.of("/v1/recovery/inquire", Inquiry.class, Receipt.class);

    /** The VM that is stopped after this run leaves the catalog and all hosts. */
    public static final AgentEndpoint<RecoveryCalls.Run, Receipt> DISCARD =
            AgentEndpoint.of("/v1/recovery/discard", RecoveryCalls.Run.class, Receipt.class);

    /** An agent starts and receives nothing for an inquiry that has not been repeated for this long. */
    public static final long INQUIRY_NS = TimeUnit.SECONDS.toNanos(6);

    private InventoryCalls() {}

    /**
     * An operator wants to start or move the VM. The agent publishes its own definition afresh, and reports on the VM's
     * parts as it does for running VMs.
     *
     * @param receive the agent also defines the VM from this copy, once
     */
    public record Inquiry(String id, VmId vm, @Nullable Source receive) {}

    /**
     * Names a {@link StoredVm.Copy}. The agent's record of it must have at least this revision.
     *
     * @param force the operator accepts that it may be out of date
     */
    public record Source(String inquiry, HostId host, long version, long revision, boolean force) {}

    /**
     * How an inquiry stands on one host. The agent answers once it has looked at its libvirt.
     *
     * @param revisions of the copies that its report covers
     * @param failures of the starts on this host
     * @param refusal why no further try makes sense; else empty
     * @param received the host now has the VM's definition
     */
    public record Answer(
            String inquiry, List<Long> revisions, List<VmFailure> failures, String refusal, boolean received) {}

    /**
     * The inventory's part of a catalog feed.
     *
     * @param answers all of the sender's own host. They are not merged or stored
     */
    public record Changes(List<StoredVm> vms, List<Answer> answers) {}
}
