package io.quorumfence.agent.vm.core;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.host.port.ActiveQemu;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which VMs of this host to pause, because another qemu has had the same VM or one of its images for longer
 * (rule 13). No hook sees a hot-plug, a block job or the resume after a failed migration. So whenever a qemu gains
 * something, this host asks every host, itself too, who else has it. That needs no catalog, and works under a cloud.
 */
public final class SecondWriters {

    /** After this time without a host's answer, the record and the catalog speak for it. */
    public static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** libvirt ends a copy that has not run the guest with its connection, at the latest after its keepalive. */
    private static final long UNUSED_COPY_NS = TimeUnit.SECONDS.toNanos(60);
    /** Well below the size of a request that an agent takes. */
    private static final int QUESTION_CHARS = 16_000;
    /** For so long after a gain, a host that does not answer may be taken for an earlier writer. */
    private static final long DOUBT_NS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The qemu to which a VM of this host yields.
     *
     * @param need the image that both use; empty if it is another copy of the VM
     * @param isProven it has run, so the VM may have missed its writes; otherwise that is only suspected
     */
    public record Rival(HostId host, VmId vm, String name, String need, boolean isProven) {
        Rival proven(boolean is) {
            return new Rival(host, vm, name, need, is);
        }
    }

    /**
     * What the next agent process has to know of one qemu.
     *
     * @param begunNs when it was first seen to run
     * @param pausedFor null unless this agent has paused it
     */
    public record Kept(
            long id, long begunNs, Writer writer, @Nullable Rival pausedFor) {}

    /** Pauses or resumes this run of a VM. */
    public record Step(VmId vm, long id, boolean pauses, String text) {}

    /** A question to one host, about these qemus as they were at that time. */
    public record Asked(HostId host, List<Writer> writers, long atNs) {

        public Writer.Question question() {
            return new Writer.Question(
                    writers.stream().map(Writer::vm).toList(),
                    ImageQuestion.about(writers.stream()
                            .flatMap(one -> one.parts().stream())
                            .toList()));
        }
    }

    private final HostId self;
    private final List<HostId> hosts;
    private final Catalog catalog;
    private final Jobs jobs;
    private final Map<VmId, Holdings> qemus = new TreeMap<>();
    private final Set<HostId> unasked = new HashSet<>();

    SecondWriters(HostId self, List<HostId> peers, Catalog catalog, Jobs jobs) {
        this.self = self;
        hosts = Stream.concat(Stream.of(self), peers.stream()).toList();
        this.catalog = catalog;
        this.jobs = jobs;
    }

    public List<HostId> hosts() {
        return hosts;
    }

    /** Takes what an earlier process of this boot has {@link #kept}. */
    public void adopt(List<Kept> all, long nowNs) {
        for (Kept kept : all) {
            Holdings qemu = new Holdings(kept.writer.vm(), kept.id, kept.begunNs);
            qemu.guestSinceNs = kept.writer.guestSinceNs();
            qemu.images = kept.writer.images();
            qemu.pausedFor = kept.pausedFor;
            Optional.ofNullable(kept.pausedFor)
                    .filter(rival -> hosts.contains(rival.host))
                    .ifPresent(rival -> qemu.rivals.put(rival.host, rival));
            hosts.forEach(host -> askAgain(qemu, host, nowNs));
            qemus.put(qemu.vm, qemu);
        }
    }

    public List<Kept> kept() {
        return qemus.values().stream()
                .map(qemu -> new Kept(qemu.id, qemu.begunNs, qemu.on(self), qemu.pausedFor))
                .toList();
    }

    /** Takes all active VMs of this host, and returns whether one has gained something. */
    public boolean observed(List<ActiveQemu> active, long nowNs) {
        Map<VmId, Holdings> before = Map.copyOf(qemus);
        qemus.clear();
        boolean hasGained = false;
        for (ActiveQemu seen : active) {
            VmId vm = seen.vm();
            Holdings known = before.get(vm);
            boolean isKnown = known != null && known.id == seen.id();
            if (isKnown || seen.state() == ActiveQemu.State.RUNS) {
                Holdings qemu = isKnown ? Objects.requireNonNull(known) : new Holdings(vm, seen.id(), nowNs);
                qemus.put(vm, qemu);
                if (qemu.update(seen, jobs.isMigrating(vm) || jobs.handovers.has(vm), nowNs)) {
                    hosts.forEach(host -> askAgain(qemu, host, nowNs));
                    hasGained = true;
                }
            }
        }
        return hasGained;
    }

