package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.quorumfence.model.message.StartRefusal;
import java.util.List;

/** Why the gate did not answer ALLOW. The codes are an interface: clouds, scenarios and runbooks compare them. */
public enum Reason {
    HOST_ALIVE(StartRefusal.HOST_ALIVE),
    VM_SEEN_ELSEWHERE(StartRefusal.VM_SEEN_ELSEWHERE),
    SILENT_HOST_MAY_HAVE_IT(StartRefusal.SILENT_HOST_MAY_HAVE_IT),
    UNKNOWN_HOST(ApiRefusal.UNKNOWN_HOST),
    CELL_UNKNOWN(ApiRefusal.CELL_UNKNOWN),
    DESTINATION_UNFIT(StartRefusal.DESTINATION_UNFIT),
    BOOT_BARRIER(HostRefusal.BOOT_BARRIER),
    PERMIT_EXISTS(StartRefusal.PERMIT_EXISTS),
    PERMIT_ENDED(StartRefusal.PERMIT_ENDED),
    VM_NOT_PROTECTED(StartRefusal.VM_NOT_PROTECTED),
    NO_TIME_PROOF(StartRefusal.NO_TIME_PROOF),
    STILL_ALIVE(StartRefusal.STILL_ALIVE),
    AMBIGUOUS(StartRefusal.AMBIGUOUS),
    AGENT_TOO_OLD(ApiRefusal.AGENT_TOO_OLD),
    BLOCKLIST_UNCONFIRMED(StartRefusal.BLOCKLIST_UNCONFIRMED),
    NO_RECORD(StartRefusal.NO_RECORD),
    NO_AGENTS(ApiRefusal.NO_AGENTS),
    STORM_GUARD(StartRefusal.STORM_GUARD),
    THROTTLED(StartRefusal.THROTTLED),
    SIBLINGS_REQUIRED(StartRefusal.SIBLINGS_REQUIRED),
    NOT_SUSPECTED(StartRefusal.NOT_SUSPECTED),
    FAILOVER_SUSPENDED(StartRefusal.FAILOVER_SUSPENDED);

    @SuppressWarnings("ImmutableEnumChecker") // Every refusal code is an enum constant.
    private final RefusalCode message;

    Reason(RefusalCode message) {
        this.message = message;
    }

    /** The stable name. */
    public String code() {
        return message.code();
    }

    /** One line for people, the same for every request. */
    public String title() {
        return message.sentence();
    }

    /** What would change the answer. */
    public String wouldChange() {
        return message.remedy();
    }

    /** The same with the names of one request. */
    public String nextStep(HostId lastHost, HostId destination, VmRef vm) {
        return Remedies.filled(wouldChange(), this == DESTINATION_UNFIT ? destination : lastHost, List.of(vm));
    }

    /** The reason of a stable name, or the other one for a name that this version does not know. */
    public static Reason ofCode(String code, Reason unknown) {
        for (Reason reason : values()) {
            if (reason.message.is(code)) {
                return reason;
            }
        }
        return unknown;
    }
}
