package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.host.Natives;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.storage.StorageProbe;
import io.quorumfence.config.Profile;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code storage check}: one verdict for each storage. Exit code 0 when all are fit, else 1. */
@Command(
        name = "check",
        description = "Says whether storages are fit for the quorum, and which profile their latency needs.")
public final class StorageCheck extends Subcommand {
    /** A lease must outlast two beat rounds and one other operation between them. */
    private static final int REQUESTS_PER_LEASE = 12;

    /** The parent command. */
    @Command(
            name = "storage",
            mixinStandardHelpOptions = true,
            subcommands = StorageCheck.class,
            description = "Examines quorum storages.")
    public static final class Group {}

    @Option(names = "--config", paramLabel = "FILE", description = "agent.yaml, or a file with only its storages")
    private Path config = Path.of("/etc/quorumfence/agent.yaml");

    @Option(names = "--limit", paramLabel = "SECONDS", description = "longest wait (default: ${DEFAULT-VALUE})")
    private int limitSeconds = 90;

    @Parameters(
            paramLabel = "STORAGE",
            description = "a directory, file or device, or an id in the configuration (default: all ids)")
    private List<String> names = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        if (limitSeconds < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--limit must be 1 or more");
        }
        try {
            List<StorageSpec> storages = names.isEmpty()
                    ? configured()
                    : names.stream().map(this::named).toList();
            boolean fit = true;
            for (StorageSpec storage : storages) {
                fit &= check(storage);
            }
            return fit ? 0 : 1;
        } catch (StartException e) {
            err().println("storage check: " + e.getMessage());
            return e.exitCode();
        }
    }

    private List<StorageSpec> configured() {
        return AgentConfigFile.storages(config);
    }

    private StorageSpec named(String name) {
        if (name.contains("/") || name.equals(".")) {
            return new StorageSpec(
                    new StorageId("unnamed"), Path.of(name).toAbsolutePath().toString(), Optional.empty());
        }
        return configured().stream()
                .filter(storage -> storage.id().value().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartException(
                        "storage '" + name + "' is not in " + config + "; write a path as ./" + name));
    }

    private boolean check(StorageSpec storage) throws InterruptedException {
        try (StorageProbe probe = new StorageProbe(storage, Natives.directory())) {
            var measuring = Threads.call("check-" + storage.id(), probe::measure);
            return judge(storage, measuring.get(limitSeconds, TimeUnit.SECONDS));
        } catch (TimeoutException e) {
            return say(storage, false, "no result in " + limitSeconds + " s");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return say(
                    storage,
                    false,
                    cause.getMessage() + (cause instanceof AccessDeniedException ? ": permission denied" : ""));
        }
    }

    private boolean judge(StorageSpec storage, StorageProbe.Result result) {
        List<String> profiles = profilesFor(result.slowest());
        String line = String.format(
                Locale.ROOT,
                "a request takes %.1f ms (slowest %.1f ms); %s",
                result.median().toNanos() / 1e6,
                result.slowest().toNanos() / 1e6,
                profiles.isEmpty() ? "too slow for every profile" : "profiles: " + String.join(", ", profiles));
        boolean fit = say(storage, !profiles.isEmpty(), line);
        result.notes().forEach(note -> out().println("  note: " + note));
        return fit;
    }

    /** Those whose lease a storage of this latency can renew by itself. */
    static List<String> profilesFor(Duration request) {
        Duration needed = request.multipliedBy(REQUESTS_PER_LEASE);
        return Stream.of(Profile.values())
                .filter(profile -> needed.plus(profile.deadlines().beat())
                                .compareTo(profile.deadlines().self())
                        <= 0)
                .map(profile -> profile.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    private boolean say(StorageSpec storage, boolean fit, String why) {
        out().println(storage.path() + (fit ? ": fit: " : ": unfit: ") + why);
        return fit;
    }
}
