package io.quorumfence.coordinator.fake;

import io.quorumfence.coordinator.cell.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A cell's certificate authority, made for one test; writes PEM files below a directory of the test. */
public final class TestAuthority {
    private static final X500Principal ISSUER = new X500Principal("CN=test cell");

    private final AtomicLong serials = new AtomicLong(1);
    private final Instant madeAt;
    private final Path directory;
    private final KeyPair keys;
    private final Path file;

    /** Writes below a directory of its own in the given one. */
    public TestAuthority(Path parent) {
        this(parent, Instant.now());
    }

    /** Its certificates hold from an hour before the given time to an hour after it. */
    public TestAuthority(Path parent, Instant madeAt) {
        this.madeAt = madeAt;
        try {
            directory = Files.createTempDirectory(parent, "authority");
            keys = keyPair();
            file = directory.resolve("ca.pem");
            write(file, certificate(ISSUER, null, keys, madeAt));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Files of somebody whose common name and DNS name are this. */
    public TlsFiles files(String name) {
        return files(name, madeAt);
    }

    /** The same, from a time of its own on; later calls return these files. */
    public TlsFiles files(String name, Instant since) {
        Path certificate = directory.resolve(name + ".pem");
        Path key = directory.resolve(name + ".key");
        if (!Files.exists(certificate)) {
            try {
                KeyPair own = keyPair();
                write(certificate, certificate(new X500Principal("CN=" + name), name, own, since));
                write(key, new JcaPKCS8Generator(own.getPrivate(), null));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (GeneralSecurityException | OperatorCreationException e) {
                throw new IllegalStateException(e);
            }
        }
        return new TlsFiles(file, certificate, key);
    }

    private X509Certificate certificate(X500Principal subject, @Nullable String dnsName, KeyPair own, Instant since)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                ISSUER,
                BigInteger.valueOf(serials.getAndIncrement()),
                Date.from(since.minus(1, ChronoUnit.HOURS)),
                Date.from(since.plus(1, ChronoUnit.HOURS)),
                subject,
                own.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(dnsName == null));
        if (dnsName != null) {
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(new GeneralName(GeneralName.dNSName, dnsName)));
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    private static KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static void write(Path target, Object value) throws IOException {
        try (Writer out = Files.newBufferedWriter(target);
                JcaPEMWriter pem = new JcaPEMWriter(out)) {
            pem.writeObject(value);
        }
    }
}
