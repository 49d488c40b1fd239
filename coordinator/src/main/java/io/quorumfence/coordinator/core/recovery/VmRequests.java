package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.intent.Intents;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Goal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The {@link Intents} that start a VM or move a stopped one, as release 0.5 shows them to its callers. */
public final class VmRequests {
    /** For so long a stopped VM shows why its last request has failed. */
    private static final long REMEMBER_MS = TimeUnit.MINUTES.toMillis(15);

    private final Intents intents;
    private final Catalog catalog;
    private final LongSupplier nowNs;

    VmRequests(Intents intents, Catalog catalog, LongSupplier nowNs) {
        this.intents = intents;
        this.catalog = catalog;
        this.nowNs = nowNs;
    }

    /** Replaces the VM's open request, unless that asks for the same. */
    public VmRequest ask(VmRequest.Wish wish, long nowNs) {
        var wanted = new VmIntent.Wish(
                wish.starts() ? Goal.START : Goal.MOVE,
                wish.host().orElse(null),
                wish.from().orElse(null),
                wish.force());
        return new VmRequest(intents.ask(wish.vm(), wanted, new VmIntent.Author("unknown", "", 0), List.of(), nowNs));
    }

    public Optional<VmRequest> latest(VmId vm) {
        return intents.latest(vm, nowNs.getAsLong())
                .filter(request ->
                        Set.of(Goal.START, Goal.MOVE).contains(request.intent().goal()))
                .filter(request -> request.outcome().isEmpty() || isRemembered(request.intent()))
                .map(VmRequest::new);
    }

    private boolean isRemembered(VmIntent ended) {
        return ended.target().run() == catalog.lastRun(ended.vm())
                && intents.book()
                        .find(ended.id(), nowNs.getAsLong())
                        .filter(row -> row.ageMs() <= REMEMBER_MS)
                        .isPresent();
    }

    /** Ends an open start of the VM. Returns false if a host may already be carrying it out. */
    public boolean withdrawStart(VmId vm) {
        return intents.latest(vm, nowNs.getAsLong())
                .filter(request -> request.intent().goal() == Goal.START)
                .map(start -> intents.withdraw(start, "an operator has stopped it meanwhile", nowNs.getAsLong()))
                .orElse(true);
    }
}
