package io.quorumfence.coordinator.access;

import java.net.URI;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the coordinators of one list read from each other without a shared secret. Each process makes a token and
 * publishes its hash. The others fetch that hash from the listed address, and give the token the read role. Any thread.
 */
public final class PeerTokens {
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String secret;
    private final String hash;
    private final Map<URI, Token> listed = new ConcurrentHashMap<>();

    private final RevokedTokens revoked = new RevokedTokens();

    PeerTokens() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        secret = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        hash = Token.hashOf(secret);
    }

    /** The callers' tokens that the coordinators tell each other to refuse. */
    public RevokedTokens revoked() {
        return revoked;
    }

    public String ownSecret() {
        return secret;
    }

    public String ownHash() {
        return hash;
    }

    /** @throws IllegalArgumentException if the address has published something other than a hash */
    public void accept(URI address, String published) {
        listed.put(address, new Token("peer-coordinator", Role.READ, published, Instant.now()));
    }

    /** Revokes the tokens of all other addresses. */
    public void retain(List<URI> addresses) {
        listed.keySet().retainAll(addresses);
    }

    public boolean isOwn(URI address) {
        Token token = listed.get(address);
        return token != null && token.hash().equals(hash);
    }

    Optional<Token> withHash(String wanted) {
        return listed.values().stream()
                .filter(token -> token.hash().equals(wanted))
                .findFirst();
    }
}
