package io.quorumfence.coordinator.cli;

import io.quorumfence.config.TokenLists;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.coordinator.config.CoordinatorList;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The token files of the cell's other coordinators, which {@code qf token} changes over ssh. Blocks. */
final class TokenCopies {
    private static final String FILE = "/etc/quorumfence/tokens";
    private static final String MARKER = "quorumfence-tokens ";

    /** Runs a script as root and returns its output. */
    interface Shell {
        String run(String login, String script) throws IOException;
    }

    private final Shell shell;
    private final Map<String, String> logins = new LinkedHashMap<>();
    private final Map<String, String> texts = new LinkedHashMap<>();
    private final Map<String, String> missed = new LinkedHashMap<>();
    private String own = "";

    /** Reads the files of all coordinators in the list but this machine's. */
    TokenCopies(Path list, Shell shell) {
        this.shell = shell;
        List<URI> addresses = Coordinators.read(Optional.of(list).filter(Files::exists));
        for (URI address : addresses) {
            String machine = CoordinatorList.machine(address);
            if (isLocal(machine)) {
                own = address.toString();
            } else {
                logins.put(
                        address.toString(),
                        CoordinatorList.login(Credentials.text(list), address).orElse("root@" + machine));
            }
        }
        if (own.isEmpty() && !logins.isEmpty()) {
            return;
        }
        logins.forEach((url, login) -> {
            try {
                texts.put(url, read(login));
            } catch (IOException e) {
                missed.put(url, String.valueOf(e.getMessage()));
            }
        });
    }

    List<String> urls() {
        return List.copyOf(logins.keySet());
    }

    boolean has(String name) {
        return new TokenLists(texts).has(name);
    }

    /** Revokes these names everywhere, and sends each file what it lacks. Returns a line for each missed one. */
    List<String> level(TokenFile local, Set<String> revoked) {
        if (own.isEmpty()) {
            logins.keySet().forEach(url -> missed.put(url, "run this on a coordinator's host"));
        } else if (!logins.isEmpty()) {
            send(local, lists -> lists.revoking(revoked));
            send(local, TokenLists::withoutSent);
        }
        return missed.entrySet().stream()
                .map(entry -> entry.getKey() + " (" + logins.get(entry.getKey()) + ": " + entry.getValue() + ")")
                .toList();
    }

    private void send(TokenFile local, UnaryOperator<TokenLists> change) {
        Map<String, String> next = new LinkedHashMap<>();
        local.edit(text -> {
            Map<String, String> all = new LinkedHashMap<>(texts);
            all.put(own, text);
            next.putAll(change.apply(new TokenLists(all)).files());
            return next.getOrDefault(own, text);
        });
        logins.forEach((url, login) -> {
            String before = texts.get(url);
            String after = next.get(url);
            if (before != null && after != null && !before.equals(after)) {
                try {
                    shell.run(login, TokenLists.replacement(FILE, before, after));
                    texts.put(url, after);
                } catch (IOException e) {
                    texts.remove(url);
                    missed.put(url, String.valueOf(e.getMessage()));
                }
            }
        });
    }

    private String read(String login) throws IOException {
        String encoded = shell.run(login, "text=$(base64 -w0 " + FILE + ")\necho \"" + MARKER + "$text\"")
                .lines()
                .filter(line -> line.startsWith(MARKER))
                .findFirst()
                .orElseThrow(() -> new IOException("ssh ran no command there"));
        return new String(Base64.getMimeDecoder().decode(encoded.substring(MARKER.length())), StandardCharsets.UTF_8);
    }

    private static boolean isLocal(String machine) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(machine)) != null;
        } catch (IOException e) {
            return false;
        }
    }
}
