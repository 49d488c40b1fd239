package io.quorumfence.agent.ceph.core;

import static io.quorumfence.agent.ceph.core.BlocklistRig.H1;
import static io.quorumfence.agent.ceph.core.BlocklistRig.H2;
import static io.quorumfence.agent.ceph.core.BlocklistRig.OWN;
import static io.quorumfence.agent.ceph.core.BlocklistRig.PEER;
import static io.quorumfence.agent.ceph.core.BlocklistRig.PEER_SECOND;
import static io.quorumfence.agent.ceph.core.BlocklistRig.proven;
import static io.quorumfence.agent.ceph.core.BlocklistRig.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.ceph.core.BlocklistRig.Entry;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When entries are added and removed, and what is refused meanwhile. */
class BlocklistWatchTest {
    private static final String UNCONFIRMED = "blocklist-unconfirmed";
    private static final Map<?, ?> H2_LISTED = Map.of(PEER, Entry.LASTING, PEER_SECOND, Entry.LASTING);

    private final BlocklistRig rig = new BlocklistRig();

    @Test
    void refusesFromTheProofUntilEveryAddressIsListed() {
        rig.run(1);
        assertThat(rig.refusal()).isEmpty();
        rig.fenceH2();
        assertThat(rig.refusal()).isEqualTo(UNCONFIRMED);
        rig.tick();
        assertThat(rig.entries).isEqualTo(H2_LISTED);
        assertThat(rig.refusal()).isEmpty();
    }

    @Test
    void namesAFailedAddAndAlertsUntilItSucceeds() {
        rig.addFails = true;
        rig.fenceH2();
        rig.run(30);
        assertThat(rig.whyNoPermit()).contains("h2", "access denied");
        assertThat(rig.alerts).extracting(DeliverAlert::raised).containsExactly(true);
        rig.addFails = false;
        rig.run(3);
        assertThat(rig.refusal()).isEmpty();
        assertThat(rig.alerts).extracting(DeliverAlert::raised).containsExactly(true, false);
    }

    @Test
    void refusesOnceTheBlocklistCannotBeRead() {
        rig.fenceH2();
        rig.run(1);
        rig.listFails = true;
        rig.run(61);
        assertThat(rig.whyNoPermit()).contains("no monitor answers");
    }

    @Test
    void listsOnceAMinuteAtRest() {
        rig.run(150);
        assertThat(rig.listings).isEqualTo(3);
    }

    @Test
    void doesNotRelyOnAnEntryThatExpires() {
        rig.entries.put(PEER, Entry.EXPIRING);
        rig.fenceH2();
        rig.run(1);
        assertThat(rig.whyNoPermit()).contains("192.0.2.2 expires");
        rig.entries.clear();
        rig.run(3);
        assertThat(rig.entries).isEqualTo(H2_LISTED);
    }

    @Test
    void putsARemovedEntryBackAfterTheHostHadTimeToJoin() {
        rig.fenceH2();
        rig.run(59);
        rig.entries.clear();
        rig.run(55);
        assertThat(rig.entries).isEmpty();
        assertThat(rig.refusal()).isEmpty();
        rig.run(10);
        assertThat(rig.entries).isEqualTo(H2_LISTED);
    }

    @Test
    void aSecondFenceOfTheSameHostNeedsItsOwnEntries() {
        rig.fenceH2();
        rig.run(1);
        rig.entries.clear();
        rig.known = record(1, proven(2, H2, H1));
        assertThat(rig.refusal()).isEqualTo(UNCONFIRMED);
        rig.tick();
        assertThat(rig.entries).isEqualTo(H2_LISTED);
    }

    @Test
    void doesNotListAHostThatHasRejoinedUnnoticed() {
        rig.fenceH2();
        rig.decided = record(2, proven(1, H2, H1));
        rig.run(5);
        assertThat(rig.entries).isEmpty();
        assertThat(rig.refusal()).isEmpty();
    }

