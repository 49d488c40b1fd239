package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.ShortStatus;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A status of a large cell comes in parts, and reads the same as a whole one. */
class KnownPartsTest {
    private static final CellId CELL = new CellId("c1");
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");

    private final KnownParts known = new KnownParts();
    private final List<RecordMessage.PermitView> permits = new ArrayList<>();
    private final List<VmId> vms = new ArrayList<>();
    private final List<StatusMessage.Vm> own = new ArrayList<>();
    private boolean complete = true;

    private void add(long id) {
        permits.add(permit(id, PermitStage.GRANTED));
        vms.add(new VmId(new UUID(1, id)));
    }

    private static RecordMessage.PermitView permit(long id, PermitStage stage) {
        return new RecordMessage.PermitView(
                id, "r" + id, new VmId(new UUID(1, id)), H1, H2, 1, stage, "time", null, 9L);
    }

    private StatusMessage status() {
        StatusMessage.Peer peer = new StatusMessage.Peer(
                H2, 1, 1, null, null, false, null, null, Map.of(), null, false, null, null, null, null, null, null,
                null, null, null, vms, complete, null, null, null);
        return new StatusMessage(
                StatusMessage.VERSION,
                "c1",
                "h1",
                0,
                1,
                new UUID(1, 1),
                "JOINED",
                null,
                new StatusMessage.Lease(true, 1, null, null, null, null, null, null, null, null),
                null,
                null,
                new StatusMessage.Keeper(true, true, null, null, false),
                null,
                List.of(),
                List.of(peer),
                own,
                true,
                new RecordMessage(
                        7, 1, 1L, List.of(H1, H2), List.of(), List.of(), List.of(), List.of(), List.of(), permits),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private byte[] answer(KnownParts.Poll poll) {
        return Json.encodeToBuffer(ShortStatus.of(Messages.toMap(status()), poll.header()))
                .getBytes();
    }

    /** Gives the length of the answer. */
    private int poll() throws Exception {
        KnownParts.Poll poll = known.poll(H1);
        byte[] answer = answer(poll);
        AgentStatus read = read(Messages.parse(answer), poll);
        assertThat(read.equals(StatusReader.read(status(), CELL, H1, KnownParts.Lists.NONE)))
                .isTrue();
        return answer.length;
    }

    @Test
    void aPollCarriesOnlyThePartsThatChanged() throws Exception {
        LongStream.rangeClosed(1, 3000).forEach(this::add);
        vms.subList(100, vms.size()).clear();
        assertThat(poll()).isGreaterThan(500_000);
        assertThat(poll()).isLessThan(3000);
        permits.set(1500, permit(1501, PermitStage.REDEEMED));
        assertThat(poll()).isBetween(3000, 80_000);
        permits.remove(20);
        add(3001);
        assertThat(poll()).isBetween(3000, 150_000);
        complete = false;
        assertThat(poll()).isLessThan(3000);
    }

    @Test
    void aHostsOwnVmsComeOnlyWhenTheyChangeAndStayInPlaceForAnOlderCaller() throws Exception {
        LongStream.range(0, 90)
                .forEach(
                        id -> own.add(new StatusMessage.Vm(new VmId(new UUID(2, id)), "vm", id, "running", "", false)));

        assertThat(poll()).isGreaterThan(8000);
        assertThat(poll()).isLessThan(2000);
        own.set(7, new StatusMessage.Vm(own.get(7).vm(), "vm", 7L, "paused", "", false));
        assertThat(poll()).isGreaterThan(8000);

        JsonNode answer = Messages.parse(answer(known.poll(H1)));
        assertThatThrownBy(() -> read(answer, new KnownParts().poll(H1))).isInstanceOf(UnreadableAnswer.class);
        assertThat(ShortStatus.of(Messages.toMap(status()), "none")).isEqualTo(Messages.toMap(status()));
    }

    @Test
    void thePermitsOfASmallCellComeOnlyOnceToo() throws Exception {
        LongStream.rangeClosed(1, 30).forEach(this::add);
        poll();

        assertThat(poll()).isLessThan(2000);
    }

    @Test
    void aSmallStatusAndOneForAnOlderCallerStayWhole() {
        add(1);
        assertThat(ShortStatus.of(Messages.toMap(status()), "none")).isEqualTo(Messages.toMap(status()));
        LongStream.rangeClosed(2, 300).forEach(this::add);
        assertThat(ShortStatus.of(Messages.toMap(status()), null)).isEqualTo(Messages.toMap(status()));
    }

    @Test
    void aPartThatWasNeitherNamedNorSentMakesTheStatusUnreadable() throws Exception {
        LongStream.rangeClosed(1, 300).forEach(this::add);
        poll();
        JsonNode answer = Messages.parse(answer(known.poll(H1)));
        assertThatThrownBy(() -> read(answer, new KnownParts().poll(H1))).isInstanceOf(UnreadableAnswer.class);
    }

    private static AgentStatus read(JsonNode json, KnownParts.Poll poll) throws InvalidMessage, UnreadableAnswer {
        return StatusReader.read(Messages.readResponse(json, StatusMessage.class), CELL, H1, poll.lists(json));
    }
}
