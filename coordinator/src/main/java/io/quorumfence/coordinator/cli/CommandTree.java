package io.quorumfence.coordinator.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The commands of {@code qf}, and their order in its help. */
final class CommandTree {
    /** The system property that names the directory of the agent's jars. */
    private static final String AGENT = "qf.agent";

    private static final List<Class<?>> COMMANDS = List.of(
            StatusCommand.class,
            WatchCommand.class,
            ExplainCommand.class,
            HostsCommand.class,
            VmsCommand.class,
            HostCommand.class,
            CellCommand.class,
            VmCommand.class,
            PlanCommand.class,
            RecoveryStatusCommand.class,
            HookCommand.class,
            AlertCommand.class,
            CloudStackCommand.class,
            PowerCommand.class,
            RequestCommands.Start.class,
            RequestCommands.Fence.class,
            RequestCommands.Cancel.class,
            RedeemCommand.class,
            PermitCommand.class,
            DecisionsCommand.class,
            EventsCommand.class,
            TokenCommand.class,
            NameCompletion.class);

    private static final List<String> DAILY =
            List.of("status", "hosts", "vms", "explain", "watch", "host", "vm", "cell", "doctor", "help");
    /** Only qf help --all lists them. */
    private static final List<String> FOR_PROGRAMS = List.of(
            "start-request",
            "fence-request",
            "cancel",
            "redeem",
            "permit",
            "decisions",
            "replay",
            "record",
            "generate-completion");

    /** They keep working, but qf cell apply has taken their place in the help. */
    private static final Set<String> SUPERSEDED = Set.of("qf cell add-host", "qf cell remove-host");
    /** Without the agent's package these end with exit code 69, where an unknown command ends with 64. */
    private static final Pattern OF_AGENT = Pattern.compile("(record|replay|report|config|doctor|keys|storage(-init)?"
            + "|cell (init|apply|enforce|rejoin|show|disable|enable|backup|restore)"
            + "|vm (dumpxml|edit|define)|power check)(?= |$)");

    private CommandTree() {}

    /** Inspecting every command takes picocli longer than most take to run, so it gets only what the words need. */
    static CommandLine of(Qf qf, String... words) {
        CommandLine root = new CommandLine(qf);
        COMMANDS.stream().filter(type -> List.of(words).contains(name(type))).forEach(root::addSubcommand);
        List<String> path = withoutGlobalOptions(root, List.of(words));
        if (reachesCommand(root, path)) {
            return root;
        }
        COMMANDS.stream()
                .filter(type -> !root.getSubcommands().containsKey(name(type)))
                .forEach(root::addSubcommand);
        root.addSubcommand(HelpCommand.class).addSubcommand(CompletionScript.class);
        Optional.ofNullable(System.getProperty(AGENT))
                .map(Path::of)
                .flatMap(AgentCommands::load)
                .ifPresentOrElse(agent -> agent.addTo(root), () -> refuseAgentCommand(path));
        root.getSubcommands().values().stream()
                .flatMap(group -> group.getSubcommands().values().stream())
                .map(CommandLine::getCommandSpec)
                .filter(command -> SUPERSEDED.contains(command.qualifiedName()))
                .forEach(command -> command.usageMessage().hidden(true));
        root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING, CommandTree::overview);
        return root;
    }

    private static String name(Class<?> type) {
        return type.getAnnotation(Command.class).name();
    }

    private static List<String> withoutGlobalOptions(CommandLine root, List<String> words) {
        CommandLine.Model.OptionSpec option =
                words.size() < 2 ? null : root.getCommandSpec().optionsMap().get(words.get(0));
        return option == null || option.arity().min() == 0
                ? words
                : withoutGlobalOptions(root, words.subList(2, words.size()));
    }

    private static boolean reachesCommand(CommandLine group, List<String> path) {
        CommandLine next = path.isEmpty() ? null : group.getSubcommands().get(path.get(0));
        return next != null && (next.getSubcommands().isEmpty() || reachesCommand(next, path.subList(1, path.size())));
    }

    private static void refuseAgentCommand(List<String> path) {
        Matcher command = OF_AGENT.matcher(String.join(" ", path));
        if (command.lookingAt()) {
            throw new CliFault(
                    Exit.UNAVAILABLE,
                    "'" + command.group()
                            + "' needs the package quorumfence-agent, which is not installed on this machine");
        }
    }

    private static String overview(Help help) {
        List<String> others = help.subcommands().keySet().stream()
                .filter(name -> !DAILY.contains(name) && !FOR_PROGRAMS.contains(name))
                .sorted()
                .toList();
        return section(help, "Daily commands", DAILY)
                + section(help, "Checks, set-up and repair", others)
                + "\nqf help --all also has the commands for cloud managers and developers.\n"
                + "\nOptions of every command:\n";
    }

    private static String section(Help help, String heading, List<String> names) {
        Map<String, Help> commands = new LinkedHashMap<>();
        names.stream()
                .filter(help.subcommands()::containsKey)
                .forEach(name -> commands.put(name, help.subcommands().get(name)));
        return "\n" + heading + ":\n" + help.commandList(commands);
    }
}
