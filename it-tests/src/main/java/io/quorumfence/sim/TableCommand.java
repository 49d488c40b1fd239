package io.quorumfence.sim;

import io.quorumfence.sim.table.FaultTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./qf sim table}. */
@Command(
        name = "table",
        description = "Plays every ordinary fault and every pair, and fails if an entry is worse than recorded.",
        mixinStandardHelpOptions = true)
final class TableCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "PATTERN",
            arity = "0..1",
            description = "only the entries whose name begins like this regular expression")
    Pattern only = Pattern.compile("");

    @Option(names = "--timeline", description = "print the timeline of each run")
    boolean timeline;

    @Option(names = "--write", description = "record the results, and write them into the manual")
    boolean write;

    @Override
    public Integer call() throws IOException {
        Path root = SimCommands.MutantsIt.root();
        FaultTable table = FaultTable.play(
                only, timeline ? Optional.of(System.out::println) : Optional.empty(), System.out::println);
        List<String> worse = table.worseThan(FaultTable.recorded(root));
        worse.forEach(line -> System.out.println("WORSE than recorded: " + line));
        if (write) {
            table.write(root);
        }
        return worse.isEmpty() ? 0 : 1;
    }
}
