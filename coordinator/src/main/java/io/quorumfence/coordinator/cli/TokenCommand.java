package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.Token;
import io.quorumfence.coordinator.access.TokenFile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** {@code qf token}: edits the token file directly, so it works before the first token exists. */
@Command(name = "token", description = "Creates, lists and revokes API tokens. Run it on the coordinator's machine.")
final class TokenCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private Qf qf;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the file that access.tokens names; default /etc/quorumfence/tokens")
    private Path file = Path.of("/etc/quorumfence/tokens");

    @Command(name = "create", description = "Prints a new token, once. Only its hash is stored.")
    void create(
            @Parameters(paramLabel = "NAME", description = "the caller's name in the history") String name,
            @Option(names = "--role", required = true, paramLabel = "ROLE", description = "read, gate or operate")
                    Role role) {
        withFile(tokens -> {
            String secret = tokens.create(name, role);
            print(JsonObject.of("name", name, "role", role.word(), "token", secret), List.of(secret));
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
            tokens.revoke(name);
            print(
                    JsonObject.of("revoked", name),
                    List.of("revoked " + name + " in " + file + "; repeat this on every other coordinator"));
        });
    }

    private void withFile(Consumer<TokenFile> action) {
        try {
            action.accept(new TokenFile(file));
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private void print(JsonObject json, List<String> text) {
        qf.out().println(qf.wantsJson() ? json.encodePrettily() : String.join("\n", text));
        qf.out().flush();
    }
}
