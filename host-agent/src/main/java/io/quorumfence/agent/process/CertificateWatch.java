package io.quorumfence.agent.process;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.CertificatesRead;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Tells the core in time when this host's certificate ends: the VMs run on without one, but no host promises another
 * one anything, so nothing of a dead host would start. On a thread of its own, for the files may be on a sick disk.
 */
public final class CertificateWatch {
    /** A step of the clock can end the certificate at any time, and open connections hide that. */
    private static final Duration EVERY = Duration.ofSeconds(30);

    private CertificateWatch() {}

    static void start(AgentConfig.Security security, HostId host, Consumer<Observation> inbox) {
        Threads.start(
                "certificates",
                () -> Threads.repeat(EVERY, () -> inbox.accept(new CertificatesRead(trouble(security, host)))));
    }

    /** Empty when all is well. What an agent could not start with counts, too: this one may have to. */
    public static String trouble(AgentConfig.Security security, HostId host) {
        try {
            return String.join("; ", Secrets.check(security, host));
        } catch (StartException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
