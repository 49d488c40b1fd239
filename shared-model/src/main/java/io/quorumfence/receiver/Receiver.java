package io.quorumfence.receiver;

import io.quorumfence.model.message.Severity;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where a cell's notifications go. It names the files that hold secrets, and holds none.
 *
 * @param least it gets no message of a lower severity
 * @param ca the authorities of the server's certificate; empty for those that Java trusts
 */
public record Receiver(String name, Severity least, Target target, Optional<Path> ca, Options options) {

    /**
     * Settings that few sites need.
     *
     * @param ehlo the name with which the coordinator greets a mail server
     * @param sendsCards a chat message is an Adaptive Card, as workflows of Microsoft Teams need it
     */
    public record Options(Optional<Proxy> proxy, Optional<String> ehlo, boolean sendsCards) {}

    /** An HTTP proxy. */
    public record Proxy(String host, int port, Optional<Login> login) {}

    /** The protocol and its settings. */
    public sealed interface Target {
        default Optional<Login> login() {
            return Optional.empty();
        }
    }

    /** An SMTP server. */
    public record Mail(String server, int port, Tls tls, Optional<Login> login, String from, List<String> to)
            implements Target {
        public Mail {
            to = List.copyOf(to);
        }
    }

    /** An incoming webhook of Slack or Mattermost. */
    public record Chat(Path urlFile) implements Target {}

    /** @param url without the API's path */
    public record Alertmanager(URI url, Optional<Login> login) implements Target {}

    /** A user of the server. */
    public record Login(String user, Path passwordFile) {}

    /** How mail is encrypted. */
    public enum Tls {
        STARTTLS,
        IMPLICIT,
        OFF
    }
}
