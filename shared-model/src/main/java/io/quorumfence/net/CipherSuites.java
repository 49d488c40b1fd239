package io.quorumfence.net;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The order in which our TLS servers choose a cipher suite. The services run without the optimising compiler, which
 * alone uses the processor's AES instructions, so ChaCha20 costs them several times less CPU than AES-GCM.
 */
public final class CipherSuites {
    private CipherSuites() {}

    /** The suites that the JVM's security policy enables, with those of ChaCha20 first. */
    public static List<String> cheapestFirst() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[0], null);
            return Arrays.stream(context.getDefaultSSLParameters().getCipherSuites())
                    .sorted(Comparator.comparing(suite -> !suite.contains("CHACHA20")))
                    .toList();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no TLS", e);
        }
    }
}
