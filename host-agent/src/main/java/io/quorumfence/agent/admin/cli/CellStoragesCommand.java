package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.setup.LocalStorages;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.storage.StorageInitException;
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

/** This host's step when {@code qf cell apply} changes the quorum storages. The next ones come as YAML on stdin. */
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
