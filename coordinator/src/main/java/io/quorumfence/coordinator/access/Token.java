package io.quorumfence.coordinator.access;

import io.quorumfence.wire.Sha256;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * A bearer token as it is stored. The secret has 256 random bits, so a fast hash without salt protects it.
 *
 * @param name identifies the caller in the history; short enough for the cell record
 */
public record Token(String name, Role role, String hash, Instant created) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,31}");
    private static final Pattern HASH = Pattern.compile("sha256:[0-9a-f]{64}");

    public Token {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name must be 1 to 32 ASCII letters, digits or . _ @ -, beginning with a letter or digit");
        }
        if (!HASH.matcher(hash).matches()) {
            throw new IllegalArgumentException("the hash must be sha256: and 64 hexadecimal digits");
        }
    }

    static boolean isHash(String text) {
        return HASH.matcher(text).matches();
    }

    static String hashOf(String secret) {
        return "sha256:" + Sha256.hex(secret);
    }
}
