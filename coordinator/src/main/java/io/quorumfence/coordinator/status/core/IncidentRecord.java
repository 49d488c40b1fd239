package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.IncidentSummary.AffectedVm;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.model.message.Phrases;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sum of one incident's changes: its cause, times and outcome. The tracker adds each change as it happens, and the
 * history adds the stored ones. Times are wall times. One thread owns it.
 */
public final class IncidentRecord {
    private final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private final Set<String> awaited = new HashSet<>();
    private final Set<String> stayedDown = new HashSet<>();
    private final Map<String, Long> runningAtMs = new HashMap<>();
    private final String host;
    private final long sinceMs;
    private long lastSeenMs;
    private boolean isAgreed;
    private long lastMs;
    private @Nullable Long backMs;
    private Optional<IncidentCause> cause = Optional.empty();

    public IncidentRecord(String host, long sinceMs) {
        this.host = host;
        this.sinceMs = sinceMs;
        lastSeenMs = sinceMs;
    }

    public void add(Kind kind, @Nullable String vm, long atMs) {
        kinds.add(kind);
        lastMs = atMs;
        if (kind == Kind.HOST_UP) {
            backMs = atMs;
        } else if (vm != null && kind.isRunning()) {
            awaited.remove(vm);
            runningAtMs.putIfAbsent(vm, atMs);
        } else if (vm != null) {
            awaited.add(vm);
            runningAtMs.remove(vm);
            if (kind == Kind.VM_DOWN) {
                stayedDown.add(vm);
            }
        }
    }

    /** Takes the cause that a stored event names. */
    public void addCause(List<Observation> evidence) {
        IncidentCause.stored(evidence).ifPresent(this::addCause);
    }

    void addCause(IncidentCause found) {
        cause = Optional.of(cause.filter(known -> !known.isVague()).orElse(found));
    }

    /** Empty if the host was shut down, or has only fallen silent. */
    Optional<IncidentCause> cause() {
        return cause.filter(any -> !has(Kind.PLANNED));
    }

    /** The host has been silent since then. */
    public void lastSeenAt(long atMs) {
        lastSeenMs = isAgreed ? lastSeenMs : Math.min(lastSeenMs, atMs);
    }

    /** Takes the time of the stored cause, which all coordinators read, in place of any other. */
    public void agreeOn(long atMs) {
        lastSeenMs = atMs;
        isAgreed = true;
    }

    public boolean has(Kind... anyOf) {
        return Stream.of(anyOf).anyMatch(kinds::contains);
    }

    public boolean hasRunAgain(String vm) {
        return runningAtMs.containsKey(vm);
    }

    /** Empty while the host is away. */
    public Optional<Long> backMs() {
        return Optional.ofNullable(backMs);
    }

    long lastSeenMs() {
        return lastSeenMs;
    }

    /** The longest time until one of these VMs ran again. */
    Optional<Long> downMs(Predicate<String> vms) {
        return runningAtMs.entrySet().stream()
                .filter(vm -> vms.test(vm.getKey()))
                .map(vm -> vm.getValue() - lastSeenMs)
                .max(Long::compare);
    }

    /** Follows the name of the host. */
    String verb() {
        return cause().map(IncidentCause::verb).orElse(has(Kind.PLANNED) ? " was shut down" : " failed");
    }

    /** What happened to the host, such as "kvm1 failed". */
    String title() {
        return host + verb();
    }

    public IncidentSummary summary(String id) {
        Long untilMs = backMs == null ? null : lastMs;
        return new IncidentSummary(
                id,
                host,
                lastSeenMs,
                sinceMs,
                backMs,
                untilMs,
                has(Kind.PLANNED),
                runningAtMs.size(),
                awaited.size(),
                outcome(),
                title(),
                affected());
    }

    private List<AffectedVm> affected() {
        return Stream.concat(
                        awaited.stream().map(vm -> new AffectedVm(vm, null)),
                        runningAtMs.entrySet().stream()
                                .map(vm -> new AffectedVm(vm.getKey(), vm.getValue() - lastSeenMs)))
                .sorted(Comparator.comparing(AffectedVm::downMs, Comparator.nullsFirst(Comparator.reverseOrder()))
                        .thenComparing(AffectedVm::vm))
                .toList();
    }

    private String outcome() {
        if (awaited.isEmpty() && runningAtMs.isEmpty()) {
            return has(Kind.FENCED, Kind.HOST_UP) ? "No restart of a VM is recorded." : "It is not fenced yet.";
        }
        // A VM that waited hours for an operator must not hide how quickly the others came back.
        return Phrases.joined(
                ranAgain(vm -> !stayedDown.contains(vm), " running again after "),
                ranAgain(stayedDown::contains, " down for up to "),
                awaited.isEmpty() ? "" : Phrases.vms(awaited.size(), "has", "have") + " not come back.");
    }

    private String ranAgain(Predicate<String> which, String how) {
        long vms = runningAtMs.keySet().stream().filter(which).count();
        return downMs(which)
                .map(ms -> Phrases.vms(vms, "was", "were") + how + Phrases.roughly(ms) + ".")
                .orElse("");
    }
}
