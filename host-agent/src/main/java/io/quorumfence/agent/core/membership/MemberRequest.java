package io.quorumfence.agent.core.membership;

import io.quorumfence.agent.core.replica.Pending;
import io.quorumfence.model.observation.RequestObservation;

/** Why the members were changed in the record. */
public sealed interface MemberRequest extends Pending {
    record MemberWanted(RequestObservation.MemberAsked asked) implements MemberRequest {}

    /** This host is taken out of the cell, and says that it is out. */
    record LeaveWanted() implements MemberRequest {}
}
