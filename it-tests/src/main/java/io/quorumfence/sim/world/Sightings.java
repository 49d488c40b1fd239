package io.quorumfence.sim.world;

import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Terms;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Ground truth of who is seen: which beats landed and which requests were heard. True time. */
public final class Sightings {
    public static final long NEVER = Long.MIN_VALUE / 4;

    private final int hosts;
    private final long suspectNs;
    private final long[][] landed;
    private final long[][] heard;
    /** The newest request that reached a peer, whatever it was to it. */
    private final long[][] request;
    /** The last request that a witness heard. It outlasts its host. */
    private final long[][] lastHeard;
    /** The last moment at which a witness had just seen it: a storage majority or a host majority. */
    private final long[] last;

    private final long[] since;
    private final long[] visible;
    private final long[] any;
    /** The length of its lease, as the newest sign tells it. */
    private final long[] selfNs;
    /** The newest request that reached anybody; unlike the times it outlasts its host. */
    private final @Nullable AckRequest[] lastWord;

    private final @Nullable AckRequest[] lastJoinedWord;

    private long longestTakeoverNs;
    /** The indexes of the storages that the record names. */
    private int[] quorum;

    Sightings(int hosts, int storages, long suspectNs) {
        this.hosts = hosts;
        quorum = IntStream.range(0, storages).toArray();
        this.suspectNs = suspectNs;
        landed = new long[hosts][storages];
        heard = new long[hosts][hosts];
        request = new long[hosts][hosts];
        lastHeard = new long[hosts][hosts];
        last = new long[hosts];
        since = new long[hosts];
        visible = new long[hosts];
        any = new long[hosts];
        selfNs = new long[hosts];
        lastWord = new AckRequest[hosts];
        lastJoinedWord = new AckRequest[hosts];
        for (int i = 0; i < hosts; i++) {
            forget(i);
        }
    }

    /** Rule 18: a request carries back what that very host said a moment ago, by that host's own clock. */
    static boolean echoes(SimHost by, AckRequest request) {
        long age = by.nowNs() - request.echo();
        long limit = Math.max(
                by.config.deadlines().suspect().toNanos(), request.terms().suspectNs());
        return request.echo() > 0 && age >= 0 && age <= limit;
    }

    void countOn(List<SimStorage> storages) {
        quorum = storages.stream().mapToInt(storage -> storage.index).toArray();
    }

    void forget(int host) {
        Arrays.fill(landed[host], NEVER);
        Arrays.fill(heard[host], NEVER);
        Arrays.fill(request[host], NEVER);
        last[host] = NEVER;
        since[host] = Long.MAX_VALUE;
        visible[host] = NEVER;
        any[host] = NEVER;
        selfNs[host] = 0;
    }

    /** A beat landed; it is a sign of the moment at which it was sent. */
    void landed(int host, int storage, long sentNs, long nowNs, Terms terms) {
        sign(host, sentNs, terms);
        note(host, landed[host], storage, sentNs, nowNs);
    }

    /** A peer heard a request; it is a sign of the moment at which it was sent. */
    void heard(int host, int by, long sentNs, long nowNs, Terms terms, boolean byWitness) {
        sign(host, sentNs, terms);
        request[host][by] = Math.max(request[host][by], sentNs);
        if (byWitness) {
            lastHeard[host][by] = sentNs;
            note(host, heard[host], by, sentNs, nowNs);
        }
    }

    void arrived(int host, AckRequest word) {
        AckRequest before = lastWord[host];
        if (before == null || !before.incarnation().equals(word.incarnation()) || before.sequence() < word.sequence()) {
            lastWord[host] = word;
            lastJoinedWord[host] = word.phase() == HostPhase.JOINED ? word : lastJoinedWord[host];
        }
    }

    /** The newest request of the host that reached a peer. */
    @Nullable
    AckRequest lastWord(int host) {
        return lastWord[host];
    }

    /** The same among the requests that the host sent before it latched. */
    @Nullable
    AckRequest lastJoinedWord(int host) {
        return lastJoinedWord[host];
    }

    /** The longest time from a last sign to a proof by time under any published terms, without drift or holds. */
    long longestTakeoverNs() {
        return longestTakeoverNs;
    }

    /** A peer acknowledged the newest request that it heard. */
    void acknowledged(int host, int by, long nowNs) {
        note(host, heard[host], by, request[host][by], nowNs);
    }

    /** A host that was taken out of the cell is no witness: nobody asks it what it has heard. */
    void left(int by) {
        for (int host = 0; host < hosts; host++) {
            heard[host][by] = NEVER;
            long newest = newest(host);
            if (newest < last[host]) {
                last[host] = newest;
                visible[host] = newest; // nor does what it heard bridge a gap to the next sign
            }
        }
    }

    private void sign(int host, long sentNs, Terms terms) {
        long leaseNs = terms.isOnHold() ? 0 : terms.selfNs();
        longestTakeoverNs =
                Math.max(longestTakeoverNs, leaseNs + terms.actNs() + 2 * terms.watchdogNs() + terms.marginNs());
        if (sentNs >= any[host]) {
            // Of two that were sent at one moment, the one that arrives last may be the older.
            selfNs[host] = sentNs > any[host] ? terms.selfNs() : Math.max(selfNs[host], terms.selfNs());
            any[host] = sentNs;
        }
    }

    private void note(int host, long[] signs, int where, long sentNs, long nowNs) {
        if (sentNs <= signs[where]) {
            return;
        }
        signs[where] = sentNs;
        long newest = newest(host);
        if (newest > last[host]) {
            last[host] = newest;
            if (nowNs - visible[host] > suspectNs) {
                since[host] = nowNs;
            }
            visible[host] = nowNs;
        }
    }

    long lastHeard(int host, int by) {
        return lastHeard[host][by];
    }

    /** The last sign of any kind. */
    public long any(int host) {
        return any[host];
    }

    /** The longest that its lease may last from there; 0 when it gave no sign. */
    long selfNs(int host) {
        return selfNs[host];
    }

    private long newest(int host) {
        long byHosts = hosts / 2 == 0 ? NEVER : nth(heard[host], hosts / 2);
        return Math.max(newestOnStorages(host), byHosts);
    }

    private long newestOnStorages(int host) {
        long[] times = quorum.length == landed[host].length
                ? landed[host]
                : Arrays.stream(quorum)
                        .mapToLong(storage -> landed[host][storage])
                        .toArray();
        return nth(times, quorum.length / 2 + 1);
    }

    /** The n-th freshest. */
    private static long nth(long[] times, int n) {
        if (times.length == 1) {
            return times[0];
        }
        long[] sorted = times.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length - n];
    }

    /** Whether it is silent on the storages, and only such peers hear it. */
    boolean isSeenOnlyBy(int host, IntPredicate peers, long nowNs) {
        return nowNs - newestOnStorages(host) > suspectNs
                && IntStream.range(0, hosts)
                        .filter(by -> nowNs - heard[host][by] <= suspectNs)
                        .allMatch(peers);
    }

    /** Whether a witness has seen it without a gap of the suspicion time since then. */
    boolean isSeenSince(int host, long sinceNs, long nowNs) {
        return nowNs - last[host] <= suspectNs && since[host] <= sinceNs;
    }
}
