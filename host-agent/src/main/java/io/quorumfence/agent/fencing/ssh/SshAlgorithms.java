package io.quorumfence.agent.fencing.ssh;

import java.security.Provider;
import java.security.Security;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import net.schmizz.sshj.Config;
import net.schmizz.sshj.DefaultConfig;
import net.schmizz.sshj.common.Factory;
import net.schmizz.sshj.common.LoggerFactory;
import net.schmizz.sshj.common.SecurityUtils;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** sshj's configuration without weak or broken algorithms, and without its logger, which repeats remote text. */
final class SshAlgorithms {
    private static final Set<String> KEY_EXCHANGE = Set.of(
            "curve25519-sha256",
            "curve25519-sha256@libssh.org",
            "ecdh-sha2-nistp256",
            "ecdh-sha2-nistp384",
            "ecdh-sha2-nistp521",
            "ext-info-c");
    private static final Set<String> KEYS = Set.of(
            "ssh-ed25519",
            "ecdsa-sha2-nistp256",
            "ecdsa-sha2-nistp384",
            "ecdsa-sha2-nistp521",
            "rsa-sha2-512",
            "rsa-sha2-256");
    private static final String CHACHA = "chacha20-poly1305@openssh.com";
    private static final Set<String> CIPHERS = Set.of(
            "aes128-gcm@openssh.com", "aes256-gcm@openssh.com", CHACHA, "aes128-ctr", "aes192-ctr", "aes256-ctr");
    private static final Set<String> MACS =
            Set.of("hmac-sha2-256", "hmac-sha2-512", "hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com");

    private SshAlgorithms() {}

    /** Takes some 100 ms the first time; the result may be shared by all connections. */
    static Config config() {
        // The JDK has the other algorithms, and TLS has loaded them already.
        SecurityUtils.setRegisterBouncyCastle(false);
        Security.addProvider(new ChaChaProvider());
        DefaultConfig config = new UntriedCiphers();
        config.setKeyExchangeFactories(only(KEY_EXCHANGE, config.getKeyExchangeFactories()));
        config.setKeyAlgorithms(only(KEYS, config.getKeyAlgorithms()));
        config.setCipherFactories(only(CIPHERS, config.getCipherFactories()).stream()
                .sorted(Comparator.comparing(SshAlgorithms::isLastResort))
                .toList());
        config.setMACFactories(only(MACS, config.getMACFactories()));
        config.setLoggerFactory(new Silence());
        return config;
    }

    /** Whether it is offered last, and loaded only for a server that takes no other. */
    static boolean isLastResort(Factory.Named<?> cipher) {
        return cipher.getName().equals(CHACHA);
    }

    /** sshj would try each cipher, and so load it. */
    private static final class UntriedCiphers extends DefaultConfig {
        @Override
        protected void initCipherFactories() {
            setCipherFactories(getDefaultCipherFactories());
        }
    }

    /** Names the two classes of Bouncy Castle that OpenSSH's ChaCha20 needs. */
    @SuppressWarnings("serial")
    private static final class ChaChaProvider extends Provider {
        ChaChaProvider() {
            super("QuorumfenceSsh", "1", "ChaCha20-Poly1305 as OpenSSH has it");
            put("Cipher.CHACHA", "org.bouncycastle.jcajce.provider.symmetric.ChaCha$Base");
            put("Mac.POLY1305", "org.bouncycastle.jcajce.provider.symmetric.Poly1305$Mac");
        }
    }

    private static <T> List<Factory.Named<T>> only(Set<String> names, List<Factory.Named<T>> all) {
        List<Factory.Named<T>> kept = all.stream()
                .filter(factory -> names.contains(factory.getName()))
                .toList();
        if (kept.isEmpty()) {
            throw new IllegalStateException("this sshj has none of " + names);
        }
        return kept;
    }

    private static final class Silence implements LoggerFactory {
        @Override
        public Logger getLogger(String name) {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public Logger getLogger(Class<?> type) {
            return NOPLogger.NOP_LOGGER;
        }
    }
}
