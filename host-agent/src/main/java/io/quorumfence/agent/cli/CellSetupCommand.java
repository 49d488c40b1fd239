package io.quorumfence.agent.cli;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.doctor.StorageChecks;
import io.quorumfence.agent.process.StartConfig;
import io.quorumfence.agent.setup.ApplyOptions;
import io.quorumfence.agent.setup.CellApply;
import io.quorumfence.agent.setup.CellEnforce;
import io.quorumfence.agent.setup.CellFile;
import io.quorumfence.agent.setup.CellInit;
import io.quorumfence.agent.setup.CellKeys;
import io.quorumfence.agent.setup.ClientSetup;
import io.quorumfence.agent.setup.HostRejoin;
import io.quorumfence.agent.setup.LocalAgent;
import io.quorumfence.agent.setup.LocalChange;
import io.quorumfence.agent.setup.RemoteShell;
import io.quorumfence.agent.setup.Steps;
import io.quorumfence.config.HookMode;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code qf cell} commands that work over ssh, and the hidden commands that they run on the hosts. */
@Command(
        name = "cell",
        subcommands = CellStoragesCommand.class,
        mixinStandardHelpOptions = true,
        description = "Sets up and changes a cell over SSH.")
public final class CellSetupCommand {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** Which cell, and whether to change it. */
    static final class Target {
        @Parameters(index = "0", paramLabel = "CELL-FILE", description = "hosts and storages; see docs/setup.md")
        private Path file = Path.of("cell.yaml");

        @Option(names = "--dry-run", description = "check the hosts and list the steps, but change nothing")
        private boolean dryRun;
    }

    /** Where the cell's keys are. */
    static final class KeyDirectory {
        @Option(
                names = "--keys",
                paramLabel = "DIR",
                description = "the cell's keys; default CELL-keys beside the file")
        private @Nullable Path directory;

        CellKeys of(Target target, CellFile cell) {
            return new CellKeys(Objects.requireNonNullElse(directory, target.file.resolveSibling(cell.cell() + "-keys"))
                    .toAbsolutePath());
        }
    }

    @Command(
            name = "init",
            mixinStandardHelpOptions = true,
            description = {
                "Makes keys and configuration, formats the storages and starts the cell in shadow mode.",
                "It can be repeated, and never overwrites an existing cell."
            })
    int init(@Mixin Target target, @Mixin KeyDirectory keys) {
        return Operation.reported(spec, () -> {
            CellFile cell = CellFile.read(target.file);
            new CellInit(cell, keys.of(target, cell), RemoteShell.overSsh(), steps(target)).run();
            return 0;
        });
    }

    /** What qf cell apply may do beyond the cell file. */
    static final class Wishes {
        @Option(names = "--overwrite", description = "replace edits that were made on the hosts")
        private boolean overwrite;

        @Option(names = "--renew-certificates", description = "now, instead of 90 days before they expire")
        private boolean renew;

        @Option(names = "--rotate-mac-key", description = "replace the key that authenticates heartbeats")
        private boolean rotate;

        @Option(
                names = "--off",
                paramLabel = "HOST",
                split = ",",
                description = "confirms that this failed host, which the file removes, stays switched off")
        private Set<String> off = new HashSet<>();

        @Option(
                names = "--ignore",
                paramLabel = "CHECK",
                split = ",",
                description = "switch to mode enforce even if this check of qf doctor fails")
        private Set<String> ignored = new HashSet<>();
    }

    @Command(
            name = "apply",
            mixinStandardHelpOptions = true,
            description = {
                "Makes the cell match its file: hosts, storages, settings, coordinators, certificates and tokens.",
                "It shows the differences, changes one host at a time and can be repeated. VMs keep running."
            },
            footer = {"", "Exit codes: 0 it matches; 1 something is left to do; 69 a step failed; 78 refused."})
    int apply(@Mixin Target target, @Mixin KeyDirectory keys, @Mixin Wishes wishes) {
        return Operation.reported(spec, () -> {
            CellFile cell = CellFile.read(target.file);
            ApplyOptions options =
                    new ApplyOptions(wishes.overwrite, wishes.renew, wishes.rotate, wishes.off, wishes.ignored);
            return new CellApply(cell, keys.of(target, cell), RemoteShell.overSsh(), steps(target)).run(options)
                    ? 0
                    : 1;
        });
    }

