package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a cloud asks before it restarts a failed host's VMs by itself: are this host's VMs proven stopped?
 *
 * @param vm narrows the question to one VM, which a running host can then answer itself
 * @param cell null when the host's name decides the cell
 */
public record FenceQuestion(
        HostId host, @Nullable VmId vm, @Nullable CellId cell) {
    private static final VmId NO_VM = new VmId(new UUID(0, 0));

    /** The form that the start gate's checks take. Those used here do not depend on a separate destination. */
    StartQuestion asStart() {
        return new StartQuestion(vm == null ? NO_VM : vm, host, host, List.of(), cell);
    }
}
