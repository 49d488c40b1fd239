package io.quorumfence.agent.admin.setup;

import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * One key of a host for live migration, with a certificate from an authority that has signed nothing else and whose own
 * key is discarded. Trusting that authority therefore means trusting this one key. The cell's authority would not do:
 * it also signs coordinators, it withdraws nothing, and qemu has no list of permitted names.
 *
 * @param authority its certificate, as one word of Base64
 * @param secret the key's certificate and the key, as PEM
 */
record MigrationKeys(String authority, String secret) {

    /** libvirt does not start with a certificate that is out of date, so no clock may make it so. */
    private static final Instant END = Instant.parse("9999-01-01T00:00:00Z");

    /** @param user libvirt or qemu */
    static MigrationKeys make(CellFile.Host host, String user) throws IOException {
        try {
            X500Principal issuer = new X500Principal("CN=qf %s %016x".formatted(user, new SecureRandom().nextLong()));
            return signedBy(keyPair(), issuer, host);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot make the migration keys of " + host.id() + ": " + Causes.of(e), e);
        }
    }

    /** A new key for the host from this authority. {@link EtcdAuthority} keeps its own for all hosts. */
    static MigrationKeys signedBy(KeyPair signer, X500Principal issuer, CellFile.Host host)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        KeyPair own = keyPair();
        JcaX509v3CertificateBuilder authority = certificate(issuer, issuer, signer);
        authority.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        JcaX509v3CertificateBuilder leaf = certificate(issuer, new X500Principal("CN=" + host.id()), own);
        leaf.addExtension(Extension.subjectAlternativeName, false, names(host));
        String key = Base64.getEncoder().encodeToString(withPublicHalf(own));
        return new MigrationKeys(signed(authority, signer), pem(signed(leaf, signer)) + pem("PRIVATE KEY", key));
    }

    private static KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    static String pem(String certificate) {
        return pem("CERTIFICATE", certificate);
    }

    private static String pem(String kind, String base64) {
        return "-----BEGIN " + kind + "-----\n" + base64.replaceAll(".{1,64}", "$0\n") + "-----END " + kind + "-----\n";
    }

    /** GnuTLS refuses Java's own encoding, which leaves the public half out. */
    private static byte[] withPublicHalf(KeyPair key) throws IOException {
        SubjectPublicKeyInfo half =
                SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded());
        BigInteger secret = ((java.security.interfaces.ECPrivateKey) key.getPrivate()).getS();
        return new PrivateKeyInfo(half.getAlgorithm(), new ECPrivateKey(256, secret, half.getPublicKeyData(), null))
                .getEncoded();
    }

    private static GeneralNames names(CellFile.Host host) {
        return new GeneralNames(Stream.concat(
                        Stream.of(new GeneralName(GeneralName.dNSName, host.id().value())),
                        host.addresses().values().stream().map(ip -> new GeneralName(GeneralName.iPAddress, ip)))
                .toArray(GeneralName[]::new));
    }

    private static JcaX509v3CertificateBuilder certificate(X500Principal issuer, X500Principal subject, KeyPair key)
            throws IOException {
        boolean isAuthority = issuer.equals(subject);
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer,
                isAuthority ? BigInteger.ONE : BigInteger.TWO,
                Date.from(Instant.EPOCH),
                Date.from(END),
                subject,
                key.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
        return builder;
    }

    private static String signed(JcaX509v3CertificateBuilder builder, KeyPair signer)
            throws IOException, OperatorCreationException {
        return Base64.getEncoder()
                .encodeToString(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate()))
                        .getEncoded());
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return authority;
    }
}
