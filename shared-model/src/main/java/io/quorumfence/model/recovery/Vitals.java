package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an agent knows about the health of its host and its guests. The agent measures all times, so a new coordinator
 * continues where another stopped.
 *
 * @param checks of the health command, and of each VM network that has an uplink on this host
 * @param ready those of its VMs that are ready and that another VM starts after
 * @param watched its guests whose policy has {@code resetAfter} and whose guest agent has answered
 */
public record Vitals(List<Check> checks, List<RecoveryCalls.Run> ready, List<VmId> watched, List<Guest> ailing) {
    /** The subject that is faulty while the health command says avoid or drain. */
    public static final String AVOID = "health avoid";

    /** The subject that is faulty while it says drain, and sound only while it says ok. */
    public static final String DRAIN = "health drain";

    /** Begins the need of a bridge, or of the device below a macvtap interface. */
    public static final String INTERFACE = "interface ";

    /** Begins the need of a libvirt network. */
    public static final String NETWORK = "network ";

    public Vitals {
        checks = List.copyOf(checks);
        ready = List.copyOf(ready);
        watched = List.copyOf(watched);
        ailing = List.copyOf(ailing);
    }

    /** How one subject stands. */
    public enum Grade {
        /** It has worked for long enough that VMs may come here for it. */
        SOUND,
        UNKNOWN,
        /** It works, and has lately failed. */
        RECOVERING,
        FAULTY,
        /** It has failed for long enough that VMs should leave. */
        LASTING;

        public boolean isFaulty() {
            return this == FAULTY || this == LASTING;
        }
    }

    /**
     * One subject of a host.
     *
     * @param subject {@link #AVOID}, {@link #DRAIN} or the need of a VM's network
     * @param fault the latest one; completes "the host ..."
     */
    public record Check(String subject, Grade grade, String fault) {}

    /** What is wrong with a guest. */
    public enum Ailment {
        /** Its guest agent is silent and it does no I/O, but not yet for {@code resetAfter}. */
        SILENT,
        HUNG,
        PANICKED
    }

    /**
     * A guest that does not work although its qemu exists.
     *
     * @param hindrance why the agent would not reset it now; empty if it would
     * @param stuck true if its qemu does not answer. Older coordinators know only the ailment, which is then SILENT
     */
    public record Guest(
            VmId vm,
            long run,
            Ailment ailment,
            String hindrance,
            @Nullable Boolean stuck) {
        public Guest(VmId vm, long run, Ailment ailment, String hindrance) {
            this(vm, run, ailment, hindrance, null);
        }
    }
}
