package io.quorumfence.coordinator.config;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.yaml.TextFile;
import io.quorumfence.yaml.YamlSection;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@code cloudstack} section of a cell, with the content of its key files.
 *
 * @param urls the API of each management server
 * @param ca null for Java's own authorities
 */
public record CloudStackSettings(
        List<URI> urls,
        String apiKey,
        String secretKey,
        @Nullable Path ca,
        boolean dryRun) {
    public CloudStackSettings {
        urls = List.copyOf(urls);
    }

    /** Empty if the cell has no such section. */
    static Optional<CloudStackSettings> read(YamlSection cell, @Nullable RecoverySettings recovery) {
        if (!cell.has("cloudstack")) {
            return Optional.empty();
        }
        if (recovery != null && recovery.mode() == RecoverySettings.Mode.RESTART) {
            throw cell.wrong("cloudstack", "cannot go with recovery.mode: restart, because both would start VMs");
        }
        return Optional.of(cell.in("cloudstack", CloudStackSettings::section));
    }

    private static CloudStackSettings section(YamlSection section) {
        List<URI> urls = section.texts("urls", String::strip).stream()
                .map(text -> url(section, text))
                .toList();
        if (urls.isEmpty()) {
            throw section.wrong("urls", "must be a list with at least one item");
        }
        Path ca = section.has("ca") ? ConfigReader.readable(section, "ca") : null;
        if (ca != null) {
            TlsCheck.read(section.at("ca"), ca);
        }
        return new CloudStackSettings(
                urls, key(section, "apiKeyFile"), key(section, "secretKeyFile"), ca, section.flag("dryRun", false));
    }

    /** The error does not repeat the text, because a pasted URL may hold a key. */
    private static URI url(YamlSection section, String text) {
        try {
            URI url = new URI(text.replaceAll("/+$", "").replaceAll("(/client(/api)?)?$", "") + "/client/api");
            boolean isPlain = url.getRawQuery() == null && url.getRawUserInfo() == null && url.getFragment() == null;
            boolean hasServer = url.getHost() != null && url.getPort() <= 65_535;
            if (isPlain && hasServer && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // The error below says what is right.
        }
        throw section.wrong("urls", "each must be like https://HOST:8443/client/api, without a user or a query");
    }

    /** The errors name neither the value nor the content, because either may be the key. */
    private static String key(YamlSection section, String name) {
        try {
            String key = TextFile.read(Path.of(section.needText(name))).strip();
            if (!key.matches("[!-~]+")) {
                throw section.wrong(name, "must name a file that holds the key on one line, and nothing else");
            }
            return key;
        } catch (IOException e) {
            throw section.wrong(name, "must name a file that the coordinator's user can read");
        }
    }

    @Override
    public String toString() {
        return "CloudStack at " + urls;
    }
}
