package io.quorumfence.sim.world;

import io.quorumfence.agent.diskwatch.core.DiskAlert;
import io.quorumfence.agent.diskwatch.core.DiskCalls;
import io.quorumfence.agent.diskwatch.core.DiskCommand;
import io.quorumfence.agent.diskwatch.core.DiskCore;
import io.quorumfence.agent.diskwatch.core.DiskInput;
import io.quorumfence.agent.diskwatch.core.DiskSettings;
import io.quorumfence.agent.diskwatch.core.DiskView;
import io.quorumfence.agent.diskwatch.core.MemoryView;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.DiskFacts;
import io.quorumfence.agent.fencing.core.Verdicts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.recovery.RecoveryCalls.Destination;
import io.quorumfence.model.recovery.RecoveryCalls.Destinations;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The production disk core in one agent process. It pauses and dies with that process. */
final class SimDiskWatch {
    /** As the agent's own limit for a call. */
    private static final long CALL_NS = 3_000 * SimCell.MILLI;

    private final SimHost host;
    private final SimCell cell;
    private final SimGuestDisks disks;
    private final int process;
    private final DiskCore core;

    SimDiskWatch(SimHost host) {
        this.host = host;
        cell = host.cell;
        disks = cell.disks.of(host);
        process = host.agent.process();
        core = new DiskCore(new DiskSettings(
                host.config, cell.disks.lostAfter, cell.disks.resetsHosts && cell.disks.lostAfter.isPresent()));
        later(0, this::tick);
    }

    List<DiskAlert> alerts() {
        return core.alerts();
    }

    void take(DiskInput input) {
        later(0, () -> core.take(input, host.nowNs()));
    }

    private void later(long delayNs, Runnable action) {
        host.after(delayNs, () -> host.agent.run(process, action));
    }

    private DiskFacts facts() {
        AgentState state = Objects.requireNonNull(host.agent.state());
        return DiskFacts.of(CoreView.of(state), Verdicts.of(state, host.nowNs()), host.nowNs());
    }

    private void tick() {
        if (!host.vms.libvirtHangs) {
            core.take(new DiskInput.Listed(disks.listed(), host.nowNs()), host.nowNs());
            core.take(disks.writes(), host.nowNs());
        }
        if (cell.recovery == null && cell.disks.cloudAccepts) {
            List<Destination> anywhere = host.vms.all().stream()
                    .map(vm -> new Destination(vm, List.of()))
                    .toList();
            core.take(new DiskInput.Accepted(new Destinations(anywhere, List.of())), host.nowNs());
        }
        for (DiskCommand command : core.tick(new DiskView(facts(), vm -> false, Long.MAX_VALUE), host.nowNs())) {
            host.agent.run(process, () -> carryOut(command));
        }
        later(DiskCore.TICK.toNanos(), this::tick);
    }

    private void carryOut(DiskCommand command) {
        if (command instanceof DiskCommand.Read read) {
            read.requests()
                    .forEach(request -> disks.read(
                            request.source().name(),
                            result ->
                                    take(new DiskInput.ReadEnded(request.id(), result, disks.ids(request.source())))));
        } else if (command instanceof DiskCommand.Resume resume) {
            resume(resume);
        } else if (command instanceof DiskCommand.AskPeer ask) {
            ask(ask);
        } else if (command instanceof DiskCommand.AskTurn ask) {
            askTurn(ask);
        } else if (command instanceof DiskCommand.Report report) {
            SimHost peer = cell.host(report.peer());
            long delayNs = cell.disks.reportDelayNs;
            cell.network.call(
                    host.index, peer.index, () -> cell.time.after(delayNs, () -> report(peer, report.report())));
        } else if (command instanceof DiskCommand.TellAgent tell) {
            tell(tell.observation());
        }
    }

    private void tell(Observation observation) {
        if (observation instanceof LocalObservation.DisksHang) {
            cell.disks.oracle.resetAsked(host, () -> host.agent.offer(observation));
            return;
        }
        if (observation instanceof LocalObservation.DiskLost lost) {
            cell.disks.oracle.asked(host, lost.vm());
        }
        host.agent.offer(observation);
    }

    private void report(SimHost peer, PeerObservation.VmsReported report) {
        peer.agent.offer(report);
        Optional.ofNullable(cell.disks.of(peer).watch)
                .ifPresent(its -> its.later(
                        0,
                        () -> its.facts()
                                .recordFor(report)
                                .ifPresent(record -> cell.network.answer(
                                        peer.index,
                                        host.index,
                                        () -> later(
                                                0, () -> host.agent.offer(new PeerObservation.RecordHeard(record)))))));
    }

    private void resume(DiskCommand.Resume resume) {
        if (host.config.reaction().shadow()) {
            cell.oracle.broken("RESUME", host.id + " resumes " + resume.vm() + " in shadow mode");
        }
        if (disks.quirks.contains(SimGuestDisks.Quirk.PAUSED_BY_OWNER)) {
            cell.oracle.broken("RESUME", host.id + " resumes " + resume.vm() + ", which its owner has paused");
        }
        if (disks.pauseOf(resume.vm()) == RunningVm.Pause.IO_ERROR && !host.vms.libvirtHangs) {
            disks.resume(resume.vm());
        }
        take(new DiskInput.ResumeEnded(resume.vm()));
    }

    private void ask(DiskCommand.AskPeer ask) {
        call(
                ask.peer(),
                its -> its.answer(ask.question()),
                answer -> take(new DiskInput.PeerAnswered(ask.peer(), ask.question(), answer)));
    }

    private void askTurn(DiskCommand.AskTurn ask) {
        call(
                ask.peer(),
                its -> its.core.answerTurn(host.id, its.host.nowNs()),
                turn -> take(new DiskInput.TurnAnswered(ask.peer(), ask.askedNs(), turn)));
    }

    private <T> void call(HostId id, Function<SimDiskWatch, T> question, Consumer<T> answered) {
        SimHost peer = cell.host(id);
        long endNs = cell.time.nowNs() + CALL_NS;
        cell.network.call(host.index, peer.index, () -> {
            SimDiskWatch its = cell.disks.of(peer).watch;
            if (its != null) {
                its.later(0, () -> {
                    T answer = question.apply(its);
                    cell.network.answer(peer.index, host.index, () -> {
                        if (cell.time.nowNs() <= endNs) {
                            answered.accept(answer);
                        }
                    });
                });
            }
        });
    }

    private DiskCalls.Answer answer(DiskCalls.Question question) {
        long availableMiB = disks.quirks.contains(SimGuestDisks.Quirk.NO_MEMORY) ? 0 : 1_000;
        return core.answer(question, facts(), new MemoryView(availableMiB, null, Map.of(), name -> 0), host.nowNs());
    }
}
