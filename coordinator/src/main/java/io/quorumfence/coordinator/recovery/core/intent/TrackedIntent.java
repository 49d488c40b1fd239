package io.quorumfence.coordinator.recovery.core.intent;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.model.recovery.VmIntent.Result;
import io.quorumfence.model.recovery.VmIntent.Stage;
import io.quorumfence.model.recovery.VmIntent.Target;
import io.quorumfence.model.recovery.VmIntent.Wish;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One intent as this coordinator follows it, so that the API can tell its caller the outcome. It is a draft, which only
 * this coordinator knows, until the hosts have said in which state the VM is. The planner's thread owns it.
 */
public final class TrackedIntent {
    /** Longer than a host takes to look for the VM's files again. */
    static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(5);
    /** By then the record shows the permit of an order, and a report shows its effect. */
    static final long EFFECT_NS = TimeUnit.SECONDS.toNanos(3);

    /** For so much longer a coordinator that lacks a host's report leaves the verdict to the others. */
    private static final long DEFER_NS = TimeUnit.MINUTES.toNanos(2);

    /** A migration's deadline is hours away, and its caller must not wait that long for a blind coordinator. */
    private static final long BLIND_NS = TimeUnit.MINUTES.toNanos(3);

    final VmId vm;
    public final Wish asked;
    final Inquiry inquiry = new Inquiry(this);
    /** When this coordinator heard of it. */
    final long heardNs;

    private final Replicas replicas;
    private VmIntent intent;
    private Optional<VmIntent> confirmed = Optional.empty();
    private final boolean isOwn;
    private boolean isDraft;
    private boolean defers;
    private Optional<Result> givenUp = Optional.empty();
    private String progress = "the hosts are checking it";
    private long changedNs;
    private long blockedSinceNs = Long.MAX_VALUE;
    private long repeatNs = Long.MIN_VALUE;

    TrackedIntent(VmIntent intent, boolean isDraft, Replicas replicas, long nowNs) {
        this.intent = intent;
        this.isDraft = isDraft;
        isOwn = isDraft;
        this.replicas = replicas;
        vm = intent.vm();
        asked = intent.wish();
        heardNs = nowNs;
        changedNs = nowNs;
    }

    /** The latest version, which other coordinators may not have yet. */
    public VmIntent intent() {
        return intent;
    }

    /** Whether it has ended, or goes on without this coordinator. */
    public boolean isAccepted() {
        return confirmed.isPresent();
    }

    /** Empty until the other coordinators can learn it too. */
    public Optional<Result> outcome() {
        return confirmed.filter(VmIntent::hasEnded).map(VmIntent::result).or(() -> givenUp);
    }

    /** What it waits for. */
    public String progress() {
        return intent.stage() == Stage.WITHDRAWN ? intent.result().detail() : progress;
    }

    public boolean isDraft() {
        return isDraft;
    }

    /** Other coordinators know a migration only as it was accepted, with its source and destination. */
    boolean fulfils(Wish wish) {
        boolean isSameMigration = !isDraft
                && intent.goal() == VmIntent.Goal.MIGRATE
                && wish.goal() == VmIntent.Goal.MIGRATE
                && wish.from() == null
                && wish.allows(destination());
        return asked.equals(wish) || isSameMigration;
    }

    /** Of an accepted migration or move. */
    HostId destination() {
        return Objects.requireNonNull(intent.wish().host());
    }

    /** Takes what other coordinators have made of it. */
    void refresh(long nowNs) {
        if (!isDraft) {
            VmIntent known = replicas.book
                    .find(intent.id(), nowNs)
                    .map(IntentBook.Aged::intent)
                    .orElseGet(() -> intent.with(
                            new Result(Stage.FAILED, null, failureCode(), "too many commands have followed it")));
            changedNs = known.equals(intent) ? changedNs : nowNs;
            intent = known;
        }
    }

    /** The coordinator that took the command may reach a host that this one does not. */
    void observe(Pass pass) {
        refresh(pass.nowNs);
        givenUp = givenUp.filter(any -> leftMs(pass.nowNs) < 0);
        // A start must not keep a VM that is down from its failover.
        defers = !isOwn
                && pass.catalog.vm(vm).filter(pass.facts::isDown).isEmpty()
                && livingHosts(pass).anyMatch(host -> !pass.reports.containsKey(host));
    }

    /** Whether the hosts that this coordinator does not hear may be fencing those that it hears. */
    static boolean isCutOff(Pass pass) {
        return pass.facts.storageStalled()
                && livingHosts(pass).anyMatch(host -> !pass.facts.host(host).answers());
    }

    static Stream<HostId> livingHosts(Pass pass) {
        return pass.facts.hosts().keySet().stream()
                .filter(host -> pass.facts.host(host).health() != CellFacts.Health.GONE
                        && pass.facts.host(host).bootId() != null
                        && !pass.facts.removed().contains(host));
    }

    /** Lets the operator hear of this version once the agents have it. */
    void confirm(Set<HostId> reporting) {
        if (isDraft ? intent.hasEnded() : replicas.isKept(intent, reporting)) {
            confirmed = Optional.of(intent);
        }
    }

