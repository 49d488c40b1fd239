package io.quorumfence.agent.config;

import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageCare;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.yaml.YamlSection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads from an entry of {@code storages} in agent.yaml where the agent finds that quorum storage. */
final class StorageKinds {
    private static final int ETCD_PORT = 2379;
    private static final int PORT_MAX = 65_535;
    private static final Pattern NAME = Pattern.compile("\\p{Graph}{1,200}");

    private enum Kind {
        FILE,
        BLOCK,
        RADOS,
        ETCD
    }

    private StorageKinds() {}

    static StorageSpec read(YamlSection s, StorageCare care) {
        StorageId id = s.need("id", StorageId::new);
        return switch (s.choice("kind", YamlSection.words(Kind.values())).orElse(Kind.FILE)) {
            case FILE, BLOCK -> new StorageSpec(id, s.needText("path"), s.text("mount"), care);
            case RADOS -> new StorageSpec(id, rados(s, id), care);
            case ETCD -> new StorageSpec(id, etcd(s, id), care);
        };
    }

    private static RemoteStorage rados(YamlSection s, StorageId id) {
        return new RemoteStorage.Rados(
                s.absolute("cephConf", Path.of("/etc/ceph/ceph.conf")).toString(),
                cephUser(s),
                file(s, "keyring"),
                name(s, "pool", s.needText("pool")),
                name(s, "object", s.text("object", "quorumfence-" + id)),
                timeout(s));
    }

    static String cephUser(YamlSection s) {
        return name(s, "user", s.text("user", "quorumfence").replaceFirst("^client\\.", ""));
    }

    private static RemoteStorage etcd(YamlSection s, StorageId id) {
        RemoteStorage.Tls tls = s.in("tls", StorageKinds::tls);
        boolean secure = !tls.equals(RemoteStorage.Tls.NONE);
        List<String> endpoints = s.texts("endpoints", text -> endpoint(text, secure));
        if (endpoints.isEmpty()) {
            throw s.wrong("endpoints", "is empty; list the client URL of every etcd member");
        }
        String prefix =
                name(s, "prefix", s.text("prefix", "/quorumfence/" + id)).replaceFirst("/+$", "");
        return new RemoteStorage.Etcd(endpoints, prefix, tls, s.flag("compact", true), timeout(s));
    }

    private static RemoteStorage.Tls tls(YamlSection s) {
        RemoteStorage.Tls tls = new RemoteStorage.Tls(file(s, "ca"), file(s, "certificate"), file(s, "key"));
        if (tls.certificate().isPresent() != tls.key().isPresent()) {
            throw s.wrong(
                    tls.key().isEmpty() ? "key" : "certificate", "is missing; certificate and key are needed together");
        }
        return tls;
    }

    /** The text is never repeated in an error: it may hold a password. */
    private static String endpoint(String text, boolean secure) {
        String form = "must be like https://10.0.0.1:2379, without a user or a path";
        URI uri;
        try {
            uri = new URI(text.contains("://") ? text : (secure ? "https://" : "http://") + text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(form, e);
        }
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?")
                || uri.getHost() == null
                || uri.getUserInfo() != null
                || uri.getPort() > PORT_MAX
                || !uri.getPath().matches("/?")) {
            throw new IllegalArgumentException(form);
        }
        if (secure && scheme.equals("http")) {
            throw new IllegalArgumentException("is http though the storage has a tls section; write https");
        }
        return scheme + "://" + uri.getHost() + ":" + (uri.getPort() < 0 ? ETCD_PORT : uri.getPort());
    }

    private static Optional<String> file(YamlSection s, String key) {
        return s.absolute(key).map(Path::toString);
    }

    private static String name(YamlSection s, String key, String text) {
        if (!NAME.matcher(text).matches()) {
            throw s.wrong(key, "must be 1 to 200 ASCII characters without blanks");
        }
        return text;
    }

    private static Duration timeout(YamlSection s) {
        return s.duration("timeout", Duration.ofSeconds(30), Duration.ofSeconds(1), Duration.ofMinutes(10));
    }
}
