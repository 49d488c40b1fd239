package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Questions over HTTP, from peers and gates: at most one answer each, and none after the caller gave up. */
public final class SimCalls {
    static final long TIMEOUT_NS = 1_200 * SimCell.MILLI;

    private final SimCell cell;
    private final Map<ReplyId, Consumer<ReplyCommand>> open = new HashMap<>();
    private final Set<Long> redeemedLate = new HashSet<>();
    private long replies;

    SimCalls(SimCell cell) {
        this.cell = cell;
    }

    void ask(SimHost asker, PeerCommand.AskOpinion c) {
        peer(
                asker,
                cell.host(c.peer()),
                c.work(),
                id -> new RequestObservation.OpinionAsked(id, asker.id, c.suspect(), c.life()),
                reply -> reply instanceof ReplyCommand.ReplyOpinion o
                        ? new PeerObservation.OpinionGiven(c.peer(), c.work(), o.opinion(), o.distrustsDevice())
                        : new PeerObservation.PeerCallFailed(c.peer(), c.work(), "refused"));
    }

    void ask(SimHost asker, PeerCommand.AskPromise c) {
        peer(
                asker,
                cell.host(c.peer()),
                c.work(),
                id -> new RequestObservation.PromiseAsked(id, asker.id, c.claim(), c.recordVersion(), c.record()),
                reply -> reply instanceof ReplyCommand.ReplyPromise p
                        ? new PeerObservation.PromiseGiven(c.peer(), c.work(), p.answer())
                        : new PeerObservation.PeerCallFailed(c.peer(), c.work(), "refused"));
    }

    void ask(SimHost asker, PeerCommand.AskStorage c) {
        peer(
                asker,
                cell.host(c.peer()),
                c.work(),
                id -> new RequestObservation.StorageAsked(id, asker.id, c.storage()),
                reply -> reply instanceof ReplyCommand.ReplyStorage said
                        ? new PeerObservation.StorageSaid(c.peer(), c.work(), c.storage(), said.usable())
                        : new PeerObservation.PeerCallFailed(c.peer(), c.work(), "refused"));
    }

    void show(SimHost asker, PeerCommand.ShowRecord c) {
        call(asker.index, cell.host(c.peer()), id -> new RequestObservation.RecordShown(id, c.record()), any -> {});
    }

    void ask(SimHost asker, PeerCommand.AskShell c) {
        Consumer<Observation> deliver = deliver(asker);
        // A copy that was stuck on the way: whoever gets it has to see how old it is.
        if (cell.chance(0.2)) {
            cell.time.after(
                    cell.upTo(6_000 * SimCell.MILLI),
                    () -> call(
                            asker.index,
                            cell.host(c.peer()),
                            id -> new RequestObservation.ShellAsked(
                                    id, asker.id, c.attempt(), c.claim(), c.recordVersion(), c.echo(), c.waitNs()),
                            reply -> {}));
        }
        call(
                asker.index,
                cell.host(c.peer()),
                id -> new RequestObservation.ShellAsked(
                        id, asker.id, c.attempt(), c.claim(), c.recordVersion(), c.echo(), c.waitNs()),
                reply -> deliver.accept(
                        reply instanceof ReplyCommand.ReplyShell given
                                ? new PeerObservation.ShellAnswered(c.peer(), c.work(), c.attempt(), given.answer())
                                : new PeerObservation.ShellCallFailed(c.peer(), c.work(), c.attempt(), "no answer")));
    }

    /** To the same process only. */
    private static Consumer<Observation> deliver(SimHost asker) {
        int process = asker.agent.process();
        return what -> asker.after(0, () -> {
            if (asker.agent.process() == process) {
                asker.agent.offer(what);
            }
        });
    }

    private void peer(
            SimHost asker,
            SimHost peer,
            long work,
            Function<ReplyId, RequestObservation> question,
            Function<ReplyCommand, Observation> result) {
        Consumer<Observation> deliver = deliver(asker);
        call(
                asker.index,
                peer,
                question,
                answer -> deliver.accept(
                        answer == null
                                ? new PeerObservation.PeerCallFailed(peer.id, work, "no answer")
                                : result.apply(answer)));
    }

    /** The consumer gets the answer, or null when none came in time; exactly once. */
    public void call(
            int from,
            SimHost to,
            Function<ReplyId, RequestObservation> question,
            Consumer<@org.jspecify.annotations.Nullable ReplyCommand> result) {
        call(from, to, TIMEOUT_NS, question, result);
    }

