package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.protocol.Word;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.message.StartRefusal;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds of {@link Finding}s that are no alerts, and the order of all findings. */
public enum Harm implements Word {
    CELL_SHUTDOWN(Severity.CRITICAL),
    STORAGE_STALLED(Severity.CRITICAL),
    VMS_CANNOT_WRITE(Severity.CRITICAL),
    /** A host has failed, and not all its VMs are back. */
    FAILOVER_UNFINISHED(Severity.CRITICAL),
    VMS_DOWN(Severity.CRITICAL),
    ON_HOLD(Severity.WARNING),
    /** A host has failed or was shut down, and no VM waits for the cell. */
    HOST_DOWN(Severity.WARNING),
    HOST_NOT_READY(Severity.WARNING),
    VMS_RESTARTING(Severity.WARNING),
    DRAIN_BLOCKED(Severity.WARNING),
    VMS_TROUBLED(Severity.WARNING),
    SHADOW_MODE(Severity.WARNING),
    VMS_AT_RISK(Severity.WARNING),
    NO_FAILOVER(Severity.WARNING),
    REBOOTING(Severity.INFO),
    DRAINING(Severity.INFO),
    DRAINED(Severity.INFO),
    VMS_LEFT_DOWN(Severity.INFO);

    /** A cause stands before its effects, because their next steps cannot work until it is removed. */
    private static final List<String> ORDER = List.of(
            AlertCode.TWO_WRITERS.code(),
            AlertCode.VM_CLAIMED_ELSEWHERE.code(),
            CELL_SHUTDOWN.word(),
            ApiRefusal.NO_AGENTS.code(),
            StartRefusal.NO_RECORD.code(),
            STORAGE_STALLED.word(),
            VMS_CANNOT_WRITE.word(),
            FAILOVER_UNFINISHED.word(),
            VMS_DOWN.word(),
            ON_HOLD.word(),
            AlertCode.CELL_DISABLED.code(),
            AlertCode.STORAGES_CHANGED.code(),
            AlertCode.FAILOVER_BLOCKED.code(),
            HOST_DOWN.word(),
            HOST_NOT_READY.word(),
            AlertCode.VM_LIST_INCOMPLETE.code(),
            VMS_RESTARTING.word(),
            AlertCode.REBOOT_HALTED.code(),
            DRAIN_BLOCKED.word(),
            VMS_TROUBLED.word(),
            SHADOW_MODE.word(),
            AlertCode.NO_TIME_PROOF.code(),
            AlertCode.STORAGE_NEEDS_HOST.code(),
            AlertCode.TOO_FEW_COORDINATORS.code(),
            AlertCode.JOB_FAILING.code(),
            AlertCode.AGENT_TOO_OLD.code(),
            VMS_AT_RISK.word(),
            NO_FAILOVER.word(),
            REBOOTING.word());

    /** By severity, and within one by {@link #ORDER}. What that does not name comes last. */
    static final Comparator<Finding> WORST_FIRST = Comparator.comparing(Finding::severity)
            .reversed()
            .thenComparingInt(finding -> ORDER.contains(finding.code()) ? ORDER.indexOf(finding.code()) : ORDER.size());

    private final Severity severity;

    Harm(Severity severity) {
        this.severity = severity;
    }

    public Severity severity() {
        return severity;
    }

    public boolean is(Finding finding) {
        return word().equals(finding.code());
    }

    /** Whether the finding only repeats an alert. */
    public static boolean isAlert(Finding finding) {
        return Stream.of(values()).noneMatch(harm -> harm.is(finding));
    }

    Finding found(String text, String nextStep, @Nullable String host, List<VmCondition> vms) {
        return new Finding(
                word(),
                severity,
                text,
                nextStep,
                host,
                vms.stream().map(vm -> new VmRef(vm.vm(), vm.name())).toList());
    }

    Finding found(String text, String nextStep) {
        return found(text, nextStep, null, List.of());
    }
}
