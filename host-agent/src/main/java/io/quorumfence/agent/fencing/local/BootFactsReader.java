package io.quorumfence.agent.fencing.local;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads at start what earlier agents of this boot left on tmpfs, so that this one keeps their lease and promises. */
final class BootFactsReader {
    private final TmpfsFiles files;
    private final UUID bootId;
    private final List<String> notes = new ArrayList<>();

    BootFactsReader(TmpfsFiles files, UUID bootId) {
        this.files = files;
        this.bootId = bootId;
    }

    StoredBootFacts read(KeeperWords words) {
        Optional<StoredBootFacts.StoredIncarnation> incarnation = incarnation().map(stored -> newest(stored, words));
        Optional<List<Promise>> promises = promises(incarnation.isPresent());
        Optional<Set<VmId>> barriers = barriers();
        return new StoredBootFacts(
                bootId,
                incarnation,
                promises.orElse(List.of()),
                promises.isPresent(),
                barriers.orElse(Set.of()),
                barriers.isPresent(),
                fenceBarrier(),
                words.latchedCounter(),
                cleared(),
                leaseEnd(incarnation, words),
                incarnation.isPresent()
                        && (words.counter() != incarnation.get().incarnation().counter()
                                || words.expiryNs() != LocalCommand.NO_EXPIRY),
                notes);
    }

    private Optional<StoredBootFacts.StoredIncarnation> incarnation() {
        try {
            Optional<StoredBootFacts.StoredIncarnation> incarnation =
                    files.read(TmpfsState.INCARNATION).map(StateText::incarnation);
            if (incarnation.isPresent()
                    && !incarnation.get().incarnation().bootId().equals(bootId)) {
                notes.add("the stored incarnation is from boot "
                        + incarnation.get().incarnation().bootId() + " and is ignored");
                return Optional.empty();
            }
            return incarnation;
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the stored incarnation cannot be read (" + e.getMessage() + "): joining as a new one");
            return Optional.empty();
        }
    }

    /**
     * The keeper's page needs no room and names each incarnation that has joined. A file that found none tells of the
     * incarnation before, which may have ended: who went on with that one would end the VMs of this one.
     */
    private StoredBootFacts.StoredIncarnation newest(StoredBootFacts.StoredIncarnation stored, KeeperWords words) {
        long counter = stored.incarnation().counter();
        if (words.counter() < counter || (words.counter() == counter && stored.joined())) {
            return stored;
        }
        notes.add("the stored incarnation is older than the keeper's: continuing with incarnation " + words.counter());
        return new StoredBootFacts.StoredIncarnation(new Incarnation(words.counter(), bootId), true);
    }

    /**
     * Empty: unknown. A boot without any stored incarnation has made no promises, for nobody promises before it has
     * joined; one with an incarnation has a list, be it an empty one.
     */
    private Optional<List<Promise>> promises(boolean lived) {
        try {
            Optional<String> text = files.read(TmpfsState.PROMISES);
            if (text.isPresent()) {
                return Optional.of(StateText.promises(text.get(), bootId));
            }
            if (!lived && !Files.exists(files.path(TmpfsState.INCARNATION))) {
                return Optional.of(List.of());
            }
            notes.add("an agent has run since this boot, but its promises are missing; they are restored "
                    + "from the cell record");
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the stored promises cannot be read (" + e.getMessage()
                    + "); they are restored from the cell record");
        }
        return Optional.empty();
    }

    private Optional<Set<VmId>> barriers() {
        Set<VmId> barriers = new HashSet<>();
        try (Stream<Path> entries = Files.list(files.path(TmpfsState.BARRIERS))) {
            for (Path entry : entries.toList()) {
                barriers.add(VmId.of(entry.getFileName().toString()));
            }
            return Optional.of(barriers);
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the start barriers cannot be read (" + e.getMessage() + "); the agent assumes one for every VM");
            return Optional.empty();
        }
    }

    private OptionalLong fenceBarrier() {
        try {
            Optional<String> text = files.read(TmpfsState.FENCE_BARRIER);
            return text.isPresent()
                    ? OptionalLong.of(StateText.barrierToken(text.get()).orElse(0))
                    : OptionalLong.empty();
        } catch (IOException e) {
            notes.add("the fence barrier cannot be read (" + e.getMessage() + "); the agent assumes that it is set");
            return OptionalLong.of(0);
        }
    }

    private long cleared() {
        try {
            return files.read(TmpfsState.CLEARED).map(StateText::cleared).orElse(0L);
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the note that the last incarnation's VMs are stopped cannot be read (" + e.getMessage()
                    + "); the agent checks them again");
            return 0;
        }
    }

    private static OptionalLong leaseEnd(Optional<StoredBootFacts.StoredIncarnation> incarnation, KeeperWords words) {
        boolean same =
                incarnation.isPresent() && incarnation.get().incarnation().counter() == words.counter();
        return same && words.leaseEndNs() != 0 ? OptionalLong.of(words.leaseEndNs()) : OptionalLong.empty();
    }
}
