package io.quorumfence.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How the token files of three coordinators become equal. */
class TokenListsTest {
    private static final String LINE = "cloud gate sha256:" + "a".repeat(64) + " 2026-01-31T12:00:00Z";
    private static final String TOKEN = LINE + "\n";
    private static final String REVOKED = TokenLists.revocation(LINE).orElseThrow() + "\n";

    private static TokenLists lists(String a, String b, String c) {
        return new TokenLists(new TreeMap<>(Map.of("a", a, "b", b, "c", c)));
    }

    private static String unsent(String url) {
        return TokenLists.unsent(LINE, url) + "\n";
    }

    @Test
    void aTokenIsCopiedOnlyWhereANoteAsksForIt() {
        TokenLists lists = lists(TOKEN + unsent("b") + unsent("off"), "# mine", "");

        assertThat(lists.level().withoutSent()).isEqualTo(lists(TOKEN + unsent("off"), "# mine\n" + TOKEN, ""));
        assertThat(lists.unexplained()).isEqualTo(Map.of("cloud", List.of("c")));
        assertThat(lists.common()).doesNotContain("cloud");
    }

    @Test
    void aRevocationOverrulesCopiesAndNotes() {
        TokenLists lists = lists(TOKEN + unsent("b") + unsent("c"), "", REVOKED);

        assertThat(lists.level()).isEqualTo(lists(REVOKED, REVOKED, REVOKED));
        assertThat(lists.common()).isEqualTo(REVOKED);
    }

    @Test
    void revokingANameReachesFilesInOtherSpellings() {
        String windows = "\uFEFFcloud\tgate  SHA256:" + "A".repeat(64) + " 2026-01-31T12:00:00Z # ours\r\n";

        assertThat(lists(windows, TOKEN, "").revoking(Set.of("cloud"))).isEqualTo(lists(REVOKED, REVOKED, REVOKED));
    }

    @Test
    void equalFilesStayByteForByte() {
        TokenLists lists = lists(LINE, LINE + "\r\n", "damaged\n" + TOKEN);

        assertThat(lists.level().withoutSent()).isEqualTo(lists);
        assertThat(lists.unexplained()).isEmpty();
    }
}
