package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What an operator wants of one VM, and what has come of it. Every coordinator pursues it, and the agents keep it for
 * them. Of a VM's intents only the latest is pursued.
 *
 * @param revision orders the intents of one VM
 */
public record VmIntent(String id, VmId vm, long revision, Wish wish, Author author, Target target, Result result) {

    static final Comparator<VmIntent> LATER =
            Comparator.comparingLong(VmIntent::revision).thenComparing(VmIntent::id);

    /** Orders the versions of one intent. */
    public static final Comparator<VmIntent> FURTHER = Comparator.comparing(VmIntent::stage)
            .thenComparingLong(intent -> intent.target.run)
            .thenComparing(intent -> intent.result.toString());

    /** What is to happen to the VM. */
    public enum Goal {
        START,
        SHUT_DOWN,
        STOP,
        MIGRATE,
        BALANCE,
        /** The definition of a stopped VM goes to another host. */
        MOVE;

        public boolean stops() {
            return this == SHUT_DOWN || this == STOP;
        }

        public boolean migrates() {
            return this == MIGRATE || this == BALANCE;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A later constant replaces an earlier one. */
    public enum Stage {
        OPEN,
        /** It gets no further order, but one that a host has taken may still succeed. */
        WITHDRAWN,
        FAILED,
        DONE
    }

    /**
     * The command.
     *
     * @param host null for the best one
     * @param from the host whose definition to use, or null for the latest; of an accepted migration, its source
     * @param force start the VM although its definition may be out of date
     * @param deadlineMs counts from when a coordinator accepts the intent
     */
    public record Wish(
            Goal goal, @Nullable HostId host, @Nullable HostId from, boolean force, long deadlineMs) {
        public Wish {
            StopCalls.requireDeadline(deadlineMs);
        }

        /** With the goal's usual deadline. */
        public Wish(Goal goal, @Nullable HostId host, @Nullable HostId from, boolean force) {
            this(
                    goal,
                    host,
                    from,
                    force,
                    switch (goal) {
                        // Leaves time to fence the VM's host, and for an NFSv4 lease to end.
                        case START -> TimeUnit.MINUTES.toMillis(3);
                        case SHUT_DOWN -> StopCalls.DEFAULT_DEADLINE_MS;
                        case STOP, MOVE -> TimeUnit.MINUTES.toMillis(1);
                        // It may have to wait for the migrations of a whole host.
                        case MIGRATE, BALANCE -> TimeUnit.HOURS.toMillis(12);
                    });
        }

        public boolean allows(HostId other) {
            return host == null || host.equals(other);
        }
    }

    /** Who has asked and why, and when by the wall clock of the coordinator. */
    public record Author(String by, String why, long atMs) {}

    /**
     * The VM as it was when the intent was accepted. What its owner does later is never undone.
     *
     * @param partners the VMs of its keep-together group that migrate with it
     */
    public record Target(long run, boolean wasRunning, List<VmId> partners) {}

    /**
     * How far the intent has come.
     *
     * @param host where the VM is; null unless the intent is done
     * @param code the reason code of a failure; else empty
     */
    public record Result(Stage stage, @Nullable HostId host, String code, String detail) {
        public static final Result OPEN = new Result(Stage.OPEN, null, "", "");
    }

    public Goal goal() {
        return wish.goal;
    }

    public Stage stage() {
        return result.stage;
    }

    public boolean hasEnded() {
        return stage() == Stage.FAILED || stage() == Stage.DONE;
    }

    public VmIntent with(Target next) {
        return new VmIntent(id, vm, revision, wish, author, next, result);
    }

    public VmIntent with(Result next) {
        return new VmIntent(id, vm, revision, wish, author, target, next);
    }
}
