package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.VmTracker;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Reply;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Ailment;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out which of this host's guests are ready, and resets those that have panicked or hang. A reset keeps the qemu
 * process, so it needs no permit and cannot leave the VM down.
 */
public final class Guests {

    private static final Answer NO_ANSWER = Answer.of(Reply.BUSY);
    /** Each question to a silent guest keeps one of libvirt's twenty workers for seconds. */
    private static final int ASKS_MAX = 8;

    private static final int SUSPECTS_MAX = 4;

    /** Questions in one look for which nobody waits. It bounds the CPU time on a full host. */
    private static final int ROUTINE_MAX = 4;

    private static final long NEWS_NS = TimeUnit.MINUTES.toNanos(1);

    /** A question for a guest. */
    public record Ask(VmId vm, long id) {}

    private final Agenda agenda;
    private final HostId self;
    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final Map<VmId, Guest> guests = new TreeMap<>();

    /** The VMs with a question under way, and whether each was a suspect. */
    private final Map<VmId, Boolean> asking = new HashMap<>();

    private final Map<ActiveAlert, Long> newsUntilNs = new LinkedHashMap<>();
    private Map<VmId, String> panicked = Map.of();
    private long sequence = -1;

    Guests(Agenda agenda, RecoveryCore core) {
        this.agenda = agenda;
        self = core.self;
        catalog = core.catalog;
        tracker = core.tracker;
        jobs = core.jobs;
    }

    void watch() {
        agenda.repeat("watch its guests", Agenda.SECOND, HostCommand.ReadGuests::new, this::observed);
    }

    private void observed(HostCommand.GuestsSeen seen) {
        long nowNs = agenda.nowNs;
        follow(nowNs);
        panicked = seen.panics().kept();
        seen.panics().events().forEach((vm, name) -> {
            newsUntilNs.put(panicOf(vm, name), nowNs + NEWS_NS);
            Optional.ofNullable(guests.get(vm)).ifPresent(guest -> guest.rebooted(nowNs));
        });
        newsUntilNs.values().removeIf(untilNs -> nowNs >= untilNs);
        guests.forEach((vm, guest) -> {
            boolean hasPanicked = panicked.containsKey(vm);

            // A silent guest may be waiting for the storage on which another VM's disk is in trouble.
            guest.observed(hasPanicked, hasPanicked ? seen.hasDiskTrouble().test(vm) : seen.anyDiskTrouble(), nowNs);
            if (guest.ailment(nowNs).isPresent()) {
                tracker.interrupted(vm, nowNs);
            }
        });
        for (Ask ask : due(nowNs)) {
            ask(ask, answer -> {
                asking.remove(ask.vm());
                find(ask).ifPresent(guest -> guest.answered(answer, agenda.nowNs));
            });
        }
    }

    private void ask(Ask ask, Consumer<Answer> answered) {
        agenda.issue(new HostCommand.AskGuest(ask), answered, failure -> answered.accept(NO_ANSWER));
    }

    /** Takes a coordinator's order. The guest is asked once more before it is reset. */
    Receipt orderReset(RecoveryCalls.Run run) {
        follow(agenda.nowNs);
        Guest guest = guests.get(run.vm());
        if (guest == null
                || guest.entry.run() != run.run()
                || cause(guest, agenda.nowNs).isEmpty()
                || !jobs.resetting.add(run.vm())) {
            return new Receipt(false, "the guest is not to be reset now");
        }
        Ask ask = askOf(guest);
        ask(
                ask,
                answer -> confirm(ask, answer, agenda.nowNs)
                        .ifPresentOrElse(cause -> reset(ask, cause), () -> jobs.resetting.remove(ask.vm())));
        return Receipt.ACCEPTED;
    }

    /** Why the guest is reset now; empty if it must not be. */
    private Optional<Ailment> confirm(Ask ask, Answer answer, long nowNs) {
        follow(nowNs);
        Guest guest = find(ask).orElse(null);
        if (guest == null) {
            return Optional.empty();
        }
        guest.answered(answer, nowNs);
        Optional<Ailment> cause =
                cause(guest, nowNs).filter(ailment -> ailment != Ailment.PANICKED || answer.reply() == Reply.PANICKED);
        cause.ifPresent(ailment -> {
            // Counted first, so that resets which fail come to an end too.
            catalog.count(guest.entry, VmEntry::reset);
            guest.rebooted(nowNs);
            guest.observed(false, false, nowNs);
            VmId vm = guest.entry.vm();
            String name = guest.entry.profile().name();
            newsUntilNs.put(ailment == Ailment.PANICKED ? panicOf(vm, name) : hangOf(vm, name), nowNs + NEWS_NS);
        });
        return cause;
    }

    /** Has the guest reset as by its reset button, which loses what it has not written, and logs the outcome. */
    private void reset(Ask ask, Ailment cause) {
        agenda.attempt(new HostCommand.ResetGuest(ask, cause == Ailment.PANICKED), failure -> {
            failure.ifPresentOrElse(
                    one -> agenda.warn("recovery could not reset the guest of VM " + ask.vm() + ": " + one.why()),
                    () -> agenda.info("recovery reset the guest of VM " + ask.vm() + ": " + cause));
            jobs.resetting.remove(ask.vm());
        });
    }

