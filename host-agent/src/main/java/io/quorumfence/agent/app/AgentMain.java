package io.quorumfence.agent.app;

import io.quorumfence.agent.admin.cli.CellSetupCommand;
import io.quorumfence.agent.admin.cli.ConfigCommand;
import io.quorumfence.agent.admin.cli.DoctorCommand;
import io.quorumfence.agent.admin.cli.KeysCommand;
import io.quorumfence.agent.admin.cli.PowerCommand;
import io.quorumfence.agent.admin.cli.Rehearsal;
import io.quorumfence.agent.admin.cli.ReplayCommand;
import io.quorumfence.agent.admin.cli.ReportCommand;
import io.quorumfence.agent.admin.cli.StorageCheck;
import io.quorumfence.agent.admin.cli.StorageInit;
import io.quorumfence.agent.admin.cli.VmDefinitionCommand;
import io.quorumfence.agent.admin.cli.record.RecordCommand;
import io.quorumfence.agent.admin.doctor.AgentPages;
import io.quorumfence.agent.admin.setup.TooOldAgents;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.config.Secrets;
import io.quorumfence.agent.daemon.AgentProcess;
import io.quorumfence.agent.daemon.LastLines;
import io.quorumfence.agent.daemon.Reload;
import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.agent.fencing.local.FreezeSupport;
import io.quorumfence.agent.fencing.local.PtraceScope;
import io.quorumfence.agent.fencing.local.RunDirectory;
import io.quorumfence.agent.fencing.local.StartMark;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.UnfitDevices;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.Meaning;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Version;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The agent's main. Anything wrong at start is one line on standard error; exit code 64 for the command line, 78 for
 * the configuration and what it names, 69 when something right is not to be had.
 */
@Command(
        name = "qf-agent",
        version = Version.LINE,
        mixinStandardHelpOptions = true,
        subcommands = {
            StorageInit.class,
            StorageCheck.Group.class,
            RecordCommand.class,
            ReplayCommand.class,
            ConfigCommand.class,
            PowerCommand.class,
            KeysCommand.class,
            CellSetupCommand.class,
            DoctorCommand.class,
            ReportCommand.class,
            VmDefinitionCommand.class,
            Rehearsal.class,
            AutoComplete.GenerateCompletion.class
        },
        description = "The Quorumfence host agent.")
public final class AgentMain implements Callable<Integer> {
    static final int EXIT_USAGE = StartException.USAGE;
    static final int EXIT_CONFIG = StartException.CONFIG;
    static final int EXIT_UNAVAILABLE = StartException.UNAVAILABLE;

    @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml of this host")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Option(
            names = "--agent-properties",
            paramLabel = "FILE",
            description = "CloudStack's agent.properties, for self-fencing settings that agent.yaml omits")
    private @Nullable Path properties;

    @Option(
            names = "--check",
            description = "check the file, its keys and certificates and the members' releases, and start nothing")
    private boolean check;

    @Option(names = "--local", description = "with --check: do not ask the members")
    private boolean local;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    public static void main(String[] args) {
        Thread.setDefaultUncaughtExceptionHandler(LastLines::uncaught);
        // libvirt's texts are UTF-8, and JNA would follow the locale.
        System.setProperty("jna.encoding", "UTF-8");
        int code = commandLine().execute(args);
        if (code != 0) {
            System.exit(code);
        }
    }

    /** The command line, where a wrong one is 64 and one line. */
    public static CommandLine commandLine() {
        CommandLine line = new CommandLine(new AgentMain()).setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler((problem, words) -> {
            problem.getCommandLine().getErr().println("qf-agent: " + problem.getMessage() + "; see --help");
            return EXIT_USAGE;
        });
        return line;
    }

    /** Returns 0 once the agent runs; its threads keep the process alive. */
    @Override
    public Integer call() {
        try {
            // Every address is a literal: nothing here ever asks a name server.
            System.setProperty("vertx.disableDnsResolver", "true");
            StartConfig start = check ? StartConfig.checked(read()) : StartConfig.choose(config, this::read);
            AgentConfigFile.Explained explained = start.explained();
            AgentConfig read = explained.config();
            List<String> warnings = new ArrayList<>(start.warnings());
            PtraceScope.notice(PtraceScope.FILE).ifPresent(warnings::add);
            List<String> unfit = UnfitDevices.OF_HOST.among(read.cell().storages());
            if (check && !unfit.isEmpty()) {
                throw new StartException(unfit.get(0));
            }
            warnings.addAll(unfit); // an armed host whose agent does not start is reset
            if (check) {
                FreezeSupport.refusal(read).ifPresent(why -> {
                    if (read.cell().mustFreeze()) {
                        throw new StartException(why);
                    }
                    warnings.add(why);
                });
                checkReleases(read).ifPresent(warnings::add);
                PrintWriter out = spec.commandLine().getOut();
                read.notices().forEach(out::println);
                warnings.forEach(out::println);
                out.println(Meaning.of(read.cell(), explained.budget()));
                out.println(config + ": right");
                return 0;
            }
            StartMark.leave(read.run()).ifPresent(warnings::add);
            AgentProcess agent =
                    new AgentProcess(read, warnings, start.alert(), Meaning.of(read.cell(), explained.budget()));
            agent.start();
            Reload.on(this::read, read.cell(), Secrets.macKeys(read.security()), agent::seen);
            start.keep(config);
            return 0;
        } catch (StartException e) {
            return failed(e.getMessage(), e.exitCode());
        } catch (IOException e) {
            return failed(Causes.of(e), EXIT_UNAVAILABLE);
        } catch (IllegalArgumentException e) {
            return failed(Causes.of(e), EXIT_CONFIG); // an adapter's word on a value that the file gave it
        } catch (RuntimeException | LinkageError e) {
            // The host's fault or ours, perhaps for a moment only: nobody would start this agent again after a 78.
            return failed(Causes.of(e), EXIT_UNAVAILABLE);
        }
    }

    /** Refuses the restart of a running agent. A stopped one only gets a warning, so that it is started again. */
    private Optional<String> checkReleases(AgentConfig read) throws IOException {
        if (local || !new RunDirectory(read.run()).hadAgent()) {
            return Optional.empty();
        }
        try (AgentPages pages = AgentPages.ignoringExpiry(read)) {
            Map<HostId, String> versions = pages.versions();
            Optional<String> refusal = Optional.of(TooOldAgents.among(versions))
                    .filter(hosts -> !hosts.isEmpty())
                    .map(TooOldAgents::refusal);
            if (refusal.isPresent() && versions.containsKey(read.cell().host())) {
                throw new StartException(refusal.get());
            }
            return refusal;
        }
    }

    private AgentConfigFile.Explained read() {
        AgentProperties old = properties == null ? AgentProperties.none() : AgentProperties.read(properties);
        return AgentConfigFile.explained(config, old);
    }

    private int failed(@Nullable String line, int code) {
        spec.commandLine().getErr().println("qf-agent: " + line);
        return code;
    }
}
