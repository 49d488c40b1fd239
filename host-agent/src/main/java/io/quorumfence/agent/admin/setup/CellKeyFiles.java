package io.quorumfence.agent.admin.setup;

import io.quorumfence.file.DurableFiles;
import io.quorumfence.wire.CellCertificate;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** Makes a cell's keys: one folder for the authority and one for each machine. Only the owner can read a secret. */
public final class CellKeyFiles {
    /** No host id has an underscore in front. */
    static final String CELL = "_cell";

    static final String FIRST_AUTHORITY = "CN=Quorumfence cell";

    /** A certificate of today must be good on a machine whose clock is behind. */
    private static final Duration BEHIND = Duration.ofDays(1);

    private final SecureRandom random = new SecureRandom();
    private final Path directory;
    private final Path cell;
    private final int days;

    private CellKeyFiles(Path directory, int days) {
        this.directory = directory;
        this.cell = directory.resolve(CELL);
        this.days = days;
    }

    /** Makes what the whole cell shares, unless it is there. */
    public static CellKeyFiles in(Path directory, int days)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        CellKeyFiles keys = new CellKeyFiles(directory, days);
        if (!Files.exists(keys.cell)) {
            // Closed are those that are made here. One that was there may be everybody's.
            createPrivate(keys.cell);
            keys.shared();
        }
        return keys;
    }

    private void shared() throws IOException, GeneralSecurityException, OperatorCreationException {
        makeMacKey("mac.key");
        FencingKey ssh = FencingKey.generate();
        secret(cell.resolve("ssh.key"), ssh.secret());
        Files.writeString(cell.resolve("ssh.key.pub"), ssh.publicLine());
        makeAuthority(FIRST_AUTHORITY);
    }

    /** With a name of its own, because OpenSSL and GnuTLS find an issuer by its name. */
    void makeSuccessor() throws IOException, GeneralSecurityException, OperatorCreationException {
        makeAuthority(FIRST_AUTHORITY + " " + HexFormat.of().toHexDigits(random.nextInt()));
    }

    private void makeAuthority(String name) throws IOException, GeneralSecurityException, OperatorCreationException {
        KeyPair authority = keyPair();
        DurableFiles.replace(cell.resolve("ca.key"), pem(authority.getPrivate()), "rw-------");
        X509Certificate own = certificate(
                new X500Principal(name), "", List.of(), authority.getPublic(), authority.getPrivate(), Instant.now());
        DurableFiles.replace(cell.resolve("ca.pem"), pem(own), "rw-r--r--");
    }

    static void createPrivate(Path folder) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private X500Principal issuer() throws IOException, GeneralSecurityException {
        return authority().getSubjectX500Principal();
    }

    private X509Certificate authority() throws IOException, GeneralSecurityException {
        return CellCertificate.read(SmallFile.bytes(cell.resolve("ca.pem"))).get(0);
    }

    void makeMacKey(String name) throws IOException {
        byte[] mac = new byte[32];
        random.nextBytes(mac);
        DurableFiles.replace(cell.resolve(name), HexFormat.of().formatHex(mac) + "\n", "rw-------");
    }

    /** With the same name and key, so that it stays the issuer of all certificates. Further authorities stay. */
    void renewAuthority() throws IOException, GeneralSecurityException, OperatorCreationException {
        Path file = cell.resolve("ca.pem");
        List<X509Certificate> old = CellCertificate.read(SmallFile.bytes(file));
        X509Certificate own = old.get(0);
        PrivateKey key = authorityKey();
        X509Certificate next = certificate(issuer(), "", List.of(), own.getPublicKey(), key, Instant.now());
        next.verify(own.getPublicKey());
        if (!next.getNotAfter().toInstant().isAfter(own.getNotAfter().toInstant())) {
            // The hosts follow the certificate that ends last.
            Instant from =
                    own.getNotAfter().toInstant().minus(Duration.ofDays(days)).plusSeconds(1);
            next = certificate(issuer(), "", List.of(), own.getPublicKey(), key, from);
        }
        StringBuilder text = new StringBuilder(pem(next));
        for (X509Certificate further : old.subList(1, old.size())) {
            text.append(pem(further));
        }
        DurableFiles.replace(file, text.toString(), "rw-r--r--");
    }

    /** The folder of one machine, whole or not at all. Its certificate also names the given IP addresses. */
    public void make(String name, List<String> addresses)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        boolean host = !name.startsWith("coordinator");
        Path fresh = Files.createTempDirectory(directory, "." + name);
        Path tls = Files.createDirectories(fresh.resolve("tls"));
        KeyPair own = keyPair();
        String file = host ? "host" : "coordinator";
        secret(tls.resolve(file + ".key"), pem(own.getPrivate()));
        open(
                tls.resolve(file + ".pem"),
                pem(certificate(
                        new X500Principal("CN=" + name),
                        name,
                        addresses,
                        own.getPublic(),
                        authorityKey(),
                        Instant.now())));
        open(tls.resolve("ca.pem"), SmallFile.text(cell.resolve("ca.pem")));
        if (host) {
            secret(fresh.resolve("mac.key"), SmallFile.text(cell.resolve("mac.key")));
            secret(fresh.resolve("ssh.key"), SmallFile.text(cell.resolve("ssh.key")));
            Path siblings = Files.createDirectories(fresh.resolve("fence/.ssh"));
            open(siblings.resolve("authorized_keys"), FencingKey.OPTIONS + SmallFile.text(cell.resolve("ssh.key.pub")));
        }
        // It is laid over /etc/quorumfence, where others than root read what is theirs.
        try (Stream<Path> all = Files.walk(fresh)) {
            for (Path folder : all.filter(Files::isDirectory).toList()) {
                Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        DurableFiles.rename(fresh, directory.resolve(name));
    }

    /** A folder with a certificate that agents only let read, and no other key. Keeps one that exists. */
    public static void makeReader(Path directory, String name, int days)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        CellKeyFiles keys = new CellKeyFiles(directory, days);
        Path folder = directory.resolve(name);
        if (Files.exists(folder.resolve("client.key"))) {
            return;
        }
        if (Files.exists(folder)) {
            throw new IOException(folder + " holds other keys; choose another name");
        }
        KeyPair own = keys.keyPair();
        // No host's name has a space, and a coordinator's begins differently.
        X509Certificate certificate = keys.certificate(
                new X500Principal("CN=reader " + name),
                "reader.invalid",
                List.of(),
                own.getPublic(),
                keys.authorityKey(),
                Instant.now());
        Path fresh = Files.createTempDirectory(directory, "." + name);
        secret(fresh.resolve("client.key"), pem(own.getPrivate()));
        open(fresh.resolve("client.pem"), pem(certificate));
        open(fresh.resolve("ca.pem"), SmallFile.text(keys.cell.resolve("ca.pem")));
        DurableFiles.rename(fresh, folder);
    }

    PrivateKey authorityKey() throws IOException, GeneralSecurityException {
        if (Files.notExists(cell.resolve("ca.key"))) {
            throw new IOException(
                    cell.resolve("ca.key") + " is missing. If it is lost, see docs/reference/security.md#keys");
        }
        return privateKey(SmallFile.text(cell.resolve("ca.key")));
    }

    static ECPrivateKey privateKey(String pem) throws GeneralSecurityException {
        String text = pem.replaceAll("-----[A-Z ]+-----|\\s", "");
        return (ECPrivateKey) KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(text)));
    }

    /** For a machine with its name, or for the authority itself without one. Its days count from {@code from}. */
    private X509Certificate certificate(
            X500Principal subject, String name, List<String> addresses, PublicKey own, PrivateKey signer, Instant from)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name.isEmpty() ? subject : issuer(),
                new BigInteger(63, random).add(BigInteger.ONE),
                Date.from(Instant.now().minus(BEHIND)),
                Date.from(from.plus(Duration.ofDays(days))),
                subject,
                own);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(name.isEmpty()));
        boolean isRenewal = Files.exists(cell.resolve("ca.pem"))
                && authority().getPublicKey().equals(own);
        // Strict clients, such as Python 3.13, refuse a chain without key identifiers and usages.
        builder.addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new SubjectKeyIdentifier(isRenewal ? authorityKeyId() : keyId(own)));
        builder.addExtension(
                Extension.keyUsage,
                true,
                new KeyUsage(name.isEmpty() ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature));
        if (!name.isEmpty()) {
            builder.addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(authorityKeyId()));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
            }));
            GeneralNames names = new GeneralNames(Stream.concat(
                            Stream.of(new GeneralName(GeneralName.dNSName, name)),
                            addresses.stream().map(address -> new GeneralName(GeneralName.iPAddress, address)))
                    .toArray(GeneralName[]::new));
            builder.addExtension(Extension.subjectAlternativeName, false, names);
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer)));
    }

    /** A site's own authority may have derived its identifier differently. Those of 0.4 and earlier have none. */
    private byte[] authorityKeyId() throws IOException, GeneralSecurityException {
        X509Certificate authority = authority();
        SubjectKeyIdentifier stated =
                SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(authority).getExtensions());
        return stated == null ? keyId(authority.getPublicKey()) : stated.getKeyIdentifier();
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key).getKeyIdentifier();
    }

    private KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), random);
        return generator.generateKeyPair();
    }

    private static String pem(PrivateKey key) throws IOException {
        return pem(new PemObject("PRIVATE KEY", key.getEncoded()));
    }

    static String pem(Object what) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter out = new JcaPEMWriter(text)) {
            out.writeObject(what);
        }
        return text.toString();
    }

    private static void open(Path file, String text) throws IOException {
        DurableFiles.write(file, text, DurableFiles.READABLE);
    }

    static void secret(Path file, String text) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text, StandardOpenOption.SYNC);
    }
}
