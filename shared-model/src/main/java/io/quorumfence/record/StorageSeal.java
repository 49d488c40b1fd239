package io.quorumfence.record;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.StorageId;
import io.quorumfence.quorum.Quorum;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Ends the renewals on closed storages (rule 22). A <i>seal</i> is mail that names the version after the closed record.
 * An agent of any release counts no beat behind mail of a version that it does not know, and only the new storages
 * decide that version.
 */
public final class StorageSeal {
    private StorageSeal() {}

    /**
     * What one of the closed storages holds.
     *
     * @param decided the newest version in its ballot blocks
     * @param mail all that could be read
     * @param beats the members' last ones, all readable, and read after the mail
     */
    public record Reading(StorageId storage, long decided, List<MailEntry> mail, List<Beat> beats) {
        public Reading {
            mail = List.copyOf(mail);
            beats = List.copyOf(beats);
        }
    }

    /** The hosts that may renew a lease, and may be claimed on the new storages. */
    public static List<HostId> targets(CellRecord closed, HostId self) {
        return closed.hosts().values().stream()
                .filter(entry -> !entry.gone() && !closed.isOver(entry))
                .map(HostEntry::host)
                .filter(host -> !host.equals(self))
                .toList();
    }

    public static MailEntry mail(CellRecord closed, HostId from, HostId to) {
        FenceToken token = new FenceToken(closed.nextNumber() - 1);
        return new MailEntry(from, to, MailEntry.EVERY_INCARNATION, token, MailStage.HOLD, closed.version() + 1);
    }

    /**
     * Each host's last beat, for the new storages; empty until a majority of the closed ones is sealed.
     *
     * @param self needs no seal: the closed record comes from its tmpfs, so its agents know it
     */
    public static Optional<Map<HostId, Beat>> lastBeats(CellRecord closed, HostId self, List<Reading> readings) {
        List<StorageId> previous = StorageList.of(closed).previous();
        List<Reading> sealed = readings.stream()
                .filter(reading -> previous.contains(reading.storage))
                // A host that boots with the old list must not vote again: it would overwrite its later votes.
                .filter(reading -> reading.decided >= closed.version())
                .filter(reading -> targets(closed, self).stream().allMatch(host -> isHeld(host, closed, reading)))
                .toList();
        if (sealed.size() < Quorum.majority(previous.size())) {
            return Optional.empty();
        }
        Map<HostId, Beat> last = new TreeMap<>();
        sealed.stream()
                .flatMap(reading -> reading.beats.stream())
                .forEach(beat -> last.merge(beat.host(), beat, (a, b) -> b.isNewerThan(a) ? b : a));
        return Optional.of(last);
    }

    private static boolean isHeld(HostId host, CellRecord closed, Reading reading) {
        return reading.mail.stream()
                .anyMatch(mail -> mail.suspect().equals(host) && mail.recordVersion() > closed.version());
    }
}
