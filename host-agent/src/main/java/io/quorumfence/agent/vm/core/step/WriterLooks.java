package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.SecondWriters;
import io.quorumfence.agent.vm.core.Writer;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Shows {@link SecondWriters} each change of a VM, takes its questions to the hosts, and pauses and resumes guests. */
final class WriterLooks {

    /** Only a lost event waits for this. */
    private static final long IDLE_NS = 2 * Agenda.SECOND;

    private static final long REST_NS = 20 * Agenda.MILLI;
    private static final long CROWDED_REST_NS = 300 * Agenda.MILLI;
    private static final long AGAIN_NS = Agenda.SECOND;

    private final HostId self;
    private final Agenda agenda;
    private final SecondWriters writers;
    private final BooleanSupplier isCrowded;

    private List<SecondWriters.Kept> saved = List.of();
    private boolean isSaving;
    private boolean isWanted;
    private boolean mayPause;
    /** The numbers of the latest look that has begun, and of the latest that has succeeded. */
    private long begun;

    private long seen;

    WriterLooks(HostId self, Agenda agenda, SecondWriters writers, BooleanSupplier isCrowded) {
        this.isCrowded = isCrowded;
        this.self = self;
        this.agenda = agenda;
        this.writers = writers;
    }

    void begin() {
        RecurringJob job =
                agenda.watch(new RecurringJob("look for second writers"), null, AlertCode.VM_LIST_INCOMPLETE);
        job.due(agenda.nowNs);
        Consumer<List<SecondWriters.Kept>> loaded = kept -> {
            writers.adopt(kept, agenda.nowNs);
            look(job);
            agenda.await(() -> seen > 0, Agenda.YEARS, () -> writers.hosts().forEach(this::ask));
        };
        agenda.issue(new HostCommand.LoadWriters(), loaded, failure -> loaded.accept(List.of()));
    }

    void soon() {
        isWanted = true;
    }

    void answer(Writer.Question question, HostInput.Caller<Record> caller) {
        BooleanSupplier hasLooked = nextLook();
        agenda.serve(caller, hasLooked, IDLE_NS, () -> {
            if (hasLooked.getAsBoolean()) {
                agenda.reply(caller, writers.answer(question, agenda.nowNs));
            } else {
                agenda.failing(caller).accept(Call.Failure.of("it cannot read libvirt's status files"));
            }
        });
    }

    private void look(RecurringJob job) {
        begun++;
        isWanted = false;
        long restNs = isCrowded.getAsBoolean() ? CROWDED_REST_NS : REST_NS;
        Runnable next = () -> agenda.after(restNs, () -> agenda.await(() -> isWanted, IDLE_NS, () -> look(job)));
        agenda.issue(
                new HostCommand.ReadWriters(),
                found -> {
                    next.run();
                    job.succeeded(agenda.nowNs);
                    mayPause = !found.isShadow();
                    if (writers.observed(found.vms(), agenda.nowNs)) {
                        agenda.after(SecondWriters.LATE_NS, this::act);
                    }
                    seen = begun;
                    act();
                },
                failure -> {
                    next.run();
                    job.failed(failure.why(), agenda.nowNs);
                });
    }

    /** One question at a time goes to each host. */
    private void ask(HostId host) {
        SecondWriters.Asked asked = writers.ask(host, agenda.nowNs);
        Consumer<Writer.Answer> answered = answer -> {
            agenda.await(
                    () -> writers.hasQuestion(host),
                    asked.writers().isEmpty() ? Agenda.YEARS : AGAIN_NS,
                    () -> ask(host));
            writers.answered(asked, answer, agenda.cell());
            act();
        };
        if (host.equals(self)) {
            answered.accept(writers.answer(asked.question(), agenda.nowNs));
        } else if (asked.writers().isEmpty() || agenda.cell().isOver(host)) {
            // The cell may have restarted the VMs of such a host, so whatever it still has does not count.
            answered.accept(new Writer.Answer(List.of(), 0));
        } else {
            agenda.issue(new HostCommand.AskWriters(host, asked.question()), answered, failure -> {
                writers.failed(asked);
                agenda.after(AGAIN_NS, () -> ask(host));
            });
        }
    }

    private void act() {
        for (SecondWriters.Step step : writers.due(mayPause, agenda.cell(), agenda.nowNs)) {
            agenda.warn(step.text());
            agenda.attempt(new HostCommand.PauseOrResume(step), failure -> {
                failure.ifPresent(one -> agenda.warn(step.text() + ", has failed: " + one.why()));
                agenda.after(
                        failure.isEmpty() ? 0 : AGAIN_NS,
                        () -> agenda.await(nextLook(), Agenda.YEARS, () -> {
                            writers.ended(step);
                            act();
                        }));
            });
        }
        save();
    }

    /** Asks for a look, and tells when one that began after this call has succeeded. */
    private BooleanSupplier nextLook() {
        long before = begun;
        soon();
        return () -> seen > before;
    }

    private void save() {
        List<SecondWriters.Kept> now = writers.kept();
        if (!isSaving && !now.equals(saved)) {
            isSaving = true;
            saved = now;
            agenda.attempt(new HostCommand.SaveWriters(now), any -> {
                isSaving = false;
                save();
            });
        }
    }
}
