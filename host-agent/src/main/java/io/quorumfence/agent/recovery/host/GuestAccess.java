package io.quorumfence.agent.recovery.host;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Asks the hypervisor about its guests, and resets them. Every call blocks, and any thread may make one. */
public interface GuestAccess {
    /** How a guest stands. */
    enum Reply {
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
    record Answer(Reply reply, long activity) {
        public static Answer of(Reply reply) {
            return new Answer(reply, 0);
        }
    }

    /**
     * The guests that have panicked, with their names.
     *
     * @param kept those that the hypervisor keeps as they are
     * @param events those that have panicked since the last call, whatever the hypervisor then did
     */
    record Panics(Map<VmId, String> kept, Map<VmId, String> events) {}

    /** One thread at a time calls it. */
    Panics panics() throws IOException;

    /** Waits some seconds for a silent guest agent, and holds up no other call meanwhile. */
    Answer ask(VmId vm, long id);

    /** Resets this run of the VM if it is still in that state, and lets a panicked one run again. */
    void reset(VmId vm, long id, boolean hasPanicked) throws IOException;

    /** The bridge, or else the pool of devices, of each of these libvirt networks that this host has. */
    Map<String, List<String>> devices(Set<String> networks) throws IOException;
}
