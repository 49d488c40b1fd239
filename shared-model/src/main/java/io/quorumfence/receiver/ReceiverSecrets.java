package io.quorumfence.receiver;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** Checks the texts of a receiver's secret files. An {@link IllegalArgumentException} never repeats the text. Pure. */
public final class ReceiverSecrets {
    private ReceiverSecrets() {}

    /** Spaces belong to the password, and line ends do not. */
    public static String password(String text) {
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        if (lines.size() != 1) {
            throw new IllegalArgumentException("must hold the password on one line, and nothing else");
        }
        return lines.get(0);
    }

    public static URI webhook(String text) {
        return url(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "must hold one URL like https://HOST/PATH, without a user, and nothing else"));
    }

    static Optional<URI> url(String text) {
        try {
            return Optional.of(new URI(text.strip()))
                    .filter(url -> "http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    .filter(url -> url.getHost() != null && url.getPort() <= 65_535 && url.getRawUserInfo() == null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
