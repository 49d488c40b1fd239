package io.quorumfence.coordinator.cli;

import io.quorumfence.cause.Causes;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Adds the commands of the agent's package to the tree of {@code qf}. The two packages may be of different releases, so
 * the agent's classes get a loader of their own, which shares only picocli.
 */
final class AgentCommands {
    private static final String MAIN = "io.quorumfence.agent.app.AgentMain";
    /** Both programs have this command, and each does something else. */
    private static final Map<String, String> RENAMED = Map.of("qf-agent power status", "check");

    private final CommandLine agent;
    /** The parent that each added command has in the agent's tree. */
    private final Map<CommandSpec, CommandSpec> parents = new IdentityHashMap<>();

    private AgentCommands(CommandLine agent) {
        this.agent = agent;
    }

    /** Empty if the directory does not hold the agent's jar. */
    static Optional<AgentCommands> load(Path directory) {
        Path jar = directory.resolve("host-agent.jar");
        if (!Files.exists(jar)) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> libraries = Files.newDirectoryStream(directory.resolve("lib"), "*.jar")) {
            List<URL> path = new ArrayList<>(List.of(jar.toUri().toURL()));
            for (Path library : libraries) {
                path.add(library.toUri().toURL());
            }
            Class<?> main = new URLClassLoader(path.toArray(URL[]::new), new SharedClasses()).loadClass(MAIN);
            return Optional.of(new AgentCommands(
                    (CommandLine) main.getMethod("commandLine").invoke(null)));
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            throw new CliFault(
                    Exit.UNAVAILABLE, "cannot load " + jar + "; reinstall quorumfence-agent: " + Causes.of(e));
        }
    }

    private static final class SharedClasses extends ClassLoader {
        SharedClasses() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return name.startsWith("picocli.") ? Class.forName(name) : super.findClass(name);
        }
    }

    void addTo(CommandLine root) {
        merge(agent, root);
        root.setExecutionStrategy(this::execute);
    }

    private void merge(CommandLine from, CommandLine into) {
        for (CommandLine command : from.getSubcommands().values()) {
            CommandSpec spec = command.getCommandSpec();
            String name = RENAMED.getOrDefault(spec.qualifiedName(), spec.name());
            CommandLine same = into.getSubcommands().get(name);
            if (same != null) {
                merge(command, same);
            } else if (!spec.usageMessage().hidden()) {
                spec.name(name);
                parents.put(spec, from.getCommandSpec());
                into.addSubcommand(name, command);
            }
        }
    }

    private int execute(ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        List<CommandLine> path = parsed.asCommandLineList();
        Qf qf = path.get(0).getCommand();
        CommandLine last = path.get(path.size() - 1);
        boolean isAgents = false;
        for (CommandLine command : path) {
            CommandSpec parent = parents.get(command.getCommandSpec());
            if (parent != null) {
                isAgents = true;
                if (qf.wantsJson()) {
                    askForJson(last);
                }
                agent.setOut(command.getOut()).setErr(command.getErr());
                command.getCommandSpec().parent(parent); // picocli calls a command's method on its parent's object
                Thread.currentThread()
                        .setContextClassLoader(agent.getCommand().getClass().getClassLoader());
                System.setProperty("jna.encoding", "UTF-8"); // libvirt's texts are UTF-8 in any locale
            }
        }
        return isAgents && Qf.asksForJson(parsed.originalArgs())
                ? withJsonError(parsed, last)
                : new CommandLine.RunLast().execute(parsed);
    }

    /** The agent's commands end a failure with a message on standard error, which this adds to their JSON. */
    private int withJsonError(ParseResult parsed, CommandLine command) {
        PrintWriter out = command.getOut();
        PrintWriter err = command.getErr();
        StringWriter printed = new StringWriter();
        LastMessage said = new LastMessage(err);
        Stream.of(agent, command)
                .forEach(one -> one.setOut(new PrintWriter(printed)).setErr(said));
        int exit;
        try {
            exit = new CommandLine.RunLast().execute(parsed);
        } finally {
            Stream.of(agent, command).forEach(one -> one.setOut(out).setErr(err));
        }
        String text = printed.toString();
        if (exit >= Exit.USAGE || (exit != Exit.OK && text.isBlank())) {
            JsonObject error = new CliFault(exit, said.text.replaceFirst("^qf[a-z -]*: ", "")).json();
            text = withError(text, error) + "\n";
        }
        out.append(text).flush();
        return exit;
    }

    private static String withError(String printed, JsonObject error) {
        try {
            return new JsonObject(printed).put("error", error).encodePrettily();
        } catch (DecodeException notOneObject) {
            return printed + JsonObject.of("error", error).encode();
        }
    }

    private static final class LastMessage extends PrintWriter {
        String text = "";

        LastMessage(PrintWriter err) {
            super(err, true);
        }

        @Override
        public void println(String message) {
            text = message.replaceAll("\\s*\n\\s*", " ");
            super.println(message);
        }
    }

    private static void askForJson(CommandLine command) {
        OptionSpec json = command.getCommandSpec().findOption("--json");
        if (json == null) {
            throw new CommandLine.ParameterException(command, "this command has no JSON output");
        }
        json.setValue(true);
    }
}
