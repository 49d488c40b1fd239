package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.CellId;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the applied cell file for a command that was given none. Blocks. */
public final class StoredCellFile {
    private final AppliedFile copy;
    private final List<String> failures;

    StoredCellFile(AppliedFile copy, List<String> failures) {
        this.copy = copy;
        this.failures = List.copyOf(failures);
    }

    /** Whether this machine has a copy that this user may read. */
    public static boolean exists() {
        return Files.isReadable(Path.of(AppliedFile.PATH));
    }

    /** This host's copy, which may be outdated. Throws a {@link StartException} if it has none. */
    public static StoredCellFile local() {
        Path path = Path.of(AppliedFile.PATH);
        AppliedFile copy;
        try {
            copy = AppliedFile.parse(TextFile.read(path));
        } catch (NoSuchFileException e) {
            throw new StartException(
                    "this machine keeps no cell file. Run qf cell apply CELL-FILE once, which gives"
                            + " every host a copy. If the file is lost, qf cell show --rebuild on a host derives it",
                    e);
        } catch (IOException e) {
            throw StartException.unreadable("cannot read " + Causes.ofFile(path, e), e);
        }
        if (!copy.exists()) {
            throw new StartException(path + " is damaged; qf cell apply on another host replaces it");
        }
        return new StoredCellFile(copy, List.of());
    }

    /** The copy in an archive of {@code qf cell backup}. */
    public static StoredCellFile inArchive(Path archive, Function<CellId, CellKeys> keys) {
        return of(CellArchive.read(archive, keys).applied());
    }

    static StoredCellFile of(AppliedFile copy) {
        return new StoredCellFile(copy, List.of());
    }

    /** The newest copy on the hosts that ssh reaches. Warns of each host that it does not reach. */
    public static CellFile newest(RemoteShell shell, Consumer<String> warnings) {
        StoredCellFile newest = local().compared(shell);
        newest.warnings().forEach(warnings);
        return newest.file();
    }

    /** The newest copy among this one and those of its hosts, and of further hosts that these name. */
    public StoredCellFile compared(RemoteShell shell) {
        record Answer(AppliedFile copy, String failure) {}
        CellFile file = file();
        List<Answer> answers = Parallel.map(file.hosts(), host -> {
            try {
                return new Answer(AppliedFile.parse(shell.read(host, AppliedFile.PATH)), "");
            } catch (StartException e) {
                return new Answer(AppliedFile.NONE, String.valueOf(e.getMessage()));
            }
        });
        // A copy that does not follow from this one is a conflict for apply to name, or belongs to another cell.
        StoredCellFile newest = new StoredCellFile(
                AppliedFile.newest(Stream.concat(
                        Stream.of(copy), answers.stream().map(Answer::copy).filter(other -> other.includes(copy)))),
                answers.stream()
                        .map(Answer::failure)
                        .filter(text -> !text.isEmpty())
                        .toList());
        return file.hosts().containsAll(newest.file().hosts()) ? newest : newest.compared(shell);
    }

    /** One line for each host that could not be asked. */
    public List<String> warnings() {
        return failures.stream()
                .map(why -> "The cell file was not compared with that of " + why)
                .toList();
    }

    /** With its revision in the first line. */
    public String text() {
        return copy.shown();
    }

    public CellFile file() {
        return CellFile.parse("the applied cell file", new CellText(text(), "a host", AppliedFile.PATH));
    }
}
