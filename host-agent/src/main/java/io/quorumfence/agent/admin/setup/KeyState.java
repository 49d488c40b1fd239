package io.quorumfence.agent.admin.setup;

import io.quorumfence.wire.CellCertificate;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What the operator's key directory holds. The set-up commands compare it with the hosts' keys, to notice the wrong
 * directory and to plan the replacement of keys. A missing file is an empty text.
 *
 * @param macKey the digest of the cell's MAC key
 * @param nextMacKey the digest of its successor, while a rotation lasts
 * @param authority the text of the authority's certificate
 * @param retired the certificates of the authorities that it replaces
 */
record KeyState(Path directory, String macKey, String nextMacKey, String authority, String retired) {
    static KeyState of(CellKeys keys) throws IOException {
        return new KeyState(
                keys.directory(),
                digest(keys.shared("mac.key")),
                digest(keys.shared(CellKeys.NEXT_MAC_KEY)),
                text(keys.shared("ca.pem")),
                text(keys.shared(CellKeys.RETIRED)));
    }

    static String text(Path file) throws IOException {
        return Files.exists(file) ? SmallFile.text(file) : "";
    }

    private static String digest(Path file) throws IOException {
        return Files.exists(file) ? CellKeys.digest(file) : "";
    }

    /** Whether the host's MAC key is one of this directory. */
    boolean fits(SurveyedHost host) {
        return host.survey().has("mac.key", macKey) || host.survey().has("mac.key", nextMacKey);
    }

    /** Whether the host would also accept a certificate from this directory. */
    boolean signsFor(SurveyedHost host) {
        return fits(host)
                && (host.authorities().isEmpty()
                        || publicKeys(authority).stream().anyMatch(host.authorities()::contains));
    }

    static List<PublicKey> publicKeys(String pem) {
        return certificates(pem).stream().map(X509Certificate::getPublicKey).toList();
    }

    /** What to tell an operator whose change needs the keys. */
    String advice() {
        return (macKey.isEmpty() ? "the cell's keys are not in " : "other keys than the cell's are in ") + directory
                + "; put them there, or name their directory with --keys. If they are lost, add --replace-authority";
    }

    /** None if the text is not PEM. */
    static List<X509Certificate> certificates(String pem) {
        try {
            return CellCertificate.read(pem.getBytes(StandardCharsets.UTF_8));
        } catch (CertificateException e) {
            return List.of();
        }
    }
}
