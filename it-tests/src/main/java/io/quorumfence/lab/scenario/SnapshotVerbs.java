package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Copies of quorum storages that are put back under running hosts, as an array restores a snapshot. */
final class SnapshotVerbs {
    private SnapshotVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put(
                "save-storage",
                (value, cast) -> each(value.keys("save-storage", "storage"), cast, SnapshotVerbs::save));
        verbs.put(
                "restore-storage",
                (value, cast) -> each(value.keys("restore-storage", "storage"), cast, SnapshotVerbs::restore));
    }

    private static Action each(Keys keys, Cast cast, BiConsumer<Lab, String> action) {
        List<String> storages = cast.storages(keys.need("storage"));
        if (!cast.storages().containsAll(storages)) {
            throw keys.wrong("only quorum storages have copies; the scenario has " + cast.storages());
        }
        keys.end();
        return (stage, step) -> {
            storages.forEach(storage -> action.accept(stage.cell().lab(), storage));
            return System.nanoTime();
        };
    }

    private static void save(Lab lab, String storage) {
        Command.of("cp", lab.storageFile(storage), copy(lab, storage)).check("cannot save storage " + storage);
    }

    /** In place, so that files which the hosts hold open show the old data too. */
    private static void restore(Lab lab, String storage) {
        if (!Files.exists(copy(lab, storage))) {
            throw new LabException("there is no copy of " + storage + "; save-storage makes one");
        }
        Command.of("dd", "if=" + copy(lab, storage), "of=" + lab.storageFile(storage), "bs=4M", "conv=notrunc,fsync")
                .check("cannot restore storage " + storage);
    }

    private static Path copy(Lab lab, String storage) {
        return lab.dir().resolve("storage").resolve(storage + ".saved");
    }
}
