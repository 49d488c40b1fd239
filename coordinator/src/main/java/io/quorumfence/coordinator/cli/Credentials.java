package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.config.CoordinatorList;
import io.quorumfence.wire.CellCertificate;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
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
 * {@code token}, {@code ca.pem} and {@code coordinator} of {@code ~/.config/quorumfence}. A host of a cell also has
 * {@code coordinators} and {@code tls/ca.pem} in {@code /etc/quorumfence}.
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

    /** systemd gives a system unit no HOME. Java then still knows the user's home from the account database. */
    static Map<String, String> withHome(Map<String, String> environment) {
        Map<String, String> complete = new HashMap<>(environment);
        complete.merge("HOME", System.getProperty("user.home", ""), (set, own) -> set.isBlank() ? own : set);
        return complete;
    }

    List<URI> savedCoordinators() {
        return Coordinators.read(saved("coordinator"));
    }

    List<URI> cellCoordinators() {
        return Coordinators.read(ofHost("coordinators"));
    }

    List<URI> furtherCellCoordinators() {
        try {
            return ofHost("coordinators")
                    .map(Credentials::text)
                    .map(CoordinatorList::further)
                    .orElse(List.of());
        } catch (IllegalArgumentException | CliFault damaged) {
            return List.of();
        }
    }

    boolean isOnCellHost() {
        return ofHost("agent.yaml").isPresent();
    }

    /** The saved token goes over plain HTTP only to a listed coordinator: a mistyped URL must not reveal it. */
    Optional<String> token(URI url) {
        Optional<String> token = Optional.ofNullable(tokenFile)
                .map(Credentials::text)
                .or(() -> variable("QF_TOKEN"))
                .or(() -> variable("QF_TOKEN_FILE").map(Path::of).map(Credentials::text))
                .or(() -> saved("token")
                        .filter(file -> url.getScheme().equals("https")
                                || lists(saved("coordinator"), url)
                                || lists(ofHost("coordinators"), url))
                        .map(Credentials::text));
        if (token.isPresent() && !token.get().matches("[!-~]+")) {
            throw new CliFault(Exit.USAGE, "the token must be one word, as qf token create printed it");
        }
        return token;
    }

    SSLContext tls(URI url) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity(), trust(url), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new CliFault(Exit.USAGE, "cannot set up TLS: " + e.getMessage());
        }
    }

    private TrustManager[] trust(URI url) throws GeneralSecurityException, IOException {
        Optional<Path> fromVariable = variable("QF_CA").map(Path::of);
        Optional<Path> file = Optional.ofNullable(caFile).or(() -> fromVariable).or(() -> saved("ca.pem"));
        Optional<Path> ofCell = ofHost("tls/ca.pem")
                .filter(ca -> caFile == null
                        && (lists(ofHost("coordinators"), url)
                                || furtherCellCoordinators().contains(url)));
        if (file.isEmpty() && ofCell.isEmpty()) {
            return trusting(null);
        }
        List<X509Certificate> authorities = new ArrayList<>();
        Stream.concat(file.stream(), ofCell.stream()).forEach(ca -> authorities.addAll(certificates(ca)));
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

    private Optional<Path> ofHost(String name) {
        return Optional.of(hostFile(name)).filter(Files::exists);
    }

    Path hostFile(String name) {
        return Path.of(variable("QF_ETC").orElse("/etc/quorumfence"), name);
    }

    /** A damaged list names no coordinator here, so that it does not stop a user who names one by hand. */
    private static boolean lists(Optional<Path> file, URI url) {
        try {
            return Coordinators.read(file).contains(url);
        } catch (CliFault damaged) {
            return false;
        }
    }

    static String text(Path file) {
        try {
            return SmallFile.text(file).replace("\uFEFF", "").strip();
        } catch (SmallFile.TooLarge e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CliFault(Exit.USAGE, file + " is not a readable UTF-8 file");
        }
    }
}
