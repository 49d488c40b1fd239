package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Optional;

/**
 * Admits the migrations of a drain. libvirt migrates neither autostart nor snapshot metadata, so they travel in the
 * catalog, and whichever host has the VM afterwards applies them: the destination, or this one after a failure.
 */
public final class VmMover {
    private static final int JOBS_MAX = 2;

    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final HostChecks checks;
    private final HostShutdown shutdown;

    VmMover(HostCatalog catalog, VmTracker tracker, Jobs jobs, HostChecks checks, HostShutdown shutdown) {
        this.shutdown = shutdown;
        this.checks = checks;
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
    }

    public List<Migrate> underWay() {
        return List.copyOf(jobs.migrating.values());
    }

    /** After an accepted order the adapter calls {@link #send} with a fresh description, and at last {@link #ended}. */
    public Receipt order(Migrate order) {
        if (here(order).isEmpty()) {
            return new Receipt(false, "the VM does not run here");
        }
        if (shutdown.isProceeding()) {
            return new Receipt(false, "this host is shutting its guests down");
        }
        if (tracker.isRestoring(order.vm())
                || jobs.resetting.contains(order.vm())
                || jobs.migrating.size() >= JOBS_MAX
                || jobs.migrating.putIfAbsent(order.vm(), order) != null) {
            return new Receipt(false, "migrations are under way");
        }
        return Receipt.ACCEPTED;
    }

    /** Publishes the VM's origin, and its extras for the destination. */
    public void send(Migrate order) {
        here(order).ifPresent(known -> {
            catalog.noteMove(known.entry(), order.destination(), shutdown.hasBegun());
            tracker.leaves(order.vm(), order.destination());
            Definition definition = known.definition();
            if (definition != null && !definition.extrasOrNone().sent().equals(definition.extrasOrNone())) {
                catalog.publishEdit(
                        known.entry(), definition.with(definition.extrasOrNone().sent()));
            }
        });
    }

    /** Whether the migration may begin: the destination has the extras, or can do without. */
    public boolean isReceived(Migrate order) {
        Definition.Extras extras = here(order)
                .map(Bundle.Vm::definition)
                .map(Definition::extrasOrNone)
                .orElse(Definition.Extras.NONE);
        return !extras.inTransit()
                || catalog.isConfirmed(order.vm(), order.destination())
                || (!extras.hasHistory() && catalog.isOlder(order.destination()));
    }

    /** Ends the migration, with the reason if it failed. */
    public void ended(Migrate order, Optional<String> failure, long nowNs) {
        failure.ifPresent(reason -> here(order)
                .ifPresent(known -> catalog.count(
                        known.entry(),
                        current -> current.failed(order.destination(), VmFailure.Kind.MIGRATION, reason))));
        if (failure.isEmpty()) {
            catalog.find(order.vm())
                    .ifPresent(known -> checks.left(known.entry().profile().needs(), nowNs));
        } else {
            tracker.stays(order.vm());
            here(order)
                    .map(Bundle.Vm::entry)
                    .ifPresent(entry -> catalog.noteMove(entry, entry.at().host(), shutdown.hasBegun()));
        }
        jobs.ended(order.vm(), nowNs);
    }

    private Optional<Bundle.Vm> here(Migrate order) {
        return catalog.find(order.vm()).filter(known -> tracker.runsHere(known.entry()));
    }
}
