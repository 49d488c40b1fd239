package io.quorumfence.coordinator.config;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.AccessConfig.ServerTls;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.yaml.SmallFile;
import io.quorumfence.yaml.YamlSection;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.X509KeyManager;

/** Reads the {@code access} section and checks the files that it names. */
final class AccessSection {
    private AccessSection() {}

    static AccessConfig read(YamlSection access) {
        ServerTls tls = access.in("tls", AccessSection::tls).orElse(null);
        Path tokens =
                access.text("tokens").map(name -> tokens(access, Path.of(name))).orElse(null);
        Path clientCa = access.text("clientCa").map(Path::of).orElse(null);
        Map<String, Role> clients = access.has("clients") ? clients(access) : Map.of();
        if (clientCa != null) {
            TlsCheck.read("access.clientCa", clientCa);
            if (tls == null) {
                throw access.wrong("clientCa", "needs access.tls: client certificates work only over TLS");
            }
        } else if (!clients.isEmpty()) {
            throw access.wrong("clients", "needs access.clientCa, the authority that signs their certificates");
        }
        int rate = access.number("requestsPerSecond", AccessConfig.DEFAULT_REQUESTS_PER_SECOND, 1, 100_000);
        if (access.has("anonymous") && (tokens != null || clientCa != null)) {
            throw access.wrong("anonymous", "applies only without access.tokens and access.clientCa; remove it");
        }
        Role anonymous = access.choice("anonymous", Role.READ, YamlSection.words(Role.values()));
        return new AccessConfig(tls, tokens, clientCa, clients, anonymous, rate);
    }

    private static Optional<ServerTls> tls(YamlSection tls) {
        if (!tls.has("certificate") && !tls.has("key")) {
            return Optional.empty();
        }
        ServerTls files = new ServerTls(ConfigReader.readable(tls, "certificate"), ConfigReader.readable(tls, "key"));
        X509Certificate certificate =
                TlsCheck.read("access.tls.certificate", files.certificate()).get(0);
        if (!isKeyOf(certificate, files)) {
            throw tls.wrong("key", files.key() + " is not the unencrypted RSA or EC key of " + files.certificate());
        }
        return Optional.of(files);
    }

    /** A server starts with the wrong key, and then fails every handshake without saying why. */
    private static boolean isKeyOf(X509Certificate certificate, ServerTls files) {
        try {
            String algorithm = certificate.getPublicKey().getAlgorithm();
            X509KeyManager keys = (X509KeyManager) new PemKeyCertOptions()
                    .addCertValue(Buffer.buffer(SmallFile.bytes(files.certificate())))
                    .addKeyValue(Buffer.buffer(SmallFile.bytes(files.key())))
                    .getKeyManagerFactory(null)
                    .getKeyManagers()[0];
            Signature signature = Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(keys.getPrivateKey(keys.chooseServerAlias(algorithm, null, null)));
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (Exception unusableKey) {
            return false;
        }
    }

    /** Damaged lines only warn, as they do while the coordinator runs: a restart must not lock valid callers out. */
    private static Path tokens(YamlSection access, Path file) {
        try {
            new TokenFile(file).read();
            return file;
        } catch (UncheckedIOException e) {
            throw access.wrong("tokens", String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Role> clients(YamlSection access) {
        Map<String, Role> clients = new HashMap<>();
        access.list("clients", client -> {
            String name = client.needText("name");
            if (clients.put(name, client.needChoice("role", YamlSection.words(Role.values()))) != null) {
                throw client.wrong("name", "'" + name + "' is listed twice");
            }
            return name;
        });
        return clients;
    }
}
