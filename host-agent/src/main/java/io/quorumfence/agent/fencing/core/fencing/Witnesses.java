package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.HostId;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.EndedIncarnations;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Decides whether this host may judge a suspect, and which hosts must agree, so that no live host is fenced (I5). */
final class Witnesses {
    private final FencingContext s;
    private final Confirmations confirmations;

    Witnesses(FencingContext s, Confirmations confirmations) {
        this.s = s;
        this.confirmations = confirmations;
    }

    /** Whether this host takes no part in fencing the suspect. Disabling stops only what no operator has asked for. */
    boolean abstains(HostId suspect) {
        return s.context.isShadow() && !confirmations.has(suspect);
    }

    /** Why this host may not act against the suspect now; empty when it may. */
    Optional<String> unfit(HostId suspect, long nowNs) {
        return s.fitness.unfit(suspect, confirmations.has(suspect), nowNs);
    }

    /**
     * Whether another host need not agree that the suspect is silent: an operator confirmed the suspect dead, and the
     * other host is silent too or has no agent. So the last agent of a cell needs only a storage majority.
     */
    boolean isWaived(HostId suspect, HostId other) {
        return confirmations.has(suspect) && s.fitness.isExcused(suspect, other);
    }

    /** Whether this host may prove a suspect that is reported off. It need not reach silent or agentless hosts. */
    boolean isFitForPowerProof(HostId suspect, long nowNs) {
        return unfit(suspect, nowNs).isEmpty()
                || s.fitness.unfit(suspect, true, nowNs).isEmpty();
    }

    /** Whether enough of the hosts that can answer have done so, for a suspect that is reported off. */
    boolean sufficeForPowerProof(HostId suspect, Set<HostId> answered, boolean waitIsOver) {
        Set<HostId> hosts = of(suspect);
        hosts.removeIf(other -> s.fitness.isExcused(suspect, other));
        return waitIsOver
                ? 1 + answered.size() >= Quorum.blocking(hosts.size())
                : s.others(suspect).stream().filter(hosts::contains).allMatch(answered::contains);
    }

    /** The hosts of which half have to agree before the suspect is fenced. */
    Set<HostId> of(HostId suspect) {
        Set<HostId> hosts = new HashSet<>(EndedIncarnations.living(s.record().orElseThrow()));
        hosts.removeIf(other -> isWaived(suspect, other));
        return hosts;
    }
}
