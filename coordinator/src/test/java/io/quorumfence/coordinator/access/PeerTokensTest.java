package io.quorumfence.coordinator.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerTokensTest {
    @Test
    void aCoordinatorMayOnlyReadAndOnlyWhileItIsListed() {
        URI address = URI.create("https://kvm2:8080");
        PeerTokens own = new PeerTokens();
        PeerTokens other = new PeerTokens();
        own.accept(address, other.ownHash());
        assertThat(own.withHash(Token.hashOf(other.ownSecret())).map(Token::role))
                .contains(Role.READ);
        assertThat(own.withHash(Token.hashOf(other.ownHash()))).isEmpty();
        own.retain(List.of());
        assertThat(own.withHash(other.ownHash())).isEmpty();
    }
}
