package io.quorumfence.agent.admin.setup;

import io.quorumfence.cause.Causes;
import io.quorumfence.wire.Sha256;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * Signs the hosts' certificates for the cell's own etcd. etcd lets every certificate of its authority write, and its
 * JSON gateway fails if names are restricted. So the cell's authority, which also signs readers, would not do. This
 * one's key is derived from that of the cell's: it needs no backup, and is replaced along with it.
 */
final class EtcdAuthority {
    private static final byte[] PURPOSE = "quorumfence etcd authority".getBytes(StandardCharsets.US_ASCII);

    private EtcdAuthority() {}

    /** A script that gives the host a new key and certificate, in one file. */
    static String certifying(CellKeys keys, CellFile.Host host) throws IOException {
        return Scripts.replace(EtcdEntry.KEY, "600", issue(keys, host).secret());
    }

    /** A script that lets the host trust this authority, alone or beside those that it trusts now. */
    static String trusting(CellKeys keys, CellFile.Host host, boolean keepsOthers) throws IOException {
        String file = EtcdEntry.AUTHORITY;
        String own = MigrationKeys.pem(issue(keys, host).authority());
        return keepsOthers
                ? Scripts.replace(file + ".new", "644", own) + """
                [ ! -e %1$s ] || cat %1$s >>%1$s.new
                sync %1$s.new
                mv %1$s.new %1$s
                """.formatted(file)
                : Scripts.replace(file, "644", own);
    }

    private static MigrationKeys issue(CellKeys keys, CellFile.Host host) throws IOException {
        try {
            KeyPair signer =
                    derived((ECPrivateKey) CellKeyFiles.in(keys.directory(), 1).authorityKey());
            String id = Sha256.hex(HexFormat.of().formatHex(signer.getPublic().getEncoded()));
            return MigrationKeys.signedBy(signer, new X500Principal("CN=qf etcd " + id.substring(0, 16)), host);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot make the etcd keys of " + host.id() + ": " + Causes.of(e), e);
        }
    }

    private static KeyPair derived(ECPrivateKey parent) throws GeneralSecurityException {
        X9ECParameters curve = ECNamedCurveTable.getByName("secp256r1");
        Mac mac = Mac.getInstance("HmacSHA512");
        mac.init(new SecretKeySpec(parent.getS().toByteArray(), mac.getAlgorithm()));
        BigInteger secret = new BigInteger(1, mac.doFinal(PURPOSE))
                .mod(curve.getN().subtract(BigInteger.ONE))
                .add(BigInteger.ONE);
        var point = curve.getG().multiply(secret).normalize();
        AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
        named.init(new ECGenParameterSpec("secp256r1"));
        ECParameterSpec parameters = named.getParameterSpec(ECParameterSpec.class);
        KeyFactory factory = KeyFactory.getInstance("EC");
        return new KeyPair(
                factory.generatePublic(new ECPublicKeySpec(
                        new ECPoint(
                                point.getAffineXCoord().toBigInteger(),
                                point.getAffineYCoord().toBigInteger()),
                        parameters)),
                factory.generatePrivate(new ECPrivateKeySpec(secret, parameters)));
    }
}
