package io.quorumfence.coordinator.core.recovery.lifecycle;

import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.Optional;

/** The outlooks that several decisions share. */
public final class Outlooks {
    private Outlooks() {}

    /** Empty where the outlook depends on how far the decision can be carried out. */
    public static Optional<VmOutlook> ofDecision(Pass pass, VmEntry entry) {
        Decision decision = pass.decision(entry.vm());
        if (decision instanceof Decision.StayDown down) {
            return Optional.of(down.why());
        }
        if (decision instanceof Decision.Follow follow) {
            return Optional.of(migrating(entry, follow.destination()));
        }
        if (pass.stops(entry, Decision.Cause.CELL_SHUTDOWN)) {
            return Optional.of(VmOutlook.of(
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
    public static VmOutlook ofStart(VmEntry entry, Phase phase, String code, String detail) {
        return entry.lastFailure()
                        .filter(failure -> failure.kind() == VmFailure.Kind.MIGRATION)
                        .isPresent()
                ? VmOutlook.of(entry, phase, code, detail)
                : withLastFailure(entry, phase, code, detail);
    }

    /** Adds the latest failure to what the VM waits for. */
    public static VmOutlook withLastFailure(VmEntry entry, Phase phase, String code, String detail) {
        return entry.lastFailure()
                .map(failure -> failure.kind() == VmFailure.Kind.IMAGE_LOCK
                        ? VmOutlook.of(
                                entry,
                                phase,
                                RecoveryRefusal.IMAGE_LOCKED.code(),
                                failure.reason() + " (failed on " + failure.host() + "). NFSv4 frees the lock of "
                                        + entry.at().host() + " when its lease ends, NFSv3 only when it boots")
                        : VmOutlook.of(
                                entry,
                                phase,
                                code,
                                failure.reason() + " (failed on " + failure.host() + ")"
                                        + (detail.isEmpty() ? "" : "; " + detail)))
                .orElseGet(() -> VmOutlook.of(entry, phase, code, detail));
    }

    public static String libvirtSays(String trouble) {
        return trouble.isEmpty() ? "" : "; libvirt says: " + trouble;
    }

    public static VmOutlook stopping(VmEntry entry, Phase phase, String trouble) {
        return VmOutlook.of(
                entry,
                phase,
                RecoveryRefusal.GUEST_STOPPING.code(),
                "its guest is being shut down" + libvirtSays(trouble));
    }

    public static VmOutlook queued(VmEntry entry, String why) {
        return VmOutlook.of(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), why);
    }

    static VmOutlook awaiting(VmEntry entry, HostId host) {
        return ofStart(entry, Phase.WAITING, StartRefusal.THROTTLED.code(), "it waits for " + host + " to answer");
    }

    public static VmOutlook migrating(VmEntry entry, HostId destination) {
        return VmOutlook.of(entry, Phase.MIGRATING, "", "").to(destination);
    }
}
