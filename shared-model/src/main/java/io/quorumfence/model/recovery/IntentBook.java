package io.quorumfence.model.recovery;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;

/**
 * One replica of the operators' intents. It is only in memory, and intents travel with their age, so a host that was
 * off brings none back and no wall clock decides about a deadline. Not thread-safe.
 */
public final class IntentBook {
    public static final AgentEndpoint<Shared, Receipt> SHARE =
            AgentEndpoint.of("/v1/recovery/intents", Shared.class, Receipt.class);

    private static final int KEPT_MAX = 2_000;
    /** Longer than any deadline. */
    private static final long KEPT_NS = TimeUnit.HOURS.toNanos(25);

    /** An intent, and the time since it was accepted. */
    public record Aged(VmIntent intent, long ageMs) {}

    /**
     * Intents on their way between a coordinator and an agent.
     *
     * @param starting the VMs that the agent is starting or defining; empty from a coordinator
     */
    public record Shared(List<Aged> intents, List<VmId> starting) {}

    private record Row(VmIntent intent, long acceptedNs, long sequence) {
        Aged at(long nowNs) {
            return new Aged(intent, TimeUnit.NANOSECONDS.toMillis(nowNs - acceptedNs));
        }
    }

    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final Map<VmId, VmIntent> latest = new HashMap<>();
    /** Each VM's latest intent about its run that has succeeded. One that fails afterwards does not undo it. */
    private final Map<VmId, VmIntent> done = new HashMap<>();

    /** Returns whether that has changed this replica. The change then gets the next number of the sequence. */
    public boolean merge(Aged news, LongSupplier sequence, long nowNs) {
        VmIntent intent = news.intent;
        Row old = rows.get(intent.id());
        if (old != null && VmIntent.FURTHER.compare(old.intent, intent) >= 0) {
            return false;
        }
        if (old == null && rows.size() >= KEPT_MAX) {
            drop(Collections.min(
                    rows.values(),
                    Comparator.<Row, Boolean>comparing(row -> !row.intent.hasEnded())
                            .thenComparingLong(Row::acceptedNs)));
        }
        long acceptedNs = old == null ? nowNs - TimeUnit.MILLISECONDS.toNanos(news.ageMs) : old.acceptedNs;
        rows.put(intent.id(), new Row(intent, acceptedNs, sequence.getAsLong()));
        BinaryOperator<VmIntent> later = (known, any) -> VmIntent.LATER.compare(known, intent) > 0 ? known : intent;
        latest.merge(intent.vm(), intent, later);
        if (intent.stage() == VmIntent.Stage.DONE && isAboutRun(intent)) {
            done.merge(intent.vm(), intent, later);
        }
        return true;
    }

    public void expire(long nowNs) {
        rows.values().stream()
                .filter(row -> nowNs - row.acceptedNs > KEPT_NS)
                .toList()
                .forEach(this::drop);
    }

    private void drop(Row row) {
        rows.remove(row.intent.id());
        latest.remove(row.intent.vm(), row.intent);
        done.remove(row.intent.vm(), row.intent);
    }

    /** In the order in which this replica first heard of them. */
    public List<Aged> since(long sequence, long nowNs) {
        return rows.values().stream()
                .filter(row -> row.sequence > sequence)
                .map(row -> row.at(nowNs))
                .toList();
    }

    public Optional<Aged> find(String id, long nowNs) {
        return Optional.ofNullable(rows.get(id)).map(row -> row.at(nowNs));
    }

    public Optional<VmIntent> latest(VmId vm) {
        return Optional.ofNullable(latest.get(vm));
    }

    /** The VM's latest intent, if it is open and within its deadline. */
    public Optional<VmIntent> inForce(VmId vm, long nowNs) {
        return latest(vm)
                .flatMap(intent -> find(intent.id(), nowNs))
                .filter(it -> it.intent.stage() == VmIntent.Stage.OPEN
                        && it.ageMs < it.intent.wish().deadlineMs())
                .map(Aged::intent);
    }

    /** Whether an operator has stopped this run, or is doing so. The catalog may have lost that with the VM's host. */
    public boolean stops(VmId vm, long run, long nowNs) {
        return inForce(vm, nowNs)
                .filter(IntentBook::isAboutRun)
                .map(intent -> isStopOf(intent, run))
                .orElseGet(() -> hasStopped(vm, run));
    }

    /** Whether an operator waits for the VM to start. */
    public boolean starts(VmId vm, long nowNs) {
        return inForce(vm, nowNs)
                .filter(intent -> intent.goal() == VmIntent.Goal.START)
                .isPresent();
    }

    /** Whether that stop has succeeded. */
    public boolean hasStopped(VmId vm, long run) {
        return done.containsKey(vm) && isStopOf(done.get(vm), run);
    }

    /** A VM whose definition moves stays off, so an earlier stop still counts. */
    private static boolean isAboutRun(VmIntent intent) {
        return intent.goal() != VmIntent.Goal.MOVE;
    }

    private static boolean isStopOf(VmIntent intent, long run) {
        return intent.goal().stops() && run <= intent.target().run();
    }

    /** Why the agent must not follow the order. Its coordinator may not have heard the latest. */
    public Optional<String> objection(RecoveryCalls.Start order, long nowNs) {
        InventoryCalls.Source source = order.source();
        boolean isWanted = source == null ? !stops(order.vm(), order.run(), nowNs) : allows(order.vm(), source, nowNs);
        return isWanted ? Optional.empty() : Optional.of("an operator has stopped it, or its start was withdrawn");
    }

    /** Whether the stopped VM may be started or moved for this inquiry. */
    public boolean allows(VmId vm, InventoryCalls.Source source, long nowNs) {
        return inForce(vm, nowNs)
                .filter(intent -> intent.id().equals(source.inquiry()))
                .isPresent();
    }
}
