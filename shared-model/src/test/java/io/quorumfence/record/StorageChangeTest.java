package io.quorumfence.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.StorageId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageChangeTest {
    private static final HostId A = new HostId("a");
    private static final HostId B = new HostId("b");
    private static final Incarnation INCARNATION = new Incarnation(1, new UUID(1, 1));
    private static final StorageId HERE = new StorageId("here");

    private static List<StorageId> ids(String words) {
        return Stream.of(words.split(" ")).map(StorageId::new).toList();
    }

    private static CellRecord on(String storages) {
        CellRecord first = CellRecord.first(new CellId("c"), List.of(A, B), ids(storages));
        return after(new RecordChange.Join(B, INCARNATION), after(new RecordChange.Join(A, INCARNATION), first));
    }

    private static CellRecord after(RecordChange change, CellRecord record) {
        return ((ChangeResult.Applied) change.applyTo(record)).next();
    }

    private static RecordChange close(String next) {
        return new RecordChange.CloseStorages(ids(next), HERE);
    }

    @Test
    void storesAChangeInTheListThatEveryReleaseReads() {
        CellRecord closed = after(close("s1 s2 s4"), on("s1 s2 s3"));
        CellRecord again = after(close("s5"), StorageRules.opened(closed));

        assertThat(closed.storages()).isEqualTo(ids("s1 s2 s4 replacing replacing here s1 s2 s3"));
        assertThat(StorageRules.opened(closed).storages()).isEqualTo(ids("s1 s2 s4 retired retired s3"));
        assertThat(StorageList.of(again))
                .isEqualTo(new StorageList(
                        ids("s5"), Optional.of(new StorageList.Change(ids("s1 s2 s4"), HERE)), ids("s3")));
    }

    @Test
    void aStoredListThatHasOneOfTheWordsAsAnIdStaysWhatItIs() {
        assertThat(StorageList.of(on("retired replacing s3")).isOpenOn(ids("retired replacing s3")))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "s1 s2 s3, s1, must add at least one",
        "s1, s2 s2 s3, name none twice",
        "s1, s1 s2 retired, are reserved",
        "s1 s2 s3 s4 s5, s1 s2 s6, can keep at most 1"
    })
    void refusesAListThatCannotFollow(String present, String next, String why) {
        assertThat(close(next).applyTo(on(present)))
                .isInstanceOfSatisfying(
                        ChangeResult.Rejected.class,
                        no -> assertThat(no.detail()).contains(why));
    }

    @Test
    void noClaimIsFoldedInBehindTheClosing() {
        Requests requests = new Requests();
        requests.change(1, close("s2"));
        requests.change(2, new RecordChange.OpenClaim(B, INCARNATION, A, INCARNATION, Set.of(), 2));

        CellRecord next = requests.fold(on("s1"), BlockRoom.unknown(block -> 0)).orElseThrow();

        assertThat(StorageList.isClosed(next)).isTrue();
        assertThat(next.claims()).isEmpty();
    }

    /** An agent of an earlier release may know the closed record, but never a later one. */
    @Test
    void aSealBindsWhoeverKnowsOnlyTheClosedRecord() {
        CellRecord closed = after(close("s2"), on("s1"));
        MailEntry seal = StorageSeal.mail(closed, A, B);

        assertThat(seal.binds(INCARNATION)).isTrue();
        assertThat(seal.recordVersion()).isEqualTo(StorageRules.opened(closed).version());
        assertThat(seal.token().value()).isEqualTo(on("s1").nextNumber()).isLessThan(closed.nextNumber());
    }

    @Test
    void aStorageCountsAsSealedOnlyWithTheSealsAndTheClosedRecord() {
        CellRecord closed = after(close("s1 s2 s4"), on("s1 s2 s3"));
        List<MailEntry> seal = List.of(StorageSeal.mail(closed, A, B));
        long version = closed.version();

        assertThat(isSealed(closed, new StorageSeal.Reading(new StorageId("s2"), version, seal, List.of())))
                .isTrue();
        assertThat(isSealed(closed, new StorageSeal.Reading(new StorageId("s2"), version - 1, seal, List.of())))
                .isFalse();
        assertThat(isSealed(closed, new StorageSeal.Reading(new StorageId("s2"), version, List.of(), List.of())))
                .isFalse();
        assertThat(isSealed(closed, new StorageSeal.Reading(new StorageId("s4"), version, seal, List.of())))
                .isFalse();
    }

    /** With s1 sealed, and this second reading. */
    private static boolean isSealed(CellRecord closed, StorageSeal.Reading second) {
        StorageSeal.Reading first = new StorageSeal.Reading(
                new StorageId("s1"), closed.version(), List.of(StorageSeal.mail(closed, A, B)), List.of());
        return StorageSeal.lastBeats(closed, A, List.of(first, second)).isPresent();
    }
}
