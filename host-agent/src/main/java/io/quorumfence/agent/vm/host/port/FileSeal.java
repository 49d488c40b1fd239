package io.quorumfence.agent.vm.host.port;

import io.quorumfence.agent.vm.host.port.Definition.SealedFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * Compresses a VM's UEFI variables or TPM state for the catalog, and encrypts them with AES-GCM. The nonce is a MAC of
 * the contents, so an unchanged file gives the same text and is not published again. Thread-safe.
 */
public final class FileSeal {
    private static final int BLOCK = 8_192;
    private static final int NONCE = 12;
    private static final int TAG_BITS = 128;
    private static final int PACKED_MAX = 1 << 20;

    private final List<byte[]> keys;

    /** @param keys the first one seals, and all of them open */
    public FileSeal(List<byte[]> keys) {
        this.keys = List.copyOf(keys);
    }

    public SealedFile seal(String path, InputStream content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(packed)) {
            byte[] block = new byte[BLOCK];
            for (int size = content.read(block); size > 0 && packed.size() <= PACKED_MAX; size = content.read(block)) {
                out.write(block, 0, size);
            }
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

    /** The contents are authenticated before the first byte is read. */
    public InputStream open(SealedFile file) throws IOException {
        try {
            byte[] sealed = Base64.getDecoder().decode(file.content());
            for (byte[] key : keys) {
                Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOf(sealed, NONCE), file.path());
                try {
                    return new InflaterInputStream(
                            new ByteArrayInputStream(cipher.doFinal(sealed, NONCE, sealed.length - NONCE)));
                } catch (AEADBadTagException e) {
                    // The next key may fit.
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the catalog's copy of " + file.path() + " is damaged", e);
        }
        throw new IOException("no MAC key of this host decrypts the catalog's copy of " + file.path());
    }

    /** Whether the file has the sealed contents. UEFI variables on arm64 take 64 MiB, so neither is held whole. */
    public boolean matches(SealedFile sealed, Path file) throws IOException {
        try (InputStream copy = open(sealed);
                InputStream original = Files.newInputStream(file)) {
            byte[] block;
            do {
                block = copy.readNBytes(BLOCK);
                if (!Arrays.equals(block, original.readNBytes(BLOCK))) {
                    return false;
                }
            } while (block.length > 0);
            return true;
        }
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
