package io.quorumfence.coordinator.recovery.core.placement;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Check;
import io.quorumfence.model.recovery.Vitals.Grade;
import io.quorumfence.model.recovery.VmEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One host's {@link Vitals}, by which the planner chooses the healthier host for a VM. A silent host has none. */
public final class HostVitals {
    private final Map<String, Check> checks = new HashMap<>();
    private final Set<RecoveryCalls.Run> ready;
    private final @Nullable Vitals vitals;
    private boolean isUntroubled;

    HostVitals(@Nullable Vitals vitals) {
        this.vitals = vitals;
        ready = vitals == null ? Set.of() : Set.copyOf(vitals.ready());
        if (vitals != null) {
            vitals.checks().forEach(check -> checks.put(check.subject(), check));
        }
        isUntroubled = checks.values().stream().allMatch(check -> badness(check.subject()) == 0);
    }

    /** Treats the host as if its health command said avoid. */
    void avoid(String fault) {
        if (!grade(Vitals.AVOID).isFaulty()) {
            checks.put(Vitals.AVOID, new Check(Vitals.AVOID, Grade.FAULTY, fault));
            isUntroubled = false;
        }
    }

    public boolean isUntroubled() {
        return isUntroubled;
    }

    public boolean isKnown() {
        return vitals != null;
    }

    public boolean isReady(VmEntry entry) {
        return ready.contains(new RecoveryCalls.Run(entry.vm(), entry.run()));
    }

    public List<VmId> watched() {
        return vitals == null ? List.of() : vitals.watched();
    }

    public List<Vitals.Guest> ailing() {
        return vitals == null ? List.of() : vitals.ailing();
    }

    /** Whether it has a lasting fault that one of the hosts is known not to have. If not, no VM leaves it. */
    public boolean isOutdoneBy(List<HostVitals> hosts) {
        return checks.values().stream()
                .anyMatch(check -> check.grade() == Grade.LASTING
                        && hosts.stream().anyMatch(other -> other.grade(check.subject()) == Grade.SOUND));
    }

    /** The faults that the VM has here, or would have. */
    public List<Check> faults(VmEntry entry) {
        return isUntroubled
                ? List.of()
                : of(entry).filter(check -> check.grade().isFaulty()).toList();
    }

    boolean isRecovering(VmEntry entry) {
        return !isUntroubled && of(entry).anyMatch(check -> check.grade() == Grade.RECOVERING);
    }

    /** A fault that the VM would have here and does not have at the source. Completes "the host ...". */
    Optional<String> newFault(VmEntry entry, HostVitals source) {
        return faults(entry).stream()
                .filter(check -> !source.grade(check.subject()).isFaulty())
                .map(Check::fault)
                .findFirst();
    }

    /** Whether the VM is known to be rid of a lasting fault here, and to be no worse off in anything else. */
    public boolean isBetterThan(HostVitals source, VmEntry entry) {
        return source.of(entry)
                        .anyMatch(check -> check.grade() == Grade.LASTING && grade(check.subject()) == Grade.SOUND)
                && of(entry).allMatch(check -> badness(check.subject()) <= source.badness(check.subject()))
                && source.of(entry).allMatch(check -> check.grade().isFaulty() || checks.containsKey(check.subject()));
    }

    private Stream<Check> of(VmEntry entry) {
        return Stream.concat(Stream.of(Vitals.DRAIN, Vitals.AVOID), entry.profile().needs().stream())
                .flatMap(subject -> Stream.ofNullable(checks.get(subject)));
    }

    private Grade grade(String subject) {
        Check check = checks.get(subject);
        return check == null ? Grade.UNKNOWN : check.grade();
    }

    private int badness(String subject) {
        return switch (grade(subject)) {
            case SOUND, UNKNOWN -> 0;
            case RECOVERING -> 1;
            case FAULTY, LASTING -> 2;
        };
    }
}
