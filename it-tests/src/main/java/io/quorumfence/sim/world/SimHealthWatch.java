package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.core.Guests.Ask;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.RecoveryCalls;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Feeds one agent process's core with carriers and guests, and resets guests, as HealthWatch does. */
final class SimHealthWatch {
    private static final long SILENCE_NS = 5_000 * SimCell.MILLI;

    private final SimRecoveryProcess process;
    private final SimHost host;
    private final SimGuests guests;
    private final SimHardware hardware;

    SimHealthWatch(SimRecoveryProcess process, SimRecovery recovery) {
        this.process = process;
        host = process.host;
        guests = recovery.guests;
        hardware = recovery.hardware;
    }

    void tick() {
        process.core.checks().linksRead(hardware.links(host), host.nowNs());
        process.core.checks().commandEnded(hardware.verdict(host), "", host.nowNs());
        if (!host.vms.libvirtHangs) {
            Predicate<VmId> isStalled = vm -> guests.is(vm, SimGuests.Condition.DISK_STALLED);
            process.core
                    .guests()
                    .observed(
                            guests.panics(host),
                            isStalled,
                            host.vms.all().stream().anyMatch(isStalled),
                            host.nowNs())
                    .forEach(ask -> ask(ask, answer -> process.core.guests().answered(ask, answer, host.nowNs())));
        }
    }

    /** Returns whether the core took the order. */
    boolean reset(RecoveryCalls.Run run) {
        Optional<Ask> question = process.core.guests().order(run, host.nowNs());
        question.ifPresent(ask -> ask(ask, answer -> {
            process.core.guests().confirmed(ask, answer, host.nowNs()).ifPresent(cause -> guests.reset(host, ask.vm()));
            process.core.guests().resetEnded(ask);
        }));
        return question.isPresent();
    }

    private void ask(Ask ask, Consumer<Answer> answered) {
        boolean isSilent = guests.ask(host, ask.vm(), ask.id()).reply() == Reply.SILENT;
        process.after(
                isSilent ? SILENCE_NS : SimCell.MILLI, () -> answered.accept(guests.ask(host, ask.vm(), ask.id())));
    }
}
