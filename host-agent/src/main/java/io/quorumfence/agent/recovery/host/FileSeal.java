package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.recovery.host.Definition.SealedFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Compresses a file and encrypts it with AES-GCM. The nonce is a MAC of the contents, so an unchanged file gives the
 * same text and is not published again. Thread-safe.
 */
final class FileSeal {
    private static final int NONCE = 12;
    private static final int TAG_BITS = 128;
    private static final int PACKED_MAX = 1 << 20;

    private final List<byte[]> keys;

    /** @param keys the first one seals, and all of them open */
    FileSeal(List<byte[]> keys) {
        this.keys = List.copyOf(keys);
    }

    SealedFile seal(String path, byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(packed)) {
            out.write(content);
        }
        if (keys.isEmpty() || packed.size() > PACKED_MAX) {
            throw new IOException(keys.isEmpty() ? "there is no key to encrypt it" : "it is too large to copy");
        }
        try {
            byte[] plain = packed.toByteArray();
            byte[] nonce = Arrays.copyOf(mac(keys.get(0), "nonce " + path + "\0", plain), NONCE);
            byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, keys.get(0), nonce, path).doFinal(plain);
            return new SealedFile(
                    path,
                    Base64.getEncoder()
                            .encodeToString(ByteBuffer.allocate(NONCE + sealed.length)
                                    .put(nonce)
                                    .put(sealed)
                                    .array()));
        } catch (GeneralSecurityException e) {
            throw new IOException("Java cannot encrypt it: " + e.getMessage(), e);
        }
    }

    byte[] open(SealedFile file) throws IOException {
        try {
            byte[] sealed = Base64.getDecoder().decode(file.content());
            for (byte[] key : keys) {
                Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOf(sealed, NONCE), file.path());
                try (InputStream in = new InflaterInputStream(
                        new ByteArrayInputStream(cipher.doFinal(sealed, NONCE, sealed.length - NONCE)))) {
                    return in.readAllBytes();
                } catch (AEADBadTagException e) {
                    // The next key may fit.
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the catalog's copy of " + file.path() + " is damaged", e);
        }
        throw new IOException("no MAC key of this host decrypts the catalog's copy of " + file.path());
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce, String path) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode, new SecretKeySpec(mac(key, "cipher", new byte[0]), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(path.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static byte[] mac(byte[] key, String purpose, byte[] text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        mac.update(purpose.getBytes(StandardCharsets.UTF_8));
        return mac.doFinal(text);
    }
}
