package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.placement.HostVitals;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Ailment;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Has panicked and hung guests reset where they run, as often as their policy allows restarts. */
public final class Resets {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(3);

    private final Map<VmId, Long> sentNs = new HashMap<>();

    public static boolean isDue(Pass pass, VmEntry entry) {
        return ailing(pass, entry)
                        .filter(guest -> objection(pass, entry, guest).isEmpty())
                        .isPresent()
                && !pass.facts.mayBeDown(entry);
    }

    /** Carries out each {@link Decision.Reset}. */
    public void step(Pass pass) {
        sentNs.values().removeIf(atNs -> pass.nowNs - atNs > REPEAT_NS);
        for (VmEntry entry : pass.catalog.wanted()) {
            if (pass.decision(entry.vm()) instanceof Decision.Reset
                    && sentNs.putIfAbsent(entry.vm(), pass.nowNs) == null) {
                pass.commands.add(new RecoveryCommand.Tell<>(
                        entry.at().host(), RecoveryCalls.RESET, new RecoveryCalls.Run(entry.vm(), entry.run())));
            }
        }
    }

    /** Empty unless its guest has panicked or hangs. */
    public static Optional<VmStatus> status(Pass pass, VmEntry entry) {
        return ailing(pass, entry)
                .map(guest -> objection(pass, entry, guest)
                        .orElseGet(() -> status(entry, guest, Phase.WAITING, "is being reset")));
    }

    private static VmStatus status(VmEntry entry, Vitals.Guest guest, Phase phase, String consequence) {
        RecoveryRefusal code =
                guest.ailment() == Ailment.HUNG ? RecoveryRefusal.GUEST_HUNG : RecoveryRefusal.GUEST_PANICKED;
        return VmStatus.of(entry, phase, code.code(), worded(guest) + ", and " + consequence);
    }

    private static String worded(Vitals.Guest guest) {
        return guest.ailment() == Ailment.HUNG ? "its guest hangs" : "its guest has panicked";
    }

    private static Optional<Vitals.Guest> ailing(Pass pass, VmEntry entry) {
        return pass.ailing(entry).filter(guest -> guest.ailment() != Ailment.SILENT && pass.runs(entry));
    }

    private static Optional<VmStatus> objection(Pass pass, VmEntry entry, Vitals.Guest guest) {
        List<HostId> hosts = pass.facts.having(CellFacts.Health.FIT);
        boolean isShared = hosts.size() > 1 && hosts.stream().allMatch(host -> isAllSilent(pass, host));
        boolean isHung = guest.ailment() == Ailment.HUNG;

        if (pass.isLeftAlone(entry) || pass.settings.mode() != RecoverySettings.Mode.RESTART) {
            return Optional.of(status(entry, guest, Phase.LEFT_ALONE, "recovery does not restart this VM"));
        }
        if (isGivenUp(pass, entry)) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.HELD,
                    RecoveryRefusal.CRASH_LOOP.code(),
                    worded(guest) + "; crashes in a row: " + (entry.crashes() + 1)));
        }
        String hindrance = guest.hindrance();
        if (isHung && pass.facts.onHold()) {
            hindrance = "the cell is on hold";
        } else if (isHung && isShared) {
            hindrance = "all watched guests of all hosts are silent";
        } else if (isHung
                && pass.facts.storageLatencyMs() >= pass.settings.slowStorage().toMillis()) {
            hindrance = "a quorum storage is slow";
        }
        return hindrance.isEmpty()
                ? Optional.empty()
                : Optional.of(status(entry, guest, Phase.WAITING, "is not reset because " + hindrance));
    }

    /** Guests that fall silent everywhere at once have a common cause, which no reset removes. */
    private static boolean isAllSilent(Pass pass, HostId host) {
        HostVitals vitals = pass.placer.vitals(host);
        if (vitals.ailing().isEmpty()) {
            return false;
        }
        Set<VmId> silent = vitals.ailing().stream().map(Vitals.Guest::vm).collect(Collectors.toSet());
        List<VmId> watched = vitals.watched().stream()
                .filter(vm -> pass.catalog
                        .vm(vm)
                        .filter(entry -> !isGivenUp(pass, entry))
                        .isPresent())
                .toList();
        return !watched.isEmpty() && silent.containsAll(watched);
    }

    private static boolean isGivenUp(Pass pass, VmEntry entry) {
        return entry.crashes() >= pass.catalog.policy(entry).maxRestartsOrDefault();
    }
}
