package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.recovery.lifecycle.Pass;
import io.quorumfence.model.Capability;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** An operator's request to start one VM or to move its definition, and how far it has come. */
public final class VmRequest {
    /** Longer than a host takes to look for the VM's files again. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long OWN_HOST_NS = TimeUnit.SECONDS.toNanos(15);

    /**
     * What the operator has asked for.
     *
     * @param starts false to move the definition only
     * @param host empty for the best one
     * @param from the host whose definition to use; empty for the latest
     * @param force start it although its definition may be out of date
     */
    public record Wish(VmId vm, boolean starts, Optional<HostId> host, Optional<HostId> from, boolean force) {}

    /**
     * How a request has ended. Nothing follows from it afterwards.
     *
     * @param host where the VM now is; empty if the request has failed
     */
    public record Outcome(Optional<HostId> host, String code, String detail) {}

    final String id;
    final Wish wish;
    final long askedNs;
    final Map<HostId, InventoryCalls.Answer> answers = new TreeMap<>();
    long inquireNs = Long.MIN_VALUE;
    String progress = "the hosts are checking its disks";

    private Optional<Outcome> outcome = Optional.empty();
    private long blockedSinceNs = Long.MAX_VALUE;

    VmRequest(String id, Wish wish, long askedNs) {
        this.id = id;
        this.wish = wish;
        this.askedNs = askedNs;
    }

    public Wish wish() {
        return wish;
    }

    public Optional<Outcome> outcome() {
        return outcome;
    }

    /** What an open request waits for. */
    public String progress() {
        return progress;
    }

    void end(Outcome how) {
        outcome = outcome.or(() -> Optional.of(how));
    }

    void succeed(HostId host, String detail) {
        end(new Outcome(Optional.of(host), "", detail));
    }

    Outcome failure(String why) {
        RecoveryRefusal code = wish.starts ? RecoveryRefusal.NOT_STARTED : RecoveryRefusal.NOT_MIGRATED;
        return new Outcome(Optional.empty(), code.code(), why);
    }

    /** Notes an obstacle. Returns whether obstacles have lasted too long to be the lag of a report. */
    boolean staysBlocked(String why, long nowNs) {
        progress = why;
        blockedSinceNs = Math.min(blockedSinceNs, nowNs);
        return nowNs - blockedSinceNs >= SETTLE_NS;
    }

    void advances(String how) {
        progress = how;
        blockedSinceNs = Long.MAX_VALUE;
    }

    /** The copy to start or move, unless {@link #doubt} objects. */
    Optional<StoredVm.Copy> copy(Catalog catalog) {
        return wish.from
                .map(host -> catalog.usableCopies(wish.vm).stream()
                        .filter(copy -> copy.host().equals(host)))
                .orElseGet(() -> catalog.latestCopies(wish.vm).stream())
                .findFirst();
    }

    /** Why the stopped VM has no definition to go on with. */
    Optional<Outcome> doubt(Pass pass) {
        Catalog catalog = pass.catalog;
        StoredVm.Copy copy = copy(catalog).orElse(null);
        if (copy == null) {
            return Optional.of(failure(wish.from
                    .map(host -> "the catalog has no definition of it from " + host)
                    .orElse("no host has published a definition of it; it was undefined, or its agent is too old")));
        }
        return StoredDoubt.differing(wish.vm, catalog.latestCopies(wish.vm))
                .filter(any -> wish.from.isEmpty())
                .or(() -> StoredDoubt.held(catalog, wish.vm, copy).filter(any -> !wish.force))
                // No agent has this copy, so force is of no use.
                .or(() -> pass.holds
                        .unshared(StoredVm.entry(wish.vm, copy, VmEntry.State.STOPPED))
                        .filter(any -> catalog.isBehind(wish.vm).isEmpty())
                        .map(hold -> StoredDoubt.of(hold, catalog, wish.vm, copy)))
                .map(doubt -> new Outcome(Optional.empty(), doubt.code(), doubt.reason() + " " + doubt.nextStep()));
    }

    InventoryCalls.Source source(StoredVm.Copy copy) {
        return new InventoryCalls.Source(id, copy.host(), copy.version(), copy.revision(), wish.force);
    }

    /** Whether every host has answered, or has had its time. The fastest host must not get the VM for that alone. */
    boolean isAnswered(Pass pass) {
        Optional<StoredVm.Copy> copy = copy(pass.catalog);
        // Its own host may have an edit to publish.
        boolean awaitsOwnHost = copy.map(StoredVm.Copy::host)
                .filter(host -> pass.supports(host, Capability.INVENTORY) && !answers.containsKey(host))
                .isPresent();
        return pass.nowNs - askedNs >= (awaitsOwnHost ? OWN_HOST_NS : SETTLE_NS)
                || pass.reports.keySet().stream()
                        .filter(host -> pass.supports(host, Capability.INVENTORY))
                        .allMatch(host -> answers.containsKey(host)
                                && copy.filter(one -> !hasChecked(pass, host, one))
                                        .isEmpty());
    }

    boolean hasChecked(Pass pass, HostId host, StoredVm.Copy copy) {
        InventoryCalls.Answer answer = answers.get(host);
        return answer != null
                && answer.revisions().contains(copy.revision())
                && !pass.placer.report(host).isChecking(StoredVm.entry(wish.vm, copy, VmEntry.State.STOPPED));
    }

    /** Completes "the host ..." if its report says nothing about this copy. */
    Optional<String> unprepared(Pass pass, HostId host, StoredVm.Copy copy) {
        if (!pass.supports(host, Capability.INVENTORY)) {
            return Optional.of("has an older agent, which takes no stopped VM");
        }
        InventoryCalls.Answer answer = answers.get(host);
        return answer != null && answer.revisions().contains(copy.revision())
                ? Optional.empty()
                : Optional.of("has not checked its disks yet");
    }

    Optional<String> refusal() {
        return answers.values().stream()
                .map(InventoryCalls.Answer::refusal)
                .filter(why -> !why.isEmpty())
                .findFirst();
    }
}
