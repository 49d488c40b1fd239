package io.quorumfence.agent.fencing.inventory;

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
 * Keeps a VM listed while its last writes may still be on their way, so that no peer starts it yet (decision 0193).
 * qf-fence-helper leaves a note for each such VM, and the list shows it like a process that hangs in its exit.
 */
final class LateWrites {
    private static final Pattern NOTE = Pattern.compile("(" + VmId.FORM + ")\\.(\\d{1,10})\\.(\\d{1,18})(\\.cached)?");

    private final Path notes;

    LateWrites(Path notes) {
        this.notes = notes;
    }

    /**
     * Adds what the notes tell. The processes were looked at before: a note is written before the kill, so a VM that
     * was killed meanwhile is in the scan or in the notes.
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
