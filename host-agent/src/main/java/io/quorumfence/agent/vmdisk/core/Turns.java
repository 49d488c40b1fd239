package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.quorum.Quorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Lets one host at a time reset itself for its hanging disks. A host needs the turn from most members, itself
 * included, and a member gives it to another host only after a pause that is long enough for a failover.
 */
final class Turns {
    private static final long PAUSE_NS = 60 * Reads.SECOND;
    private static final long VALID_NS = 5 * Reads.SECOND;
    private static final long ROUND_NS = 2 * Reads.SECOND;

    private final DiskSettings settings;
    private final TreeMap<HostId, Long> askedNs = new TreeMap<>();
    /** When this host sent the last question that each member has answered with yes. */
    private final Map<HostId, Long> receivedNs = new HashMap<>();

    private Optional<HostId> holder = Optional.empty();
    private long givenNs = Timing.NEVER;
    private long roundNs = Timing.NEVER;

    Turns(DiskSettings settings) {
        this.settings = settings;
    }

    /** An earlier agent process may have given the turn to any host. */
    void begin(long nowNs) {
        givenNs = givenNs == Timing.NEVER ? nowNs : givenNs;
    }

    /** Of several hosts that ask, all members prefer the first by name, so that their answers do not stay split. */
    boolean give(HostId asker, long nowNs) {
        begin(nowNs);
        askedNs.values().removeIf(sinceNs -> nowNs - sinceNs > VALID_NS);
        askedNs.put(asker, nowNs);
        boolean isFree = holder.equals(Optional.of(asker)) || nowNs - givenNs >= PAUSE_NS;
        if (!isFree || !askedNs.firstKey().equals(asker)) {
            return false;
        }
        holder = Optional.of(asker);
        givenNs = nowNs;
        return true;
    }

    void received(HostId member, long sentNs) {
        receivedNs.merge(member, sentNs, Math::max);
    }

    /** Asks for the turn, and returns whether this host has it. */
    boolean take(long nowNs, List<DiskCommand> out) {
        if (nowNs - roundNs >= ROUND_NS) {
            roundNs = nowNs;
            settings.peers().forEach(peer -> out.add(new DiskCommand.AskTurn(peer, nowNs)));
            if (give(settings.self(), nowNs)) {
                received(settings.self(), nowNs);
            }
        }
        long members = receivedNs.values().stream()
                .filter(sentNs -> nowNs - sentNs <= VALID_NS)
                .count();
        return members >= Quorum.majority(settings.peers().size() + 1);
    }
}
