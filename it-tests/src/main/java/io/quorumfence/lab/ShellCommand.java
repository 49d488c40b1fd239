package io.quorumfence.lab;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabException;
import io.quorumfence.lab.ground.Labs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf lab shell h1}: a shell, or one command, inside a host of a lab. */
@Command(
        name = "shell",
        description = "A shell or a command inside a host.",
        modelTransformer = ShellCommand.OptionsEndAtHost.class,
        mixinStandardHelpOptions = true)
final class ShellCommand implements Callable<Integer> {
    /** The options after the host are the command's. */
    static final class OptionsEndAtHost implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec spec) {
            spec.parser().stopAtPositional(true);
            return spec;
        }
    }

    @Option(names = "--lab", description = "Which lab (default: the only one).")
    private String lab = "";

    @Parameters(index = "0", paramLabel = "HOST", description = "h1, h2, ...")
    private String host = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "What to run (default: bash).")
    private List<String> command = List.of();

    @Override
    public Integer call() throws InterruptedException {
        List<String> words = new ArrayList<>(Labs.inside(Labs.choose(lab), host));
        // The lab's scripts stand in for what a real host has installed, such as qf-agent.
        words.addAll(List.of(
                "env", "PATH=" + System.getenv("PATH") + ":" + Checkout.find().scripts()));
        List<String> given = command.stream().dropWhile("--"::equals).toList();
        words.addAll(given.isEmpty() ? List.of("bash") : given);
        try {
            return new ProcessBuilder(words).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new LabException("cannot enter " + host + ": " + e.getMessage(), e);
        }
    }
}
