package io.quorumfence.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.OperatingSystemMXBean;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.LabException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/**
 * Gives the agents of a lab the catalog of a large cell. Each entry is a copy of a real one, with a disk of its own. It
 * runs on a host outside the lab, so that no agent finds the VM missing and ends the entry.
 */
final class LargeCatalog {
    private static final int OTHER_HOSTS = 61;
    private static final Duration LOAD = Duration.ofSeconds(45);
    /** For the agents' first exchange of all entries, and their first look at all disks. */
    private static final Duration SETTLE = Duration.ofMinutes(4);

    private LargeCatalog() {}

    static String uuidOf(String vm) {
        return UUID.nameUUIDFromBytes(vm.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Restarts the agents. The original VM must run on h1. */
    static void install(LiveCell cell, String original, int count) {
        try {
            for (int n = 0; n < count; n++) {
                Files.createFile(cell.lab().diskOf(original).resolveSibling("copy" + n + ".qcow2"));
            }
            for (Box box : cell.lab().boxes()) {
                writeCopies(moveToMemory(box).resolve("vm-" + uuidOf(original) + ".json"), original, count);
            }
        } catch (IOException e) {
            throw new LabException("cannot write the large catalog: " + e.getMessage(), e);
        }
        cell.lab().boxes().forEach(box -> box.signalAgent("KILL"));
        LiveCell.await(LargeCatalog::isMachineQuiet, SETTLE, "the agents stay busy with the large catalog");
        awaitGuarded(cell, "copy" + (count - 1));
    }

    /** Whether less than one processor was busy during ten seconds. */
    private static boolean isMachineQuiet() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        system.getCpuLoad(); // The next call measures from here.
        LiveCell.reached(() -> false, Duration.ofSeconds(10));
        return system.getCpuLoad() * system.getAvailableProcessors() < 1;
    }

    /** A refusal shows that the hook consults the new entries. The image is empty, so qemu would not start either. */
    private static void awaitGuarded(LiveCell cell, String vm) {
        Command start = cell.lab()
                .shell("h1", "virsh create <(small-vm.sh rival " + uuidOf("rival") + " /qf/vm/" + vm + ".qcow2)", false)
                .within(LOAD);
        if (!LiveCell.reached(() -> start.run().err().contains("disk-in-use"), LOAD)) {
            throw new LabException("the hook does not guard the disks of the large catalog: "
                    + start.run().complaint());
        }
    }

    /** A restarted agent may write each entry again, and the lab's hosts share one disk with their quorum storages. */
    private static Path moveToMemory(Box box) {
        box.inside("sh", "-ec", """
        cd /var/lib/quorumfence/vm-catalog/*
        mkdir -m 700 /run/catalog
        cp -p ./*.json /run/catalog
        mount --bind /run/catalog "$PWD"
        """).check("cannot move the catalog of " + box.name());
        return Path.of("/proc/" + box.pid().orElseThrow() + "/root/run/catalog");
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
