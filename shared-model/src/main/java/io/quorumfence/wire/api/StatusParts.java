package io.quorumfence.wire.api;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The long lists of a status, in the field {@link #FIELD}. All agents of a cell report the same permits and VM lists,
 * and few change between two polls. A caller names the parts that it has in the header {@link #HEADER}, and gets only
 * the others. The lists that stand here are empty in the status itself.
 *
 * @param permits the record's permits, in order; empty when they stand in the record
 * @param own null when the host's own VMs stand in the status
 */
public record StatusParts(
        List<Permits> permits, List<Vms> vms, @Nullable Own own) {
    /** Digests, separated by commas; a caller without any sends {@code none}. */
    public static final String HEADER = "Qf-Known-Parts";

    public static final String FIELD = "parts";

    /** Among the digests, says that the caller can read {@link Own}. */
    public static final String READS_OWN = "reads-own";

    /** @param rows null when the caller has them */
    public record Own(String digest, @Nullable List<StatusMessage.Vm> rows) {}

    /** @param rows null when the caller has them */
    public record Permits(String digest, @Nullable List<RecordMessage.PermitView> rows) {}

    /**
     * The VMs in a host's beat.
     *
     * @param ids null when the caller has them
     */
    public record Vms(HostId host, String digest, @Nullable List<VmId> ids) {}
}
