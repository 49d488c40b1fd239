package io.quorumfence.agent.core.detection;

import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The alert about hosts that live by their stand-in, with what the cell survives meanwhile. */
final class AbsentAgents {
    private AbsentAgents() {}

    /** @param away the newest request of each such host */
    static StandingAlert alert(AckRequest heard, CellRecord record, List<AckRequest> away) {
        HostId host = heard.from();
        Optional<Set<HostId>> counted = countedBy(heard, record);
        Set<HostId> living = EndedLives.living(record);
        boolean keepsMajority = counted.filter(
                        hosts -> hosts.stream().filter(living::contains).count() - 1 >= Quorum.majority(hosts.size()))
                .isPresent();
        String text = host + " has no running agent. Its stand-in keeps its lease while it reaches "
                + counted.map(hosts -> majority(hosts, record))
                        .orElse("a majority of the hosts that its agent last counted.")
                + " Its VMs are not watched, and none can start. If another host fails or is shut down, "
                + recovery(living, away)
                + (keepsMajority ? "." : ", and " + host + " may fence itself unless its agent starts at once.");
        return new StandingAlert(AlertCode.AGENT_AWAY, host, text);
    }

    private static String majority(Set<HostId> counted, CellRecord record) {
        String names = counted.stream().map(HostId::value).sorted().collect(Collectors.joining(", "));
        return Quorum.majority(counted.size()) + " of " + counted.size() + " hosts, itself included."
                + (counted.equals(record.counted()) ? "" : " It counts only " + names + ".");
    }

    /** A stand-in that takes no messages goes on with the epoch of its brief. Empty if the record has dropped that. */
    private static Optional<Set<HostId>> countedBy(AckRequest heard, CellRecord record) {
        if (heard.takesMessages() || heard.epoch() >= record.epoch()) {
            return Optional.of(record.counted());
        }
        return record.goneHistory().stream()
                .filter(set -> set.epoch() == heard.epoch())
                .map(set -> record.countedWithout(set.gone()))
                .map(counted -> counted.contains(heard.from()) ? counted : record.counted())
                .findFirst();
    }

    private static String recovery(Set<HostId> living, List<AckRequest> away) {
        List<AckRequest> absent =
                away.stream().filter(heard -> living.contains(heard.from())).toList();
        long agents = living.size() - absent.size() - 1L;
        if (agents < 1) {
            return "its VMs stay down until an agent runs";
        }
        return agents + absent.stream().filter(AckRequest::votes).count() >= Quorum.blocking(living.size())
                ? "its VMs are still recovered"
                : "its VMs stay down until you run `qf host confirm-dead`";
    }
}
