package io.quorumfence.coordinator.cli;

import io.quorumfence.yaml.Spelling;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Words what the parser has found wrong with a command line, and suggests the command that may have been meant. */
final class UsageErrors {
    /** Only these are suggested, because an operator in a hurry runs a suggestion unread. */
    private static final Set<String> HARMLESS = Set.of(("status hosts vms explain watch show plan recovery events"
                    + " decisions doctor help report check verify dumpxml policy start migrate resume apply backup"
                    + " host vm request list")
            .split(" "));

    /** What users of virsh and other tools type. */
    private static final Map<String, String> HABITS = Map.of(
            "qf vm (show|status|info|describe|get)", "qf explain vm",
            "qf (vm )?(list|ls)", "qf vms",
            "qf vm move", "qf vm migrate",
            "qf host (status|info|describe|get)", "qf host show",
            "qf (host (list|ls)|nodes)", "qf hosts",
            "qf (cell )?(health|info|state)", "qf status",
            "qf (logs?|history)", "qf events");

    private UsageErrors() {}

    static CliFault of(ParameterException why) {
        CommandLine at = why.getCommandLine();
        String name = at.getCommandSpec().qualifiedName();
        String line = String.valueOf(why.getMessage())
                .replaceAll("\\s+", " ")
                .replaceFirst("is not an? (int|long)$", "is not a whole number, or is too large")
                .replaceFirst("expected one of \\[(.*)] \\(case-insensitive\\) but was ('.*')$", "$2 is none of $1");
        if (line.equals("Missing required subcommand")) {
            line = "say what to do with the " + at.getCommandName() + ": "
                    + String.join(", ", at.getHelp().subcommands().keySet());
        } else if (why instanceof UnmatchedArgumentException typo
                && !typo.isUnknownOption()
                && !typo.getUnmatched().isEmpty()) {
            String word = typo.getUnmatched().get(0);
            line = at.getSubcommands().isEmpty()
                    ? "'" + word + "' is one argument too many"
                    : "there is no command '" + name + " " + word + "'"
                            + suggestion(at, word.toLowerCase(Locale.ROOT))
                                    .map(meant -> " (did you mean " + meant + "?)")
                                    .orElse("");
        }
        return new CliFault(Exit.USAGE, line + "; see " + name + " --help");
    }

    /** Empty if the closest command is not harmless: the next best one is then not what the operator meant. */
    private static Optional<String> suggestion(CommandLine group, String word) {
        String typed = group.getCommandSpec().qualifiedName() + " " + word;
        CommandLine root = group.getCommandSpec().root().commandLine();
        return HABITS.entrySet().stream()
                .filter(habit -> typed.matches(habit.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> Stream.concat(below(group), below(root).flatMap(UsageErrors::withCommands))
                        .filter(command -> isClose(word, command.getCommandName(), command.getParent() == group))
                        .min(Comparator.comparingInt(command -> Spelling.distance(word, command.getCommandName())))
                        .filter(command -> HARMLESS.contains(command.getCommandName())
                                || !command.getSubcommands().isEmpty())
                        .map(command -> command.getCommandSpec().qualifiedName()));
    }

    private static Stream<CommandLine> below(CommandLine group) {
        return group.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden());
    }

    private static Stream<CommandLine> withCommands(CommandLine group) {
        return Stream.concat(Stream.of(group), below(group));
    }

    /** A command of another group has to be spelt right. */
    private static boolean isClose(String word, String name, boolean isInGroup) {
        return isInGroup
                ? Spelling.distance(word, name) <= (name.length() > 5 ? 2 : 1)
                        || (word.length() > 2 && name.startsWith(word))
                : word.equals(name);
    }
}