    private void askAgain(Holdings qemu, HostId host, long nowNs) {
        qemu.unasked.add(host);
        qemu.unsettledNs.putIfAbsent(host, nowNs);
        unasked.add(host);
    }

    /** Call it only after a look that began after the question: a guest may just have been handed to its sender. */
    public Writer.Answer answer(Writer.Question question, long nowNs) {
        List<Writer> found = new ArrayList<>();
        for (Holdings qemu : qemus.values()) {
            List<Writer.Image> images = qemu.images.stream()
                    .filter(image -> question.images().concerns(image.part()))
                    .toList();
            if (question.vms().contains(qemu.vm) || !images.isEmpty()) {
                found.add(
                        qemu.on(self).with(qemu.state == ActiveQemu.State.SWITCHES ? null : qemu.guestSinceNs, images));
            }
        }
        return new Writer.Answer(found, nowNs);
    }

    /** Whether a gain waits for its question to this host. */
    public boolean hasQuestion(HostId host) {
        return unasked.contains(host);
    }

    /** The question about the gains, and about the VMs that yield to this host. Its end has to be reported. */
    public Asked ask(HostId host, long nowNs) {
        unasked.remove(host);
        List<Writer> writers = new ArrayList<>();
        int chars = 0;
        for (Holdings qemu : qemus.values()) {
            if (qemu.rivals.containsKey(host) || (chars < QUESTION_CHARS && qemu.unasked.contains(host))) {
                qemu.unasked.remove(host);
                writers.add(qemu.on(self));
                chars += qemu.vm.toString().length()
                        + qemu.images.stream()
                                .mapToInt(image ->
                                        (image.part().need() + image.part().ids()).length())
                                .sum();
            } else if (qemu.unasked.contains(host)) {
                unasked.add(host);
            }
        }
        return new Asked(host, writers, nowNs);
    }

    public void answered(Asked asked, Writer.Answer answer, Scan.Cell cell) {
        for (Writer own : asked.writers) {
            Holdings qemu = qemus.get(own.vm());
            // An answer says nothing about a guest that has been in a switch-over since.
            if (qemu != null && Objects.equals(qemu.guestSinceNs, own.guestSinceNs())) {
                qemu.note(asked.host, earlier(qemu, own, asked.atNs, answer, cell));
            }
            if (qemu != null && !qemu.unasked.contains(asked.host)) {
                qemu.unsettledNs.remove(asked.host);
            }
        }
    }

    private static Optional<Rival> earlier(
            Holdings qemu, Writer own, long askedNs, Writer.Answer answer, Scan.Cell cell) {
        List<Rival> earlier = new ArrayList<>();
        for (Writer other : answer.writers()) {
            for (Writer.Clash clash :
                    isProtected(own.vm(), other.vm(), cell) ? own.clashesWith(other) : List.<Writer.Clash>of()) {
                Rival rival = new Rival(other.host(), other.vm(), other.name(), clash.need(), true);
                // The own age is the one when the question left, so a slow answer errs towards the pause.
                if (own.comesAfter(other, askedNs - clash.ownSinceNs() <= answer.nowNs() - clash.otherSinceNs())) {
                    earlier.add(rival);
                } else if (rival.equals(qemu.pausedFor)) {
                    // Both have paused, and this one goes on.
                    qemu.pausedFor = rival.proven(false);
                }
            }
        }
        return earlier.stream().findFirst();
    }

    /** The question has to be asked again. */
    public void failed(Asked asked) {
        asked.writers.forEach(own ->
                Optional.ofNullable(qemus.get(own.vm())).ifPresent(qemu -> askAgain(qemu, asked.host, asked.atNs)));
    }

    /** Judges for each host whose answer is late. What such a host has once shown stands. */
    private void suspect(Holdings qemu, Scan.Cell cell, long nowNs) {
        qemu.unsettledNs.forEach((host, sinceNs) -> {
            Rival known = qemu.rivals.get(host);
            if (nowNs - sinceNs >= LATE_NS && (known == null || !known.isProven || !qemu.has(known.need))) {
                LongPredicate counts = gainedNs -> known != null || nowNs - gainedNs < DOUBT_NS;
                qemu.note(
                        host,
                        suspectedCopy(qemu, host, counts, cell, nowNs)
                                .or(() -> suspectedUser(qemu, host, counts, cell)));
            }
        });
    }

