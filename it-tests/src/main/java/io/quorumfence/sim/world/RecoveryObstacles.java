package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.VmChange.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the documented limit for which recovery leaves a VM down. The reason shown counts only if it is true. */
final class RecoveryObstacles {
    private final SimRecovery recovery;
    private final SimCell cell;
    private final VmId vm;
    private final List<SimHost> destinations;

    /** The last change that every destination must have, and those that came later. */
    private final List<VmChange> recent;

    RecoveryObstacles(SimCell cell, SimRecovery recovery, VmId vm, List<SimHost> destinations) {
        this.cell = cell;
        this.recovery = recovery;
        this.vm = vm;
        this.destinations = destinations;
        recent = recovery.history.from(vm, change -> change.kind != Kind.DETAIL && isEverywhere(change));
    }

    /** @param shown what {@code qf recovery} says of the VM */
    Optional<Limit> find(String shown) {
        if (shown.startsWith("held catalog-behind")) {
            Stream<VmChange> edits = recent.stream().limit(1).flatMap(recovery.history::optionalEditsSince);
            return when(
                    Stream.concat(recent.stream(), edits).anyMatch(this::isStranded)
                            || mayHaveRestartedUnseen()
                            || isHoldStranded(),
                    Limit.CATALOG_BEHIND);
        }
        if (shown.startsWith("blocked no-definition") || shown.equals(SimRecovery.NOT_LISTED)) {
            return when(isStartUnpublished(shown), Limit.CATALOG_BEHIND);
        }
        if (shown.startsWith("held definitions-differ")) {
            return when(namesRestoredHost(shown) || namesUnrelated(shown), Limit.CHAIN_IN_DOUBT);
        }
        if (shown.startsWith("held definition-gone")) {
            // A migration that no agent has seen looks like an undefine on its source.
            boolean hasLeftUnseen = recent.stream().anyMatch(change -> change.isMigration && !change.isNoticed());
            return when(namesRestoredHost(shown), Limit.CHAIN_IN_DOUBT)
                    .or(() -> when(hasLeftUnseen, Limit.CATALOG_BEHIND));
        }
        if (shown.startsWith("held block-job")) {
            return when(recent.stream().anyMatch(this::isOpenJob), Limit.CHAIN_IN_DOUBT);
        }
        if (shown.startsWith("held newer-overlay")) {
            return when(hasUnknownOverlay() || hasOverlayOfAnotherVm(), Limit.CHAIN_IN_DOUBT);
        }
        boolean isUnplaced = shown.startsWith("blocked no-host") || shown.startsWith("held start-failed");
        return when(isUnplaced && shown.contains("it can run only on") && isTied(), Limit.TIED_TO_HOST)
                .or(() -> when(isUnplaced && shown.contains("must not start it") && sharesDisk(), Limit.DISK_IN_USE))
                .or(() -> when(shown.startsWith("held start-failed") && hasFailedEnough(), Limit.START_FAILED))
                .or(() -> when(destinations.stream().anyMatch(this::hasHookTimedOut), Limit.HOOK_DEADLINE));
    }

    private static Optional<Limit> when(boolean applies, Limit limit) {
        return applies ? Optional.of(limit) : Optional.empty();
    }

    private boolean isEverywhere(VmChange change) {
        return destinations.stream().allMatch(change::isFedTo);
    }

    /** Only a host that is out of the cell may have it, or its host has lost it by a restore or with a transient VM. */
    private boolean isStranded(VmChange change) {
        boolean hasEndedWithBoot = !change.spec.persistent() && !change.isNoticed() && change.boot != change.host.boots;
        boolean hasEndedWithVm = change.kind == Kind.PIVOT
                && !change.spec.persistent()
                && !change.isNoticed()
                && !change.isVisible.getAsBoolean();
        return (!destinations.contains(change.host)
                        || change.lostNs[change.host.index] != VmChange.NEVER
                        || hasEndedWithBoot
                        || hasEndedWithVm)
                && !isEverywhere(change);
    }

    /** The VM's host was restored, which makes its agent hold the VM, and it left before all others knew. */
    private boolean isHoldStranded() {
        return recent.stream()
                .map(change -> change.host)
                .anyMatch(host -> !destinations.contains(host)
                        && recovery.domains(host).wentBack.contains(vm)
                        && !destinations.stream().allMatch(to -> recovery.history.knowsOfRestore(to, host)));
    }

