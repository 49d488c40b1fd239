package io.quorumfence.coordinator.cell.core;

import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.model.CellId;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One cell as the coordinator knows it.
 *
 * @param agents the configured agents, in configured order
 * @param lastKnown where each VM was last listed by its own host, and under which kernel boot
 * @param hasNews whether a poll has ended since the open requests were judged at {@code judgedNs}
 * @param isBusy whether requests are pending or a proof is near, so that the agents are polled at the faster pace
 * @param starts permits that were given and whose VM is not known to run yet, by their number
 */
public record CellState(
        CellId cell,
        Map<HostId, AgentTrack> agents,
        Map<VmId, Sighting> lastKnown,
        boolean isBusy,
        boolean hasNews,
        long judgedNs,
        Map<Long, Start> starts) {

    /**
     * How many VMs are remembered that no host lists. The memory only tells the fencing methods reborn and host-says
     * apart.
     */
    private static final int UNLISTED_MAX = 2_000;

    public CellState {
        agents = Collections.unmodifiableMap(agents);
        lastKnown = Collections.unmodifiableMap(lastKnown);
        starts = Collections.unmodifiableMap(starts);
    }

    /**
     * Where a VM was, by its host's own list, and in which state.
     *
     * @param declared the class that its definition asks for, empty when it asks for none
     */
    public record Sighting(HostId host, UUID bootId, String state, String declared, String name) {

        /** Whether it starts after the others when starts have to wait. */
        public boolean isBestEffort() {
            return declared.equals(DeclaredClass.BEST_EFFORT.word());
        }
    }

    /**
     * A permit whose VM is on its way.
     *
     * @param sinceNs since when the gate knows of it
     * @param isShown whether the record has shown it: until then its absence there says nothing
     */
    public record Start(VmId vm, HostId destination, long sinceNs, boolean isShown) {}

    public static CellState of(CellId cell, List<HostId> hosts) {
        Map<HostId, AgentTrack> agents = new LinkedHashMap<>();
        hosts.forEach(host -> agents.put(host, AgentTrack.UNTRIED));
        return new CellState(cell, agents, Map.of(), false, false, 0, Map.of());
    }

    public CellState with(HostId host, AgentReport report) {
        AgentTrack before = agents.get(host);
        if (before == null) {
            return this;
        }
        Map<HostId, AgentTrack> next = new LinkedHashMap<>(agents);
        next.put(host, before.with(report));
        Map<VmId, Sighting> known = report instanceof Answered answer ? learn(answer.status()) : lastKnown;
        return new CellState(cell, next, known, isBusy, true, judgedNs, starts);
    }

    private Map<VmId, Sighting> learn(AgentStatus status) {
        boolean nothingNew = status.own().vms().stream()
                .allMatch(own -> sighting(status, own).equals(lastKnown.get(own.vm())));
        if (nothingNew) {
            return lastKnown;
        }
        Map<VmId, Sighting> next = new LinkedHashMap<>(lastKnown);
        status.own().vms().forEach(own -> {
            next.remove(own.vm());
            next.put(own.vm(), sighting(status, own));
        });
        if (next.size() > UNLISTED_MAX) {
            Set<VmId> unlisted = new LinkedHashSet<>(next.keySet());
            Stream.concat(
                            Stream.of(status),
                            agents.values().stream()
                                    .flatMap(agent -> Stream.ofNullable(agent.lastAnswer()))
                                    .map(Answered::status))
                    .forEach(last -> last.own().vms().forEach(own -> unlisted.remove(own.vm())));
            unlisted.stream().limit(Math.max(0, unlisted.size() - UNLISTED_MAX)).forEach(next::remove);
        }
        return next;
    }

    private static Sighting sighting(AgentStatus status, StatusMessage.Vm own) {
        return new Sighting(status.host(), status.bootId(), own.state(), own.declared(), own.name());
    }

    public CellState busy(boolean nowBusy) {
        return new CellState(cell, agents, lastKnown, nowBusy, hasNews, judgedNs, starts);
    }

    /** Whether a failover may begin before the next poll at rest. */
    public boolean expectsPowerProof() {
        return agents.values().stream()
                .flatMap(agent -> agent.answered().stream())
                .anyMatch(answer -> answer.status().hosts().stream().anyMatch(HostView::mayBeProvenOffSoon));
    }

    public CellState judged(long nowNs) {
        return new CellState(cell, agents, lastKnown, isBusy, false, nowNs, starts);
    }

    public CellState starting(Map<Long, Start> now) {
        return new CellState(cell, agents, lastKnown, isBusy, hasNews, judgedNs, now);
    }

    /** Whether it is configured, or a member in any record that was shown: one that was removed stays there. */
    public boolean knows(HostId host) {
        return agents.containsKey(host)
                || agents.values().stream()
                        .map(AgentTrack::lastAnswer)
                        .filter(Objects::nonNull)
                        .map(answer -> answer.status().record())
                        .filter(Objects::nonNull)
                        .anyMatch(record -> record.members().contains(host));
    }
}
