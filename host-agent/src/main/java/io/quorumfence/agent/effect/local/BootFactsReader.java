package io.quorumfence.agent.effect.local;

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

/** Reads once, at start, what earlier agents of this boot left. */
final class BootFactsReader {
    private final TmpfsFiles files;
    private final UUID bootId;
    private final List<String> notes = new ArrayList<>();

    BootFactsReader(TmpfsFiles files, UUID bootId) {
        this.files = files;
        this.bootId = bootId;
    }

    BootFacts read(KeeperWords words) {
        Optional<BootFacts.Life> life = life().map(stored -> newest(stored, words));
        Optional<List<Promise>> promises = promises(life.isPresent());
        Optional<Set<VmId>> barriers = barriers();
        return new BootFacts(
                bootId,
                life,
                promises.orElse(List.of()),
                promises.isPresent(),
                barriers.orElse(Set.of()),
                barriers.isPresent(),
                fenceBarrier(),
                words.latchedCounter(),
                cleared(),
                leaseEnd(life, words),
                life.isPresent()
                        && (words.counter() != life.get().incarnation().counter()
                                || words.expiryNs() != LocalCommand.NO_EXPIRY),
                notes);
    }

    private Optional<BootFacts.Life> life() {
        try {
            Optional<BootFacts.Life> life = files.read(TmpfsState.INCARNATION).map(StateText::life);
            if (life.isPresent() && !life.get().incarnation().bootId().equals(bootId)) {
                notes.add("the stored incarnation is from boot "
                        + life.get().incarnation().bootId() + " and is ignored");
                return Optional.empty();
            }
            return life;
        } catch (IOException | IllegalArgumentException e) {
            notes.add("the stored incarnation cannot be read (" + e.getMessage() + "): joining as a new one");
            return Optional.empty();
        }
    }

    /**
     * The keeper's page needs no room and names each life that has joined. A file that found none tells of the life
     * before, which may have ended: who went on with that one would end the VMs of this one.
     */
    private BootFacts.Life newest(BootFacts.Life stored, KeeperWords words) {
        long counter = stored.incarnation().counter();
        if (words.counter() < counter || (words.counter() == counter && stored.joined())) {
            return stored;
        }
        notes.add("the stored incarnation is older than the keeper's: continuing with incarnation " + words.counter());
        return new BootFacts.Life(new Incarnation(words.counter(), bootId), true);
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

    private static OptionalLong leaseEnd(Optional<BootFacts.Life> life, KeeperWords words) {
        boolean same = life.isPresent() && life.get().incarnation().counter() == words.counter();
        return same && words.leaseEndNs() != 0 ? OptionalLong.of(words.leaseEndNs()) : OptionalLong.empty();
    }
}
