package io.quorumfence.coordinator.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf help}. The manual page is made from its output. */
@Command(name = "help", description = "Shows the help of a command, such as qf help cell apply.")
final class HelpCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMAND")
    private List<String> path = new ArrayList<>();

    @Option(names = "--all", description = "add the help of every command below it")
    private boolean all;

    @Override
    public void run() {
        CommandLine command = spec.root().commandLine();
        for (String name : path) {
            CommandLine next = command.getSubcommands().get(name);
            if (next == null) {
                throw new CommandLine.ParameterException(command, "there is no command '" + name + "'");
            }
            command = next;
        }
        PrintWriter out = spec.commandLine().getOut();
        command.usage(out);
        if (all) {
            printBelow(command, out);
        }
    }

    /** Leaves out the global options and exit codes, which the first page has shown. */
    private void printBelow(CommandLine group, PrintWriter out) {
        for (CommandLine command : group.getSubcommands().values()) {
            CommandSpec shown = command.getCommandSpec();
            if (command.getSubcommands().isEmpty() && !shown.usageMessage().hidden()) {
                CommandSpec own = CommandSpec.create().name(shown.qualifiedName());
                own.usageMessage().description(shown.usageMessage().description());
                if (!Arrays.equals(
                        shown.usageMessage().footer(),
                        spec.root().usageMessage().footer())) {
                    own.usageMessage().footer(shown.usageMessage().footer());
                }
                shown.options().stream()
                        .filter(option -> spec.root().findOption(option.longestName()) == null)
                        .forEach(option ->
                                own.addOption(OptionSpec.builder(option).build()));
                shown.positionalParameters().forEach(own::addPositional);
                out.println("\n## " + own.name());
                new CommandLine(own).usage(out, Help.Ansi.OFF);
            }
            printBelow(command, out);
        }
    }
}
