package io.quorumfence.agent.admin.setup;

import io.quorumfence.yaml.YamlSyntaxException;
import io.quorumfence.yaml.YamlValue;
import java.net.URL;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes secrets from one host's files in the archive of {@code qf report}, so that an operator can attach it to a bug
 * report. A configuration keeps only the values of the keys listed here. What it loses is then also removed from the
 * host's other texts. One thread at a time.
 */
final class Redaction {
    static final String HIDDEN = "(hidden)";

    /** A shorter value would also match ordinary words and numbers. */
    static final int SECRET_MIN = 6;

    private static final Set<String> SHOWN = words("""
            absence accept access act action address addresses after agent agentProperties agents alerts
            aliases atMost beat busy capacity cell cells cephBlocklist cephConf check clients cloudstack cluster
            commandTimeout compact connectTimeout consecutiveFailures cooldown coordinator coordinatorPort coordinators
            datagram deadline deadlines device devices driver early fast file flight health history hook host hosts
            http id journal kind ladder levels libvirt limit listen lostAfter maintenance margin members
            memoryCommitPercent migrateAtShutdown migrationMaxPause migrationPlane migrationTransport migrationUnsafe
            mode mount name normal object parameters path patient perCell perDestination permit planes poll polling pool
            port ports power prefix profile profiles program reaction receivers recovery rejoin removed
            requestsPerSecond reserveMemoryMiB rest retryFor returnVms rho role run scope security self selfFence
            severity siblingSsh siblings slowStorage ssh stableFor standIn status storages storm suspect sysrq throttle
            server timeout timeouts tls trigger ttl type vmDisks wait warnAfter watchdog webhook window
            earlyProof format hangingDisks markOsdsDown switchOn network""");

    private static final Set<String> FENCE_PARAMETERS = words("ip ipaddr ipport lanplus method plug port privlvl");
    private static final Set<String> URLS = words("endpoints proxy uri url urls");

    /** Not shown, but no secrets either: the logs keep them. */
    private static final Set<String> NAMES = words("ehlo from hostKey login passwordName proxyUser to user username");

    private static final Pattern SECRET_FILE = Pattern.compile("\\w+Files?|key|keyring");
    private static final Set<String> PUBLIC_FILES = words("ca certificate clientCa tokens");

    /** A secret that was pasted in place of its file may begin with a slash too. */
    private static final Pattern PATH = Pattern.compile("/(etc|usr|s?bin|var|run|opt|srv|root|home)/[\\w./-]+");

    private static final String SECRET_NAME = "passw(?:or)?d|secret|token|api_?key|secret_?key|signature|community";
    private static final Pattern URL = Pattern.compile("://([^\\s\"<>\\\\]++)");

    /** The first group stays. */
    private static final List<Pattern> SECRETS = Stream.of(
                    "(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(?=-----END|\\z)",
                    "(\\b(?:Bearer|Basic) )[\\w.~+/=-]{8,}",
                    // A short number after "token" is a fence claim's, which the reader of a log needs.
                    "(?i)((?:" + SECRET_NAME + ")(?:=|(?<=d): ))"
                            + "(?!(?<=token=)\\d{1,9}\\b)(?:'[^'\\n]*'|[^\\s\"\\\\]+)",
                    "(?i)((?:" + SECRET_NAME + ")(?:=|\\\\?\" ?: ?|: )\\\\?\")[^\"\\n]*?(?=\\\\?\")",
                    "()\\bAQ[A-Za-z0-9+/]{36}==")
            .map(Pattern::compile)
            .toList();

    /** The longest first, because one may contain another. */
    private final Set<String> hidden =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    private final Set<String> secretFiles = new TreeSet<>();

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+", -1));
    }

    /** Written anew, so without comments. Empty unless it is a YAML mapping, because nothing else can be filtered. */
    Optional<String> configuration(String yaml) {
        try {
            return YamlValue.parse(yaml) instanceof YamlValue.Mapping top
                    ? Optional.of(GeneratedFiles.yaml(section("", top, true)))
                    : Optional.empty();
        } catch (YamlSyntaxException e) {
            return Optional.empty();
        }
    }

    /** The files with secrets that the configurations have named. */
    Set<String> secretFiles() {
        return Set.copyOf(secretFiles);
    }

    String text(String text) {
        String left = text;
        for (String value : hidden) {
            left = left.replace(value, HIDDEN);
        }
        for (Pattern secret : SECRETS) {
            left = secret.matcher(left).replaceAll("$1" + HIDDEN);
        }
        return URL.matcher(left).replaceAll(url -> Matcher.quoteReplacement("://" + server(url.group(1))));
    }

    /** A password may contain a slash and a path an at sign, so a URL with an at sign is hidden whole. */
    private static String server(String afterScheme) {
        if (afterScheme.contains("@")) {
            return HIDDEN;
        }
        return afterScheme.equals("/system") ? afterScheme : afterScheme.replaceFirst("[/?#].+", "/" + HIDDEN);
    }

    private Map<String, Object> section(String parent, YamlValue.Mapping mapping, boolean isShown) {
        Map<String, Object> kept = new LinkedHashMap<>();
        mapping.entries().forEach((key, value) -> {
            boolean isListed = parent.equals("addresses")
                    || (parent.equals("parameters") ? FENCE_PARAMETERS : SHOWN).contains(key);
            // A missing space or quote makes a value into a key.
            if (!isListed && (value.isEmpty() || !key.matches("[A-Za-z][\\w-]*"))) {
                kept.put(hide("", key), value("", value, false));
            } else {
                kept.put(key, value(key, value, isShown && isListed));
            }
        });
        return kept;
    }

    private Object value(String key, YamlValue value, boolean isShown) {
        if (value instanceof YamlValue.Mapping mapping) {
            Map<String, Object> section = section(key, mapping, isShown);
            return isShown ? section : HIDDEN;
        }
        if (value instanceof YamlValue.Sequence list) {
            List<Object> items = new ArrayList<>();
            for (YamlValue item : list.items()) {
                boolean isProgram = items.isEmpty()
                        && key.matches("command|\\w+Command")
                        && PATH.matcher(String.valueOf(item.plain())).matches();
                items.add(value(key, item, isShown || isProgram));
            }
            return items;
        }
        return scalar(key, ((YamlValue.Scalar) value).written(), isShown);
    }

    private String scalar(String key, String written, boolean isShown) {
        if ((isShown || URLS.contains(key)) && written.matches("[a-z+]+://\\S+")) {
            String[] url = written.split("://", 2);
            String server = server(url[1]);
            Stream.of(url[1].split("[/?#&=:@]", -1))
                    .filter(part -> !server.contains(part))
                    .forEach(part -> hide("", part));
            return url[0] + "://" + server;
        }
        boolean isSecretFile = SECRET_FILE.matcher(key).matches();
        if (isSecretFile && written.startsWith("/")) {
            secretFiles.add(written);
        }
        boolean isPath = (isSecretFile || PUBLIC_FILES.contains(key))
                && PATH.matcher(written).matches();
        return isShown || isPath ? written : NAMES.contains(key) ? HIDDEN : hide(key, written);
    }

    /** A plain word, such as the argument {@code reboot}, stays in the logs unless its key calls it a secret. */
    private String hide(String key, String value) {
        if (value.length() >= SECRET_MIN
                && (!value.matches("[a-z-]{1,11}|quorumfence[a-z.-]*")
                        || key.matches("(?i).*(" + SECRET_NAME + ").*"))) {
            hidden.add(value);
        }
        return HIDDEN;
    }
}
