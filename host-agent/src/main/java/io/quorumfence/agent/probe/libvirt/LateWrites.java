package io.quorumfence.agent.probe.libvirt;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fence helper's notes of VMs that it killed and whose last writes may still be on their way (decision 0193). To
 * siblings such a VM is there as one that hangs in its exit is.
 */
final class LateWrites {
    private static final Pattern NOTE = Pattern.compile("(" + VmId.FORM + ")\\.(\\d{1,10})\\.(\\d{1,18})");

    private final Path notes;

    LateWrites(Path notes) {
        this.notes = notes;
    }

    /**
     * Adds what the notes tell. The processes were looked at before: a note is written before the blow, so a VM that
     * was killed meanwhile is in the one or in the other.
     */
    ProcessScan with(ProcessScan scan) {
        List<QemuProcess> vms = new ArrayList<>(scan.vms());
        try (DirectoryStream<Path> found = Files.newDirectoryStream(notes)) {
            for (Path note : found) {
                Matcher name = NOTE.matcher(note.getFileName().toString());
                if (name.matches()) {
                    add(VmId.of(name.group(1)), Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), vms);
                }
            }
        } catch (NoSuchFileException none) {
            return scan;
        } catch (IOException | DirectoryIteratorException e) {
            String doubt = "the notes of late writes cannot be read: " + e.getMessage();
            String note = scan.note().isEmpty() ? doubt : scan.note() + "; " + doubt;
            return new ProcessScan(scan.vms(), false, scan.starting(), note);
        }
        return new ProcessScan(vms, scan.complete(), scan.starting(), scan.note());
    }

    private static void add(VmId vm, long pid, long startTicks, List<QemuProcess> vms) {
        if (vms.stream().noneMatch(process -> process.pid() == pid && process.startTicks() == startTicks)) {
            vms.add(new QemuProcess(vm, pid, startTicks, "", false, true));
        }
    }
}
