package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.Guests;
import io.quorumfence.agent.recovery.core.Qemus;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.GuestStates;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.Vitals;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps asking for carriers, the health command's answer and the state of guests, and resets guests. */
final class HealthLooks {

    private static final long GUESTS_NS = Agenda.SECOND;
    private static final long LINKS_NS = 2 * Agenda.SECOND;
    private static final long QEMUS_NS = 5 * Agenda.SECOND;
    private static final long COMMAND_NS = 5 * Agenda.SECOND;

    /** The command's own timeout may be a minute. */
    private static final long COMMAND_LIMIT_NS = 90 * Agenda.SECOND;

    private static final GuestStates.Answer NO_ANSWER = GuestStates.Answer.of(GuestStates.Reply.BUSY);

    private final Agenda agenda;
    private final RecoveryCore core;
    private final Guests guests;

    HealthLooks(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        this.core = core;
        guests = core.guests();
    }

    void begin(boolean hasGuests) {
        agenda.repeat(
                agenda.watch(
                        new RecurringJob("run its health command", COMMAND_LIMIT_NS),
                        null,
                        AlertCode.HEALTH_COMMAND_FAILED),
                COMMAND_NS,
                HostCommand.RunHealthCommand::new,
                said -> core.checks().commandEnded(said.verdict(), said.detail(), agenda.nowNs));
        if (hasGuests) {
            agenda.repeat(
                    agenda.watch(new RecurringJob("check its uplinks"), null, AlertCode.VM_LIST_INCOMPLETE),
                    LINKS_NS,
                    () -> new HostCommand.ReadLinks(core.catalog().entries().wanted()),
                    dead -> core.checks().linksRead(dead, agenda.nowNs));
            agenda.repeat(
                    agenda.watch(new RecurringJob("watch its qemus"), null, AlertCode.VM_LIST_INCOMPLETE),
                    QEMUS_NS,
                    HostCommand.ReadQemus::new,
                    seen -> core.qemus()
                            .observed(seen.qemus(), seen.hasDiskTrouble(), agenda.nowNs)
                            .forEach(this::ask));
            agenda.repeat(
                    agenda.watch(new RecurringJob("watch its guests"), null, AlertCode.VM_LIST_INCOMPLETE),
                    GUESTS_NS,
                    HostCommand.ReadGuests::new,
                    seen -> guests.observed(seen.panics(), seen.hasDiskTrouble(), seen.anyDiskTrouble(), agenda.nowNs)
                            .forEach(ask -> ask(ask, answer -> guests.answered(ask, answer, agenda.nowNs))));
        }
    }

    /** Takes a coordinator's order. The guest is asked once more before it is reset. */
    Receipt reset(RecoveryCalls.Run run) {
        Optional<Guests.Ask> question = guests.order(run, agenda.nowNs);
        question.ifPresent(ask -> ask(
                ask,
                answer -> guests.confirmed(ask, answer, agenda.nowNs)
                        .ifPresentOrElse(cause -> reset(ask, cause), () -> guests.resetEnded(ask))));
        return question.isPresent() ? Receipt.ACCEPTED : new Receipt(false, "the guest is not to be reset now");
    }

    private void reset(Guests.Ask ask, Vitals.Ailment cause) {
        agenda.attempt(new HostCommand.ResetGuest(ask, cause == Vitals.Ailment.PANICKED), failure -> {
            failure.ifPresentOrElse(
                    one -> agenda.warn("recovery could not reset the guest of VM " + ask.vm() + ": " + one.why()),
                    () -> agenda.info("recovery reset the guest of VM " + ask.vm() + ": " + cause));
            guests.resetEnded(ask);
        });
    }

    private void ask(Qemus.Ask ask) {
        Consumer<Boolean> answered = isAwaited -> core.qemus().answered(ask, isAwaited, agenda.nowNs);
        agenda.issue(new HostCommand.AskQemu(ask), answered, failure -> answered.accept(false));
    }

    private void ask(Guests.Ask ask, Consumer<GuestStates.Answer> answered) {
        agenda.issue(new HostCommand.AskGuest(ask), answered, failure -> answered.accept(NO_ANSWER));
    }
}