    @Test
    void doesNotAddOnAReadThatIsOlderThanTheTimeout() {
        rig.fenceH2();
        rig.readTime = Duration.ofSeconds(10);
        rig.run(1);
        assertThat(rig.entries).isEmpty();
        assertThat(rig.refusal()).isEqualTo(UNCONFIRMED);
    }

    @Test
    void onlyAProofByAPeerCountsAsFenced() {
        Set<HostId> both = Set.of(H1, H2);
        assertThat(BlocklistRules.fenced(record(1, proven(1, H2, H2)), H1, both, Set.of()))
                .isEmpty();
        assertThat(BlocklistRules.fenced(record(1, proven(1, H2, H1).at(ClaimStage.CLAIMED)), H1, both, Set.of()))
                .isEmpty();
        assertThat(BlocklistRules.fenced(record(1, proven(1, H1, H2)), H1, both, Set.of()))
                .isEmpty();
    }

    @Test
    void aRemovedHostCountsWhileItsAddressesAreConfigured() {
        CellRecord removed = record(1, Set.of(H2), proven(1, H2, H1));
        assertThat(BlocklistRules.fenced(removed, H1, Set.of(H1, H2), Set.of())).hasSize(1);
        assertThat(BlocklistRules.fenced(removed, H1, Set.of(H1), Set.of())).isEmpty();
        assertThat(BlocklistRules.fenced(record(1, proven(1, H2, H1)), H1, Set.of(H1), Set.of()))
                .hasSize(1);
    }

    @Test
    void aFencedIncarnationKeepsItsEntryThoughItBelievesItselfJoined() {
        rig.entries.put(OWN, Entry.LASTING);
        rig.renews = false;
        rig.run(60);
        assertThat(rig.entries).containsKey(OWN);
        assertThat(rig.refusal()).isEqualTo("host-blocklisted");
    }

    @Test
    void aRebootedHostRemovesItsEntryBeforeItJoins() {
        rig.entries.put(OWN, Entry.LASTING);
        rig.joined = 0;
        rig.between = true;
        rig.run(1);
        assertThat(rig.entries).isEmpty();
    }

    @Test
    void keepsItsEntryWhileTheKernelSendsForAnEndedProcess() {
        rig.entries.put(OWN, Entry.LASTING);
        rig.orphanSends = true;
        rig.run(30);
        assertThat(rig.entries).containsKey(OWN);
        rig.orphanSends = false;
        rig.run(3);
        assertThat(rig.entries).isEmpty();
    }

    @Test
    void leavesSomebodyElsesEntryAlone() {
        rig.entries.put(OWN, Entry.EXPIRING);
        rig.run(30);
        assertThat(rig.entries).containsKey(OWN);
        assertThat(rig.guard.alert().orElseThrow().text()).contains("192.0.2.1", "no agent made the entry");
    }

    @Test
    void startsNothingAfterItsReturnWhileAPeerMayStillAddIt() {
        rig.joined = 0;
        rig.between = true;
        rig.known = record(1, proven(1, H1, H2));
        rig.run(1);
        rig.joined = 2;
        rig.between = false;
        rig.run(9);
        assertThat(rig.refusal()).isEqualTo(UNCONFIRMED);
        rig.entries.put(OWN, Entry.LASTING);
        rig.run(8);
        assertThat(rig.entries).isEmpty();
        assertThat(rig.refusal()).isEmpty();
    }

    @Test
    void anAgentRestartDoesNotWaitForPeers() {
        rig.joined = 2;
        rig.known = record(1, proven(1, H1, H2));
        rig.tick();
        assertThat(rig.refusal()).isEmpty();
    }

    @Test
    void givesUpAReadOfTheRecordAndDropsItsLateReply() {
        rig.fenceH2();
        rig.answersReads = false;
        rig.run(13);
        assertThat(rig.whyNoPermit()).contains("could not be read within cephBlocklist.timeout");
        assertThat(rig.core).hasSize(2);
        RequestObservation first = (RequestObservation) rig.core.get(0);
        rig.take(new BlocklistInput.Replied(new ReplyCommand.ReplyRecord(first.reply(), 2)));
        assertThat(rig.entries).isEmpty();
        assertThat(rig.callers).isEmpty();
    }
}
