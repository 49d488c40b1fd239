package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.doctor.StorageChecks;
import io.quorumfence.agent.admin.setup.ApplyOptions;
import io.quorumfence.agent.admin.setup.ApplyReport;
import io.quorumfence.agent.admin.setup.CellApply;
import io.quorumfence.agent.admin.setup.CellBackup;
import io.quorumfence.agent.admin.setup.CellEnforce;
import io.quorumfence.agent.admin.setup.CellFile;
import io.quorumfence.agent.admin.setup.CellInit;
import io.quorumfence.agent.admin.setup.CellKeys;
import io.quorumfence.agent.admin.setup.CellRestore;
import io.quorumfence.agent.admin.setup.HostRejoin;
import io.quorumfence.agent.admin.setup.LocalAgent;
import io.quorumfence.agent.admin.setup.LocalChange;
import io.quorumfence.agent.admin.setup.RebuiltCellFile;
import io.quorumfence.agent.admin.setup.RemoteShell;
import io.quorumfence.agent.admin.setup.Steps;
import io.quorumfence.agent.admin.setup.StoredCellFile;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.AbandonedStorages;
import io.quorumfence.agent.storage.StorageInitException;
import io.quorumfence.agent.vm.host.LinkSpeeds;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.CellId;
import io.quorumfence.terminal.Terminal;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code qf cell} commands that work over ssh, and the hidden commands that they run on the hosts. */
@Command(
        name = "cell",
        subcommands = {CellStoragesCommand.class, SwitchCommand.Disable.class, SwitchCommand.Enable.class},
        mixinStandardHelpOptions = true,
        description = "Sets up and changes a cell over SSH.")
public final class CellSetupCommand {
    @Spec
    private CommandSpec spec;

