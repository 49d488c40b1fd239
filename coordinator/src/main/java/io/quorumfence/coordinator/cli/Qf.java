package io.quorumfence.coordinator.cli;

import io.quorumfence.cause.Causes;
import io.quorumfence.model.Version;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code qf}: asks the coordinator and prints its answers for people, or as they are for programs. */
@Command(
        name = "qf",
        version = Version.LINE,
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        description = "Shows and manages Quorumfence cells.",
        exitCodeOnInvalidInput = Exit.USAGE,
        exitCodeOnExecutionException = Exit.SOFTWARE,
        footer = {
            "",
            "Exit codes: 0 done, healthy or ALLOW; 1 degraded; 2 critical; 3 REFUSE; 4 PENDING;"
                    + " 64 the command line or the request is wrong; 69 no coordinator answers, or a step failed;"
                    + " 70 internal error; 77 no valid credentials, or their role does not allow it;"
                    + " 78 a configuration is refused."
        })
public final class Qf implements Runnable {
    private static final String COORDINATOR = "QF_COORDINATOR";
    private static final Pattern JSON_OPTION = Pattern.compile("\0(?:-o[=\0]?|--output[=\0]|--)(?i:json)\0");

    @Option(
            names = "--coordinator",
            paramLabel = "URL",
            scope = ScopeType.INHERIT,
            description = "coordinators to try in turn, separated by commas; default $QF_COORDINATOR,"
                    + " ~/.config/quorumfence/coordinator, /etc/quorumfence/coordinators, else http://127.0.0.1:8080")
    private @Nullable String coordinator;

    @CommandLine.Mixin
    private final Credentials credentials;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            description = "text or json; json prints the coordinator's answer as it is, and errors too")
    private Output output = Output.text;

    @Spec
    private CommandSpec spec;

    /** How to print. */
    enum Output {
        text,
        json
    }

    final Map<String, String> environment;
    private @Nullable CoordinatorClient client;

    /** Null where the parser's streams count. */
    private final @Nullable Streams streams;

    private record Streams(PrintWriter out, PrintWriter err) {}

    private Qf(Map<String, String> environment, @Nullable Streams streams) {
        this.streams = streams;
        this.environment = environment;
        credentials = new Credentials(environment);
    }

    public static void main(String[] args) {
        prepare();
        System.exit(execute(
                Credentials.withHome(System.getenv()),
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                args));
    }

    /** Returns the exit code. A plain qf status has nothing to parse, and the parser would add a sixth to its time. */
    static int execute(Map<String, String> environment, PrintWriter out, PrintWriter err, String... args) {
        try {
            if (!List.of(args).equals(List.of("status"))) {
                return command(environment, args).execute(args);
            }
            StatusCommand status = new StatusCommand();
            status.qf = new Qf(environment, new Streams(out, err));
            return status.run();
        } catch (RuntimeException e) {
            return faultOf(e).report(out, err, asksForJson(List.of(args)));
        }
    }

    /** Once for the process. */
    static void prepare() {
        Thread warmUp = new Thread(Connection::warmUp, "warm-up");
        warmUp.setDaemon(true);
        warmUp.start();
        silenceLogs();
    }

    /** Comes before the first logger: what qf has to say is on its own lines. */
    private static void silenceLogs() {
        // Configuring Logback only to silence it would take a third of the run.
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
        System.setProperty("vertx.logger-delegate-factory-class-name", "io.vertx.core.logging.SLF4JLogDelegateFactory");
        LoggerFactory.getILoggerFactory();
        System.clearProperty("slf4j.provider"); // the agent's commands keep their warnings
    }

    /** The command line, for the main and for tests that give it their own streams. */
    static CommandLine command(Map<String, String> environment, String... args) {
        return CommandTree.of(new Qf(environment, null), args)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(
                        (why, words) -> report(UsageErrors.of(why), why.getCommandLine(), List.of(words)))
                .setExecutionExceptionHandler((why, at, parsed) -> report(faultOf(why), at, parsed.originalArgs()));
    }

    private static int report(CliFault fault, CommandLine at, List<String> words) {
        return fault.report(at.getOut(), at.getErr(), asksForJson(words));
    }

    /** Looks at the words themselves, because the parser may have given up before it came to the option. */
    static boolean asksForJson(List<String> words) {
        String options =
                words.stream().takeWhile(word -> !word.equals("--")).collect(Collectors.joining("\0", "\0", "\0"));
        return JSON_OPTION.matcher(options).find();
    }

    static CliFault faultOf(Throwable why) {
        if (why instanceof CliFault fault) {
            return fault;
        }
        return new CliFault(
                Exit.SOFTWARE,
                "internal error, please report it: " + Causes.of(why)
                        + Stream.of(why.getStackTrace())
                                .findFirst()
                                .map(place -> " (" + place.getFileName() + ":" + place.getLineNumber() + ")")
                                .orElse(""));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
    }

    Credentials credentials() {
        return credentials;
    }

    /** One for the whole command, so that it stays with the coordinator that has answered. */
    synchronized CoordinatorClient client() {
        if (client == null) {
            Coordinators coordinators = Optional.ofNullable(coordinator)
                    .map(text -> Coordinators.named("--coordinator", text))
                    .or(() -> Optional.ofNullable(environment.get(COORDINATOR))
                            .map(text -> Coordinators.named(COORDINATOR, text)))
                    .orElseGet(() -> Coordinators.found(credentials));
            client = new CoordinatorClient(coordinators, credentials, note -> err().println("qf: " + note));
        }
        return client;
    }

    <T extends Record> Received<T> get(String path, Class<T> type) {
        return client().look(path).ok().as(type);
    }

    <T extends Record> T read(String path, Class<T> type) {
        return get(path, type).value();
    }

    /** Asks for a change that the coordinator confirms with status 200; {@code refused} begins a refusal's line. */
    <T extends Record> Received<T> change(String path, Record body, Class<T> type, String refused) {
        return client().post(path, body).expect(refused, 200).as(type);
    }

    boolean wantsJson() {
        return output == Output.json;
    }

    /** Where results go. */
    PrintWriter out() {
        return streams == null ? spec.commandLine().getOut() : streams.out;
    }

    /** Where progress goes. */
    PrintWriter err() {
        return streams == null ? spec.commandLine().getErr() : streams.err;
    }
}
