package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.cell.core.Remedies;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.plan.StoredDoubt;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Confirmations;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The one place that decides whether a VM's catalog entry may be too old to start it from. */
public final class Holds {
    private final Catalog catalog;
    private final Map<HostId, HostFindings> reports;
    private final Confirmations confirmations;
    private final Predicate<VmEntry> isUnheard;

    public Holds(
            Catalog catalog,
            Map<HostId, HostFindings> reports,
            Confirmations confirmations,
            Predicate<VmEntry> isUnheard) {
        this.isUnheard = isUnheard;
        this.catalog = catalog;
        this.reports = reports;
        this.confirmations = confirmations;
    }

    public Optional<Machine.Hold> of(VmEntry entry) {
        // The hold in an entry that no agent has would never be lifted.
        Optional<Machine.Hold> known = catalog.hold(entry);
        return known.filter(hold -> hold.code().equals(Machine.Hold.BEHIND))
                .or(() -> unheard(entry))
                .or(() -> unshared(entry))
                .or(() -> omittedForAgents(entry).map(Machine.Hold::missedFrom))
                .or(() -> known);
    }

    private Optional<Machine.Hold> unheard(VmEntry entry) {
        HostId host = entry.at().host();
        return isUnheard.test(entry)
                ? Optional.of(new Machine.Hold(
                        Machine.Hold.BEHIND, "the agent of " + host + " is too old to tell the cell of changes"))
                : Optional.empty();
    }

    /** A coordinator gets no definitions, so an entry that only it has heard of starts nowhere. */
    public Optional<Machine.Hold> unshared(VmEntry entry) {
        return catalog.latestChange(entry.vm())
                .filter(change -> reports.containsKey(change.by())
                        ? confirmations.isLost(change)
                        : reports.keySet().stream().noneMatch(host -> confirmations.has(host, change)))
                .map(change -> new Machine.Hold(
                        Machine.Hold.BEHIND, change.by() + " made a change that has not reached the other hosts"));
    }

    /** This coordinator may have changes that every agent lacks, and each of them would then refuse the start. */
    private Optional<HostId> omittedForAgents(VmEntry entry) {
        return catalog.mayHaveOmitted(entry.vm(), this::reachedByAgents);
    }

    private long reachedByAgents(HostId author) {
        return reports.keySet().stream()
                .mapToLong(host -> confirmations.reached(host, author))
                .max()
                .orElse(Long.MAX_VALUE);
    }

    /** The reason, and what an operator can do. */
    String explained(Machine.Hold hold, VmEntry entry) {
        return Phrases.joined(Phrases.ended(hold.why()), wayOut(hold, entry));
    }

    public String wayOut(Machine.Hold hold, VmEntry entry) {
        String remedy = switch (hold.code()) {
            case Machine.Hold.OVERLAY -> RecoveryRefusal.NEWER_OVERLAY.remedy();
            case Machine.Hold.UNDEFINED ->
                "If it was deleted, run qf vm forget VM. If not, qf vm retry VM --force starts it from its last"
                        + " known definition, which can lose data.";
            default ->
                "Boot HOST if it is down, or define the VM as it last was with qf vm edit VM --force. To start it"
                        + " from the last known definition, which can lose data, run qf vm retry VM --force.";
        };
        return Remedies.filled(
                RecoveryRefusal.DEFINITIONS_DIFFER.is(hold.code()) ? StoredDoubt.CHOICE : remedy,
                catalog.isBehind(entry.vm())
                        .or(() -> omittedForAgents(entry))
                        .orElse(isUnheard.test(entry) ? entry.at().host() : entry.home()),
                List.of(new VmRef(entry.vm().toString(), entry.profile().name())));
    }
}
