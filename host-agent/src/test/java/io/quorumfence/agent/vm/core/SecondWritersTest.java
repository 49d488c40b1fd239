package io.quorumfence.agent.vm.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.SecondWriters.Step;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.agent.vm.host.port.ActiveQemu.State;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which uses of an image clash. The simulator's scripts cover the order of events. */
class SecondWritersTest {

    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId DB = new VmId(new UUID(0, 1));
    private static final VmId WEB = new VmId(new UUID(0, 2));
    private static final Scan.Cell CELL = new Scan.Cell(Optional.empty(), Set.of(), true);

    private final SecondWriters first = new SecondWriters(H1, List.of(H2), new Catalog(), new Jobs());
    private final SecondWriters second = new SecondWriters(H2, List.of(H1), new Catalog(), new Jobs());

    private static ActiveQemu seen(VmId vm, State state, Part... images) {
        return new ActiveQemu(vm, vm.equals(DB) ? "db" : "web", 1, state, List.of(images));
    }

    private static Part image(String path, Part.Use use, @Nullable String id) {
        return new Part(Part.PATH + path, use, id == null ? List.of() : List.of(id));
    }

    private static List<Step> ask(SecondWriters asker, HostId host, SecondWriters other, long nowNs) {
        SecondWriters.Asked asked = asker.ask(host, nowNs);
        asker.answered(asked, other.answer(asked.question(), nowNs), CELL);
        return asker.due(true, CELL, nowNs);
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, wwid 1, DISK, wwid 1, true",
        "BACKING, wwid 1, DISK, wwid 1, true",
        "DISK, wwid 1, BACKING, wwid 1, true",
        "DISK, wwid 1, SHARED_DISK, wwid 1, true",
        "SHARED_DISK, wwid 1, SHARED_DISK, wwid 1, false",
        "BACKING, wwid 1, BACKING, wwid 1, false",
        "DISK, wwid 1, DISK, wwid 2, false",
        "DISK, , DISK, , false"
    })
    void pausesOnlyTheLaterOfTwoThatClash(Part.Use one, String oneId, Part.Use other, String otherId, boolean clashes) {
        first.observed(List.of(seen(DB, State.RUNS, image("/a", one, oneId))), 1);
        second.observed(List.of(seen(WEB, State.RUNS, image("/a", other, otherId))), 2);

        assertThat(ask(first, H2, second, 3)).isEmpty();
        assertThat(ask(second, H1, first, 3)).hasSize(clashes ? 1 : 0).allMatch(Step::pauses);
    }

    @Test
    void aSnapshotKeepsTheImagesRankAndACommitIntoASharedBaseDoesNot() {
        Part base = image("/base", Part.Use.BACKING, "export nfs:/base");
        first.observed(List.of(seen(DB, State.RUNS, base.usedAs(Part.Use.DISK))), 1);
        second.observed(List.of(seen(WEB, State.RUNS, base.usedAs(Part.Use.DISK))), 2);
        first.observed(List.of(seen(DB, State.RUNS, base)), 3);
        assertThat(ask(first, H2, second, 4)).isEmpty();

        second.observed(List.of(seen(WEB, State.RUNS, base)), 5);
        first.observed(List.of(seen(DB, State.RUNS, base.usedAs(Part.Use.DISK))), 6);
        assertThat(ask(first, H2, second, 7)).extracting(Step::vm).containsExactly(DB);
    }

    @Test
    void findsTwoVmsOfOneHostOnALocalDisk() {
        Part local = image("/a", Part.Use.DISK, null);
        first.observed(List.of(seen(WEB, State.RUNS, local)), 1);
        first.observed(List.of(seen(WEB, State.RUNS, local), seen(DB, State.RUNS, local)), 2);
        assertThat(ask(first, H1, first, 2)).extracting(Step::vm).containsExactly(DB);
        assertThat(first.alerts()).as("it still runs").isEmpty();

        first.observed(List.of(seen(WEB, State.RUNS, local), seen(DB, State.PAUSED, local)), 3);
        assertThat(first.alerts())
                .extracting(ActiveAlert::text)
                .containsExactly("Quorumfence has paused VM db on h1,"
                        + " because it has opened path /a, which VM web on h1 was using");
    }

    @Test
    void aCopyThatHasNeverRunDoesNotCount() {
        first.observed(List.of(seen(DB, State.PAUSED)), 1);
        second.observed(List.of(seen(DB, State.RUNS)), 2);
        assertThat(ask(second, H1, first, 3)).isEmpty();
    }

    @Test
    void aHostThatOnlyReportsPausesNothing() {
        first.observed(List.of(seen(DB, State.RUNS)), 1);
        second.observed(List.of(seen(DB, State.RUNS)), 2);
        SecondWriters.Asked asked = second.ask(H1, 3);
        second.answered(asked, first.answer(asked.question(), 3), CELL);

        assertThat(second.due(false, CELL, 9)).isEmpty();
        assertThat(second.due(true, CELL, 9)).hasSize(1);
    }

    @Test
    void takesBackAPauseThatLandsAfterItsReasonHasEnded() {
        Part disk = image("/a", Part.Use.DISK, "wwid 1");
        first.observed(List.of(seen(DB, State.RUNS, disk)), 1);
        second.observed(List.of(seen(WEB, State.RUNS, disk)), 2);
        Step pause = ask(second, H1, first, 3).get(0);
        second.observed(List.of(seen(WEB, State.RUNS)), 4);
        assertThat(ask(second, H1, first, 5)).isEmpty();

        second.observed(List.of(seen(WEB, State.PAUSED)), 6);
        second.ended(pause);
        assertThat(second.due(true, CELL, 9)).extracting(Step::pauses).containsExactly(false);
    }

    @Test
    void anImageThatIsIdentifiedLateComesLate() {
        Part disk = image("/a", Part.Use.DISK, "wwid 1");
        first.observed(List.of(seen(DB, State.RUNS, image("/a", Part.Use.DISK, null))), 1);
        second.observed(List.of(seen(WEB, State.RUNS, disk)), 2);
        assertThat(ask(second, H1, first, 3)).isEmpty();

        first.observed(List.of(seen(DB, State.RUNS, disk)), 4);
        assertThat(ask(first, H2, second, 5)).hasSize(1);
    }

    @Test
    void aPausedVmStaysPausedWhileItsRivalYieldsToAThird() {
        Writer paused = new Writer(H1, WEB, "web", 2L, List.of(), true, List.of(DB));
        Writer owner = new Writer(H2, DB, "db", 1L, List.of(), true, List.of(new VmId(new UUID(0, 3))));

        assertThat(paused.comesAfter(owner, false)).isTrue();
        assertThat(owner.comesAfter(paused, true)).isFalse();
    }

    @Test
    void aResumeByHandAfterTheRivalsEndStands() {
        Part disk = image("/a", Part.Use.DISK, "wwid 1");
        first.observed(List.of(seen(DB, State.RUNS, disk)), 1);
        second.observed(List.of(seen(WEB, State.RUNS, disk)), 2);
        Step pause = ask(second, H1, first, 3).get(0);
        second.observed(List.of(seen(WEB, State.PAUSED, disk)), 4);
        second.ended(pause);

        first.observed(List.of(), 5);
        second.observed(List.of(seen(WEB, State.RUNS, disk)), 6);
        assertThat(second.due(true, CELL, 6)).isEmpty();
        assertThat(ask(second, H1, first, 7)).isEmpty();
    }

    @Test
    void aFullHostAsksInSeveralRequests() {
        second.observed(
                IntStream.range(0, 90)
                        .mapToObj(n -> seen(
                                new VmId(new UUID(1, n)),
                                State.RUNS,
                                image("/" + "x".repeat(500) + n, Part.Use.DISK, "export " + "x".repeat(500) + n)))
                        .toList(),
                1);

        List<VmId> asked = new ArrayList<>();
        for (int requests = 0; requests < 90 && second.hasQuestion(H1); requests++) {
            Writer.Question question = second.ask(H1, 2).question();
            assertThat(question.toString()).hasSizeLessThan(32_000);
            asked.addAll(question.vms());
        }
        assertThat(asked).hasSize(90).doesNotHaveDuplicates();
    }
}
