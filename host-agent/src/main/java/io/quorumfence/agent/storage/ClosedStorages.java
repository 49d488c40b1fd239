package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageSeal;
import io.quorumfence.wire.MacKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Waits, in a change of quorum storages, until the agents have sealed a majority of the old ones against renewals. It
 * then takes the last beats from there for the new storages (rule 22). Each storage is read by its own thread, so a
 * dead one delays nothing.
 */
final class ClosedStorages {
    private static final long POLL_MS = 100;

    private final CellConfig cell;
    private final MacKeys keys;
    private final StorageReader reader;
    private final CellRecord closed;
    private final Map<StorageId, StorageSeal.Reading> readings = new ConcurrentHashMap<>();
    private final Map<StorageId, String> states = new ConcurrentSkipListMap<>();
    private final Map<Beat, BeatMarks> marks = new ConcurrentHashMap<>();

    /** @param beats by host index */
    record LastBeats(Map<Integer, Beat> beats, Map<Beat, BeatMarks> marks) {}

    /** @param cell this host's configuration, with the closed storages */
    ClosedStorages(CellConfig cell, MacKeys keys, StorageReader reader, CellRecord closed) {
        this.cell = cell;
        this.keys = keys;
        this.reader = reader;
        this.closed = closed;
    }

    LastBeats await(Duration patience) throws StorageInitException, InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (StorageSpec storage : cell.storages()) {
            states.put(storage.id(), "no answer");
            threads.add(Threads.start("seals-" + storage.id(), () -> watch(storage)));
        }
        try {
            for (long startNs = System.nanoTime(); System.nanoTime() - startNs < patience.toNanos(); ) {
                Optional<Map<HostId, Beat>> last =
                        StorageSeal.lastBeats(closed, cell.host(), List.copyOf(readings.values()));
                if (last.isPresent()) {
                    Map<Integer, Beat> beats = new HashMap<>();
                    last.get()
                            .forEach((host, beat) -> beats.put(closed.members().indexOf(host), beat));
                    return new LastBeats(beats, Map.copyOf(marks));
                }
                Thread.sleep(POLL_MS);
            }
            throw new StorageInitException("the agents have not sealed a majority of the old storages within "
                    + DurationText.of(patience) + ": " + states);
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private void watch(StorageSpec storage) {
        try {
            while (true) {
                states.put(storage.id(), reader.within(storage, link -> look(storage, link), why -> why));
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String look(StorageSpec storage, StorageLink link) {
        try {
            // The mail first, then the beats: a beat that began after a seal had landed renews nothing (rule 6).
            StorageSurvey before = StorageSurvey.of(link, storage, keys, closed.members(), Long.MAX_VALUE);
            StorageSurvey after = StorageSurvey.of(link, storage, keys, closed.members(), Long.MAX_VALUE);
            Optional<String> unfit = whyUnfit(after);
            if (unfit.isPresent()) {
                return unfit.get();
            }
            long decided = after.ballots().values().stream()
                    .mapToLong(block -> block.decided().version())
                    .max()
                    .orElse(0);
            marks.putAll(after.marks());
            readings.put(
                    storage.id(),
                    new StorageSeal.Reading(
                            storage.id(),
                            decided,
                            List.copyOf(before.mails().values()),
                            List.copyOf(after.beats().values())));
            return "readable";
        } catch (StorageInitException | WorkerGoneException e) {
            return Causes.of(e);
        }
    }

    private Optional<String> whyUnfit(StorageSurvey survey) {
        if (survey.found().isEmpty()) {
            return Optional.of(WorkerHeaders.whyNone(survey.header()));
        }
        if (survey.torn() > 0) {
            return Optional.of(survey.torn() + " of its blocks are unreadable");
        }
        return survey.foundOldBy()
                .map(OldMark::cameBackOld)
                .or(() -> survey.found()
                        .get()
                        .whyUnfit(
                                cell.cell(),
                                survey.storage().id(),
                                closed.members().size()));
    }
}
