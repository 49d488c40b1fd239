package io.quorumfence.record;

import static io.quorumfence.record.Story.A;
import static io.quorumfence.record.Story.B;
import static io.quorumfence.record.Story.C;
import static io.quorumfence.record.Story.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ProofLevel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompactionTest {
    private final Story cell = Story.ofJoined(3);

    private void fenceAndRejoin(int times) {
        for (int i = 0; i < times; i++) {
            cell.fence(A, B, FencingMethod.TIME, ProofLevel.HOST_GONE);
            long counter = cell.record().host(B).orElseThrow().incarnation().counter() + 1;
            cell.then(new RecordChange.Join(B, incarnation(counter, counter)));
        }
    }

    @Test
    void keepsTheNewestClosedClaims() {
        fenceAndRejoin(3 * Compaction.CLOSED_CLAIMS);

        long last = cell.lastClaim().token().value();
        assertThat(cell.record().claims())
                .hasSize(Compaction.CLOSED_CLAIMS)
                .allMatch(claim -> claim.token().value() > last - Compaction.CLOSED_CLAIMS);
    }

    @Test
    void keepsAProvenClaimWhileItsIncarnationIsTheNewest() {
        cell.fence(A, C, FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE);
        FenceToken evidence = cell.lastClaim().token();

        fenceAndRejoin(3 * Compaction.CLOSED_CLAIMS);

        assertThat(cell.record().claim(evidence)).isPresent();
    }

    @Test
    void keepsAnOpenClaim() {
        cell.then(cell.claim(A, C));
        FenceToken open = cell.lastClaim().token();

        fenceAndRejoin(3 * Compaction.CLOSED_CLAIMS);

        assertThat(cell.record().claim(open)).isPresent();
    }

    @Test
    void keepsTheFirstEpochWhileOthersRepeat() {
        fenceAndRejoin(10);

        assertThat(cell.record().goneHistory()).hasSize(Compaction.EPOCHS);
        assertThat(cell.record().goneHistory().get(Compaction.EPOCHS - 1).epoch())
                .isEqualTo(21);
        assertThat(cell.record().goneHistory().get(0).epoch()).isEqualTo(1);
    }

    @Test
    void keepsEverySetThatASuspectOfAKeptEpochMayCountWith() {
        SplittableRandom random = new SplittableRandom(7);
        List<GoneSet> all = new ArrayList<>(List.of(new GoneSet(1, Set.of())));
        List<GoneSet> kept = List.copyOf(all);
        for (int epoch = 2; epoch < 300; epoch++) {
            Set<HostId> gone = new HashSet<>();
            Stream.of("a", "b", "c", "d").filter(any -> random.nextInt(3) == 0).forEach(id -> gone.add(new HostId(id)));
            all.add(new GoneSet(epoch, gone));
            // A change may replace the epoch that it has just begun.
            List<GoneSet> draft =
                    Compaction.extend(kept, kept.get(kept.size() / 2).gone(), 4);
            kept = Compaction.extend(draft.subList(0, draft.size() - 1), gone, 4);

            assertThat(kept).hasSizeLessThanOrEqualTo(Compaction.EPOCHS);
            for (long known = kept.get(0).epoch(); known <= epoch; known++) {
                assertThat(setsFrom(known, kept)).isEqualTo(setsFrom(known, all));
            }
        }
        assertThat(kept.get(0).epoch()).isGreaterThan(1);
    }

    private static Set<Set<HostId>> setsFrom(long epoch, List<GoneSet> history) {
        return history.stream()
                .filter(set -> set.epoch() >= epoch)
                .map(GoneSet::gone)
                .collect(Collectors.toSet());
    }

    @Test
    void keepsTheNewestEndedPermitsAndEveryOpenOne() {
        for (int i = 0; i < 2 * Compaction.ENDED_PERMITS; i++) {
            cell.then(cell.grantBySaying("r" + i, A, B)).then(cell.end(false));
        }
        cell.then(cell.grantBySaying("open", A, B));

        assertThat(cell.record().permits()).hasSize(Compaction.ENDED_PERMITS + 1);
        assertThat(cell.record().permits().stream().filter(Permit::isOpen)).hasSize(1);
        assertThat(cell.record().permits().get(0).requestId()).isEqualTo("r" + Compaction.ENDED_PERMITS);
    }

    @Test
    void drawsNoNumberTwice() {
        fenceAndRejoin(2 * Compaction.CLOSED_CLAIMS);

        assertThat(cell.lastClaim().token().value()).isEqualTo(2L * Compaction.CLOSED_CLAIMS);
        assertThat(cell.record().nextNumber()).isEqualTo(2L * Compaction.CLOSED_CLAIMS + 1);
    }
}