    Vitals vitals(List<Vitals.Check> checks, long nowNs) {
        follow(nowNs);
        List<RecoveryCalls.Run> ready = new ArrayList<>();
        List<VmId> watched = new ArrayList<>();
        List<Vitals.Guest> ailing = new ArrayList<>();
        guests.forEach((vm, guest) -> {
            if (guest.isAwaited && guest.isReady(nowNs)) {
                ready.add(new RecoveryCalls.Run(vm, guest.entry.run()));
            }
            if (guest.isArmed && guest.policy.resetsHungGuest()) {
                watched.add(vm);
            }
            if (jobs.stuck.contains(vm)) {
                ailing.add(new Vitals.Guest(vm, guest.entry.run(), Ailment.SILENT, hindrance(guest), true));
            } else {
                guest.ailment(nowNs)
                        .ifPresent(ailment ->
                                ailing.add(new Vitals.Guest(vm, guest.entry.run(), ailment, hindrance(guest))));
            }
        });
        return new Vitals(checks, ready, watched, ailing);
    }

    /** Panics are reported also where recovery is off. */
    List<ActiveAlert> alerts(long nowNs) {
        Set<ActiveAlert> alerts = new LinkedHashSet<>(newsUntilNs.keySet());
        panicked.forEach((vm, name) -> alerts.add(panicOf(vm, name)));
        for (Guest guest : guests.values()) {
            VmId vm = guest.entry.vm();
            String name = guest.entry.profile().name();
            if (guest.ailment(nowNs).equals(Optional.of(Ailment.HUNG))) {
                alerts.add(hangOf(vm, name));
            } else if (guest.lacksAgent(nowNs)) {
                alerts.add(new ActiveAlert(
                        AlertCode.GUEST_AGENT_MISSING,
                        AlertSubject.of(self, List.of(vm)),
                        "VM " + name + " on " + self + " has the policy resetAfter, and no guest agent is connected"));
            }
        }
        return List.copyOf(alerts);
    }

    private Optional<Ailment> cause(Guest guest, long nowNs) {
        return guest.ailment(nowNs)
                .filter(ailment -> ailment != Ailment.SILENT
                        && hindrance(guest).isEmpty()
                        && guest.entry.crashes() < guest.policy.maxRestartsOrDefault());
    }

    private String hindrance(Guest guest) {
        if (jobs.stuck.contains(guest.entry.vm())) {
            return "its qemu does not answer";
        }
        return jobs.isMigrating(guest.entry.vm()) ? "it is migrating" : guest.hindrance();
    }

    /** Silent guests never take all turns, so they delay no other guest's check. */
    private List<Ask> due(long nowNs) {
        List<Ask> asks = new ArrayList<>();
        int routine = 0;
        for (Guest guest : guests.values().stream()
                .filter(guest -> guest.isDue(nowNs)
                        && !asking.containsKey(guest.entry.vm())
                        && !jobs.stuck.contains(guest.entry.vm())
                        && !jobs.resetting.contains(guest.entry.vm()))
                .sorted(Comparator.<Guest, Boolean>comparing(guest -> !guest.isUrgent(nowNs))
                        .thenComparingLong(guest -> guest.askedNs))
                .toList()) {
            if (asking.size() < ASKS_MAX
                    && (guest.isUrgent(nowNs) || routine++ < ROUTINE_MAX)
                    && !(guest.isSuspect() && Collections.frequency(asking.values(), true) >= SUSPECTS_MAX)) {
                asking.put(guest.entry.vm(), guest.isSuspect());
                guest.askedNs = nowNs;
                asks.add(askOf(guest));
            }
        }
        return asks;
    }

    /** Keeps one guest for each run on this host. */
    private void follow(long nowNs) {
        Catalog entries = catalog.entries();
        if (sequence == entries.sequence()) {
            return;
        }
        sequence = entries.sequence();
        Map<VmId, Guest> before = new HashMap<>(guests);
        guests.clear();
        entries.wanted().stream().filter(tracker::runsHere).forEach(entry -> {
            VmPolicy policy = entries.policy(entry);
            Guest known = before.get(entry.vm());
            Guest guest =
                    known != null && known.entry.at().equals(entry.at()) ? known : new Guest(entry, policy, nowNs);
            guest.entry = entry;
            guest.policy = policy;
            guest.isAwaited = entries.dependencies().awaited().contains(entry.vm());
            guests.put(entry.vm(), guest);
        });
    }

    private Optional<Guest> find(Ask ask) {
        return Optional.ofNullable(guests.get(ask.vm()))
                .filter(guest -> askOf(guest).equals(ask));
    }

    private static Ask askOf(Guest guest) {
        return new Ask(guest.entry.vm(), guest.entry.at().domainId());
    }

    private ActiveAlert panicOf(VmId vm, String name) {
        return new ActiveAlert(
                AlertCode.GUEST_PANICKED,
                AlertSubject.of(self, List.of(vm)),
                "the guest of VM " + name + " on " + self + " has panicked");
    }

    private ActiveAlert hangOf(VmId vm, String name) {
        return new ActiveAlert(
                AlertCode.GUEST_HUNG,
                AlertSubject.of(self, List.of(vm)),
                "the guest of VM " + name + " on " + self + " has hung: its guest agent is silent and it does no I/O");
    }
}
