package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.observation.RequestObservation;

/** Why the record's members are to change, so that {@link Membership} knows whose request an outcome answers. */
public sealed interface MemberRequest extends Pending {
    record MemberWanted(RequestObservation.MemberAsked asked) implements MemberRequest {}

    /** This host is taken out of the cell, and says that it is out. */
    record LeaveWanted() implements MemberRequest {}
}
