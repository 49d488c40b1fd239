package io.quorumfence.agent.recovery;

import io.quorumfence.agent.host.PeerClient;
import io.quorumfence.agent.recovery.core.DiskGuard;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.host.ChangedVm;
import io.quorumfence.agent.recovery.host.StartImages;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the hook which images the VMs of all hosts have just got. It does not call libvirt, which a hook may block. */
final class ChangedVms {

    static final String PATH = "/v1/recovery/changed-vms";

    private static final Logger LOG = LoggerFactory.getLogger(ChangedVms.class);

    /** Far longer than a change takes to reach every catalog. */
    private static final Duration RECENT = Duration.ofSeconds(15);

    private static final Duration CALL_LIMIT = Duration.ofSeconds(1);

    record Question(VmId starting) {}

    record Answer(List<ChangedVm> vms) {}

    private final HostId self;
    private final Set<HostId> peers;
    private volatile @Nullable PeerClient client;

    ChangedVms(HostId self, Set<HostId> peers) {
        this.self = self;
        this.peers = peers;
    }

    void connect(PeerClient connections) {
        client = connections;
    }

    Answer answer(Question question) {
        return new Answer(StartImages.changedWithin(RECENT, self).stream()
                .filter(other -> !other.vm().equals(question.starting))
                .toList());
    }

    /** Blocks for up to a second. For an older agent or one that does not answer, the catalog alone decides. */
    List<ChangedVm> gather(DiskGuard.Request start, Scan.Cell cell) throws InterruptedException {
        Question question = new Question(start.vm());
        List<Future<byte[]>> calls = Stream.ofNullable(client)
                .flatMap(through -> DiskGuard.peersToAsk(start, peers, cell).stream()
                        .map(peer -> through.post(peer, PATH, question, CALL_LIMIT)))
                .toList();
        List<ChangedVm> all = new ArrayList<>(answer(question).vms);
        for (Future<byte[]> call : calls) {
            try {
                all.addAll(ReplicaFiles.read(
                                call.toCompletionStage().toCompletableFuture().get(), Answer.class)
                        .vms);
            } catch (ExecutionException | IOException e) {
                LOG.debug("a peer does not tell which VMs have changed: {}", e.getMessage());
            }
        }
        return all;
    }
}
