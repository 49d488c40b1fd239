package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.Token;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.coordinator.config.CoordinatorList;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** {@code qf token}: edits the token files directly, so it works before the first token exists. */
@Command(
        name = "token",
        description =
                "Creates, lists and revokes API tokens. Run it on a coordinator's host. It changes the cell's other"
                        + " coordinators over ssh, and exits with 69 if it misses one.")
final class TokenCommand {
    @ParentCommand
    private Qf qf;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "change this file alone; default /etc/quorumfence/tokens on every coordinator")
    private @Nullable Path given;

    @Command(name = "create", description = "Prints a new token, once. Only its hash is stored.")
    void create(
            @Parameters(paramLabel = "NAME", description = "the caller's name in the history") String name,
            @Option(names = "--role", required = true, paramLabel = "ROLE", description = "read, gate or operate")
                    Role role) {
        withFile(tokens -> {
            Optional<TokenCopies> copies = copies();
            if (copies.filter(others -> others.has(name)).isPresent()) {
                throw new IllegalArgumentException(
                        "a coordinator already has a token named " + name + "; revoke it or choose another name");
            }
            String secret =
                    tokens.create(name, role, copies.map(TokenCopies::urls).orElse(List.of()));
            print(JsonObject.of("name", name, "role", role.word(), "token", secret), List.of(secret));
            copies.ifPresent(others -> require(others.level(tokens, Set.of()), "does not work yet", ""));
        });
    }

    @Command(name = "list", description = "Lists names and roles.")
    void list() {
        withFile(tokens -> {
            TokenFile.Contents contents = tokens.read();
            Table table = new Table().row("NAME", "ROLE", "CREATED");
            JsonArray rows = new JsonArray();
            for (Token token : contents.tokens()) {
                String created = token.created().toString();
                table.row(token.name(), token.role().word(), created);
                rows.add(
                        JsonObject.of("name", token.name(), "role", token.role().word(), "created", created));
            }
            print(JsonObject.of("tokens", rows), table.lines());
            if (!contents.errors().isEmpty()) {
                throw new CliFault(Exit.USAGE, contents.errors().get(0));
            }
        });
    }

    @Command(name = "revoke", description = "Removes a token. A running coordinator refuses it a second later.")
    void revoke(@Parameters(paramLabel = "NAME") String name) {
        withFile(tokens -> {
            Optional<TokenCopies> copies = copies();
            boolean onlyElsewhere = copies.filter(others -> others.has(name)).isPresent()
                    && tokens.read().tokens().stream()
                            .noneMatch(token -> token.name().equals(name));
            if (!onlyElsewhere) {
                tokens.revoke(name);
            }
            copies.ifPresent(others -> require(
                    others.level(tokens, Set.of(name)),
                    "may still work",
                    ". Without that, a coordinator refuses the token as soon as it reaches this one"));
            print(
                    JsonObject.of("revoked", name),
                    List.of("revoked " + name
                            + (copies.isPresent()
                                    ? " on every coordinator"
                                    : " in " + file() + "; repeat this on every other coordinator")));
        });
    }

    private Path file() {
        return given == null ? qf.credentials().hostFile("tokens") : given;
    }

    /** Empty with {@code --file}, and on a machine without the list of its cell's coordinators. */
    private Optional<TokenCopies> copies() {
        return Optional.of(qf.credentials().hostFile("coordinators"))
                .filter(list -> given == null && Files.exists(list))
                .map(list -> new TokenCopies(
                        list,
                        new RootShell(login -> CoordinatorList.machines(Credentials.text(list), login))::overSsh));
    }

    private static void require(List<String> missed, String consequence, String more) {
        if (!missed.isEmpty()) {
            throw new CliFault(
                    Exit.UNAVAILABLE,
                    "the token " + consequence + " on " + String.join(", ", missed)
                            + ". qf cell apply CELL-FILE brings the coordinators level" + more);
        }
    }

    private void withFile(Consumer<TokenFile> action) {
        try {
            action.accept(new TokenFile(file()));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private void print(JsonObject json, List<String> text) {
        qf.out().println(qf.wantsJson() ? json.encodePrettily() : String.join("\n", text));
        qf.out().flush();
    }
}