    /** The destination of a failed migration is among the VM's owners until it has no copy. */
    private Optional<Rival> suspectedCopy(
            Holdings qemu, HostId host, LongPredicate counts, Scan.Cell cell, long nowNs) {
        return Optional.ofNullable(qemu.guestSinceNs)
                .filter(resumedNs -> resumedNs != qemu.begunNs && counts.test(resumedNs))
                .filter(any -> !host.equals(self)
                        && !cell.ignores(qemu.vm)
                        && cell.owners(qemu.vm).containsKey(host))
                .map(resumedNs -> new Rival(
                        host,
                        qemu.vm,
                        qemu.name,
                        "",
                        catalog.latestChange(qemu.vm)
                                        .filter(change -> change.by().equals(host))
                                        .isPresent()
                                || (nowNs - resumedNs > UNUSED_COPY_NS
                                        && !cell.suspects().contains(host))));
    }

    /** What a qemu had from its start has passed the hook, or an operator has forced it. */
    private Optional<Rival> suspectedUser(Holdings qemu, HostId host, LongPredicate counts, Scan.Cell cell) {
        return qemu.images.stream()
                .filter(image -> image.isAdded() && counts.test(image.sinceNs()))
                .flatMap(image -> catalog.diskUsers()
                        .clashesOf(
                                qemu.on(self).userOf(image),
                                other -> other.state() == VmEntry.State.RUNNING
                                        && other.at().host().equals(host)
                                        && !cell.isOver(other.at())
                                        && isProtected(qemu.vm, other.vm(), cell))
                        .map(clash -> clash.writer().vm().equals(qemu.vm) ? clash.other() : clash.writer())
                        .map(other -> new Rival(
                                host,
                                other.vm(),
                                other.profile().name(),
                                image.part().need(),
                                false)))
                .findFirst();
    }

    private static boolean isProtected(VmId one, VmId other, Scan.Cell cell) {
        return !cell.ignores(one) || !cell.ignores(other);
    }

    /**
     * What to do now. A VM that may have missed its rival's writes stays paused when the rival ends, because its memory
     * no longer matches its disk.
     */
    public List<Step> due(boolean mayPause, Scan.Cell cell, long nowNs) {
        List<Step> steps = new ArrayList<>();
        jobs.secondWriters.clear();
        jobs.secondCopies.clear();
        for (Holdings qemu : qemus.values()) {
            suspect(qemu, cell, nowNs);
            if (!qemu.isBusy) {
                step(qemu, mayPause).ifPresent(step -> {
                    qemu.isBusy = true;
                    steps.add(step);
                });
            }
            Rival pausedFor = qemu.pausedFor;
            if (pausedFor != null) {
                jobs.secondWriters.add(qemu.vm);
                if (pausedFor.need.isEmpty()) {
                    jobs.secondCopies.add(qemu.vm);
                }
            }
        }
        return steps;
    }

    private static Optional<Step> step(Holdings qemu, boolean mayPause) {
        Optional<Rival> rival = qemu.rivals.values().stream().findFirst();
        if (qemu.state == ActiveQemu.State.RUNS) {
            qemu.pausedFor = mayPause ? rival.orElse(null) : null;
            return Optional.ofNullable(qemu.pausedFor)
                    .map(first -> new Step(qemu.vm, qemu.id, true, "pausing VM " + qemu.name + because(first)));
        }
        return Optional.ofNullable(qemu.pausedFor)
                .filter(last -> rival.isEmpty() && qemu.state == ActiveQemu.State.PAUSED && !qemu.isStale())
                .map(last -> new Step(
                        qemu.vm, qemu.id, false, "resuming VM " + qemu.name + ", because it is no second writer"));
    }

    /** Call it after a look that began after the step's end. */
    public void ended(Step step) {
        Optional.ofNullable(qemus.get(step.vm))
                .filter(qemu -> qemu.id == step.id)
                .ifPresent(qemu -> qemu.isBusy = false);
    }

    public List<ActiveAlert> alerts() {
        return qemus.values().stream()
                .filter(qemu -> qemu.state != ActiveQemu.State.RUNS)
                .flatMap(qemu -> Stream.ofNullable(qemu.pausedFor)
                        .map(rival -> new ActiveAlert(
                                AlertCode.TWO_WRITERS,
                                AlertSubject.of(
                                        self,
                                        Stream.of(qemu.vm, rival.vm).distinct().toList()),
                                "Quorumfence has paused VM " + qemu.name + " on " + self + because(rival))))
                .toList();
    }

    private static String because(Rival rival) {
        String other = rival.need.isEmpty()
                ? "another copy of it " + (rival.isProven ? "ran" : "may run") + " on " + rival.host
                : "it has opened " + rival.need + ", which VM " + rival.name + " on " + rival.host
                        + (rival.isProven ? " was using" : " may be using");
        return ", because " + other;
    }
}
