package io.quorumfence.agent.vm;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.wire.MacKeys;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds and reads the VM catalog on this host's disk, for commands such as a backup of the cell. Blocks. */
public final class StoredCatalog {
    private StoredCatalog() {}

    /** Beside the journal and not in it: journals are passed around, and definitions may hold secrets. */
    public static Path directory(AgentConfig config) {
        return config.journal()
                .resolveSibling("vm-catalog")
                .resolve(config.cell().cell().value());
    }

    /** The keys for the firmware state in the catalog. */
    public static List<byte[]> firmwareKeys(MacKeys keys) {
        return keys.derive("firmware state");
    }

    /** The names of the VMs whose firmware state these keys do not open. */
    public static List<String> unreadable(AgentConfig config, MacKeys keys) throws IOException {
        return unreadable(directory(config), firmwareKeys(keys));
    }

    static List<String> unreadable(Path directory, List<byte[]> keys) throws IOException {
        List<String> names = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "vm-*.json")) {
                for (Path file : files) {
                    Bundle bundle = ReplicaFiles.load(file, Bundle.class).orElse(Bundle.of(List.of()));
                    bundle.storedOrNone().stream()
                            .filter(one -> one.definition() != null
                                    && !one.definition().opensWith(keys))
                            .limit(1)
                            .forEach(one -> names.add(one.copy().profile().name()));
                    for (Bundle.Vm vm : bundle.vms()) {
                        Definition definition = vm.definition();
                        if (definition != null && !definition.opensWith(keys)) {
                            names.add(vm.entry().profile().name());
                        }
                    }
                }
            }
        }
        return names.stream().sorted().toList();
    }
}
