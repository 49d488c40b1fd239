package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.DiskGuard;
import io.quorumfence.agent.vm.host.port.FirmwareToStart;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The inputs of {@link HostRecovery}, such as a coordinator's call, the hook's question or a command's end. */
public sealed interface HostInput {

    /** Waits for the answer to a question. It gets one, through {@link HostCommand.Reply}. */
    interface Caller<R> {
        void answer(R answer);

        default void fail(String why) {
            throw new IllegalStateException(why);
        }
    }

    /** Identifies the images of a start that waits in the hook. May block. */
    interface Images {
        DiskGuard.Request read() throws Exception;
    }

    /** Time has passed. */
    record Tick() implements HostInput {}

    /** A command has ended. {@link Call} makes it. */
    record Ended(Runnable continuation) implements HostInput {}

    /** The agent has started. It keeps the catalog if it did so before. */
    record Started() implements HostInput {}

    /** From now on recovery watches the host's health, with or without a catalog. */
    record HealthWanted(boolean hasGuests) implements HostInput {}

    /** From now on recovery pauses second writers, with or without a catalog. */
    record WritersWanted() implements HostInput {}

    /** A beat of this host says that about its catalog. */
    record Heard(HostId host, BeatMarks marks) implements HostInput {}

    /** The stand-in of that host has sent these words. */
    record ChangesReported(HostId host, List<String> words) implements HostInput {}

    /** The hypervisor or a probe has news. */
    record VmsChanged() implements HostInput {}

    /** A request on one of {@link HostRecovery#routes}. */
    record Called(String path, Record request, Caller<Record> caller) implements HostInput {}

    /** A question that only reads the catalog. */
    record Lookup<R>(Function<Catalog, R> question, Caller<R> caller) implements HostInput {}

    /** The fencing core is deciding on this request, so its VM may be about to start here. */
    record PermitAsked(RequestObservation.GrantAsked asked) implements HostInput {}

    /** The hook asks why a start must not use its disks; empty if it may. */
    record DisksAsked(VmId vm, Images images, Caller<Optional<String>> caller) implements HostInput {}

    /** libvirt has ended the VM's qemu, or has given its start up. */
    record DisksReleased(VmId vm) implements HostInput {}

    /** The hook asks whether a start may use this host's definition. */
    record StartAsked(VmId vm, boolean incoming, Caller<Admission> caller) implements HostInput {}

    /** @param firmware to put in place before a start that is not refused */
    record Admission(Optional<String> refusal, FirmwareToStart firmware, String code) {
        public Admission(Optional<String> refusal, FirmwareToStart firmware) {
            this(refusal, firmware, HostRefusal.DEFINITION_SUPERSEDED.code());
        }
    }

    /** The host shuts down, and waits until the answer comes. */
    record ShutdownAsked(boolean powersOff, Caller<HostCommand.Done> caller) implements HostInput {}

    /** The answer says whether the peers have learnt within the limit how this host's VMs are now. */
    record PublicationAsked(long limitNs, Caller<Boolean> caller) implements HostInput {}
}
