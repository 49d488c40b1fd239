package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What recovery does about one VM, for operators.
 *
 * @param code a stable name of the reason; empty if there is none
 */
public record VmStatus(
        VmId vm,
        String name,
        HostId host,
        Phase phase,
        @Nullable HostId destination,
        String code,
        String detail) {
    /** A running VM that would not come back after the loss of its host, or may not. */
    public static final String AT_RISK = RecoveryRefusal.AT_RISK.code();
    /** The same, but its policy accepts that. */
    public static final String RISK_ACCEPTED = RecoveryRefusal.RISK_ACCEPTED.code();
    /** A running VM whose entry has no machine, so that it is placed by the names of its files. */
    public static final String OLDER_AGENT = RecoveryRefusal.OLDER_AGENT.code();

    /** Where the VM stands. */
    public enum Phase {
        RUNNING,
        WAITING,
        STARTING,
        MIGRATING,
        /** No host can take it now. */
        BLOCKED,
        /** It waits for an operator. */
        HELD,
        LEFT_ALONE;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Whether the code says what a failure would do to a VM that runs. */
    public static boolean isAboutRisk(String code) {
        return code.equals(AT_RISK) || code.equals(RISK_ACCEPTED) || code.equals(OLDER_AGENT);
    }

    public static VmStatus of(VmEntry entry, Phase phase, String code, String detail) {
        return new VmStatus(entry.vm(), entry.profile().name(), entry.at().host(), phase, null, code, detail);
    }

    public VmStatus named(String known) {
        return new VmStatus(vm, known, host, phase, destination, code, detail);
    }

    public VmStatus to(HostId target) {
        return new VmStatus(vm, name, host, phase, target, code, detail);
    }
}