    /**
     * The VM's host died before another had its last change, and only a host that is out of the cell knows which VMs it
     * has restarted since. Heartbeats do not name those, so this VM may be one.
     */
    private boolean mayHaveRestartedUnseen() {
        return recovery.history
                .last(vm, change -> change.kind != Kind.DETAIL)
                .filter(last -> last.boot != last.host.boots
                        && cell.hosts().stream().noneMatch(host -> host != last.host && last.isFedTo(host)))
                .filter(last -> cell.oracle.fates.lastHosts().keySet().stream()
                        .flatMap(other -> recovery.history.of(other).stream())
                        .anyMatch(run -> run.kind == Kind.RUN
                                && run.host != last.host
                                && run.atNs > last.atNs
                                && isStranded(run)))
                .isPresent();
    }

    /** A VM may be missing from the list only if not even a beat can have told of its last start. */
    private boolean isStartUnpublished(String shown) {
        return recovery.history
                .last(vm, change -> change.kind == Kind.RUN)
                .filter(run -> !isEverywhere(run))
                .filter(run -> !shown.equals(SimRecovery.NOT_LISTED)
                        || destinations.stream()
                                .noneMatch(host ->
                                        run.isKnownTo(host) && (run.isFedTo(host) || !run.isNameless[host.index])))
                .isPresent();
    }

    /** A stored definition shows how the job ended, as soon as its host is back. */
    private boolean isOpenJob(VmChange change) {
        return change.kind == Kind.JOB
                && (!destinations.contains(change.host)
                        || recovery.domains(change.host).stored(vm).isEmpty());
    }

    /** The restore of one host excuses no doubt about the definition on another. */
    private boolean namesRestoredHost(String shown) {
        return named(shown).anyMatch(domains -> domains.wentBack.contains(vm));
    }

    private boolean namesUnrelated(String shown) {
        return named(shown)
                .anyMatch(domains ->
                        domains.stored(vm).filter(domains.unrelated::contains).isPresent());
    }

    private Stream<SimDomains> named(String shown) {
        return cell.hosts().stream()
                .filter(host -> shown.matches(".* (on|from) " + host.id + "\\b.*"))
                .map(recovery::domains);
    }

    private boolean hasUnknownOverlay() {
        return recent.stream().anyMatch(change -> recovery.images.hasOverlay(change.spec.disk()))
                && recovery.history.of(vm).stream()
                        .anyMatch(change ->
                                ((change.kind == Kind.SNAPSHOT || change.kind == Kind.PIVOT) && !isEverywhere(change))
                                        || (change.kind == Kind.PIVOT && isMissed(change)));
    }

    /** Whether no agent need have seen both the overlay and the running VM without it. */
    private boolean isMissed(VmChange pivot) {
        return pivot.isNoticedAfterEnd
                || recovery.history
                        .last(vm, change -> change.kind == Kind.SNAPSHOT && change.atNs <= pivot.atNs)
                        .filter(snapshot -> snapshot.fedNs[snapshot.host.index] > pivot.atNs)
                        .isPresent();
    }

    private boolean hasOverlayOfAnotherVm() {
        return chainsOfOtherVms()
                .anyMatch(chain -> recent.stream().anyMatch(change -> chain.indexOf(change.spec.disk()) > 0));
    }

    private boolean isTied() {
        return recent.stream()
                .filter(change -> !destinations.contains(change.host) || change.host.vms.failedStarts(vm) >= 2)
                .anyMatch(change -> change.spec.disk().place() != SimImages.SHARED || mayStartAtBoot(change));
    }

    private boolean mayStartAtBoot(VmChange change) {
        SimDomains domains = recovery.domains(change.host);
        return domains.stored(vm).isPresent() && domains.unhookedShutdownNs > change.atNs;
    }

    private Stream<List<SimImages.Image>> chainsOfOtherVms() {
        return cell.oracle.fates.lastHosts().keySet().stream()
                .filter(other -> !other.equals(vm))
                .flatMap(other -> recovery.history.of(other).stream())
                .map(change -> recovery.images.chain(change.spec.disk()));
    }

    private boolean sharesDisk() {
        return chainsOfOtherVms()
                .flatMap(List::stream)
                .anyMatch(image -> recent.stream()
                        .anyMatch(change ->
                                recovery.images.chain(change.spec.disk()).contains(image)));
    }

    private boolean hasFailedEnough() {
        long givenUp = cell.hosts().stream()
                .filter(host -> host.vms.failedStarts(vm) >= 2)
                .count();
        return givenUp >= 3 || (givenUp > 0 && destinations.stream().allMatch(host -> host.vms.failedStarts(vm) >= 2));
    }

    private boolean hasHookTimedOut(SimHost host) {
        long ranNs = recovery.history
                .last(vm, change -> change.kind == Kind.RUN)
                .map(run -> run.atNs)
                .orElse(0L);
        return Obstacles.hasShortHookDeadline(host) && host.vms.hook.hasTimedOut(vm, ranNs);
    }
}
