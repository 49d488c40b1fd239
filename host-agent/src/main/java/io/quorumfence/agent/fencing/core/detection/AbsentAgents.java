package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.List;
import java.util.Set;

/** The alert about hosts that live by their stand-in, with what the cell survives meanwhile. */
final class AbsentAgents {
    private AbsentAgents() {}

    /** @param away the newest request of each such host */
    static StandingAlert alert(AckRequest heard, CellRecord record, List<AckRequest> away) {
        HostId host = heard.from();
        Set<HostId> counted = record.counted();
        Set<HostId> living = EndedIncarnations.living(record);
        boolean keepsMajority =
                counted.stream().filter(living::contains).count() - 1 >= Quorum.majority(counted.size());
        String text = host + " has no running agent. Its stand-in keeps its lease while it reaches "
                + Quorum.majority(counted.size()) + " of " + counted.size() + " hosts, itself included."
                + " Its VMs are not watched, and none can start. If another host fails or is shut down, "
                + recovery(living, away)
                + (keepsMajority ? "." : ", and " + host + " may fence itself unless its agent starts at once.");
        return new StandingAlert(AlertCode.AGENT_AWAY, host, text);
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
                : "its VMs stay down until you confirm with `qf host confirm-dead` that it is off";
    }
}
