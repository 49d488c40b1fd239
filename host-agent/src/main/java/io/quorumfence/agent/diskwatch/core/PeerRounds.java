package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.PeerObservation.VmsReported;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** While this host is in trouble, keeps asking its peers which of its VMs they could run, and reporting its VMs. */
final class PeerRounds {
    private static final long ROUND_NS = 2 * Reads.SECOND;
    /** Keeps a question within the size that agents accept. */
    private static final int SOURCES_PER_CALL = 50;

    private final List<HostId> peers;
    private long roundNs = Timing.NEVER;
    private int carrier;

    PeerRounds(List<HostId> peers) {
        this.peers = peers;
    }

    /** @param needs what to ask of each peer for the VMs that look for another host */
    void tick(
            Function<HostId, List<DiskCalls.Need>> needs,
            Supplier<Optional<VmsReported>> own,
            long nowNs,
            List<DiskCommand> out) {
        if (nowNs - roundNs < ROUND_NS || peers.isEmpty()) {
            return;
        }
        roundNs = nowNs;
        for (HostId peer : peers) {
            questions(needs.apply(peer)).forEach(question -> out.add(new DiskCommand.AskPeer(peer, question)));
        }
        own.get().ifPresent(report -> report(report, out));
    }

    private static List<DiskCalls.Question> questions(List<DiskCalls.Need> all) {
        List<DiskCalls.Question> questions = new ArrayList<>();
        List<DiskCalls.Need> needs = new ArrayList<>();
        int size = 0;
        for (DiskCalls.Need need : all) {
            int sources = Math.max(1, need.sources().size());
            if (!needs.isEmpty() && size + sources > SOURCES_PER_CALL) {
                questions.add(new DiskCalls.Question(needs));
                needs.clear();
                size = 0;
            }
            needs.add(need);
            size += sources;
        }
        if (!needs.isEmpty()) {
            questions.add(new DiskCalls.Question(needs));
        }
        return questions;
    }

    /** The peers take turns to end the permits, because all at once would overtake each other's ballots. */
    private void report(VmsReported report, List<DiskCommand> out) {
        carrier = (carrier + 1) % peers.size();
        VmsReported listOnly =
                new VmsReported(report.host(), report.life(), report.sequence(), report.vms(), List.of());
        for (int i = 0; i < peers.size(); i++) {
            out.add(new DiskCommand.Report(peers.get(i), i == carrier ? report : listOnly));
        }
    }
}
