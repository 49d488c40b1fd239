package io.quorumfence.receiver;

import io.quorumfence.model.message.Severity;
import io.quorumfence.yaml.YamlSection;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads the list {@code receivers}. It opens no file: a missing password must not keep a coordinator from starting. */
public final class ReceiverSection {
    public static final String KEY = "receivers";

    private static final int SMTP_PORT = 25;
    private static final int IMPLICIT_PORT = 465;
    private static final int SUBMISSION_PORT = 587;
    private static final Pattern ADDRESS = Pattern.compile("[\\w.!#$%&'*+/=?^{|}~-]+@[A-Za-z0-9.-]+");
    private static final Pattern SERVER = Pattern.compile("[\\w.-]+|[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,}");

    private ReceiverSection() {}

    public static List<Receiver> read(YamlSection parent) {
        Set<String> names = new HashSet<>();
        return parent.has(KEY) ? parent.list(KEY, entry -> receiver(entry, names)) : List.of();
    }

    private static Receiver receiver(YamlSection entry, Set<String> names) {
        String name = entry.needText("name");
        if (!name.matches("[A-Za-z0-9][\\w-]{0,39}")) {
            throw entry.wrong("name", "must be up to 40 ASCII letters, digits, dashes and underscores");
        }
        if (!names.add(name)) {
            throw entry.wrong("name", "'" + name + "' is listed twice");
        }
        Map<String, Function<YamlSection, Receiver.Target>> types = new TreeMap<>(Map.of(
                "mail", ReceiverSection::mail,
                "chat", ReceiverSection::chat,
                "alertmanager", ReceiverSection::alertmanager));
        Severity least = entry.choice("severity", Severity.WARNING, YamlSection.words(Severity.values()));
        Receiver.Target target = entry.needChoice("type", types).apply(entry);
        return new Receiver(
                name,
                least,
                target,
                entry.absolute("ca"),
                new Receiver.Options(
                        proxy(entry),
                        target instanceof Receiver.Mail ? ehlo(entry) : Optional.empty(),
                        target instanceof Receiver.Chat
                                && entry.choice("format", false, new TreeMap<>(Map.of("text", false, "card", true)))));
    }

    /** The error does not repeat the value, which may hold a password. */
    private static Optional<Receiver.Proxy> proxy(YamlSection entry) {
        return entry.text("proxy").map(String::strip).map(text -> {
            URI url = ReceiverSecrets.url(text.contains("://") ? text : "http://" + text)
                    .filter(found -> found.getScheme().equals("http")
                            && found.getPort() > 0
                            && found.getRawPath().length() <= 1)
                    .orElseThrow(() -> entry.wrong(
                            "proxy",
                            "must be like http://HOST:3128; a login goes into proxyUser and proxyPasswordFile"));
            return new Receiver.Proxy(
                    url.getHost().replaceAll("[\\[\\]]", ""),
                    url.getPort(),
                    login(entry, "proxyUser", "proxyPassword"));
        });
    }

    private static Optional<String> ehlo(YamlSection entry) {
        Optional<String> name = entry.text("ehlo");
        if (name.filter(text -> !text.matches("[A-Za-z0-9.-]{1,253}")).isPresent()) {
            throw entry.wrong("ehlo", "must be a host name like kvm.example.org");
        }
        return name;
    }

    private static Receiver.Target mail(YamlSection entry) {
        String server = entry.needText("server");
        if (!SERVER.matcher(server).matches()) {
            throw entry.wrong("server", "must be a host name or an IP address; the port has its own key");
        }
        int port = entry.number("port", 0, 1, 65_535);
        Receiver.Tls tls = entry.choice(
                "tls",
                port == IMPLICIT_PORT ? Receiver.Tls.IMPLICIT : Receiver.Tls.STARTTLS,
                YamlSection.words(Receiver.Tls.values()));
        Optional<Receiver.Login> login = login(entry);
        if (tls == Receiver.Tls.OFF && login.isPresent()) {
            throw entry.wrong("tls", "off would send the password in clear text; use starttls or implicit");
        }
        List<String> to = entry.texts("to", ReceiverSection::address);
        if (to.isEmpty()) {
            throw entry.wrong("to", "must be a list with at least one address");
        }
        int usual = switch (tls) {
            case STARTTLS -> SUBMISSION_PORT;
            case IMPLICIT -> IMPLICIT_PORT;
            case OFF -> SMTP_PORT;
        };
        return new Receiver.Mail(
                server, port == 0 ? usual : port, tls, login, entry.need("from", ReceiverSection::address), to);
    }

    private static String address(String text) {
        if (!ADDRESS.matcher(text.strip()).matches()) {
            throw new IllegalArgumentException("must be one address like ops@example.org, without a name");
        }
        return text.strip();
    }

    private static Receiver.Target chat(YamlSection entry) {
        return new Receiver.Chat(secretFile(entry, "url"));
    }

    private static Receiver.Target alertmanager(YamlSection entry) {
        URI url = ReceiverSecrets.url(entry.needText("url").replaceFirst("(/api/v2/alerts|/#/\\w*)?/*$", ""))
                .filter(plain -> plain.getRawQuery() == null && plain.getRawFragment() == null)
                .orElseThrow(() -> entry.wrong("url", "must be like http://HOST:9093, without a user or a query"));
        return new Receiver.Alertmanager(url, login(entry));
    }

    private static Optional<Receiver.Login> login(YamlSection entry) {
        return login(entry, "user", "password");
    }

    private static Optional<Receiver.Login> login(YamlSection entry, String user, String password) {
        return entry.has(user) || entry.has(password + "File")
                ? Optional.of(new Receiver.Login(entry.needText(user), secretFile(entry, password)))
                : Optional.empty();
    }

    /** The error does not repeat the value, which may be the secret itself. */
    private static Path secretFile(YamlSection entry, String secret) {
        String key = secret + "File";
        return entry.text(key)
                .filter(text -> text.matches("/\\P{Cc}+"))
                .map(Path::of)
                .orElseThrow(() -> entry.wrong(key, "must be the absolute path of a file that holds the " + secret));
    }
}
