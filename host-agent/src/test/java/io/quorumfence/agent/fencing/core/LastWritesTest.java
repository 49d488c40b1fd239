package io.quorumfence.agent.fencing.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerFixture;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.command.LocalCommand.ListVms;
import io.quorumfence.model.command.ReplyCommand.Absence;
import io.quorumfence.model.command.ReplyCommand.ReplyAbsence;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.LocalObservation.VmsDescribed;
import io.quorumfence.model.observation.LocalObservation.VmsListed;
import io.quorumfence.model.observation.RequestObservation.AbsenceAsked;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.observation.StorageObservation.BeatRoundDone;
import io.quorumfence.model.observation.StorageObservation.LaneOpened;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A VM that somebody else ended is gone when the storage of its disk has answered after that. */
class LastWritesTest {
    private static final StorageId S1 = new StorageId("s1");
    private static final VmId VM = new VmId(new UUID(0, 1));
    private static final VmId LOCAL = new VmId(new UUID(0, 2));
    private static final ReplyId REPLY = new ReplyId(7);
    private static final long START_NS = 1_000_000 * Timing.MILLI;

    private final AgentState state = new AgentState(config(), EarlyWarningTest.facts());
    private Out out = new Out();

    LastWritesTest() {
        CoreFixture.join(state, new Incarnation(4, new UUID(1, 1)));
        state.replica.markRead();
        describe(Map.of(VM, onDisk("/vms/disk"), LOCAL, onDisk("/var/lib/disk")));
        list(0, true, VM, LOCAL);
        storage(new LaneOpened(S1, 32_768, Optional.empty()), 0);
        answer(10);
    }

    @Test
    void anAnswerOfTheStorageAfterTheEndSettlesIt() {
        list(100, true);
        assertThat(mayWrite(VM)).isTrue();
        assertThat(mayWrite(LOCAL)).isFalse();
        assertThat(state.inventory.published().vms()).containsExactly(VM);
        answer(110);
        assertThat(mayWrite(VM)).isFalse();
        assertThat(CoreFixture.commands(out)).anyMatch(ListVms.class::isInstance);
        list(120, true);
        assertThat(state.inventory.published().vms()).isEmpty();
    }

    @Test
    void whatWasBegunBeforeTheEndSettlesNothing() {
        state.workers.beatNow();
        pump(50);
        list(100, true);
        answer(110);
        assertThat(mayWrite(VM)).isTrue();
        answer(120);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void behindAStorageThatHungComesATimeOfFlight() {
        list(100, true);
        answer(5_000);
        answer(5_010);
        answerNextBeat(5_900);
        assertThat(mayWrite(VM)).isTrue();
        answerNextBeat(6_100);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void aStorageThatHungJustBeforeTheEndIsNoBetter() {
        state.workers.beatNow();
        pump(50);
        answer(5_000);
        answer(5_010);
        list(5_020, true);
        answer(5_030);
        answerNextBeat(5_900);
        assertThat(mayWrite(VM)).isTrue();
        answerNextBeat(6_100);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void aStorageThatIsAlwaysSlowSettlesItAsWell() {
        list(100, true);
        answer(900);
        answer(1_700);
        answer(2_500);
        assertThat(mayWrite(VM)).isTrue();
        answer(3_300);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void anErrorIsNoAnswer() {
        list(100, true);
        done(IoResult.failure(START_NS, START_NS, "no"), 110);
        assertThat(mayWrite(VM)).isTrue();
        answerNextBeat(1_200);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void descriptionsThatGoFirstAndListsThatAreCutShortHideNoEnd() {
        describe(Map.of());
        list(90, false);
        assertThat(mayWrite(VM)).isFalse();
        list(100, true);
        assertThat(mayWrite(VM)).isTrue();
    }

    @Test
    void aVmThatRunsHereAgainWaitsForNothing() {
        list(100, true);
        list(200, true, VM);
        assertThat(mayWrite(VM)).isFalse();
    }

    @Test
    void aQuestionWaitsForTheStorage() {
        list(100, true);
        ask(101);
        assertThat(said()).isEmpty();
        answer(110);
        answerList(115);
        assertThat(said()).contains(Absence.ABSENT);
    }

    @Test
    void aQuestionDoesNotWaitForAStorageThatHangs() {
        list(100, true);
        ask(101);
        out = new Out();
        state.permits.progress(at(1_000), out);
        assertThat(CoreFixture.commands(out)).isEmpty();
        state.permits.progress(at(1_250), out);
        answerList(1_260);
        assertThat(said()).contains(Absence.UNKNOWN);
    }

    /** The question, its barrier, and the list that shows no VM. */
    private void ask(long ms) {
        state.permits.take(new AbsenceAsked(REPLY, VM), at(ms), out);
        state.permits.barrierStored(new BarrierStored(VM, true), at(ms), out);
        answerList(ms + 1);
    }

    private void answerList(long ms) {
        long question = CoreFixture.commands(out).stream()
                .filter(ListVms.class::isInstance)
                .mapToLong(command -> ((ListVms) command).question())
                .max()
                .orElseThrow();
        out = new Out();
        LocalDesk.take(state, new VmsListed(List.of(), true, true, false, false, question), at(ms), out);
    }

    private Optional<Absence> said() {
        return CoreFixture.commands(out).stream()
                .filter(ReplyAbsence.class::isInstance)
                .map(command -> ((ReplyAbsence) command).answer())
                .findFirst();
    }

    private boolean mayWrite(VmId vm) {
        return state.disks.mayStillWrite(vm).isPresent();
    }

    private void describe(Map<VmId, VmTraits> traits) {
        LocalDesk.take(state, new VmsDescribed(traits), at(0), out);
    }

    private void list(long ms, boolean complete, VmId... vms) {
        List<VmSeen> seen = List.of(vms).stream()
                .map(vm -> new VmSeen(vm, "vm", 7, 0, "running"))
                .toList();
        LocalDesk.take(state, new VmsListed(seen, complete, complete, false, false, 0), at(ms), out);
        pump(ms);
    }

    private void answerNextBeat(long ms) {
        pump(ms);
        answer(ms + 10);
    }

    private void answer(long ms) {
        done(IoResult.success(START_NS, at(ms)), ms);
    }

    private void done(IoResult io, long ms) {
        assertThat(worker().isBusy()).isTrue();
        storage(new BeatRoundDone(S1, WorkerFixture.operation(worker()), io, List.of(), Map.of()), ms);
    }

    private void storage(StorageObservation observation, long ms) {
        StorageDesk.take(state, observation, at(ms), out);
        pump(ms);
    }

    private void pump(long ms) {
        WorkerScheduler.pump(state, at(ms), out);
    }

    private WorkerState worker() {
        return Objects.requireNonNull(state.workers.get(S1));
    }

    private static long at(long ms) {
        return START_NS + ms * Timing.MILLI;
    }

    private static VmTraits onDisk(String path) {
        return new VmTraits(List.of(path), DeclaredClass.NONE, false, Optional.empty());
    }

    private static CellConfig config() {
        return EarlyWarningTest.on(EarlyWarningTest.config(), new StorageSpec(S1, "/vms/quorum", Optional.of("/vms")));
    }
}
