package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.stream.Stream;

/** If several coordinators ask for one restart, all but one are refused. That needs nothing from an operator. Pure. */
public final class RecoveryRaces {
    public static final String NEXT_STEP =
            "Nothing. The VM runs or is being started, and recovery asks again if needed.";

    private RecoveryRaces() {}

    /** Whether this refusal of recovery's request means that somebody else has started the VM, or is about to. */
    public static boolean isLost(String code) {
        return Stream.of(Reason.PERMIT_EXISTS, Reason.VM_SEEN_ELSEWHERE, Reason.HOST_ALIVE)
                .anyMatch(reason -> reason.code().equals(code));
    }

    /** The same for a request of any caller. */
    public static boolean isLost(String requestId, String code) {
        return requestId.startsWith(RecoveryCalls.REQUEST_PREFIX) && isLost(code);
    }
}
