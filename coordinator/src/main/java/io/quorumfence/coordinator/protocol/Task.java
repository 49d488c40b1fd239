package io.quorumfence.coordinator.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that an operator has asked for, through any coordinator, and how far it is.
 *
 * @param id that of the intent; else the action and its subject, such as {@code drain-kvm2}
 * @param title what was asked, without the VM or the host that it is about
 * @param vm null for a drain and a resume
 * @param hosts the hosts that it concerns. That of a drain or a resume comes first
 * @param by empty if that is not known
 * @param atMs when it was asked, in Unix time; null for a return
 * @param text how far it is, or what has come of it
 */
public record Task(
        String id,
        String title,
        @Nullable VmRef vm,
        List<String> hosts,
        String by,
        String why,
        @Nullable Long atMs,
        State state,
        String text) {
    /** Where a task stands. */
    public enum State implements Word {
        OPEN,
        /** It stays in force, but gets no further until something changes. */
        BLOCKED,
        DONE,
        FAILED;

        public boolean hasEnded() {
            return this == DONE || this == FAILED;
        }
    }

    /** {@code GET /v1/tasks}: all that have not ended and then the latest that have, each newest first. */
    public record TaskList(List<Task> tasks) {}
}