    /** The same for a caller that waits this long. */
    public void call(
            int from,
            SimHost to,
            long timeoutNs,
            Function<ReplyId, RequestObservation> question,
            Consumer<@org.jspecify.annotations.Nullable ReplyCommand> result) {
        ReplyId id = new ReplyId(++replies);
        Consumer<@org.jspecify.annotations.Nullable ReplyCommand> once = once(id, result);
        open.put(id, answer -> cell.network.answer(to.index, from, () -> once.accept(answer)));
        boolean sent = to.powered
                && cell.network.call(from, to.index, () -> {
                    failWithAgent(id, from, to, to.boots, to.agent.process(), () -> once.accept(null));
                    if (to.agent.state() != null) {
                        arrive(to, question.apply(id));
                    }
                });
        // Refused connections and unreachable networks are told at once, as a rule; silence is waited out.
        long patience = sent || cell.chance(0.5) ? timeoutNs : 5 * SimCell.MILLI;
        cell.time.after(patience, () -> once.accept(null));
    }

    /** The kernel closes the connections of an agent that has ended, so a caller does not wait out a long timeout. */
    private void failWithAgent(ReplyId id, int from, SimHost to, int boot, int process, Runnable fail) {
        cell.time.after(TIMEOUT_NS, () -> {
            if (!open.containsKey(id) || to.boots != boot) {
                return;
            }
            boolean ended = !to.agent.isUp() || to.agent.process() != process;
            if (ended && to.responds() && cell.faults.isLinkWell(from, to.index)) {
                fail.run();
            } else {
                failWithAgent(id, from, to, boot, process, fail);
            }
        });
    }

    private void arrive(SimHost at, RequestObservation request) {
        cell.ceph.ask(at, request);
        if (cell.recovery != null && request instanceof RequestObservation.GrantAsked asked) {
            cell.recovery.agent(at).tell(new HostInput.PermitAsked(asked));
        }
    }

    /** A question from the same host, over no network: the hook's. */
    void local(
            SimHost host,
            long patienceNs,
            Function<ReplyId, RequestObservation> question,
            Consumer<@org.jspecify.annotations.Nullable ReplyCommand> result) {
        local(host, patienceNs, () -> 0, question, result);
    }

    /** The same for a caller that is told meanwhile how much longer to wait. */
    void local(
            SimHost host,
            long patienceNs,
            LongSupplier extraNs,
            Function<ReplyId, RequestObservation> question,
            Consumer<@org.jspecify.annotations.Nullable ReplyCommand> result) {
        ReplyId id = new ReplyId(++replies);
        Consumer<@org.jspecify.annotations.Nullable ReplyCommand> once = once(id, result);
        open.put(id, answer -> host.after(cell.upTo(SimCell.MILLI), () -> once.accept(answer)));
        RequestObservation asked = question.apply(id);
        host.after(cell.upTo(SimCell.MILLI), () -> {
            if (host.agent.state() != null) {
                cell.ceph.ask(host, asked);
            }
        });
        host.after(patienceNs, () -> giveUp(host, id, 0, extraNs, () -> once.accept(null)));
    }

    private void giveUp(SimHost host, ReplyId id, long waitedNs, LongSupplier extraNs, Runnable end) {
        long totalNs = open.containsKey(id) ? extraNs.getAsLong() : 0;
        if (totalNs > waitedNs) {
            host.after(totalNs - waitedNs, () -> giveUp(host, id, totalNs, extraNs, end));
        } else {
            end.run();
        }
    }

    /** Whatever comes first, an answer or the end of patience; the rest is not heard any more. */
    private Consumer<@org.jspecify.annotations.Nullable ReplyCommand> once(
            ReplyId id, Consumer<@org.jspecify.annotations.Nullable ReplyCommand> result) {
        boolean[] done = {false};
        return answer -> {
            if (!done[0]) {
                done[0] = true;
                open.remove(id);
                result.accept(answer);
            }
        };
    }

    void reply(SimHost host, ReplyCommand command) {
        Consumer<ReplyCommand> answer = open.get(command.reply());
        if (answer != null) {
            answer.accept(command);
        } else if (command instanceof ReplyCommand.ReplyPermit late
                && late.permit().stage() == PermitStage.REDEEMED) {
            redeemedLate.add(late.permit().id());
        }
    }

    /** Whether an agent confirmed the permit's redemption to a caller that had stopped waiting. */
    boolean isRedeemedLate(long permit) {
        return redeemedLate.contains(permit);
    }
}
