package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.core.step.HostRecovery;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.sim.world.SimRecoveryProcess.End;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Carries one agent process's calls to its peers' catalogs over the simulated network. */
final class SimFeeds {

    private static final long LIMIT_NS = 100 * SimCell.MILLI;
    private static final long IDLE_NS = 10_000 * SimCell.MILLI;
    private static final Call.Failure NO_ANSWER = Call.Failure.of("the peer does not answer");

    private record Poll(HostCommand.FetchChanges command, End<RecoveryCalls.Feed> end, long sentNs) {}

    private final SimRecoveryProcess reader;
    private final SimRecovery recovery;
    private final List<Poll> polls = new ArrayList<>();

    SimFeeds(SimRecoveryProcess reader, SimRecovery recovery) {
        this.reader = reader;
        this.recovery = recovery;
        reader.serve(HostCommand.FetchChanges.class, (command, end) -> {
            polls.add(new Poll(command, end, reader.host.cell.time.nowNs()));
            reader.after(0, this::follow);
        });
        reader.serve(
                HostCommand.FetchDefinitions.class,
                (command, end) ->
                        call(command.peer(), HostRecovery.DEFINITIONS, new Bundle.Request(command.vms()), end));
    }

    /** Nothing is sent while there is no news. An idle poll ends without a message, and less often than a real one. */
    void follow() {
        for (Poll poll : recovery.agent(reader.host).areFeedsStalled ? List.<Poll>of() : List.copyOf(polls)) {
            SimRecoveryProcess source = agent(poll.command.peer()).awake().orElse(null);
            if ((source == null || source.steps.hasNews(poll.command.cursor())) && polls.remove(poll)) {
                if (source == null) {
                    poll.end.fails(NO_ANSWER);
                } else {
                    HostCommand.FetchChanges it = poll.command;
                    call(it.peer(), HostRecovery.CHANGES, it.cursor(), poll.end);
                }
            } else if (source != null && reader.host.cell.time.nowNs() - poll.sentNs > IDLE_NS && polls.remove(poll)) {
                endIdle(poll, source);
            }
        }
    }

    private void endIdle(Poll poll, SimRecoveryProcess source) {
        SimFaults faults = reader.host.cell.faults;
        int from = reader.host.index;
        int to = source.host.index;
        if (IntStream.range(0, faults.planes())
                .allMatch(plane -> faults.isCut(plane, from, to) || faults.isCut(plane, to, from))) {
            poll.end.fails(NO_ANSWER);
        } else {
            RecoveryCalls.Cursor cursor = poll.command.cursor();
            poll.end.with(new RecoveryCalls.Feed(
                    cursor,
                    source.core.catalog.entries().page(cursor.sequence()).changes()));
        }
    }

    private <Q extends Record, T extends Record> void call(
            HostId peer, AgentEndpoint<Q, T> endpoint, Q request, End<T> end) {
        boolean[] hasEnded = {false};
        Consumer<Runnable> first = ending -> {
            if (!hasEnded[0]) {
                hasEnded[0] = true;
                ending.run();
            }
        };
        agent(peer)
                .call(
                        reader.host.index,
                        endpoint,
                        request,
                        answer -> reader.after(0, () -> first.accept(() -> end.with(answer))));
        reader.after(LIMIT_NS + 4 * reader.host.cell.faults.delayNs, () -> first.accept(() -> end.fails(NO_ANSWER)));
    }

    private SimRecoveryAgent agent(HostId peer) {
        return recovery.agent(reader.host.cell.host(peer));
    }
}
