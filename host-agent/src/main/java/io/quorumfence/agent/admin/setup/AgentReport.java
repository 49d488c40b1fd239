package io.quorumfence.agent.admin.setup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a host says about its agent, from which {@code qf cell apply} decides whether to restart it.
 *
 * @param current the running agent is the installed program
 * @param loaded it has read the present agent.yaml
 * @param armed the watchdog resets the host unless its lease is renewed
 * @param behind agent or keeper still run with other deadlines, action or watchdog than agent.yaml has
 * @param view null if the agent does not answer, as with an expired certificate
 * @param tooOld the members that answer this host as {@link TooOldAgents}; null from 0.6.0, which does not ask
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record AgentReport(
        boolean current,
        boolean loaded,
        boolean armed,
        boolean behind,
        @Nullable AgentView view,
        @Nullable List<String> tooOld) {}
