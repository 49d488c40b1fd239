package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.Awaited;
import io.quorumfence.coordinator.cell.core.HostAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.GateCommand.Attach;
import io.quorumfence.coordinator.gate.core.GateCommand.EndPermit;
import io.quorumfence.coordinator.gate.core.GateCommand.TurnAway;
import io.quorumfence.coordinator.gate.core.GateObservation.BatchAsked;
import io.quorumfence.coordinator.gate.core.GateObservation.CancelAsked;
import io.quorumfence.coordinator.gate.core.GateObservation.EndAnswered;
import io.quorumfence.coordinator.gate.core.GateObservation.HostAnswered;
import io.quorumfence.coordinator.gate.core.GateObservation.PermitAnswered;
import io.quorumfence.coordinator.gate.core.GateObservation.StartAsked;
import io.quorumfence.coordinator.gate.core.GateObservation.StatusSeen;
import io.quorumfence.coordinator.gate.core.Stage.AskingHost;
import io.quorumfence.coordinator.gate.core.Stage.Closed;
import io.quorumfence.coordinator.gate.core.Stage.Ending;
import io.quorumfence.coordinator.gate.core.Stage.Granting;
import io.quorumfence.coordinator.gate.core.Verdict.Allow;
import io.quorumfence.coordinator.gate.core.Verdict.Cancelled;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a VM may start on another host, and gives the evidence. Pure; one thread calls {@link #step}. A
 * caller that repeats a request gets the same ALLOW or cancellation again; any other verdict is judged anew. The gate
 * writes only permits, and does so as the last step of a request.
 */
public final class StartGate {
    private StartGate() {}

    /**
     * Decides.
     *
     * @param nowNs the coordinator's monotonic clock, never going back between steps
     */
    public static GateStep step(GateState state, GateObservation seen, long nowNs) {
        Turn turn = new Turn(state, nowNs);
        if (seen instanceof StatusSeen status) {
            statusSeen(turn, status);
        } else if (seen instanceof StartAsked asked) {
            startAsked(turn, asked);
            turn.judgeDue();
        } else if (seen instanceof BatchAsked batch) {
            batch.asked().forEach(asked -> startAsked(turn, asked));
            turn.judgeDue();
        } else if (seen instanceof CancelAsked asked) {
            cancelAsked(turn, asked);
        } else if (seen instanceof HostAnswered answered) {
            hostAnswered(turn, answered);
        } else if (seen instanceof PermitAnswered answered) {
            permitAnswered(turn, answered);
        } else if (seen instanceof EndAnswered answered) {
            turn.request(answered.id()).ifPresent(request -> endAnswered(turn, request, answered));
        } else {
            turn.timerFired();
            turn.judgeDue();
        }
        return turn.done();
    }

    private static void statusSeen(Turn turn, StatusSeen seen) {
        turn.cell(seen.cell()).ifPresent(cell -> turn.put(cell.with(seen.host(), seen.report())));
        endDoubtfulPermits(turn, seen.cell());
        turn.judgeDue();
    }

    private static void startAsked(Turn turn, StartAsked asked) {
        Optional<StartRequest> known = turn.request(asked.id());
        if (known.isPresent()) {
            askedAgain(turn, asked, known.get());
            return;
        }
        if (turn.openRequests() >= turn.policy().requestsMax()) {
            turn.say(new TurnAway(
                    asked.asker(), ApiRefusal.TOO_MANY_REQUESTS.code(), "too many requests are pending", true));
            return;
        }
        open(turn, asked.id(), asked.question(), 1);
        turn.say(new Attach(asked.asker(), asked.id()));
    }

    private static void askedAgain(Turn turn, StartAsked asked, StartRequest known) {
        if (!known.question().isSameAs(asked.question())) {
            String text = "request id " + asked.id() + " was used for VM "
                    + known.question().vm() + " from " + known.question().lastHost() + " to "
                    + known.question().destination();
            turn.say(new TurnAway(asked.asker(), ApiRefusal.REQUEST_ID_CONFLICT.code(), text, false));
            return;
        }
        if (known.stage() instanceof Closed closed && closed.verdict() instanceof Refuse) {
            open(turn, known.id(), asked.question(), known.round() + 1);
        } else if (!known.isClosed()) {
            turn.put(known.asking(asked.question()));
            if (!known.question().siblings().equals(asked.question().siblings())) {
                nameSiblings(turn, known.cell(), asked.question());
            }
        }
        turn.say(new Attach(asked.asker(), asked.id()));
    }

    private static void open(Turn turn, String id, StartQuestion question, int round) {
        Optional<CellId> cell = Placement.cellOf(question, turn.cells());
        long untilNs = turn.nowNs() + turn.policy().gatherNs();
        StartRequest fresh = StartRequest.opened(id, question, cell.orElse(null), round, untilNs, turn.nowNs());
        StartRequest request = fresh.noting(fresh.notes()
                .knowing(cell.flatMap(turn::cell)
                        .map(known -> known.lastKnown().get(question.vm()))
                        .orElse(null)));
        turn.put(request);
        turn.tell(new GateEvent.RequestOpened(request));
        if (cell.isEmpty()) {
            turn.close(request, Placement.refusal(question, turn.cells()));
        } else {
            nameSiblings(turn, cell.get(), question);
        }
    }

    private static void nameSiblings(Turn turn, @Nullable CellId cell, StartQuestion question) {
        if (cell != null && !question.siblings().isEmpty()) {
            turn.sayOnce(new GateCommand.NameSiblings(cell, question.lastHost(), question.siblings()));
        }
    }

    private static void cancelAsked(Turn turn, CancelAsked asked) {
        Optional<StartRequest> known = turn.request(asked.id());
        if (known.isEmpty()) {
            turn.say(new TurnAway(
                    asked.asker(), ApiRefusal.UNKNOWN_REQUEST.code(), "no request has id " + asked.id(), false));
            return;
        }
        StartRequest request = known.get();
        if (request.stage() instanceof Ending) {
            turn.say(new TurnAway(
                    asked.asker(), ApiRefusal.CANCEL_IN_PROGRESS.code(), "the permit is being ended", true));
        } else if (request.stage() instanceof Closed closed && closed.verdict() instanceof Allow allow) {
            List<HostId> agents = turn.enders(request, allow);
            endNext(turn, request, new Ending(0, turn.nowNs(), asked.asker(), allow, closed.tookNs(), agents));
        } else if (request.stage() instanceof Closed closed && closed.verdict() instanceof Cancelled) {
            turn.say(new Attach(asked.asker(), asked.id()));
        } else {
            // A permit that is being written now is ended as soon as somebody shows it.
            boolean inDoubt = request.notes().inDoubt() || request.stage() instanceof Granting;
            StartRequest marked = request.noting(request.notes().doubt(inDoubt));
            turn.close(marked, new Cancelled("cancelled by the caller; nothing was changed"));
            turn.say(new Attach(asked.asker(), asked.id()));
        }
    }

    /** Has the next agent end it, for as long as the writing of a permit may take. */
    private static void endNext(Turn turn, StartRequest request, Ending ending) {
        boolean isOver = turn.nowNs() - ending.sinceNs() >= turn.grantNs(request);
        if (ending.left().isEmpty() || request.cell() == null || isOver) {
            turn.put(request.at(new Closed(ending.allow(), ending.tookNs())));
            turn.say(new TurnAway(
                    ending.asker(),
                    ApiRefusal.NOT_ENDED.code(),
                    "no agent could end the permit; it is still open",
                    true));
            return;
        }
        long call = turn.nextCall();
        turn.put(request.at(ending.asking(call)));
        turn.say(new EndPermit(
                request.id(),
                call,
                request.cell(),
                ending.left().get(0),
                ending.allow().permit().id(),
                "cancelled by the caller"));
    }

    private static void endAnswered(Turn turn, StartRequest request, EndAnswered answered) {
        if (!(request.stage() instanceof Ending ending) || ending.call() != answered.call()) {
            Grants.endFailed(turn, request, answered.answer());
            return;
        }
        boolean isEnding = answered.answer() instanceof PermitAnswer.Rejected later && later.isEnding();
        if (isEnding || answered.answer() instanceof PermitAnswer.Decided) {
            String how = isEnding ? " ends as soon as its host shows that the VM is not there" : " is ended";
            long permit = ending.allow().permit().id();
            turn.close(request, new Cancelled("cancelled by the caller; permit " + permit + how));
            turn.say(new Attach(ending.asker(), request.id()));
        } else if (answered.answer() instanceof PermitAnswer.Rejected no && !no.retryable()) {
            turn.put(request.at(new Closed(ending.allow(), ending.tookNs())));
            turn.say(new TurnAway(ending.asker(), no.code(), no.detail(), false));
        } else {
            endNext(turn, request, ending);
        }
    }

    private static void hostAnswered(Turn turn, HostAnswered answered) {
        Optional<StartRequest> found = turn.request(answered.id());
        boolean current = found.isPresent()
                && found.get().stage() instanceof AskingHost asking
                && asking.call() == answered.call();
        if (current) {
            StartRequest request = found.get();
            if (answered.answer() instanceof HostAnswer.NotAsked busy) {
                turn.waitAndRetry(request, Awaited.AGENTS, "the last host has not been asked yet: " + busy.why());
                return;
            }
            StartRequest told = request.noting(request.notes().said(answered.answer(), turn.nowNs()));
            turn.put(told);
            if (answered.answer() instanceof HostAnswer.NoAnswer none) {
                turn.waitAndRetry(told, Awaited.AGENTS, "the last host's agent did not answer: " + none.why());
            } else {
                turn.judge(told);
            }
        }
    }

    private static void permitAnswered(Turn turn, PermitAnswered answered) {
        turn.request(answered.id()).ifPresent(request -> {
            if (request.stage() instanceof Granting granting && granting.call() == answered.call()) {
                Grants.answered(turn, request, granting, answered.answer());
            } else if (answered.answer() instanceof PermitAnswer.Decided decided) {
                Grants.endUnwanted(turn, request, decided.permit());
            }
        });
    }

    /**
     * A cancelled request may turn out to have a permit after all; nobody shall be able to redeem it. One that comes to
     * light much later ends by its own time to live.
     */
    private static void endDoubtfulPermits(Turn turn, CellId cell) {
        for (StartRequest request : turn.doubtful(cell)) {
            Optional<PermitView> permit = turn.view(cell)
                    .record()
                    .flatMap(record ->
                            record.permitOf(request.id(), request.question().vm()));
            if (permit.isPresent()) {
                Grants.endUnwanted(turn, request, permit.get());
            } else if (request.isClosedBefore(turn.nowNs() - turn.policy().permitLifetimeNs())) {
                turn.put(request.noting(request.notes().doubt(false)));
            }
        }
    }
}
