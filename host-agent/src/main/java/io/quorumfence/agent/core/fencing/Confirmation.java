package io.quorumfence.agent.core.fencing;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;

/**
 * An operator's confirmation that one incarnation of a host is dead.
 *
 * @param life the incarnation that the operator was shown; the confirmation is void for every other
 */
record Confirmation(HostId host, Incarnation life, String by, String why, boolean overridesStorm, long sinceNs) {}
