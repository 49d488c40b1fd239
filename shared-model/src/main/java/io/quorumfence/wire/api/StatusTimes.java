package io.quorumfence.wire.api;

import io.quorumfence.wire.api.StatusMessage.Alert;
import io.quorumfence.wire.api.StatusMessage.Hold;
import io.quorumfence.wire.api.StatusMessage.Host;
import io.quorumfence.wire.api.StatusMessage.Keeper;
import io.quorumfence.wire.api.StatusMessage.Lease;
import io.quorumfence.wire.api.StatusMessage.Peer;
import io.quorumfence.wire.api.StatusMessage.Self;
import io.quorumfence.wire.api.StatusMessage.SelfFence;
import io.quorumfence.wire.api.StatusMessage.Storage;
import io.quorumfence.wire.api.StatusMessage.TimeMethod;
import io.quorumfence.wire.api.StatusMessage.Work;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.PrimitiveIterator;
import java.util.StringJoiner;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Separates a status from its ages, countdowns and latencies, which are all that changes in an idle cell. A caller
 * that has an earlier status and the present times has exactly the present status, so no evidence is ever made to look
 * newer than it is. A time that is left out here only costs whole statuses. Pure; any thread.
 */
public final class StatusTimes {
    private final LongUnaryOperator next;

    private StatusTimes(LongUnaryOperator next) {
        this.next = next;
    }

    /**
     * A status, taken apart.
     *
     * @param timeless has 0 for each time
     * @param times the numbers, separated by commas
     */
    public record Split(StatusMessage timeless, String times) {}

    public static Split split(StatusMessage status) {
        StringJoiner times = new StringJoiner(",");
        StatusMessage timeless = new StatusTimes(time -> {
                    times.add(Long.toString(time));
                    return 0;
                })
                .status(status);
        return new Split(timeless, times.toString());
    }

    /** The status with the times of a later one that differs in nothing else. */
    public static StatusMessage with(StatusMessage status, String times) throws InvalidMessage {
        PrimitiveIterator.OfLong numbers =
                Stream.of(times.split(",", -1)).mapToLong(Long::parseLong).iterator();
        try {
            StatusMessage later = new StatusTimes(old -> numbers.nextLong()).status(status);
            if (!numbers.hasNext()) {
                return later;
            }
        } catch (NumberFormatException | NoSuchElementException e) {
            throw new InvalidMessage("the answer lacks a time of the known status");
        }
        throw new InvalidMessage("the answer has more times than the known status");
    }

    private StatusMessage status(StatusMessage it) {
        return new StatusMessage(
                it.v(),
                it.cell(),
                it.host(),
                it.index(),
                it.counter(),
                it.bootId(),
                it.phase(),
                time(it.nowNs()),
                lease(it.lease()),
                it.terms(),
                it.arming(),
                keeper(it.keeper()),
                selfFence(it.selfFence()),
                it.storages().stream().map(this::storage).toList(),
                it.hosts().stream().map(this::host).toList(),
                it.vms(),
                it.vmsComplete(),
                it.record(),
                it.alerts().stream().map(this::alert).toList(),
                it.cluster(),
                it.imageLockMs(),
                it.shuttingDown(),
                it.version(),
                it.redundancy(),
                it.causes());
    }

    private Lease lease(Lease it) {
        Hold hold = it.hold();
        return new Lease(
                it.live(),
                next.applyAsLong(it.remainingMs()),
                time(it.storageRenewalAgeMs()),
                time(it.networkRenewalAgeMs()),
                time(it.firstRenewalAgeMs()),
                it.lengthMs(),
                next.applyAsLong("network".equals(it.lastBy()) ? 1 : 0) == 1 ? "network" : byStorage(it.lastBy()),
                it.warnedPercent(),
                it.then(),
                hold == null ? null : new Hold(next.applyAsLong(hold.remainingMs()), hold.inForce()));
    }

    /** Storages and networks renew in turn, so which of them came last counts as a time. */
    private static @Nullable String byStorage(@Nullable String lastBy) {
        return "network".equals(lastBy) ? "storage" : lastBy;
    }

    private Keeper keeper(Keeper it) {
        return new Keeper(it.alive(), it.watchdogOpen(), it.watchdog(), time(it.expiryInMs()), it.latched());
    }

    private @Nullable SelfFence selfFence(@Nullable SelfFence it) {
        return it == null
                ? null
                : new SelfFence(
                        it.action(),
                        it.inForce(),
                        it.why(),
                        it.promised(),
                        it.disarmedBy(),
                        it.actions(),
                        next.applyAsLong(it.cooldownLeftMs()),
                        it.failedRounds(),
                        it.undelivered());
    }

    private Storage storage(Storage it) {
        return new Storage(
                it.id(),
                it.state(),
                time(it.lastOkAgeMs()),
                time(it.lastLatencyMs()),
                time(it.busyForMs()),
                it.detail());
    }

    private Host host(Host host) {
        return host instanceof Self self ? self(self) : peer((Peer) host);
    }

    private Self self(Self it) {
        return new Self(
                it.host(),
                it.index(),
                it.counter(),
                it.bootId(),
                it.phase(),
                it.self(),
                time(it.storageAgeMs()),
                time(it.networkAgeMs()),
                it.suspected(),
                it.terms(),
                it.vms(),
                it.vmsComplete());
    }

    private Peer peer(Peer it) {
        TimeMethod method = it.timeRung();
        return new Peer(
                it.host(),
                it.index(),
                it.counter(),
                it.bootId(),
                it.phase(),
                it.self(),
                time(it.storageAgeMs()),
                time(it.networkAgeMs()),
                ages(it.planes()),
                it.storages() == null ? null : ages(it.storages()),
                it.suspected(),
                time(it.suspectedForMs()),
                time(it.suspectAfterMs()),
                it.terms(),
                method == null ? null : new TimeMethod(method.possible(), method.reason(), time(method.opensInMs())),
                it.ssh(),
                it.power(),
                it.obeyed(),
                it.beatCounter(),
                it.beatBootId(),
                it.vms(),
                it.vmsComplete(),
                work(it.work()),
                it.lastRefusal(),
                it.standInVotes());
    }

    private @Nullable Work work(@Nullable Work it) {
        return it == null
                ? null
                : new Work(
                        it.stage(), time(it.sinceMs()), it.token(), it.promises(), it.ssh(), it.power(), it.detail());
    }

    private Alert alert(Alert it) {
        return new Alert(it.code(), it.text(), time(it.sinceMs()), it.host(), it.vms());
    }

    /** JSON keeps the order of the names. */
    private Map<String, @Nullable Long> ages(Map<String, @Nullable Long> byName) {
        Map<String, @Nullable Long> ages = new LinkedHashMap<>();
        byName.forEach((name, age) -> ages.put(name, time(age)));
        return ages;
    }

    /** That something has never happened is no time, and stays with the status. */
    private @Nullable Long time(@Nullable Long value) {
        return value == null ? null : Long.valueOf(next.applyAsLong(value));
    }
}
