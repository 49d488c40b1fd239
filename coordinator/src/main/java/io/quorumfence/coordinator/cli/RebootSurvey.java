package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootStage;
import io.quorumfence.coordinator.reboot.core.RebootView;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the hosts have stored of the latest rolling reboot, by which {@code qf cell reboot} continues an unfinished one.
 *
 * @param remaining its hosts that are not done, in order; none if it is over
 * @param unreachable why hosts could not be asked
 */
record RebootSurvey(Optional<RebootRound> latest, List<String> remaining, Map<String, String> unreachable) {

    /** Blocks. */
    static RebootSurvey of(RebootView cell, RebootHosts hosts) {
        Map<String, RebootRound> stored = new TreeMap<>();
        Map<String, String> unreachable = new TreeMap<>();
        for (HostCondition host : cell.status().hosts()) {
            try {
                hosts.round(host.host()).ifPresent(round -> stored.put(host.host(), round));
            } catch (IOException e) {
                unreachable.put(host.host(), String.valueOf(e.getMessage()));
            }
        }
        Optional<RebootRound> latest = stored.values().stream()
                .max(Comparator.comparingLong(RebootRound::revision).thenComparing(RebootRound::begun));
        Map<String, RebootStage> stages = new HashMap<>();
        stored.forEach((host, own) -> latest.filter(round -> round.begun().equals(own.begun()))
                .ifPresent(round -> stages.put(host, hosts.stage(host, round))));
        return new RebootSurvey(
                latest,
                latest.map(round -> round.remaining(stages, cell, hosts.self())).orElse(List.of()),
                unreachable);
    }

    Optional<RebootRound> open() {
        return latest.filter(round -> !remaining.isEmpty());
    }

    long nextRevision() {
        return latest.map(RebootRound::revision).orElse(0L) + 1;
    }

    /** Gives the round to every host that answers, so that it is known while its own hosts are down. */
    void store(RebootRound round, RebootView cell, RebootHosts hosts) {
        for (HostCondition host : cell.status().hosts()) {
            try {
                if (!unreachable.containsKey(host.host())) {
                    hosts.store(host.host(), round);
                }
            } catch (IOException e) {
                throw new CliFault(Exit.UNAVAILABLE, "cannot store the plan on " + host.host() + ": " + e.getMessage());
            }
        }
    }
}
