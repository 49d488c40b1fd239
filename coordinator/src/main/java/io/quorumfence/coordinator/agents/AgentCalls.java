package io.quorumfence.coordinator.agents;

import io.quorumfence.coordinator.core.AgentReport;
import io.quorumfence.coordinator.core.Basis;
import io.quorumfence.coordinator.core.HostAnswer;
import io.quorumfence.coordinator.core.PermitAnswer;
import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * What the coordinator asks of agents. No call blocks, none queues, and every future succeeds: a transport that failed
 * is a value. Each ends within its own timeout. Called on the event loop of the gate; answers arrive there.
 */
public interface AgentCalls {

    /** Reads the status. May be repeated at will. */
    Future<AgentReport> status(AgentAddress agent);

    /** Asks the host whether the VM is not with it. Puts a start barrier for that VM there; may be repeated. */
    Future<HostAnswer> absence(AgentAddress agent, String requestId, VmId vm);

    /** Has a permit decided. The same request id finds the same permit, so that it may be repeated. */
    Future<PermitAnswer> permit(AgentAddress agent, String requestId, StartQuestion question, Basis basis, long ttlMs);

    /**
     * Ends a permit. May be repeated.
     *
     * @param idle the caller vouches that nobody starts its VM: only then does a redeemed one end
     */
    Future<PermitAnswer> end(AgentAddress agent, long permit, String reason, boolean idle);

    /**
     * Names the hosts that a caller has vetted to a sibling of the suspect. May be repeated.
     *
     * @return what became of it, empty when it was taken
     */
    Future<Optional<String>> siblings(AgentAddress agent, HostId suspect, List<HostId> siblings);

    /** Lets a fenced host that waits for an operator take VMs again. May be repeated. */
    Future<ReleaseAnswer> release(AgentAddress agent, String by, String why);

    /** Tells an agent an operator's word about another host. May be repeated. */
    Future<ConfirmAnswer> confirmDead(AgentAddress agent, OperatorSays word);

    /** Takes an operator's wish about the class of a VM to the record. May be repeated. */
    Future<ClassAnswer> vmClass(AgentAddress agent, VmId vm, String vmClass, String by, String why);

    /** Reads a page on which the agent tells of its own host. May be repeated at will. */
    Future<PageAnswer> page(AgentAddress agent, String path);

    /** Takes an operator's wish about a member of the cell to the record. May be repeated. */
    Future<MemberAnswer> member(AgentAddress agent, MemberWish wish);

    /** Redeems a permit on its destination's agent, right before the VM is started. May be repeated. */
    Future<PermitAnswer> redeem(AgentAddress agent, long permit, VmId vm);

    /** Has the agent ignore the stand-in of a host, which is then fenced. An implementation without it refuses. */
    default Future<ConfirmAnswer> fence(AgentAddress agent, HostId host, String by, String why) {
        return Future.succeededFuture(
                new ConfirmAnswer(agent.host(), ApiRefusal.AGENT_TOO_OLD.code(), "upgrade its agent first"));
    }

    /** Ends the agent's distrust of a host's fence devices. */
    Future<TrustAnswer> trustDevices(AgentAddress agent, HostId host, String by, String why);

    /** Puts the host on hold for so long from now; 0 releases it. */
    Future<HoldAnswer> hold(AgentAddress agent, long forMs, String by);
}
