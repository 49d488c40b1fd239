package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** This agent's copy of the catalog, with the definitions. Thread-safe, and does no I/O. */
final class Replica {
    private final String process = UUID.randomUUID().toString();
    private final Catalog catalog = new Catalog();
    private final Map<VmId, Definition> definitions = new HashMap<>();
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();

    synchronized void merge(Bundle bundle) {
        long before = catalog.sequence();
        for (Bundle.Vm vm : bundle.vms()) {
            VmEntry entry = vm.entry();
            if (catalog.lacks(entry)) {
                catalog.merge(entry);
                definitions.compute(
                        entry.vm(), (id, old) -> entry.state() == VmEntry.State.STOPPED ? null : vm.definition());
            }
        }
        catalog.merge(new Catalog.Changes(List.of(), bundle.policies(), bundle.drains()));
        if (catalog.sequence() != before) {
            waiting.forEach(reader -> reader.complete(true));
            waiting.clear();
        }
    }

    /** Merges what the disk holds. Returns the cursor after which changes are not on the disk. */
    synchronized Cursor restore(List<Bundle> stored) {
        boolean wasEmpty = catalog.sequence() == 0;
        stored.forEach(this::merge);
        return new Cursor(process, wasEmpty ? catalog.sequence() : 0);
    }

    void put(VmEntry entry, @Nullable Definition definition) {
        merge(Bundle.of(List.of(new Bundle.Vm(entry, definition))));
    }

    /** Changes the VM's current entry, unless another run has begun since the given one. */
    synchronized void edit(VmEntry of, UnaryOperator<VmEntry> change) {
        find(of.vm())
                .filter(vm -> vm.entry().run() == of.run() && vm.entry().at().equals(of.at()))
                .ifPresent(vm -> put(change.apply(vm.entry()), vm.definition()));
    }

    synchronized Optional<Bundle.Vm> find(VmId vm) {
        return catalog.vm(vm).map(entry -> new Bundle.Vm(entry, definitions.get(vm)));
    }

    synchronized List<VmEntry> wanted() {
        return catalog.wanted();
    }

    synchronized boolean lacks(VmEntry entry) {
        return catalog.lacks(entry);
    }

    /** A cursor of an earlier agent process gets everything. */
    synchronized Feed since(Cursor cursor) {
        return new Feed(
                new Cursor(process, catalog.sequence()),
                catalog.since(cursor.process().equals(process) ? cursor.sequence() : 0));
    }

    /** Completes on a change after the cursor, or at the limit. Dependent stages must be asynchronous. */
    synchronized CompletableFuture<Boolean> changed(Cursor cursor, long limitMs) {
        if (!cursor.equals(new Cursor(process, catalog.sequence()))) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> reader = new CompletableFuture<>();
        waiting.removeIf(CompletableFuture::isDone);
        waiting.add(reader);
        return reader.completeOnTimeout(false, limitMs, TimeUnit.MILLISECONDS);
    }
}
