package io.quorumfence.agent.vmdisk;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.host.MemoryReading;
import io.quorumfence.agent.recovery.host.UsageMeter;
import io.quorumfence.agent.vmdisk.core.DiskAlert;
import io.quorumfence.agent.vmdisk.core.DiskCalls;
import io.quorumfence.agent.vmdisk.core.DiskCommand;
import io.quorumfence.agent.vmdisk.core.DiskInput;
import io.quorumfence.agent.vmdisk.core.MemorySight;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.PeerObservation.VmsReported;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.PeerMessages;
import io.quorumfence.wire.api.Size;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the {@link DiskWatch} to the rest of the agent: its core, its API, its alerts and its peers. */
public final class DiskAgent {

    private static final UUID NO_BOOT = new UUID(0, 0);

    /** The answer to a report, with the image of the cell record. */
    public record Heard(
            boolean heard,
            @Size(max = PeerMessages.RECORD_MAX) @Nullable String record) {

        static Heard of(Optional<CellRecord> known) {
            return new Heard(
                    true, known.map(one -> RecordImage.write(one, NO_BOOT)).orElse(null));
        }

        Optional<PeerObservation.RecordHeard> news() {
            return Optional.ofNullable(record)
                    .flatMap(image -> RecordImage.read(image, NO_BOOT))
                    .map(PeerObservation.RecordHeard::new);
        }
    }

    /** This host wants to reset itself for its hanging disks. */
    record TurnWanted(HostId host) {}

    record Turn(boolean given) {}

    private final DiskWatch.Spec spec;
    private final DiskWatch watch;
    private final Executor calls = Threads.queueing("vm-disk-calls", 1);
    private final DiskPeers peers;
    private final Consumer<Observation> inbox;
    private volatile List<DiskAlert> standing = List.of();

    public DiskAgent(DiskWatch.Spec spec, PeerSettings peers, Consumer<Observation> inbox) {
        this.spec = spec;
        this.peers = new DiskPeers(peers, calls);
        this.inbox = inbox;
        watch = new DiskWatch(spec, new DiskWatch.Outlets(alerts -> standing = alerts, this::carryOut));
    }

    /** Returns at once. */
    public void start() {
        watch.start();
    }

    public DiskTrouble trouble() {
        return watch;
    }

    /** Adds the peers' routes to the agent's API. */
    public ApiSources extend(ApiSources api) {
        List<ApiCall<?>> all = new ArrayList<>(api.calls());
        all.add(new ApiCall<>(DiskPeers.QUESTION, true, DiskCalls.Question.class, calls, this::answer));
        all.add(new ApiCall<>(
                DiskPeers.TURN,
                true,
                TurnWanted.class,
                calls,
                wanted -> CompletableFuture.completedFuture(new Turn(watch.givesTurn(wanted.host())))));
        all.add(new ApiCall<>(DiskPeers.REPORT, true, VmsReported.class, calls, report -> {
            inbox.accept(report);
            return CompletableFuture.completedFuture(
                    Heard.of(spec.sight().get().agent().recordFor(report)));
        }));
        return new ApiSources(api.health(), () -> withWrites(api.status().get()), api.scrape(), api.pages(), all);
    }

    /** Adds {@link StatusMessage.Vm#awaitsWrite}, which the agent's core does not know. */
    private JsonObject withWrites(JsonObject status) {
        Set<VmId> awaiting = watch.awaitingWrite();
        JsonArray vms = status.getJsonArray("vms", new JsonArray());
        for (int i = 0; i < vms.size(); i++) {
            JsonObject vm = vms.getJsonObject(i);
            if (awaiting.contains(VmId.of(vm.getString("vm")))) {
                vm.put("awaitsWrite", true);
            }
        }
        return status;
    }

    private CompletableFuture<Record> answer(DiskCalls.Question question) {
        try {
            MemoryReading now = MemoryReading.ofHost();
            return CompletableFuture.completedFuture(watch.answer(
                    question,
                    new MemorySight(
                            now.availableMiB(), now.hugePages(), spec.hugeMiB().get(), UsageMeter::residentMiB)));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void carryOut(DiskCommand command) {
        if (command instanceof DiskCommand.TellAgent tell) {
            inbox.accept(tell.observation());
        } else if (command instanceof DiskCommand.Report report) {
            peers.call(
                    report.peer(),
                    DiskPeers.REPORT,
                    report.report(),
                    Heard.class,
                    heard -> heard.news().ifPresent(inbox));
        } else if (command instanceof DiskCommand.AskTurn ask) {
            peers.call(
                    ask.peer(),
                    DiskPeers.TURN,
                    new TurnWanted(spec.settings().cell().host()),
                    Turn.class,
                    turn -> {
                        if (turn.given()) {
                            watch.take(new DiskInput.TurnGiven(ask.peer(), ask.askedNs()));
                        }
                    });
        } else if (command instanceof DiskCommand.AskPeer ask) {
            peers.call(
                    ask.peer(),
                    DiskPeers.QUESTION,
                    ask.question(),
                    DiskCalls.Answer.class,
                    answer -> watch.take(new DiskInput.PeerAnswered(ask.peer(), ask.question(), answer)));
        }
    }

    /** The alerts that stand. */
    public List<StatusMessage.Alert> alerts() {
        HostId self = spec.settings().cell().host();
        Stream<StatusMessage.Alert> ofWatch = watch.overdue().stream()
                .map(text ->
                        StatusMessage.Alert.of(AlertCode.JOB_FAILING.code(), self + " " + text, AlertSubject.of(self)));
        Stream<StatusMessage.Alert> ofDisks = standing.stream()
                .map(alert -> new StatusMessage.Alert(
                        alert.code().code(),
                        alert.text(),
                        null,
                        self.value(),
                        List.of(new StatusMessage.AlertVm(alert.vm().toString(), alert.name()))));
        return Stream.concat(ofWatch, ofDisks).toList();
    }
}
