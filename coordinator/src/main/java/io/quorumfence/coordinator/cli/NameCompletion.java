package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.Host;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.VmListing;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Prints the names of hosts or VMs that fit at the cursor, for {@link CompletionScript}. {@code QF_LINE} is the command
 * line up to the cursor, and {@code QF_WORD} the end of it that bash will replace. It prints nothing if anything fails.
 */
@Command(name = "complete-names", hidden = true)
final class NameCompletion extends Subcommand {
    /** Includes loading the HTTP client, which can take a new JVM more than 2 s on a busy host. */
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final List<String> globalOptions = new ArrayList<>();
    private final List<String> positionals = new ArrayList<>();
    private @Nullable String cell;

    @Override
    int run() throws InterruptedException {
        String line = qf.environment.getOrDefault("QF_LINE", "");
        String replaced = qf.environment.getOrDefault("QF_WORD", "");
        try {
            TypedLine kept = TypedLine.of(line.substring(0, line.length() - replaced.length()));
            candidates(TypedLine.of(line)).stream()
                    .map(word -> kept.quoted(word.substring(kept.word().length())))
                    .forEach(qf.out()::println);
        } catch (RuntimeException | ExecutionException | TimeoutException e) {
            return Exit.UNAVAILABLE;
        }
        qf.out().flush();
        return Exit.OK;
    }

    private List<String> candidates(TypedLine typed) throws InterruptedException, ExecutionException, TimeoutException {
        List<String> words =
                new ArrayList<>(typed.before().subList(1, typed.before().size()));
        String option = typed.word().startsWith("--") ? typed.word().replaceFirst("=.*", "=") : "";
        if (!option.isEmpty()) {
            words.add(option.replace("=", ""));
        }
        CommandLine root = Qf.command(qf.environment, words.toArray(String[]::new));
        ArgSpec argument = argumentAfter(root.getCommandSpec(), words).orElse(null);
        if (argument == null) {
            return List.of();
        }
        List<String> label = List.of(argument.paramLabel().split("[^A-Z]+", -1));
        boolean takesVm = label.contains("VM");
        boolean takesHost = label.contains("HOST") && !(takesVm && positionals.isEmpty());
        if (!takesVm && !takesHost) {
            return List.of();
        }
        root.parseArgs(globalOptions.toArray(String[]::new));
        int start = Math.max(
                option.length(),
                argument.splitRegex().isEmpty() ? 0 : typed.word().lastIndexOf(',') + 1);
        return ask(root.<Qf>getCommand().client(), takesVm, takesHost).stream()
                .filter(name -> argument.isOption() || !positionals.contains(name))
                .map(name -> typed.word().substring(0, start) + name)
                .filter(word -> word.startsWith(typed.word()))
                .distinct()
                .sorted()
                .toList();
    }

    /** The option or parameter that the next word belongs to. Notes the options that say whom to ask. */
    private Optional<ArgSpec> argumentAfter(CommandSpec root, List<String> words) {
        CommandSpec command = root;
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            String[] parts = word.split("=", 2);
            OptionSpec option = command.optionsMap().get(parts[0]);
            CommandLine below = command.subcommands().get(word);
            if (below != null) {
                command = below.getCommandSpec();
            } else if (option == null && !word.startsWith("-")) {
                positionals.add(word);
            } else if (option != null && option.arity().min() > 0) {
                if (parts.length == 1 && !rest.hasNext()) {
                    return Optional.of(option);
                }
                String value = parts.length == 1 ? rest.next() : parts[1];
                if (root.optionsMap().containsKey(parts[0])) {
                    String home = qf.environment.getOrDefault("HOME", "~");
                    globalOptions.add(parts[0] + "=" + (value.startsWith("~/") ? home + value.substring(1) : value));
                }
                cell = parts[0].equals("--cell") ? value : cell;
            }
        }
        return command.positionalParameters().stream()
                .filter(parameter -> parameter.index().contains(positionals.size()))
                .map(ArgSpec.class::cast)
                .findFirst();
    }

    /** Asks all coordinators at once, because the first may be on the very host that has failed. */
    private List<String> ask(CoordinatorClient client, boolean vms, boolean hosts)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<Callable<List<String>>> calls = new ArrayList<>();
        for (URI address : client.addresses()) {
            calls.add(() -> Stream.concat(
                            vms ? vms(client.connection(address)) : Stream.empty(),
                            hosts ? hosts(client.connection(address)) : Stream.empty())
                    .toList());
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return threads.invokeAny(calls, LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            threads.shutdownNow();
        }
    }

    /** A name that would control the terminal, or pass for an option, gives way to the UUID. */
    private Stream<String> vms(Connection coordinator) {
        VmListing listing =
                coordinator.send("GET", KnownVms.PATH, null, LIMIT).ok().value(VmListing.class);
        return KnownVms.of(listing, cell).all().stream()
                .map(vm -> vm.name().matches("(?!-)\\P{Cc}+") ? vm.name() : vm.vm());
    }

    private Stream<String> hosts(Connection coordinator) {
        return coordinator.send("GET", "/v1/hosts", null, LIMIT).ok().value(Hosts.class).cells().stream()
                .filter(one -> cell == null || one.cell().equals(cell))
                .flatMap(one -> one.hosts().stream())
                .map(Host::host);
    }
}