    /** Which cell. */
    static final class Target {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "CELL-FILE",
                description = "hosts and storages; default: the applied file, which qf cell show prints")
        private @Nullable Path file;
    }

    /** Whether to change it. */
    static final class Consent {
        @Option(
                names = {"-y", "--yes"},
                description = "do not ask before a change that reduces protection")
        private boolean yes;

        @Option(names = "--dry-run", description = "check the hosts and list the steps, but change nothing")
        private boolean dryRun;
    }

    /** Where the cell's keys are. */
    static final class KeyDirectory {
        @Option(
                names = "--keys",
                paramLabel = "DIR",
                description = "the cell's keys; default CELL-keys beside the file, or without a file in your home")
        private @Nullable Path directory;

        CellKeys of(@Nullable Path file, CellId cell) {
            String name = cell + "-keys";
            Path usual = file == null ? Path.of(System.getProperty("user.home"), name) : file.resolveSibling(name);
            return new CellKeys(Objects.requireNonNullElse(directory, usual).toAbsolutePath());
        }
    }

    @Command(
            name = "init",
            mixinStandardHelpOptions = true,
            description = {
                "Makes keys and configuration, formats the storages and starts the cell in shadow mode.",
                "It can be repeated, and never overwrites an existing cell."
            })
    int init(
            @Parameters(paramLabel = "CELL-FILE", description = "hosts and storages; see docs/reference/setup.md")
                    Path file,
            @Mixin Consent consent,
            @Mixin KeyDirectory keys) {
        return Operation.reported(spec, () -> {
            CellFile cell = CellFile.read(file);
            new CellInit(cell, keys.of(file, cell.cell()), RemoteShell.overSsh(), steps(consent)).run();
            return 0;
        });
    }

    /** What qf cell apply may do beyond the cell file. */
    static final class Wishes {
        @Option(
                names = "--overwrite",
                description = "replace edits that were made on the hosts, and undo changes that this file lacks")
        private boolean overwrite;

        @Option(names = "--renew-certificates", description = "now, instead of 90 days before they expire")
        private boolean renew;

        @Option(names = "--rotate-mac-key", description = "replace the key that authenticates heartbeats")
        private boolean rotate;

        @Option(names = "--rotate-ssh-key", description = "replace the key with which hosts fence each other")
        private boolean rotateSsh;

        @Option(
                names = "--replace-authority",
                description = "make a new certificate authority, also if the key directory is lost")
        private boolean replaceAuthority;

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

        @Option(names = "--json", description = "print what changed or would change; the text goes to standard error")
        private boolean json;
    }

    @Command(
            name = "apply",
            mixinStandardHelpOptions = true,
            description = {
                "Makes the cell match its file: hosts, storages, settings, coordinators, certificates and tokens.",
                "It shows the differences, changes one host at a time and can be repeated. VMs keep running."
            },
            footer = {"", "Exit codes: 0 it matches; 1 something is left to do; 69 a step failed; 78 refused."})
    int apply(@Mixin Target target, @Mixin Consent consent, @Mixin KeyDirectory keys, @Mixin Wishes wishes) {
        return Operation.reported(spec, () -> {
            ApplyOptions options = new ApplyOptions(
                    wishes.overwrite,
                    wishes.renew,
                    wishes.rotate,
                    wishes.off,
                    wishes.ignored,
                    wishes.replaceAuthority,
                    wishes.rotateSsh);
            Steps steps = wishes.json ? steps(consent, spec.commandLine().getErr()) : steps(consent);
            ApplyReport report = new ApplyReport();
            try {
                CellFile cell = read(target.file);
                return new CellApply(cell, keys.of(target.file, cell.cell()), RemoteShell.overSsh(), steps)
                                .run(options, report)
                        ? 0
                        : 1;
            } finally {
                if (wishes.json) {
                    print(report.json(consent.dryRun));
                }
            }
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
            @Mixin Consent consent,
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
            new CellEnforce(read(target.file), RemoteShell.overSsh(), steps(consent))
                    .run(hook, ignored == null ? Set.of() : ignored);
            return 0;
        });
    }

    @Command(
            name = "rejoin",
            mixinStandardHelpOptions = true,
            description = "Brings a reinstalled host back. Its old system must be off for good.")
    int rejoin(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "[CELL-FILE] HOST",
                            hideParamSyntax = true,
                            description = "the host; without a cell file, the applied one counts")
                    List<String> words,
            @Mixin Consent consent,
            @Mixin KeyDirectory keys,
            @Option(names = "--replace-authority", description = "if the key directory is lost, make a new one first")
                    boolean replaceAuthority) {
        if (words.size() > 2) {
            throw new ParameterException(spec.commandLine(), "rejoin takes one host at a time");
        }
        return Operation.reported(spec, () -> {
            Path file = words.size() == 2 ? Path.of(words.get(0)) : null;
            CellFile cell = read(file);
            new HostRejoin(cell, keys.of(file, cell.cell()), RemoteShell.overSsh(), steps(consent))
                    .run(cell.host(words.get(words.size() - 1)), replaceAuthority);
            return 0;
        });
    }

    @Command(
            name = "backup",
            mixinStandardHelpOptions = true,
            description =
                    "Writes the cell file, tokens and all VMs' definitions, policies and firmware state to a file.",
            footer = {"", "Exit codes: 0 the archive is complete; 1 it has the gaps that are listed."})
    int backup(@Parameters(paramLabel = "ARCHIVE", description = "a new file") Path archive) {
        return Operation.reported(spec, () -> new CellBackup().write(archive, this::print) ? 0 : 1);
    }

    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            description = "Rebuilds the cell from an archive on freshly installed hosts. It starts no VM, and lists"
                    + " those that ran.")
    int restore(
            @Parameters(paramLabel = "ARCHIVE", description = "from qf cell backup") Path archive,
            @Option(names = "--file", paramLabel = "CELL-FILE", description = "if hosts or storages have changed")
                    @Nullable
                    Path file,
            @Option(
                            names = "--off",
                            paramLabel = "HOST",
                            split = ",",
                            description = "confirms that this old host, which that file lacks, stays switched off")
                    @Nullable
                    Set<String> off,
            @Mixin Consent consent,
            @Mixin KeyDirectory keys) {
        return Operation.reported(spec, () -> {
            new CellRestore(archive, Optional.ofNullable(file).map(CellFile::read), cell -> keys.of(archive, cell))
                    .run(Objects.requireNonNullElse(off, Set.of()), RemoteShell.overSsh(), steps(consent));
            return 0;
        });
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = "Prints the applied cell file: the newest copy on the hosts that ssh reaches.")
    int show(
            @Option(names = "--local", description = "this host's copy, without ssh") boolean local,
            @Option(names = "--rebuild", description = "derive a lost file from this host's configuration")
                    boolean rebuild,
            @Option(names = "--archive", paramLabel = "ARCHIVE", description = "the copy in this backup") @Nullable
                    Path archive,
            @Option(names = "--vms", description = "with --archive: instead, the VMs that ran at the backup")
                    boolean vms,
            @Mixin KeyDirectory keys) {
        if (vms && archive == null) {
            throw new ParameterException(spec.commandLine(), "--vms needs --archive");
        }
        return Operation.reported(spec, () -> {
            if (archive != null && vms) {
                new CellRestore(archive, Optional.empty(), cell -> keys.of(archive, cell))
                        .whatRan()
                        .forEach(this::print);
                return 0;
            }
            if (archive != null) {
                return print(StoredCellFile.inArchive(archive, cell -> keys.of(archive, cell))
                        .text()
                        .stripTrailing());
            }
            if (rebuild) {
                return print(RebuiltCellFile.ofThisHost().stripTrailing());
            }
            StoredCellFile stored =
                    local ? StoredCellFile.local() : StoredCellFile.local().compared(RemoteShell.overSsh());
            stored.warnings().forEach(spec.commandLine().getErr()::println);
            spec.commandLine().getOut().append(stored.text()).flush();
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

    @Command(name = "abandoned-storages", hidden = true)
    int abandonedStorages(@Parameters(paramLabel = "FILE") Path file) {
        return Operation.reported(spec, () -> {
            AgentConfig config = AgentConfigFile.read(file);
            AbandonedStorages storages =
                    new AbandonedStorages(config.cell(), Secrets.macKeys(config.security()), Natives.directory());
            try {
                return print(storages.holdOldCell() ? "yes" : "");
            } catch (StorageInitException e) {
                throw new StartException(e.line(), e);
            }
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

    /** Prints the speed in Mbit/s of the card that leads to each address, or 0 if it is not known. */
    @Command(name = "link-speeds", hidden = true)
    int linkSpeeds(@Parameters(paramLabel = "ADDRESS", arity = "1..*") List<String> addresses) {
        addresses.forEach(
                address -> print(String.valueOf(LinkSpeeds.towards(address).orElse(0L))));
        return 0;
    }

    @Command(name = "report", hidden = true)
    int report() {
        return Operation.reported(spec, () -> print(new LocalChange().report()));
    }

    @Command(name = "restart", hidden = true)
    int restart() {
        return Operation.reported(spec, () -> print(new LocalChange().restart()));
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

    /** The command itself names the hosts that it does not reach. */
    private static CellFile read(@Nullable Path file) {
        return file == null ? StoredCellFile.newest(RemoteShell.overSsh(), warning -> {}) : CellFile.read(file);
    }

    private Steps steps(Consent consent) {
        return steps(consent, spec.commandLine().getOut());
    }

    private static Steps steps(Consent consent, PrintWriter out) {
        return new Steps(
                consent.dryRun,
                out::println,
                question -> consent.yes || !Terminal.isAttended() || Terminal.confirms(out, question));
    }

    private int print(String line) {
        spec.commandLine().getOut().println(line);
        return 0;
    }
}
