package io.quorumfence.coordinator.cloudstack.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What the planner wants done. Every command but a note is answered exactly once. */
public sealed interface CloudCommand {
    /** CloudStack must refuse a forced stop that arrives later than this after it was sent. */
    long STOP_VALID_SECONDS = 10;

    record ReadHosts() implements CloudCommand {}

    /** Read the primary storages of these clusters, and ask their servers. */
    record ReadPools(Set<String> clusters) implements CloudCommand {}

    record ReadVm(VmId vm) implements CloudCommand {}

    /**
     * Asks for a {@link CloudSnapshot}.
     *
     * @param clusters those of the cell's hosts
     * @param overtaken not null if other coordinators may have used numbers of this series from {@code nextStart} on
     */
    record ReadSnapshot(
            Map<VmId, VmKind> vms,
            Set<String> clusters,
            @Nullable StartSeries overtaken,
            long nextStart) implements CloudCommand {
        public ReadSnapshot {
            vms = Collections.unmodifiableMap(new TreeMap<>(vms));
            clusters = Set.copyOf(clusters);
        }
    }

    /**
     * A start that takes effect only if CloudStack has no job with this id yet.
     *
     * @param awaitsRival if there is such a job, the answer is handed over only when that job has ended
     */
    record NumberedStart(Call call, String job, boolean awaitsRival) implements CloudCommand {}

    /**
     * A call that changes something in CloudStack.
     *
     * @param host for a VM, the host that it was lost with, or else the one whose hook refused it
     * @param id CloudStack's id of the host, comment or VM
     * @param incarnation the host's incarnation that the call is about; 0 for a VM that was only refused
     */
    record Call(Api api, HostId host, @Nullable VmId vm, String id, long incarnation, String why)
            implements CloudCommand {
        /** Whether it writes or removes the comment that names a VM. */
        public boolean isVmMark() {
            return vm != null && (api == Api.MARK || api == Api.UNMARK);
        }

        /**
         * CloudStack's database refuses a second job with the same id. So of all coordinators' stops for one loss of a
         * VM only the first runs, and none after the restart. Every release must derive the same id.
         */
        public String stopJob() {
            String loss = "quorumfence stop " + id + " " + host + " " + incarnation;
            return UUID.nameUUIDFromBytes(loss.getBytes(UTF_8)).toString();
        }
    }

    /** A line for the history: why no call is made. */
    record Note(HostId host, @Nullable VmId vm, String text) implements CloudCommand {
        static Note noCall(HostId host, String why) {
            return new Note(host, null, "no call: " + why);
        }

        static Note dryRun(Call call, String why) {
            return new Note(
                    call.host(), call.vm(), "dry run: would call " + call.api().command() + why);
        }
    }

    /** The calls that change something. */
    enum Api {
        MARK("addAnnotation"),
        UNMARK("removeAnnotation"),
        DISCONNECT("reconnectHost"),
        DECLARE("declareHostAsDegraded"),
        CANCEL("cancelHostAsDegraded"),
        START("startVirtualMachine"),
        START_ROUTER("startRouter"),
        START_SYSTEM_VM("startSystemVm"),
        STOP("stopVirtualMachine"),
        STOP_ROUTER("stopRouter"),
        STOP_SYSTEM_VM("stopSystemVm");

        private final String command;

        Api(String command) {
            this.command = command;
        }

        public boolean isStop() {
            return this == STOP || this == STOP_ROUTER || this == STOP_SYSTEM_VM;
        }

        public String command() {
            return command;
        }
    }
}
