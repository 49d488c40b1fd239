package io.quorumfence.wire;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A member's TLS certificate and the authority that issued it, for the checks that warn before either expires. After
 * that, no other member accepts its calls.
 */
public record CellCertificate(X509Certificate own, X509Certificate authority) {
    /** So long before the end people are told. */
    private static final Duration NOTICE = Duration.ofDays(30);

    /**
     * Finds out who issued it: beside a new authority the old one stands until each certificate is changed.
     *
     * @param own the first is the member's; what follows are authorities in between
     * @param authorities all that are trusted; the first stands for an issuer that is not among them
     */
    public static CellCertificate of(List<X509Certificate> own, List<X509Certificate> authorities) {
        X509Certificate mine = own.get(0);
        X509Certificate issuer = authorities.stream()
                .filter(authority -> hasIssued(authority, mine))
                .findFirst()
                .orElse(authorities.get(0));
        return new CellCertificate(mine, issuer);
    }

    /**
     * The certificates of a PEM file, at least one.
     *
     * @throws CertificateException when it holds none
     */
    public static List<X509Certificate> read(byte[] pem) throws CertificateException {
        List<X509Certificate> found =
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem)).stream()
                        .map(X509Certificate.class::cast)
                        .toList();
        if (found.isEmpty()) {
            throw new CertificateException("no certificate in it");
        }
        return found;
    }

    /** The first of both ends. */
    public Instant end() {
        Instant mine = own.getNotAfter().toInstant();
        Instant issuers = authority.getNotAfter().toInstant();
        return mine.isBefore(issuers) ? mine : issuers;
    }

    /**
     * What is wrong with a certificate by the calendar, or soon will be; empty for nothing.
     *
     * @param owner who needs a new one, as in "this host"
     * @param loss what does not work without it
     */
    public static Optional<String> trouble(X509Certificate certificate, String owner, String loss) {
        Instant now = Instant.now();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            return Optional.of("is not valid yet, so check this host's clock; until then " + loss);
        }
        if (now.isAfter(end)) {
            return Optional.of("expired at " + end + ", unless this host's clock is ahead; until " + owner
                    + " has a new one " + loss);
        }
        return now.isBefore(end.minus(NOTICE))
                ? Optional.empty()
                : Optional.of("expires at " + end + "; from then on " + loss + ". Give " + owner + " a new one");
    }

    private static boolean hasIssued(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
