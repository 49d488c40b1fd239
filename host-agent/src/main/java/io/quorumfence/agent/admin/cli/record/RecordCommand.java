package io.quorumfence.agent.admin.cli.record;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.StorageReader;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code record}: the cell record as it lies on the storages, whether an agent runs or not. */
@Command(
        name = "record",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = RecordCommand.USAGE,
        subcommands = {
            RecordCommand.Show.class,
            RecordCommand.Verify.class,
            RecordRepair.class,
            RecordRekey.class,
            RecordMigrate.class
        },
        description =
                "Reads the cell record from its storages, verifies them, repairs one, changes the key or the format.",
        footer = {"", "Exit codes: 0 fine; 1 findings; 64 the command line is wrong; 69 too little could be read."})
public final class RecordCommand implements Runnable {
    public static final int FINE = 0;
    public static final int FINDINGS = 1;
    public static final int USAGE = 64;
    public static final int UNAVAILABLE = 69;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "a command is missing: show, verify, repair, rekey or migrate");
    }

    /** A subcommand of {@code record}. A wrong configuration counts as a wrong command line, and takes one line. */
    @Command(mixinStandardHelpOptions = true, exitCodeOnInvalidInput = USAGE)
    abstract static class Subcommand implements Callable<Integer> {
        @Spec
        CommandSpec spec;

        /** Returns the exit code. */
        abstract int run(PrintWriter out) throws IOException, InterruptedException;

        @Override
        public Integer call() throws IOException, InterruptedException {
            try {
                return run(spec.commandLine().getOut());
            } catch (StartException | IllegalArgumentException e) {
                spec.commandLine().getErr().println("qf record: " + Causes.of(e));
                return USAGE;
            }
        }
    }

    /** A subcommand that writes to the storages of this host's agent.yaml. */
    abstract static class Change extends Subcommand {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "agent.yaml of this host (default: ${DEFAULT-VALUE})")
        Path config = Path.of("/etc/quorumfence/agent.yaml");

        int refused(String line, int code) {
            spec.commandLine().getErr().println("qf record " + spec.name() + ": " + line);
            return code;
        }
    }

    private static RecordPicture picture(RecordOptions options, StorageReader.Depth depth) {
        return RecordPicture.of(options.read(depth), () -> options.read(StorageReader.Depth.RECORD));
    }

    private static int code(RecordPicture picture) {
        if (!picture.hasMajority()) {
            return UNAVAILABLE;
        }
        return picture.findings().isEmpty() ? FINE : FINDINGS;
    }

    @Command(name = "show", description = "The verdict, then hosts, claims, permits and how fresh each storage is.")
    static final class Show extends Subcommand {
        @Mixin
        private RecordOptions options = new RecordOptions();

        @Override
        int run(PrintWriter out) {
            RecordPicture picture = picture(options, StorageReader.Depth.RECORD);
            RecordScreen screen = new RecordScreen(picture);

            (options.wantsJson() ? RecordJson.show(picture) : screen.show()).forEach(out::println);
            return code(picture);
        }
    }

    @Command(name = "verify", description = "Checks every copy of every block: MAC, format, place, age.")
    static final class Verify extends Subcommand {
        @Mixin
        private RecordOptions options = new RecordOptions();

        @Override
        int run(PrintWriter out) {
            RecordPicture picture = picture(options, StorageReader.Depth.ALL);

            (options.wantsJson() ? RecordJson.verify(picture) : new RecordScreen(picture).verify())
                    .forEach(out::println);
            return code(picture);
        }
    }
}
