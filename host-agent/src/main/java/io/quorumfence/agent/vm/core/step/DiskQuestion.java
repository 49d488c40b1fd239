package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.Part;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes one question of the hook to {@link DiskGuard}, and repeats it for as long as a refusal may still end. */
final class DiskQuestion {

    private static final long AGAIN_NS = 50 * Agenda.MILLI;
    /** A refused start asks the peers again after so many attempts. */
    private static final int ATTEMPTS_PER_QUESTION = 10;

    private final Agenda agenda;
    private final DiskGuard disks;
    private final Feeds feeds;
    private final HostInput.DisksAsked asked;
    private Map<VmId, List<Part>> present = Map.of();
    private List<ChangedVm> changed = List.of();
    private boolean isOrdered;
    private long begunNs;
    private int attempts;

    DiskQuestion(Agenda agenda, DiskGuard disks, Feeds feeds, HostInput.DisksAsked asked) {
        this.agenda = agenda;
        this.disks = disks;
        this.feeds = feeds;
        this.asked = asked;
    }

    void begin() {
        Optional<DiskGuard.Request> ordered = disks.ordered(asked.vm());
        isOrdered = ordered.isPresent();
        Consumer<DiskGuard.Request> first = request -> {
            begunNs = agenda.nowNs;
            attempt(request);
        };
        ordered.ifPresentOrElse(
                first,
                () -> agenda.issue(
                        new HostCommand.ReadImages(asked.images()),
                        request -> agenda.await(feeds::hasTriedAll, DiskGuard.PEERS_NS, () -> first.accept(request)),
                        agenda.failing(asked.caller())));
    }

    private void attempt(DiskGuard.Request request) {
        if (isOrdered || attempts++ % ATTEMPTS_PER_QUESTION != 0) {
            admit(request);
            return;
        }
        agenda.issue(
                new HostCommand.FindChangedVms(request, DiskGuard.peersToAsk(request, feeds.peers(), agenda.cell())),
                found -> {
                    changed = found;
                    admit(request);
                },
                agenda.failing(asked.caller()));
    }

    private void admit(DiskGuard.Request request) {
        Optional<String> refusal = disks.admit(request, present, changed, agenda.cell(), agenda.nowNs);
        if (refusal.isEmpty() || disks.givesUp(refusal.get(), begunNs, agenda.nowNs)) {
            agenda.reply(asked.caller(), refusal);
            return;
        }
        agenda.issue(
                new HostCommand.ReadRivals(disks.localRivals(request)),
                found -> {
                    present = found;
                    agenda.after(AGAIN_NS, () -> attempt(request));
                },
                agenda.failing(asked.caller()));
    }
}