    /**
     * Answers the caller although this coordinator is blind. The true outcome may still follow.
     *
     * @param pursuedNs when this coordinator could last pursue its intents
     */
    void giveUp(long pursuedNs, long nowNs) {
        if (!isDraft && outcome().isEmpty() && (leftMs(nowNs) < 0 || nowNs - Math.max(pursuedNs, heardNs) > BLIND_NS)) {
            String why = "no agent shows this coordinator what became of it; see qf status";
            givenUp = Optional.of(new Result(Stage.FAILED, null, ApiRefusal.NO_AGENTS.code(), why));
        }
    }

    /** Makes the draft the VM's latest intent. */
    void accept(Wish wish, Target target, long nowNs) {
        // The wall clock only orders intents whose coordinators did not know of each other's.
        long revision = Math.max(
                intent.author().atMs(),
                replicas.book.latest(vm).map(VmIntent::revision).orElse(0L) + 1);
        isDraft = false;
        advances(progress);
        change(new VmIntent(intent.id(), vm, revision, wish, intent.author(), target, Result.OPEN), nowNs);
    }

    void change(VmIntent next, long nowNs) {
        intent = next;
        changedNs = nowNs;
        repeatNs = Long.MIN_VALUE;
        if (!isDraft) {
            replicas.put(new IntentBook.Aged(next, 0), nowNs);
        }
    }

    void succeed(HostId host, String detail, long nowNs) {
        change(intent.with(new Result(Stage.DONE, host, "", detail)), nowNs);
    }

    void withdraw(String why, long nowNs) {
        withdraw(failureCode(), why, nowNs);
    }

    /** A draft has given no order, so it fails at once. The first reason stands. */
    void withdraw(String code, String why, long nowNs) {
        if (intent.stage() == Stage.OPEN) {
            String detail = why.length() > 2_000 ? why.substring(0, 2_000) + "..." : why;
            change(intent.with(new Result(isDraft ? Stage.FAILED : Stage.WITHDRAWN, null, code, detail)), nowNs);
        }
    }

    /** Withdraws it once obstacles have lasted too long to be the lag of a report. */
    void block(String why, long nowNs) {
        block(why, SETTLE_NS, nowNs);
    }

    void block(String why, long patienceNs, long nowNs) {
        if (staysBlocked(why, patienceNs, nowNs)) {
            withdraw(why, nowNs);
        }
    }

    boolean staysBlocked(String why, long patienceNs, long nowNs) {
        progress = why;
        blockedSinceNs = Math.min(blockedSinceNs, nowNs);
        return nowNs - blockedSinceNs >= patienceNs + (defers ? DEFER_NS : 0);
    }

    void advances(String how) {
        progress = how;
        blockedSinceNs = Long.MAX_VALUE;
    }

    /** Sends the order now, and again after a pause for as long as it is called. */
    void repeat(Pass pass, RecoveryCommand order) {
        if (pass.nowNs >= repeatNs) {
            repeatNs = pass.nowNs + EFFECT_NS / 2;
            pass.commands.add(order);
        }
    }

    /** Negative after the deadline. */
    public long leftMs(long nowNs) {
        return intent.wish().deadlineMs()
                - replicas.book
                        .find(intent.id(), nowNs)
                        .map(IntentBook.Aged::ageMs)
                        .orElse(0L);
    }

    boolean hasTakenEffect(long nowNs) {
        return nowNs - changedNs > EFFECT_NS;
    }

    /** Whether the VM has been started, migrated or forgotten since the intent was accepted. */
    boolean isOvertaken(Pass pass) {
        return !isDraft && pass.catalog.lastRun(vm) > intent.target().run();
    }

    /**
     * A host that may still start the VM without knowing this version of the intent. For a silent agent,
     * the record's permits have to tell.
     *
     * @param awaitsSilent whether a silent host counts even without a permit, until it is fenced
     */
    Optional<HostId> mayStart(Pass pass, boolean awaitsSilent) {
        return livingHosts(pass)
                .filter(host -> !replicas.hasConfirmed(host, intent))
                .filter(host -> pass.reports.containsKey(host)
                        || awaitsSilent
                        || !hasTakenEffect(pass.nowNs)
                        || pass.facts.permits().stream()
                                .anyMatch(permit -> permit.vm().equals(vm)
                                        && permit.destination().equals(host)))
                .findFirst();
    }

    boolean isConfirmedBy(HostId host) {
        return replicas.hasConfirmed(host, intent);
    }

    /** Whether the host's agent has reported the intent that this draft is about to replace. */
    boolean isEarlierKnownTo(HostId host) {
        return replicas.book
                .latest(vm)
                .filter(earlier -> replicas.hasConfirmed(host, earlier))
                .isPresent();
    }

    String failureCode() {
        return switch (intent.goal()) {
            case START -> RecoveryRefusal.NOT_STARTED.code();
            case SHUT_DOWN, STOP -> RecoveryRefusal.NOT_STOPPED.code();
            case MIGRATE, BALANCE, MOVE -> RecoveryRefusal.NOT_MIGRATED.code();
        };
    }
}
