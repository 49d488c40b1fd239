package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.vm.host.ManualDefinition;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code qf vm dumpxml}, {@code edit} and {@code define}. They need this host's key, which only root can read. */
@Command(
        name = "vm",
        mixinStandardHelpOptions = true,
        description = "Prints and repairs the definition of a VM that does not run.")
public final class VmDefinitionCommand {
    private static final String FORCE = "define it although it is held or tied to another host; this can lose data";
    private static final String OTHER_DISKS =
            "the VM last ran with other disks than its stored definition names; choose --live or --stored";

    @Spec
    private CommandSpec spec;

    /** The arguments of all three commands. */
    static final class Target {
        @Parameters(index = "0", paramLabel = "VM", description = "its name or UUID")
        private String vm = "";

        @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml of this host")
        private Path config = Path.of("/etc/quorumfence/agent.yaml");

        @Option(names = "--live", description = "the VM as it last ran, with hot-plugged devices")
        private boolean live;

        @Option(names = "--stored", description = "its stored definition, with pending edits (default)")
        private boolean stored;

        @Option(
                names = "--from",
                paramLabel = "HOST",
                description = "whose definition, if those of a stopped VM differ")
        private @Nullable String from;

        String xml(Definition definition) throws IOException {
            if (!live && !stored && ManualDefinition.disksDiffer(definition)) {
                throw StartException.unavailable(OTHER_DISKS);
            }
            return live || definition.persistent().isEmpty() ? definition.live() : definition.persistent();
        }
    }

    private interface Work {
        void on(VmRepair repair) throws IOException, InterruptedException;
    }

    @Command(
            name = "dumpxml",
            mixinStandardHelpOptions = true,
            description = "Prints a VM's definition from the catalog, console passwords included.")
    int dumpxml(@Mixin Target target) {
        return run(target, repair -> {
            repair.doubt().ifPresent(why -> spec.commandLine().getErr().println("warning: " + why));
            // XML is UTF-8 in any locale.
            System.out.writeBytes(target.xml(repair.definition()).getBytes(StandardCharsets.UTF_8));
            if (System.out.checkError()) {
                throw new IOException("cannot write to standard output");
            }
        });
    }

    @Command(
            name = "define",
            mixinStandardHelpOptions = true,
            description = "Defines a stopped or down VM on this host. Its next start uses that definition.")
    int define(
            @Mixin Target target,
            @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = "default: from the catalog")
                    @Nullable
                    Path file,
            @Option(names = "--force", description = FORCE) boolean force) {
        return run(target, repair -> {
            repair.check(force);
            repair.define(file == null ? target.xml(repair.definition()) : TextFile.read(file), force, this::say);
        });
    }

    @Command(
            name = "edit",
            mixinStandardHelpOptions = true,
            description = "Opens the definition of a stopped or down VM in VISUAL or EDITOR, and defines it here.")
    int edit(@Mixin Target target, @Option(names = "--force", description = FORCE) boolean force) {
        return run(target, repair -> {
            repair.check(force);
            String before = target.xml(repair.definition());
            // A private directory also hides the editor's backup files.
            Path directory = Files.createTempDirectory("qf-vm-");
            Path file = Files.writeString(directory.resolve("definition.xml"), before);
            try {
                runEditor(file);
                String after = TextFile.read(file);
                if (after.equals(before)) {
                    say("Nothing was changed.");
                } else {
                    repair.define(after, force, this::say);
                }
            } catch (IOException | StartException e) {
                throw StartException.unavailable(Phrases.ended(Causes.of(e)) + " Your text is in " + file);
            }
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path left : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(left);
                }
            }
        });
    }

    private static void runEditor(Path file) throws IOException, InterruptedException {
        String editor = Stream.of("VISUAL", "EDITOR")
                .map(name -> System.getenv().getOrDefault(name, ""))
                .filter(value -> !value.isBlank())
                .findFirst()
                .orElse("vi");
        int code = new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", file.toString())
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("the editor ended with code " + code + ", so nothing was defined");
        }
    }

    private int run(Target target, Work work) {
        if (target.live && target.stored) {
            throw new CommandLine.ParameterException(spec.commandLine(), "give --live or --stored, not both");
        }
        return Operation.reported(spec, () -> {
            AgentConfig config = AgentConfigFile.read(target.config);
            if (!Files.isReadable(config.security().tlsKey())) {
                throw new StartException("cannot read " + config.security().tlsKey() + "; run this as root on a host");
            }
            try (AgentPages agent = new AgentPages(config)) {
                work.on(new VmRepair(config, agent, target.vm, Optional.ofNullable(target.from)));
            }
            return 0;
        });
    }

    private void say(String line) {
        spec.commandLine().getOut().println(line);
    }
}
