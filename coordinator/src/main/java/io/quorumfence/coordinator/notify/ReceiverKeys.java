package io.quorumfence.coordinator.notify;

import io.quorumfence.cause.Causes;
import io.quorumfence.receiver.Receiver;
import io.quorumfence.receiver.ReceiverSecrets;
import io.quorumfence.yaml.TextFile;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one attempt needs from a receiver's files. Not a record, whose text would show the secret. */
final class ReceiverKeys {
    /** The webhook's URL, or the password; empty if there is neither. */
    final String secret;

    final TrustOptions trust;
    final @Nullable ProxyOptions proxy;

    /** Blocks. */
    ReceiverKeys(Receiver receiver, TrustOptions system) throws IOException {
        Receiver.Target target = receiver.target();
        secret = target instanceof Receiver.Chat chat
                ? read(chat.urlFile(), text -> ReceiverSecrets.webhook(text).toString())
                : password(target.login());
        trust = receiver.ca().isEmpty()
                ? system
                : new PemTrustOptions().addCertValue(read(receiver.ca().get(), Buffer::buffer));
        proxy = receiver.options().proxy().isEmpty()
                ? null
                : proxy(receiver.options().proxy().get());
    }

    private static ProxyOptions proxy(Receiver.Proxy proxy) throws IOException {
        ProxyOptions options = new ProxyOptions().setHost(proxy.host()).setPort(proxy.port());
        return proxy.login().isEmpty()
                ? options
                : options.setUsername(proxy.login().get().user()).setPassword(password(proxy.login()));
    }

    private static String password(Optional<Receiver.Login> login) throws IOException {
        return login.isEmpty() ? "" : read(login.get().passwordFile(), ReceiverSecrets::password);
    }

    private static <T> T read(Path file, Function<String, T> content) throws IOException {
        try {
            return content.apply(TextFile.read(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(Causes.ofFile(file, e), e);
        }
    }
}
