package io.quorumfence.agent.core.detection;

import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.List;
import java.util.Set;

/** The alert about hosts that live by their stand-in, with what the cell survives meanwhile. */
final class AbsentAgents {
    private AbsentAgents() {}

    static StandingAlert alert(HostId host, CellRecord record, List<HostId> away) {
        int counted = record.counted().size();
        Set<HostId> living = EndedLives.living(record);
        long agents = living.stream().filter(other -> !away.contains(other)).count();
        boolean keepsMajority = living.size() - 1 >= Quorum.majority(counted);
        boolean failsOver = agents - 1 >= Quorum.blocking(living.size());
        String text = host + " has no running agent. Its stand-in keeps its lease while it reaches "
                + Quorum.majority(counted) + " of " + counted
                + " hosts, itself included. Its VMs are not watched, and none can start. "
                + "If another host fails, "
                + (failsOver ? "its VMs are still recovered" : "its VMs stay down until you run `qf host confirm-dead`")
                + (keepsMajority ? "." : ", and " + host + " fences itself.");
        return new StandingAlert(AlertCode.AGENT_AWAY, host, text);
    }
}
