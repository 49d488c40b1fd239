package io.quorumfence.agent.peer;

import io.quorumfence.model.HostId;
import io.vertx.core.Vertx;
import java.security.GeneralSecurityException;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The agents' mutual TLS for a connection that is not HTTP and that only hosts of the cell may use. Any thread. */
public record MemberTls(TlsFiles files, Set<HostId> members, Vertx vertx) {
    public MemberTls {
        members = Set.copyOf(members);
    }

    /** Reads the files, and so blocks. */
    public SSLContext context() throws GeneralSecurityException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    files.identity().getKeyManagerFactory(vertx).getKeyManagers(),
                    files.trust().getTrustManagerFactory(vertx).getTrustManagers(),
                    null);
            return context;
        } catch (Exception e) {
            throw new GeneralSecurityException("the TLS files cannot be used: " + e.getMessage(), e);
        }
    }

    /** One end of a connection. Its handshake checks the authority; {@link #requireMember} checks the name. */
    public static SSLEngine engine(SSLContext context, boolean connects) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(connects);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(TlsFiles.PROTOCOLS.toArray(String[]::new));
        return engine;
    }

    /** Refuses the cell's other certificates, such as a coordinator's or one for reading metrics. */
    public void requireMember(SSLSession session) throws SSLPeerUnverifiedException {
        if (Caller.of(session, members).filter(Caller::member).isEmpty()) {
            throw new SSLPeerUnverifiedException("its certificate does not name a host of the cell");
        }
    }
}
