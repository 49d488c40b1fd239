package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.HostView;
import io.quorumfence.coordinator.cell.core.OwnVms;
import io.quorumfence.model.CellId;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One host of a made-up cell, as plain fields that a test sets before its status is read. */
public final class HostDouble {
    static final StatusMessage.Terms FAST =
            new StatusMessage.Terms("stop-vms", 6_000, 1_000, 2_000, "fifo-lab", true, 2_000);

    public final HostId id;
    long counter = 1;
    UUID bootId;
    AgentPhase phase = AgentPhase.JOINED;
    boolean shuttingDown;
    boolean awaitsWrite;
    long storageRenewalAgeMs = 100;
    boolean leaseLive = true;
    public long leaseLeftMs = 5_000;
    boolean latched;
    List<FenceCause> causes = List.of();
    public StatusMessage.@Nullable Hold hold;
    final List<VmId> vms = new ArrayList<>();
    final Set<VmId> bestEffort = new HashSet<>();
    public StatusMessage.Terms ownTerms = FAST;
    public List<Redundancy> redundancy = List.of();
    public boolean vmsComplete = true;
    String vmState = "running";
    public List<StatusMessage.Storage> storages = List.of(new StatusMessage.Storage("s1", "ok", 100L, 2L, null, ""));

    @Nullable
    RecordMessage record;

    public final List<AgentStatus.Alert> alerts = new ArrayList<>();
    final Map<HostId, HostView> views = new LinkedHashMap<>();

    HostDouble(String name) {
        id = new HostId(name);
        bootId = boot(name, 1);
    }

    static UUID boot(String name, int number) {
        return UUID.nameUUIDFromBytes((name + number).getBytes(StandardCharsets.UTF_8));
    }

    AgentStatus status() {
        return new AgentStatus(
                new CellId("lab1"),
                id,
                counter,
                bootId,
                phase,
                new StatusMessage.Lease(
                        leaseLive, leaseLeftMs, storageRenewalAgeMs, 100L, null, null, null, null, null, hold),
                ownTerms,
                new StatusMessage.Keeper(true, true, null, 5_000L, latched),
                storages,
                List.copyOf(views.values()),
                new OwnVms(
                        vms.stream()
                                .map(vm -> new StatusMessage.Vm(
                                        vm,
                                        "vm",
                                        4711,
                                        vmState,
                                        bestEffort.contains(vm) ? "best-effort" : "",
                                        awaitsWrite))
                                .toList(),
                        vmsComplete,
                        null),
                record,
                new StatusMessage.Cluster(3, "joined", List.of(), List.of()),
                alerts,
                shuttingDown,
                null,
                redundancy,
                causes);
    }

    /** Sees the other host beat and acknowledge a moment ago, and its list of VMs complete. */
    public View sees(HostDouble other) {
        return new View(this, other);
    }

    /** What one host sees of another; each change takes effect at once. */
    public static final class View {
        private final HostDouble observer;
        private final HostDouble other;
        private @Nullable Long storageAgeMs = 200L;
        private @Nullable Long networkAgeMs = 200L;
        private long counter;
        private @Nullable AgentPhase phase = AgentPhase.JOINED;
        private UUID bootId;
        private boolean suspected;
        private StatusMessage.TimeMethod timeRung = new StatusMessage.TimeMethod(true, "armed", null);
        private @Nullable Boolean hasSsh;
        private boolean hasPower;
        private boolean standInVotes;
        private String lastRefusal = "";
        private StatusMessage.Terms terms = FAST;
        private VmList vms;
        private StatusMessage.@Nullable Work work;

        private View(HostDouble observer, HostDouble other) {
            this.observer = observer;
            this.other = other;
            counter = other.counter;
            bootId = other.bootId;
            vms = new VmList(other.vms, other.vmsComplete);
            publish();
        }

        public View aged(@Nullable Long storageMs, @Nullable Long networkMs) {
            storageAgeMs = storageMs;
            networkAgeMs = networkMs;
            return publish();
        }

        public View suspected() {
            suspected = true;
            return publish();
        }

        View phase(AgentPhase seen) {
            phase = seen;
            return publish();
        }

        View incarnation(long seenCounter, UUID seenBootId) {
            counter = seenCounter;
            bootId = seenBootId;
            return publish();
        }

        View lists(boolean complete, VmId... seen) {
            vms = new VmList(List.of(seen), complete);
            return publish();
        }

        public View time(boolean possible, String reason, @Nullable Long opensInMs) {
            timeRung = new StatusMessage.TimeMethod(possible, reason, opensInMs);
            return publish();
        }

        public View terms(StatusMessage.Terms seen) {
            terms = seen;
            return publish();
        }

        View ssh(boolean possible) {
            hasSsh = possible;
            return publish();
        }

        View powered() {
            hasPower = true;
            return publish();
        }

        public View standInVotes() {
            standInVotes = true;
            return publish();
        }

        View works(String stage, String detail) {
            work = new StatusMessage.Work(stage, 100L, null, List.of(), null, null, detail);
            return publish();
        }

        View sshSays(String verdict) {
            work = new StatusMessage.Work("climbing", 100L, null, List.of(), verdict, null, "");
            return publish();
        }

        public View lastRefusal(String why) {
            lastRefusal = why;
            return publish();
        }

        private View publish() {
            List<HostView.PlaneAge> planes = List.of(
                    new HostView.PlaneAge("management", networkAgeMs), new HostView.PlaneAge("storage", networkAgeMs));
            observer.views.put(
                    other.id,
                    new HostView(
                            other.id,
                            counter,
                            bootId,
                            phase,
                            storageAgeMs,
                            networkAgeMs,
                            planes,
                            suspected,
                            suspected ? 500L : null,
                            terms,
                            timeRung,
                            hasSsh,
                            vms,
                            FAST.suspectMs(),
                            work,
                            lastRefusal,
                            List.of(),
                            hasPower,
                            standInVotes));
            return this;
        }
    }
}
