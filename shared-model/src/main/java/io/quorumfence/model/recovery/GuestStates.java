package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.Map;

/** What a hypervisor tells an agent about its guests, from which it finds the panicked, hung and ready ones. */
public final class GuestStates {
    private GuestStates() {}

    /** How a guest stands. */
    public enum Reply {
        /** Its guest agent answers. */
        ANSWERS,
        /** Its guest agent says that its file systems are frozen. */
        FROZEN,
        /** The guest has its agent's channel open, and does not answer. */
        SILENT,
        /** No guest agent is connected: it is not installed or was stopped, or the guest boots or shuts down. */
        ABSENT,
        /** It is paused, migrating, being dumped or gone, or the hypervisor cannot tell. */
        BUSY,
        PANICKED
    }

    /**
     * The result of one question.
     *
     * @param activity of a silent guest: a count that its disk requests and the packets that it sends raise
     */
    public record Answer(Reply reply, long activity) {
        public static Answer of(Reply reply) {
            return new Answer(reply, 0);
        }
    }

    /**
     * What the kernel shows of the process of one run of a VM.
     *
     * @param progress changes whenever its main thread has worked
     * @param isHalted that thread is stopped, or waits in the kernel where no signal reaches it
     */
    public record Qemu(String name, long id, long progress, boolean isHalted) {}

    /**
     * The guests that have panicked, with their names.
     *
     * @param kept those that the hypervisor keeps as they are
     * @param events those that have panicked since the last call, whatever the hypervisor then did
     */
    public record Panics(Map<VmId, String> kept, Map<VmId, String> events) {}
}
