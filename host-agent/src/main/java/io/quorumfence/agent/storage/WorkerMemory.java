package io.quorumfence.agent.storage;

import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the agents of this boot wrote to one storage, kept on tmpfs beside the worker's lock: a restarted agent knows
 * its predecessor's writes from a stranger's, and a storage that went back in time, meanwhile or before its
 * predecessor's last write. Confined to the worker's thread.
 *
 * <p>Losing a note is harmless: the next agent then believes every word there that the storage is old, and waits and
 * watches before it takes the slots for its own.
 */
final class WorkerMemory {
    /** An agent that does not know the last word takes such a note for none, and believes the words on the storage. */
    private static final Pattern FORM = Pattern.compile(
            "qf-lane-memory 1 epoch (\\d{19}) beat (\\d{19}) (\\d{19}) ballot (\\d{19}) (\\d{19})( old)?\\n");

    private final Path file;
    private final long epoch;
    private Mark beat;
    private Mark ballot;
    private boolean old;

    /**
     * How far the writes of one entry got.
     *
     * @param tried highest write sequence handed to the storage
     * @param acknowledged highest one that the storage acknowledged
     */
    record Mark(long tried, long acknowledged) {
        static final Mark NONE = new Mark(0, 0);

        Mark trying(long number) {
            return new Mark(number, acknowledged);
        }

        Mark acknowledge(long number) {
            return new Mark(tried, number);
        }
    }

    private WorkerMemory(Path file, long epoch, Mark beat, Mark ballot) {
        this.file = file;
        this.epoch = epoch;
        this.beat = beat;
        this.ballot = ballot;
    }

    static WorkerMemory fresh(Path file, long epoch) {
        return new WorkerMemory(file, epoch, Mark.NONE, Mark.NONE);
    }

    /** Empty when there is none of this boot. */
    static Optional<WorkerMemory> load(Path file) throws WorkerShutException {
        try {
            Matcher text = FORM.matcher(SmallFile.text(file, StandardCharsets.US_ASCII));
            if (!text.matches()) {
                return Optional.empty();
            }
            Mark beat = new Mark(number(text, 2), number(text, 3));
            Mark ballot = new Mark(number(text, 4), number(text, 5));
            WorkerMemory memory = new WorkerMemory(file, number(text, 1), beat, ballot);
            memory.old = text.group(6) != null;
            return Optional.of(memory);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw WorkerShutException.forNow("the storage's state file " + file + " cannot be read: " + e.getMessage());
        }
    }

    /**
     * Tells the next agents of this boot that the storage came back old. The write that noticed may lie there as the
     * newest one, so the numbers tell them nothing.
     *
     * @param epoch the init epoch this is true of; a later one is not old any more
     */
    static void keepOld(Path file, long epoch) {
        WorkerMemory memory = fresh(file, epoch);
        try {
            memory = load(file).filter(known -> known.epoch == epoch).orElse(memory);
        } catch (WorkerShutException e) {
            // Nobody can read how far the writes got; that the storage is old says enough.
        }
        memory.old = true;
        memory.store();
    }

    private static long number(Matcher text, int group) {
        return Long.parseLong(text.group(group));
    }

    long epoch() {
        return epoch;
    }

    /** Whether an agent of this boot is known to have written there. */
    boolean hasWritten() {
        return beat.tried() > 0 || ballot.tried() > 0;
    }

    /** Whether an agent of this boot found that the storage came back old. */
    boolean isOld() {
        return old;
    }

    Mark beat() {
        return beat;
    }

    Mark ballot() {
        return ballot;
    }

    void beat(Mark mark) {
        beat = mark;
        store();
    }

    void ballot(Mark mark) {
        ballot = mark;
        store();
    }

    private void store() {
        String text = "qf-lane-memory 1 epoch " + padded(epoch) + " beat " + padded(beat.tried()) + " "
                + padded(beat.acknowledged()) + " ballot " + padded(ballot.tried()) + " "
                + padded(ballot.acknowledged()) + (old ? " old\n" : "\n");
        try {
            // One short write on tmpfs: a process that dies leaves the old text or the new one.
            Files.writeString(file, text, StandardCharsets.US_ASCII);
        } catch (IOException e) {
            forget();
        }
    }

    /** String.format would cost as much as the write, twice in every beat. */
    private static String padded(long number) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, 19 - digits.length())) + digits;
    }

    /** No note is better than a stale one. */
    private void forget() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // A run directory that takes no change has kept the lock from being taken, too.
        }
    }
}
