package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.receiver.ReceiverSection;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Derives a cell file from the configuration of one host, for a cell whose file is lost. */
public final class RebuiltCellFile {
    private RebuiltCellFile() {}

    /** Blocks. */
    public static String ofThisHost() throws IOException {
        return of(read(GeneratedFiles.AGENT), read(GeneratedFiles.COORDINATOR));
    }

    private static Settings read(String file) throws IOException {
        if (!Files.exists(Path.of(file))) {
            throw new StartException(file + " does not exist; run this on a host that has a coordinator");
        }
        return Settings.parse(TextFile.read(Path.of(file)))
                .orElseThrow(() -> new StartException(file + " is not valid YAML"));
    }

    static String of(Settings agent, Settings coordinator) {
        List<?> planes = agent.get("planes").orElse(null) instanceof List<?> names ? names : List.of();
        List<Settings> hosts = agent.list("members").stream()
                .filter(member -> !SurveyedCell.isRemoved(member))
                .map(member -> host(member, planes))
                .toList();
        Settings entry = coordinator.list("cells").stream()
                .filter(cell -> cell.get("cell").equals(agent.get("cell")))
                .findFirst()
                .orElse(Settings.NONE);
        Settings file = Settings.NONE
                .taking("cell", agent)
                .withList("hosts", hosts)
                .taking("storages", agent)
                .taking(ReceiverSection.KEY, entry)
                .with("coordinatorPort", coordinator.get("listen.port").orElse(null))
                .with(
                        "agent",
                        without(agent, CellFile.GENERATED)
                                .with("hook.mode", null)
                                .tree())
                .with(
                        "coordinator",
                        without(
                                        coordinator.under(entry.tree()),
                                        List.of("cells", "cell", "agents", "listen.port", ReceiverSection.KEY))
                                .tree());
        return "# Rebuilt from the files of " + SurveyedCell.nameOf(agent)
                + ". Check it with qf cell apply --dry-run.\n" + GeneratedFiles.yaml(file.tree());
    }

    /** The order of a host's addresses is the order of the planes. */
    private static Settings host(Settings member, List<?> planes) {
        Map<String, Object> known =
                Settings.of(member.get("addresses").orElse(null)).tree();
        Map<String, Object> addresses = new LinkedHashMap<>();
        planes.stream().map(String::valueOf).forEach(plane -> addresses.put(plane, known.getOrDefault(plane, "")));
        return Settings.NONE.taking("host", member).with("addresses", addresses);
    }

    private static Settings without(Settings settings, List<String> keys) {
        Settings rest = settings;
        for (String key : keys) {
            rest = rest.with(key, null);
        }
        return rest;
    }
}
