package io.quorumfence.agent.peer;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.EffectObservation.CertificatesRead;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Tells the core in time that this host's certificate expires. The VMs would run on, but hosts could no longer ask each
 * other for promises, so the VMs of a dead host would not restart.
 */
public final class CertificateWatch {
    /** A step of the clock can end the certificate at any time, and open connections hide that. */
    private static final Duration EVERY = Duration.ofSeconds(30);

    private CertificateWatch() {}

    public static void start(AgentConfig.Security security, HostId host, Consumer<Observation> inbox) {
        Periodic.every("certificates", EVERY, () -> inbox.accept(new CertificatesRead(trouble(security, host))))
                .runNow();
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
