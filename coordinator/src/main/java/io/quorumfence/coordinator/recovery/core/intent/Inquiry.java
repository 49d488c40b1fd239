package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.StoredDoubt;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Wish;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has every host look at the VM of a request, because the catalog lags behind {@code virsh}, and keeps the answers. */
final class Inquiry {
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long OWN_HOST_NS = TimeUnit.SECONDS.toNanos(15);

    final Map<HostId, InventoryCalls.Answer> answers = new TreeMap<>();
    private final TrackedIntent request;
    private InventoryCalls.@Nullable Source received;
    private long repeatNs = Long.MIN_VALUE;

    Inquiry(TrackedIntent request) {
        this.request = request;
    }

    void send(Pass pass) {
        if (pass.nowNs >= repeatNs) {
            repeatNs = pass.nowNs
                    + (asked(pass).allMatch(answers::containsKey) ? InventoryCalls.INQUIRY_NS / 3 : REPEAT_NS);
            VmIntent intent = request.intent();
            asked(pass)
                    .forEach(host -> pass.commands.add(new RecoveryCommand.Tell<>(
                            host,
                            InventoryCalls.INQUIRE,
                            new InventoryCalls.Inquiry(
                                    intent.id(),
                                    intent.vm(),
                                    host.equals(intent.wish().host()) ? received : null))));
        }
    }

    /** From now on, the wish's host is also told to define the VM from this copy. */
    void deliver(StoredVm.Copy copy) {
        repeatNs = received == null ? Long.MIN_VALUE : repeatNs;
        received = source(copy);
    }

    private static Stream<HostId> asked(Pass pass) {
        return pass.reports.keySet().stream();
    }

    /** Whether the catalog shows what owners did before the command, or the hosts have had their time. */
    boolean isAnswered(Pass pass) {
        return pass.nowNs - request.heardNs >= LOOK_NS || asked(pass).allMatch(answers::containsKey);
    }

    /** The same for the check of the VM's files. The fastest host must not get the VM for that alone. */
    boolean isChecked(Pass pass) {
        Optional<StoredVm.Copy> copy = copy(pass.catalog);
        // Its own host may have an edit to publish.
        boolean awaitsOwnHost = copy.map(StoredVm.Copy::host)
                .filter(host -> pass.reports.containsKey(host) && !answers.containsKey(host))
                .isPresent();
        return pass.nowNs - request.heardNs >= (awaitsOwnHost ? OWN_HOST_NS : TrackedIntent.SETTLE_NS)
                || asked(pass)
                        .allMatch(host -> answers.containsKey(host)
                                && copy.filter(one -> !hasChecked(pass, host, one))
                                        .isEmpty());
    }

    /** The copy to start or move, unless it {@link #isInDoubt}. */
    Optional<StoredVm.Copy> copy(Catalog catalog) {
        HostId from = request.intent().wish().from();
        return from == null
                ? catalog.latestCopies(request.vm).stream().findFirst()
                : catalog.usableCopies(request.vm).stream()
                        .filter(copy -> copy.host().equals(from))
                        .findFirst();
    }

    /** Blocks the request if the stopped VM has no definition to go on with. */
    boolean isInDoubt(Pass pass) {
        Catalog catalog = pass.catalog;
        VmId vm = request.vm;
        Wish wish = request.intent().wish();
        StoredVm.Copy copy = copy(catalog).orElse(null);
        if (copy == null) {
            request.block(
                    wish.from() == null
                            ? "no host has published a definition of it; it was undefined, or its agent is too old"
                            : "the catalog has no definition of it from " + wish.from(),
                    pass.nowNs);
            return true;
        }
        Optional<StoredDoubt> doubt = StoredDoubt.differing(vm, catalog.latestCopies(vm))
                .filter(any -> wish.from() == null)
                .or(() -> StoredDoubt.held(catalog, vm, copy).filter(any -> !wish.force()))
                // No agent has this copy, so force is of no use.
                .or(() -> pass.holds
                        .unshared(StoredVm.entry(vm, copy, VmEntry.State.STOPPED))
                        .filter(any -> catalog.isBehind(vm).isEmpty())
                        .map(hold -> StoredDoubt.of(hold, catalog, vm, copy)));
        doubt.filter(it -> request.staysBlocked(it.reason() + " " + it.nextStep(), TrackedIntent.SETTLE_NS, pass.nowNs))
                .ifPresent(it -> request.withdraw(it.code(), request.progress(), pass.nowNs));
        return doubt.isPresent();
    }

    InventoryCalls.Source source(StoredVm.Copy copy) {
        return new InventoryCalls.Source(
                request.intent().id(), copy.host(), copy.version(), copy.revision(), request.asked.force());
    }

    boolean hasChecked(Pass pass, HostId host, StoredVm.Copy copy) {
        InventoryCalls.Answer answer = answers.get(host);
        return answer != null
                && answer.revisions().contains(copy.revision())
                && !pass.placer.report(host).isChecking(StoredVm.entry(request.vm, copy, VmEntry.State.STOPPED));
    }

    /** Completes "the host ..." if its report says nothing about this copy. */
    Optional<String> unprepared(Pass pass, HostId host, StoredVm.Copy copy) {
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
