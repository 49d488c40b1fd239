package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.TokenLists;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Lets root use {@code qf} on a host: gives it the coordinators' addresses and, unless it has a token, one of its own
 * that can only read. Needs none of the cell's keys, and can be repeated.
 */
record ClientSetup(CellFile cell, RemoteShell shell) {
    static final String LIST = GeneratedFiles.ETC + "coordinators";
    private static final String TOKEN = "~/.config/quorumfence/token";
    private static final int TOKEN_NAME_MAX = 32;

    /** Removes the token that an interrupted run or an earlier system of the host has left. */
    private static final String REVOKE = """
            name=%s tokens=%s
            line() { awk -v name="$name" '$1 == name' "$tokens"; }
            [ -z "$(line)" ] || qf token revoke "$name" --file "$tokens" >/dev/null
            """;

    private static final String CREATE = """
            secret=$(qf token create "$name" --role read --file "$tokens")
            printf '%s\\n' "$secret" "$(line)"
            """;

    private static final String APPEND = """
            [ -z "$(tail -c 1 "$tokens")" ] || echo >>"$tokens"
            printf '%%s\\n' %s >>"$tokens"
            sync "$tokens"
            """;

    /** A saved address of the host's own coordinator follows a change of the port. */
    private static final String FOLLOW_PORT = """
            saved=~/.config/quorumfence/coordinator url=%s
            case $(cat $saved 2>/dev/null) in "$url") ;; "${url%%:*}":*) echo "$url" >$saved ;; esac
            """;

    /** With the coordinators that the hosts have, unless the cell file names them. */
    static CellFile withExistingCoordinators(CellFile cell, RemoteShell shell) {
        if (cell.options().namesCoordinators()) {
            return cell;
        }
        List<Boolean> found = Parallel.map(cell.hosts(), host -> {
            try {
                return shell.run(host, "[ ! -e " + GeneratedFiles.COORDINATOR + " ] || echo yes")
                        .startsWith("yes");
            } catch (StartException unreachable) {
                return cell.coordinators().contains(host);
            }
        });
        return cell.withCoordinators(
                cell.coordinatorsAmong(host -> found.get(cell.hosts().indexOf(host)), host -> false));
    }

    /** @param up the coordinators that can be reached; the others get a new token with the next qf cell apply */
    void connect(CellFile.Host host, List<CellFile.Host> up) {
        String script = "[ ! -e " + TOKEN + " ] || echo yes\n";
        if (!shell.read(host, LIST).equals(list(cell, host))) {
            script += Scripts.replace(LIST, "644", list(cell, host));
        }
        if (cell.coordinators().contains(host)) {
            script += FOLLOW_PORT.formatted(Scripts.quoted(url(host)));
        }
        if (shell.run(host, script).isBlank()) {
            // Last, so that a repeated run makes another token unless every coordinator has this one.
            shell.run(host, Scripts.create(TOKEN, "600", issue(tokenName(host), up) + "\n"));
        }
    }

    /** A host's own coordinator comes first. {@code qf token} reads the logins. */
    static String list(CellFile cell, CellFile.Host host) {
        return cell.coordinators().stream()
                .sorted(Comparator.comparing(other -> !other.equals(host)))
                .map(other -> new GeneratedFiles(cell).url(other, cell.port()) + " # ssh " + other.login()
                        + also(cell, other) + "\n")
                .collect(Collectors.joining(
                        "", "# The cell's coordinators, in the order in which qf tries them.\n", ""));
    }

    /** A comment, because a coordinator would count each further address as another one. */
    private static String also(CellFile cell, CellFile.Host host) {
        String urls = cell.planes().stream()
                .skip(1)
                .map(plane -> " https://"
                        + NetUtil.toSocketAddressString(host.addresses().get(plane), cell.port()))
                .collect(Collectors.joining());
        return urls.isEmpty() ? "" : " # also" + urls;
    }

    private String url(CellFile.Host host) {
        return new GeneratedFiles(cell).url(host, cell.port());
    }

    /** Makes a token that all coordinators accept, and returns its secret. */
    private String issue(String name, List<CellFile.Host> up) {
        String revoke = REVOKE.formatted(Scripts.quoted(name), GeneratedFiles.TOKENS);
        CellFile.Host first = up.get(0);
        List<String> secretAndLine = shell.run(first, revoke + CREATE).lines().toList();
        if (secretAndLine.size() != 2 || !secretAndLine.get(1).startsWith(name + " read ")) {
            throw StartException.unavailable(first.id() + ": qf token create did not make the token " + name);
        }
        String append = revoke + APPEND.formatted(Scripts.quoted(secretAndLine.get(1)));
        up.stream().skip(1).forEach(other -> shell.run(other, append));
        cell.coordinators().stream()
                .filter(other -> !up.contains(other))
                .map(other -> Scripts.quoted(TokenLists.unsent(secretAndLine.get(1), url(other))))
                .forEach(note -> shell.run(first, "tokens=" + GeneratedFiles.TOKENS + "\n" + APPEND.formatted(note)));
        return secretAndLine.get(0);
    }

    static String tokenName(CellFile.Host host) {
        String name = "host-" + host.id();
        return name.length() <= TOKEN_NAME_MAX
                ? name
                : "%s.%08x".formatted(name.substring(0, TOKEN_NAME_MAX - 9), name.hashCode());
    }
}
