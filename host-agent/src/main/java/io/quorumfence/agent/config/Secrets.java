package io.quorumfence.agent.config;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.CellCertificate;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Looks at the key files before anything uses them, so that a wrong one is one line at start and not a host that nobody
 * understands. Paths are named, contents never.
 */
public final class Secrets {
    private static final int DNS = 2;
    private static final String DEAF = "peers and coordinators cannot reach it";

    private Secrets() {}

    /** The MAC keys of the cell: the one to write with, and those that are accepted beside it. */
    public static MacKeys macKeys(AgentConfig.Security security) {
        MacKey writing = macKey("security.macKeyFile", security.macKey());
        List<MacKey> accepted = security.acceptedMacKeys().stream()
                .map(file -> macKey("security.acceptedMacKeyFiles", file))
                .toList();
        try {
            return new MacKeys(writing, accepted);
        } catch (IllegalArgumentException e) {
            throw new StartException("security.acceptedMacKeyFiles: " + e.getMessage(), e);
        }
    }

    private static MacKey macKey(String key, Path file) {
        try {
            return MacKey.ofHex(SmallFile.text(file));
        } catch (IOException e) {
            throw unreadable(key, file, e);
        } catch (IllegalArgumentException e) {
            throw new StartException(key + ": " + file + ": " + e.getMessage(), e);
        }
    }

    /** The one key in a file that no agent.yaml names. */
    public static MacKeys macKeyIn(Path file) {
        return MacKeys.of(macKey("--key-file", file));
    }

    /**
     * Everything that security names, for the host. Returns what is wrong only by the calendar: an agent that would not
     * start again for it would cost the VMs their lease, while beats and datagrams need no certificate.
     */
    public static List<String> check(AgentConfig.Security security, HostId host) {
        List<String> warnings = new ArrayList<>();
        macKeys(security);
        List<X509Certificate> authorities = certificates("security.tls.ca", security.tlsCa());
        CellCertificate member =
                CellCertificate.of(certificates("security.tls.certificate", security.tlsCertificate()), authorities);
        warn("security.tls.ca", security.tlsCa(), member.authority(), warnings);
        warn("security.tls.certificate", security.tlsCertificate(), member.own(), warnings);
        List<String> names = names(member.own());
        if (names.stream().noneMatch(host.value()::equalsIgnoreCase)) {
            throw new StartException("security.tls.certificate: " + security.tlsCertificate() + " is for " + names
                    + ", not for this host, which is '" + host + "'; its DNS name must be the host id");
        }
        privateKey(security.tlsKey());
        return warnings;
    }

    private static void privateKey(Path file) {
        try {
            if (!SmallFile.text(file, StandardCharsets.ISO_8859_1).contains("-----BEGIN PRIVATE KEY-----")) {
                throw new StartException("security.tls.key: " + file
                        + " is not a private key in PKCS#8 PEM form; convert it with openssl pkcs8 -topk8"
                        + " -nocrypt");
            }
        } catch (IOException e) {
            throw unreadable("security.tls.key", file, e);
        }
    }

    private static void warn(String key, Path file, X509Certificate certificate, List<String> warnings) {
        CellCertificate.trouble(certificate, "this host", DEAF)
                .ifPresent(what -> warnings.add(key + ": the certificate in " + file + " " + what));
    }

    private static List<X509Certificate> certificates(String key, Path file) {
        try {
            return CellCertificate.read(SmallFile.bytes(file));
        } catch (CertificateException e) {
            throw new StartException(key + ": " + file + " holds no certificate in PEM form");
        } catch (IOException e) {
            throw unreadable(key, file, e);
        }
    }

    private static List<String> names(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            for (List<?> name : all == null ? List.<List<?>>of() : all) {
                if (name.get(0).equals(DNS)) {
                    names.add(String.valueOf(name.get(1)));
                }
            }
        } catch (CertificateException e) {
            return List.of(); // names that cannot be read name nobody
        }
        return names;
    }

    private static StartException unreadable(String key, Path file, IOException cause) {
        String why = " cannot be read: " + cause.getMessage();
        if (cause instanceof NoSuchFileException) {
            why = " does not exist; the comments in agent.yaml say how to create it";
        } else if (cause instanceof AccessDeniedException) {
            why = " cannot be read by this user; the agent runs as root";
        } else if (cause instanceof SmallFile.TooLarge large) {
            why = " cannot be read: " + large.getReason();
        }
        return StartException.unreadable(key + ": " + file + why, cause);
    }
}
