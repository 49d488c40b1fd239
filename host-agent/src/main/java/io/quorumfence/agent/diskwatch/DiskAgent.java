package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.api.ApiSources;
import io.quorumfence.agent.diskwatch.DiskPeers.Heard;
import io.quorumfence.agent.diskwatch.DiskPeers.TurnWanted;
import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskCalls;
import io.quorumfence.agent.diskwatch.core.DiskCommand;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.MemoryView;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.vm.host.UsageMeter;
import io.quorumfence.agent.vm.host.image.MemoryReading;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.wire.api.StatusMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Connects the {@link DiskWatch} to the rest of the agent: its core, its API, its alerts and its peers. */
public final class DiskAgent {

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

    /** Adds the routes of the peers and coordinators to the agent's API. */
    public ApiSources extend(ApiSources api) {
        List<ApiCall<?>> all = new ArrayList<>(api.calls());
        all.add(new ApiCall<>(DiskPeers.QUESTION, calls, this::answer));
        all.add(new ApiCall<>(
                DiskPeers.TURN, calls, wanted -> CompletableFuture.completedFuture(watch.answerTurn(wanted.host()))));
        all.add(new ApiCall<>(RecoveryCalls.DESTINATIONS, calls, word -> {
            watch.take(new DiskInput.Accepted(word));
            return CompletableFuture.completedFuture(RecoveryCalls.Receipt.ACCEPTED);
        }));
        all.add(new ApiCall<>(DiskPeers.REPORT, calls, report -> {
            inbox.accept(report);
            return CompletableFuture.completedFuture(
                    Heard.of(spec.view().get().agent().recordFor(report)));
        }));
        return new ApiSources(api.health(), () -> withWrites(api.status().get()), api.scrape(), api.pages(), all);
    }

    /** Adds {@link StatusMessage.Vm#awaitsWrite}, which the agent's core does not know. */
    private StatusMessage withWrites(StatusMessage status) {
        Set<VmId> awaiting = watch.awaitingWrite();
        List<StatusMessage.Vm> vms = status.vms().stream()
                .map(vm -> awaiting.contains(vm.vm())
                        ? new StatusMessage.Vm(vm.vm(), vm.name(), vm.pid(), vm.state(), vm.declared(), true)
                        : vm)
                .toList();
        return status.with(vms, status.record(), status.alerts());
    }

    private CompletableFuture<Record> answer(DiskCalls.Question question) {
        try {
            MemoryReading now = MemoryReading.ofHost();
            return CompletableFuture.completedFuture(watch.answer(
                    question,
                    new MemoryView(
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
                    heard -> heard.news().ifPresent(inbox));
        } else if (command instanceof DiskCommand.AskTurn ask) {
            peers.call(
                    ask.peer(),
                    DiskPeers.TURN,
                    new TurnWanted(spec.settings().cell().host()),
                    turn -> watch.take(new DiskInput.TurnAnswered(ask.peer(), ask.askedNs(), turn)));
        } else if (command instanceof DiskCommand.AskPeer ask) {
            peers.call(
                    ask.peer(),
                    DiskPeers.QUESTION,
                    ask.question(),
                    answer -> watch.take(new DiskInput.PeerAnswered(ask.peer(), ask.question(), answer)));
        }
    }

    /** The alerts that stand. */
    public List<StatusMessage.Alert> alerts() {
        HostId self = spec.settings().cell().host();
        Stream<StatusMessage.Alert> ofWatch = watch.overdue().stream()
                .map(text ->
                        StatusMessage.Alert.of(AlertCode.JOB_FAILING.code(), self + " " + text, AlertSubject.of(self)));
        return Stream.concat(ofWatch, standing.stream().map(alert -> alert.shown(self)))
                .toList();
    }
}
