package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.Optional;

/** Words the statuses that several decisions share, so that {@code qf recovery} explains the same wait the same way. */
public final class VmStatuses {
    private VmStatuses() {}

    /** Empty where the status depends on how far the decision can be carried out. */
    public static Optional<VmStatus> ofDecision(Pass pass, VmEntry entry) {
        Decision decision = pass.decision(entry.vm());
        if (decision instanceof Decision.StayDown down) {
            return Optional.of(down.why());
        }
        if (decision instanceof Decision.Follow follow) {
            return Optional.of(migrating(entry, follow.destination()));
        }
        if (pass.stops(entry, Decision.Cause.CELL_SHUTDOWN)) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.RUNNING,
                    RecoveryRefusal.CELL_SHUTDOWN.code(),
                    pass.asked(entry).isPresent()
                            ? "its guest is being shut down"
                            : "it shuts down after the VMs that start later"));
        }
        return pass.stops(entry, Decision.Cause.REQUEST)
                ? Optional.of(stopping(
                        entry,
                        pass.runs(entry) ? Phase.RUNNING : Phase.WAITING,
                        pass.asked(entry).map(StopCalls.Asked::trouble).orElse("")))
                : Optional.empty();
    }

    /** For a restart, about which a migration that failed earlier says nothing. */
    public static VmStatus ofStart(VmEntry entry, Phase phase, String code, String detail) {
        return entry.lastFailure()
                        .filter(failure -> failure.kind() == VmFailure.Kind.MIGRATION)
                        .isPresent()
                ? VmStatus.of(entry, phase, code, detail)
                : withLastFailure(entry, phase, code, detail);
    }

    /** Adds the latest failure to what the VM waits for. */
    public static VmStatus withLastFailure(VmEntry entry, Phase phase, String code, String detail) {
        return entry.lastFailure()
                .map(failure -> failure.kind() == VmFailure.Kind.IMAGE_LOCK
                        ? VmStatus.of(
                                entry,
                                phase,
                                RecoveryRefusal.IMAGE_LOCKED.code(),
                                failure.reason() + " (failed on " + failure.host() + "). NFSv4 frees the lock of "
                                        + entry.at().host() + " when its lease ends, NFSv3 only when it boots")
                        : VmStatus.of(
                                entry,
                                phase,
                                code,
                                failure.reason() + " (failed on " + failure.host() + ")"
                                        + (detail.isEmpty() ? "" : "; " + detail)))
                .orElseGet(() -> VmStatus.of(entry, phase, code, detail));
    }

    public static String libvirtSays(String trouble) {
        return trouble.isEmpty() ? "" : "; libvirt says: " + trouble;
    }

    public static VmStatus stopping(VmEntry entry, Phase phase, String trouble) {
        return VmStatus.of(
                entry,
                phase,
                RecoveryRefusal.GUEST_STOPPING.code(),
                "its guest is being shut down" + libvirtSays(trouble));
    }

    public static VmStatus queued(VmEntry entry, String why) {
        return VmStatus.of(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), why);
    }

    static VmStatus awaiting(VmEntry entry, HostId host) {
        return ofStart(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), "it waits for " + host + " to answer");
    }

    public static VmStatus awaitingBoot(VmEntry entry) {
        return ofStart(
                entry,
                Phase.WAITING,
                RecoveryRefusal.HOST_BOOTING.code(),
                "its own host has booted and is not ready yet");
    }

    public static VmStatus migrating(VmEntry entry, HostId destination) {
        return VmStatus.of(entry, Phase.MIGRATING, "", "").to(destination);
    }
}
