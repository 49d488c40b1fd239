package io.quorumfence.agent.admin.setup;

import static java.util.Objects.requireNonNull;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.util.BigIntegers;

/**
 * Encrypts an archive for the key of the cell's authority, by HPKE (RFC 9180). Every host has that authority's
 * certificate, and only the key directory has its key. The encapsulated key comes first, and then the ciphertext.
 */
final class ArchiveSeal {
    private static final byte[] PURPOSE = "Quorumfence cell archive".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOTHING = {};
    private static final int KEY_BYTES = 65;

    private ArchiveSeal() {}

    private static HPKE suite() {
        return new HPKE(HPKE.mode_base, HPKE.kem_P256_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
    }

    /** @param authorities a host's ca.pem, which begins with the cell's own authority */
    static byte[] sealed(byte[] plain, String authorities) throws IOException {
        HPKE suite = suite();
        try {
            byte[] point = SubjectPublicKeyInfo.getInstance(
                            KeyState.publicKeys(authorities).get(0).getEncoded())
                    .getPublicKeyData()
                    .getBytes();
            byte[][] parts = suite.seal(suite.deserializePublicKey(point), PURPOSE, NOTHING, plain, null, null, null);
            return org.bouncycastle.util.Arrays.concatenate(parts[1], parts[0]);
        } catch (InvalidCipherTextException | IllegalArgumentException e) {
            throw new StartException("cannot encrypt the archive: the first authority in ca.pem has no P-256 key", e);
        }
    }

    /** Also tries the keys of the authorities that the directory has replaced. */
    static byte[] opened(byte[] sealed, CellKeys keys) {
        List<ECPrivateKey> candidates;
        try {
            candidates = keys.authorityKeys();
        } catch (IOException | GeneralSecurityException e) {
            throw new StartException("cannot read the authority's key in " + keys.directory() + ": " + Causes.of(e), e);
        }
        if (candidates.isEmpty()) {
            throw new StartException("the archive is encrypted, and the cell's keys are not in " + keys.directory()
                    + "; name their directory with --keys");
        }
        byte[] encapsulated = Arrays.copyOf(sealed, KEY_BYTES);
        byte[] text = Arrays.copyOfRange(sealed, Math.min(KEY_BYTES, sealed.length), sealed.length);
        Exception last = null;
        for (ECPrivateKey key : candidates) {
            HPKE suite = suite();
            try {
                var pair = suite.deserializePrivateKey(BigIntegers.asUnsignedByteArray(32, key.getS()), null);
                return suite.open(encapsulated, pair, PURPOSE, NOTHING, text, null, null, null);
            } catch (InvalidCipherTextException | IllegalArgumentException e) {
                last = e;
            }
        }
        throw new StartException(
                "the archive is of a cell with other keys than those in " + keys.directory(), requireNonNull(last));
    }
}
