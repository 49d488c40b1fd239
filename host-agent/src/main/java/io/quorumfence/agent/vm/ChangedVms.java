package io.quorumfence.agent.vm;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.PeerClient;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.core.ImageQuestion;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.image.StatusFiles;
import io.quorumfence.agent.vm.runner.ReplicaFiles;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.Part;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the hook which images the VMs of all hosts have just got. It does not call libvirt, which a hook may block. */
final class ChangedVms {

    private static final AgentEndpoint<ImageQuestion, Answer> CALL =
            AgentEndpoint.forMembers("/v1/recovery/changed-vms", ImageQuestion.class, Answer.class);

    private static final Logger LOG = LoggerFactory.getLogger(ChangedVms.class);

    /** On a busy host, the first call after an agent's start can take more than a second. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(2);

    record Answer(List<ChangedVm> vms) {}

    private final StatusFiles files;
    private final HostResources resources;
    private final PeerSettings peers;
    private volatile @Nullable PeerClient client;

    ChangedVms(StatusFiles files, HostResources resources, PeerSettings peers) {
        this.files = files;
        this.resources = resources;
        this.peers = peers;
    }

    /** With connections of its own, so that a burst of starts does not delay the catalog. */
    void connect(Vertx vertx) {
        client = peers.client(vertx, CALL_LIMIT);
    }

    /** For the same reason, the answers have their own thread. */
    ApiCall<ImageQuestion> route() {
        return new ApiCall<>(
                CALL,
                Threads.queueing("changed-vms", 1),
                question -> CompletableFuture.completedFuture(
                        new Answer(find(image -> question.concerns(image) && !isKnownAsLocal(image)))));
    }

    private boolean isKnownAsLocal(Part image) {
        Part.View view = resources.view(image);
        return image.tiesToHost() && view.flaw().isEmpty() && view.ids().isEmpty();
    }

    private List<ChangedVm> find(Predicate<Part> images) {
        return files.recentlyChanged().stream()
                .flatMap(vm -> vm.withOnly(images).stream())
                .toList();
    }

    /** Blocks for up to two seconds. For an agent that does not answer, the catalog alone decides. */
    List<ChangedVm> gather(DiskGuard.Request start, List<HostId> asked) throws InterruptedException {
        ImageQuestion question = ImageQuestion.about(start.images());
        Map<HostId, Future<byte[]>> calls = new TreeMap<>();
        PeerClient connected = client;
        if (connected != null) {
            asked.forEach(peer -> calls.put(peer, connected.post(peer, CALL.path(), question, CALL_LIMIT)));
        }
        List<ChangedVm> all = new ArrayList<>(find(question::concerns));
        for (Map.Entry<HostId, Future<byte[]>> call : calls.entrySet()) {
            try {
                all.addAll(ReplicaFiles.read(
                                call.getValue()
                                        .toCompletionStage()
                                        .toCompletableFuture()
                                        .get(),
                                Answer.class)
                        .vms);
            } catch (ExecutionException | IOException e) {
                LOG.atWarn()
                        .log(
                                "{} does not say which disks its VMs have just got, so the start of {} is checked"
                                        + " only against the catalog: {}",
                                call.getKey(),
                                start.name(),
                                Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
        return all;
    }
}
