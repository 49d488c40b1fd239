package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.AwayChanges;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.command.PeerCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One host's watch list and kept reports on tmpfs, and the stand-in's looks at the files that the list names. */
final class SimWatchList {
    private final SimHost host;
    private final Set<HostInput.ChangesReported> kept = new LinkedHashSet<>();
    private List<AwayChanges.Watched> vms = List.of();
    private List<String> sent = List.of();

    SimWatchList(SimHost host) {
        this.host = host;
    }

    void powerLost() {
        kept.clear();
        vms = List.of();
    }

    void replace(List<AwayChanges.Watched> now) {
        vms = now;
    }

    List<HostInput.ChangesReported> kept() {
        return List.copyOf(kept);
    }

    /** The stand-in speaks. */
    void tick(List<HostId> peers, boolean isRound) {
        SimRecovery recovery = host.cell.recovery;
        if (recovery == null) {
            return;
        }
        SimDomains domains = recovery.domains(host);
        List<String> words = new ArrayList<>();
        for (AwayChanges.Watched vm : vms) {
            boolean hasChanged = vm.files().stream().anyMatch(file -> domains.hasChanged(vm.vm(), file));
            (hasChanged ? Optional.of(vm.ifChanged()) : vm.ifSame()).ifPresent(words::add);
        }
        if (!words.isEmpty() && (isRound || !words.equals(sent))) {
            peers.forEach(peer -> host.cell.network.send(
                    host, new PeerCommand.SendMessage(new PeerMessage.Changes(host.id, peer, words))));
        }
        sent = words;
    }

    void arrived(PeerMessage.Changes message) {
        HostInput.ChangesReported report = new HostInput.ChangesReported(message.from(), message.words());
        if (host.standIn.speaks()) {
            kept.add(report);
        }
        Optional.ofNullable(host.cell.recovery)
                .flatMap(recovery -> recovery.agent(host).present())
                .ifPresent(process -> process.tell(report));
    }
}
