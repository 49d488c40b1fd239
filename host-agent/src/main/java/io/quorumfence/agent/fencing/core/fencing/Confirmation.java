package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;

/**
 * An operator's word that one incarnation of a host is dead, which {@link OperatorMethod} turns into a proof.
 *
 * @param incarnation the incarnation that the operator was shown; the confirmation is void for every other
 */
record Confirmation(
        HostId host, Incarnation incarnation, String by, String why, boolean overridesStorm, long sinceNs) {}
