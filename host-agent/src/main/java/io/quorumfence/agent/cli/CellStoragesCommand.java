package io.quorumfence.agent.cli;

import io.quorumfence.agent.app.StartException;
import io.quorumfence.agent.effect.storage.StorageInitException;
import io.quorumfence.agent.setup.LocalStorages;
import io.quorumfence.model.StorageId;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** One step of a change of storages on this host. The next storages come as YAML on standard input. */
@Command(name = "storages", hidden = true)
final class CellStoragesCommand implements Callable<Integer> {
    private static final Path FILE = Path.of("/etc/quorumfence/agent.yaml");

    enum Action {
        STATE,
        PREPARE,
        LOOK,
        CLOSE,
        ADMIT
    }

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Parameters(index = "0")
    private Action action = Action.STATE;

    @Parameters(index = "1..*", paramLabel = "ID=EPOCH")
    private Map<String, Long> prepared = new HashMap<>();

    @Override
    public Integer call() {
        return Operation.reported(spec, () -> {
            try {
                String storages = SmallFile.standardInput();
                spec.commandLine().getOut().println(run(new LocalStorages(FILE, storages)));
                return 0;
            } catch (StorageInitException e) {
                throw StartException.unavailable(e.line());
            }
        });
    }

    private String run(LocalStorages local) throws IOException, InterruptedException, StorageInitException {
        Map<StorageId, Long> epochs = new HashMap<>();
        prepared.forEach((id, epoch) -> epochs.put(new StorageId(id), epoch));
        return switch (action) {
            case STATE -> local.state();
            case PREPARE ->
                local.prepare().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
            case LOOK -> {
                local.look(epochs);
                yield "";
            }
            case CLOSE -> {
                local.close(epochs);
                yield "";
            }
            case ADMIT -> local.admit() ? "reload" : "";
        };
    }
}
