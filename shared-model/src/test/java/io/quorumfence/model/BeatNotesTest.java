package io.quorumfence.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BeatNotesTest {
    private static final Terms TERMS = new Terms(
            SelfFenceAction.STOP_VMS,
            10_000_000_000L,
            3_000_000_000L,
            5_000_000_000L,
            WatchdogKind.DEVICE,
            true,
            3_000_000_000L,
            1_000_000_000L);

    private static BeatNotes read(Terms terms) {
        return BeatNotes.of(new Beat(
                new HostId("h1"),
                new Incarnation(1, new UUID(1, 1)),
                HostPhase.JOINED,
                1,
                1,
                1,
                1,
                terms,
                VmList.UNKNOWN,
                Optional.empty()));
    }

    @Test
    void aBeatOfAnOlderAgentHasNone() {
        assertThat(read(TERMS)).isEqualTo(BeatNotes.NONE);
    }

    @Test
    void anOlderAgentWaitsLessThanAMillisecondLonger() {
        for (BeatNotes notes : List.of(
                new BeatNotes(true, 0, false),
                new BeatNotes(true, 1, false),
                new BeatNotes(true, BeatNotes.GUARD_MAX, true))) {
            Terms sent = notes.addTo(TERMS);
            assertThat(read(sent)).isEqualTo(notes);
            assertThat(sent.actNs() - TERMS.actNs()).isBetween(1L, 999_999L);
        }
    }

    @Test
    void onlyAProofByTheBlocklistLeavesWritesElsewhere() {
        Proof proof = BlocklistProof.of(13_000_000_001L);
        assertThat(proof.evidence())
                .isEqualTo("Ceph's blocklist rejects the host; its watchdog deadline passes within 14 s");
        assertThat(BlocklistProof.writesElsewhereNs(proof)).isEqualTo(14_000_000_000L);
        assertThat(BlocklistProof.writesElsewhereNs(
                        new Proof(FencingMethod.OPERATOR, ProofLevel.VMS_GONE, "operator a: " + proof.evidence())))
                .isZero();
    }
}
