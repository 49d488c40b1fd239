package io.quorumfence.coordinator.config;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.wire.CellCertificate;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the TLS files before they are used, so that a wrong one is one line at start and not a silent cell. What is
 * wrong by the calendar only is a warning: a clock that is behind after a loss of power comes right, and nobody would
 * start again a coordinator that has refused its configuration.
 */
public final class TlsCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TlsCheck.class);

    private TlsCheck() {}

    static void of(TlsFiles files) {
        CellCertificate member = certificate(files);
        judge("security.tls.ca", files.ca(), member.authority());
        judge("security.tls.certificate", files.certificate(), member.own());
        try {
            String key = SmallFile.text(files.key(), StandardCharsets.US_ASCII);
            if (!key.contains("-----BEGIN PRIVATE KEY-----")) {
                throw new ConfigFault("security.tls.key: " + files.key() + " is not a private key in PKCS8 PEM form");
            }
        } catch (SmallFile.TooLarge e) {
            throw new ConfigFault("security.tls.key: " + e.getMessage());
        } catch (IOException e) {
            throw new ConfigFault("security.tls.key: " + files.key() + " cannot be read as PEM text");
        }
    }

    /**
     * Who the coordinator is to its agents.
     *
     * @throws ConfigFault when a file holds no certificate
     */
    public static CellCertificate certificate(TlsFiles files) {
        return CellCertificate.of(
                read("security.tls.certificate", files.certificate()), read("security.tls.ca", files.ca()));
    }

    /** When the first of the certificates that the coordinator presents, to agents or to callers, expires. */
    public static Instant firstExpiry(CoordinatorConfig config) {
        List<Instant> ends = new ArrayList<>(List.of(certificate(config.tls()).end()));
        AccessConfig.ServerTls server = config.access().tls();
        if (server != null) {
            ends.add(read("access.tls.certificate", server.certificate())
                    .get(0)
                    .getNotAfter()
                    .toInstant());
        }
        return Collections.min(ends);
    }

    /** What may vouch for another coordinator's API: the cell's authority, and the chain of this one's API. */
    public static List<X509Certificate> peerAuthorities(CoordinatorConfig config) {
        List<X509Certificate> all =
                new ArrayList<>(read("security.tls.ca", config.tls().ca()));
        AccessConfig.ServerTls server = config.access().tls();
        if (server != null) {
            all.addAll(read("access.tls.certificate", server.certificate()));
        }
        return all;
    }

    static List<X509Certificate> read(String key, Path path) {
        try {
            return CellCertificate.read(SmallFile.bytes(path));
        } catch (SmallFile.TooLarge e) {
            throw new ConfigFault(key + ": " + e.getMessage());
        } catch (CertificateException | IOException e) {
            throw new ConfigFault(key + ": " + path + " holds no certificate in PEM form");
        }
    }

    private static void judge(String key, Path path, X509Certificate certificate) {
        CellCertificate.trouble(certificate, "the coordinator", "no agent answers")
                .ifPresent(what -> LOG.warn("{}: the certificate in {} {}", key, path, what));
    }
}
