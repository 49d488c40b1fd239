package io.quorumfence.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.cell.RecoveryWatch;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.LabException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Gives the agents of a lab the catalog of a large cell. Each entry is a copy of a real one, with a disk of its own. It
 * runs on a host outside the lab, so that no agent finds the VM missing and ends the entry.
 */
final class LargeCatalog {
    private static final int OTHER_HOSTS = 61;
    private static final Duration LOAD = Duration.ofSeconds(120);
    /** For the agents' first exchange of all entries, and their first look at all disks. */
    private static final Duration SETTLE = Duration.ofSeconds(15);

    private LargeCatalog() {}

    static String uuidOf(String vm) {
        return UUID.nameUUIDFromBytes(vm.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Restarts the agents and starts the coordinator. The original VM must run on h1. */
    static void install(LiveCell cell, String original, int count) {
        try {
            for (int n = 0; n < count; n++) {
                Files.createFile(cell.lab().diskOf(original).resolveSibling("copy" + n + ".qcow2"));
            }
            for (Box box : cell.lab().boxes()) {
                writeCopies(entryFile(box, original), original, count);
            }
        } catch (IOException e) {
            throw new LabException("cannot write the large catalog: " + e.getMessage(), e);
        }
        cell.lab().boxes().forEach(box -> box.signalAgent("KILL"));
        cell.lab().coordinators().start(1);
        LiveCell.await(
                () -> RecoveryWatch.vms(cell).size() > count || pause(Duration.ofSeconds(2)),
                LOAD,
                "the agents do not load the large catalog");
        pause(SETTLE);
    }

    private static boolean pause(Duration span) {
        return LiveCell.reached(() -> false, span);
    }

    private static Path entryFile(Box box, String vm) throws IOException {
        try (Stream<Path> cells = Files.list(box.agentDirectories().get(0).resolve("vm-catalog"))) {
            return cells.findFirst().orElseThrow().resolve("vm-" + uuidOf(vm) + ".json");
        }
    }

    private static void writeCopies(Path file, String original, int count) throws IOException {
        ObjectNode bundle = (ObjectNode) new ObjectMapper().readTree(file.toFile());
        bundle.remove("sync");
        String text = bundle.toString();
        for (int n = 0; n < count; n++) {
            String vm = "copy" + n;
            Files.writeString(
                    file.resolveSibling("vm-" + uuidOf(vm) + ".json"),
                    text.replace(uuidOf(original), uuidOf(vm))
                            .replace(original, vm)
                            .replace("\"h1\"", "\"other" + n % OTHER_HOSTS + "\""));
        }
    }
}
