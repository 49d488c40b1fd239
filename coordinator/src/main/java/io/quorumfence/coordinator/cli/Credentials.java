package io.quorumfence.coordinator.cli;

import io.quorumfence.wire.CellCertificate;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Where {@code qf} finds its token and certificates: in options, then in the environment, then in the files
 * {@code token}, {@code ca.pem} and {@code coordinator} of {@code ~/.config/quorumfence}.
 */
final class Credentials {
    private final Map<String, String> environment;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "holds the API token; default $QF_TOKEN, $QF_TOKEN_FILE, ~/.config/quorumfence/token")
    private @Nullable Path tokenFile;

    @Option(
            names = "--coordinator-ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "signed the coordinator's certificate; default $QF_CA, ~/.config/quorumfence/ca.pem")
    private @Nullable Path caFile;

    Credentials(Map<String, String> environment) {
        this.environment = environment;
    }

    Optional<String> savedCoordinator() {
        return saved("coordinator").map(Credentials::text);
    }

    /** The saved token goes over plain HTTP only to the saved coordinator: a mistyped URL must not reveal it. */
    Optional<String> token(String url) {
        Optional<String> token = Optional.ofNullable(tokenFile)
                .map(Credentials::text)
                .or(() -> variable("QF_TOKEN"))
                .or(() -> variable("QF_TOKEN_FILE").map(Path::of).map(Credentials::text))
                .or(() -> saved("token")
                        .filter(file ->
                                url.startsWith("https:") || savedCoordinator().equals(Optional.of(url)))
                        .map(Credentials::text));
        if (token.isPresent() && !token.get().matches("[!-~]+")) {
            throw new CliFault(Exit.USAGE, "the token must be one word, as qf token create printed it");
        }
        return token;
    }

    SSLContext tls() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity(), trust(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new CliFault(Exit.USAGE, "cannot set up TLS: " + e.getMessage());
        }
    }

    private TrustManager[] trust() throws GeneralSecurityException, IOException {
        Optional<Path> fromVariable = variable("QF_CA").map(Path::of);
        Optional<Path> file = Optional.ofNullable(caFile).or(() -> fromVariable).or(() -> saved("ca.pem"));
        if (file.isEmpty()) {
            return trusting(null);
        }
        List<X509Certificate> authorities = new ArrayList<>(certificates(file.get()));
        if (caFile == null && fromVariable.isPresent()) {
            // QF_CA may name the agents' authority while the coordinator is behind a proxy with a public certificate.
            authorities.addAll(List.of(((X509TrustManager) trusting(null)[0]).getAcceptedIssuers()));
        }
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("ca" + store.size(), authority);
        }
        return trusting(store);
    }

    /** Without a store, trusts the system's authorities. */
    private static TrustManager[] trusting(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private KeyManager[] identity() {
        Optional<Path> certificate = variable("QF_CERTIFICATE").map(Path::of);
        if (certificate.isEmpty()) {
            return new KeyManager[0];
        }
        Path key = variable("QF_KEY")
                .map(Path::of)
                .orElseThrow(() -> new CliFault(Exit.USAGE, "QF_CERTIFICATE is set, but QF_KEY is not"));
        PemKeyCertOptions pem = new PemKeyCertOptions()
                .addCertValue(Buffer.buffer(text(certificate.get())))
                .addKeyValue(Buffer.buffer(text(key)));
        try {
            // A Vertx instance is needed only to read files, and starting one would slow every command down.
            return pem.getKeyManagerFactory(null).getKeyManagers();
        } catch (Exception e) {
            throw new CliFault(
                    Exit.USAGE, certificate.get() + " and " + key + " are not a PEM certificate and its key");
        }
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            return CellCertificate.read(text(file).getBytes(StandardCharsets.UTF_8));
        } catch (CertificateException e) {
            throw new CliFault(Exit.USAGE, file + " holds no certificate in PEM form");
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private Optional<Path> saved(String name) {
        return variable("HOME")
                .map(home -> Path.of(home, ".config", "quorumfence", name))
                .filter(Files::exists);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).replace("\uFEFF", "").strip();
        } catch (IOException e) {
            throw new CliFault(Exit.USAGE, file + " is not a readable UTF-8 file");
        }
    }
}