    @Command(
            name = "enforce",
            mixinStandardHelpOptions = true,
            description = {
                "Runs qf doctor, then switches fencing and libvirt's hook on, one host at a time.",
                "It restarts libvirt where that is necessary. VMs keep running."
            })
    int enforce(
            @Mixin Target target,
            @Option(
                            names = "--hook",
                            paramLabel = "MODE",
                            defaultValue = "enforce",
                            description = "enforce (default), warn or off")
                    HookMode hook,
            @Option(
                            names = "--ignore",
                            paramLabel = "CHECK",
                            split = ",",
                            description = "continue even if this check fails")
                    @Nullable
                    Set<String> ignored) {
        return Operation.reported(spec, () -> {
            new CellEnforce(CellFile.read(target.file), RemoteShell.overSsh(), steps(target))
                    .run(hook, ignored == null ? Set.of() : ignored);
            return 0;
        });
    }

    @Command(
            name = "rejoin",
            mixinStandardHelpOptions = true,
            description = "Brings a reinstalled host back. Its old system must be off for good.")
    int rejoin(
            @Mixin Target target, @Mixin KeyDirectory keys, @Parameters(index = "1", paramLabel = "HOST") String host) {
        return Operation.reported(spec, () -> {
            CellFile cell = CellFile.read(target.file);
            new HostRejoin(cell, keys.of(target, cell), RemoteShell.overSsh(), steps(target)).run(cell.host(host));
            return 0;
        });
    }

    @Command(
            name = "connect",
            mixinStandardHelpOptions = true,
            description = "Lets root use qf on every host: lists the coordinators there, and adds a read-only token.")
    int connect(@Mixin Target target) {
        return Operation.reported(spec, () -> {
            new ClientSetup(CellFile.read(target.file), RemoteShell.overSsh(), steps(target)).connect();
            return 0;
        });
    }

    @Command(name = "unusable-storages", hidden = true)
    int unusableStorages(@Parameters(paramLabel = "FILE") Path file) {
        return Operation.reported(spec, () -> {
            StartConfig checked = StartConfig.checked(AgentConfigFile.explained(file, AgentProperties.none()));
            StorageChecks.unusable(checked.explained().config()).forEach((id, why) -> print(id + ": " + why));
            return 0;
        });
    }

    @Command(name = "pending", hidden = true)
    int pending() {
        return Operation.reported(spec, () -> print(String.join(" ", new LocalAgent().pending())));
    }

    @Command(name = "await", hidden = true)
    int await() {
        return Operation.reported(spec, () -> print(new LocalAgent().await()));
    }

    @Command(name = "require-silent", hidden = true)
    int requireSilent(@Parameters(paramLabel = "HOST") String host) {
        return Operation.reported(spec, () -> {
            new LocalAgent().requireSilent(host);
            return 0;
        });
    }

    @Command(name = "report", hidden = true)
    int report() {
        return Operation.reported(spec, () -> print(new LocalChange().report()));
    }

    @Command(name = "restart", hidden = true)
    int restart() {
        return Operation.reported(spec, () -> print(new LocalChange().restart()));
    }

    @Command(name = "await-safety", hidden = true)
    int awaitSafety(@Parameters(paramLabel = "HOST") String host) {
        return Operation.reported(spec, () -> {
            new LocalChange().awaitSafety(host);
            return 0;
        });
    }

    @Command(name = "await-catalog", hidden = true)
    int awaitCatalog() {
        return Operation.reported(spec, () -> {
            new LocalChange().awaitCatalog();
            return 0;
        });
    }

    @Command(name = "member", hidden = true)
    int member(
            @Parameters(paramLabel = "HOST") String host,
            @Option(names = "--remove") boolean remove,
            @Option(names = "--off") boolean off) {
        return Operation.reported(spec, () -> {
            new LocalChange().changeMember(host, !remove && !off, off);
            return 0;
        });
    }

    private Steps steps(Target target) {
        return new Steps(target.dryRun, this::print);
    }

    private int print(String line) {
        spec.commandLine().getOut().println(line);
        return 0;
    }
}
