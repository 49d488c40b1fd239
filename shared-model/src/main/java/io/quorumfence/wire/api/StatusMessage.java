package io.quorumfence.wire.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.VmNames;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An agent's answer to {@code GET /v1/status}. Durations are milliseconds on the agent's clock; a null age means never.
 *
 * @param counter the incarnation counter, 0 before the agent has one
 * @param record the newest cell record that the agent has read
 * @param imageLockMs how long a storage would keep the image locks of this host's VMs after its death
 * @param shuttingDown true in the last seconds of a shutdown or reboot. It is for operators, and proves nothing
 * @param version the agent's release; null before 0.4
 * @param redundancy one for each storage that runs on the host; null if none does, and up to 0.4
 * @param causes why this host or a peer is fenced although it lives; null if none is, and up to 0.6
 */
public record StatusMessage(
        int v,
        String cell,
        String host,
        @Nullable Integer index,
        long counter,
        UUID bootId,
        String phase,
        @Nullable Long nowNs,
        Lease lease,
        @Nullable Terms terms,
        @Nullable String arming,
        Keeper keeper,
        @Nullable SelfFence selfFence,
        List<Storage> storages,
        List<Host> hosts,
        List<Vm> vms,
        boolean vmsComplete,
        @Nullable RecordMessage record,
        List<Alert> alerts,
        @JsonInclude(NON_NULL) @Nullable Cluster cluster,
        @JsonInclude(NON_NULL) @Nullable Long imageLockMs,
        @JsonInclude(NON_NULL) @Nullable Boolean shuttingDown,
        @JsonInclude(NON_NULL) @Nullable String version,
        @JsonInclude(NON_NULL) @Nullable List<Redundancy> redundancy,
        @JsonInclude(NON_NULL) @Nullable List<FenceCause> causes) {
    public static final int VERSION = 1;

    /** Adds what the process knows and its core does not. */
    public StatusMessage ofProcess(
            @Nullable Long keptMs, boolean isShuttingDown, @Nullable String release, List<Redundancy> answers) {
        return new StatusMessage(
                v,
                cell,
                host,
                index,
                counter,
                bootId,
                phase,
                nowNs,
                lease,
                terms,
                arming,
                keeper,
                selfFence,
                storages,
                hosts,
                vms,
                vmsComplete,
                record,
                alerts,
                cluster,
                keptMs,
                isShuttingDown ? true : null,
                release,
                answers.isEmpty() ? null : answers,
                causes);
    }

    /** With other VMs, record and alerts. */
    public StatusMessage with(List<Vm> own, @Nullable RecordMessage known, List<Alert> standing) {
        return new StatusMessage(
                v,
                cell,
                host,
                index,
                counter,
                bootId,
                phase,
                nowNs,
                lease,
                terms,
                arming,
                keeper,
                selfFence,
                storages,
                hosts,
                own,
                vmsComplete,
                known,
                standing,
                cluster,
                imageLockMs,
                shuttingDown,
                version,
                redundancy,
                causes);
    }

    /** The hosts other than the reporting one. */
    public Stream<Peer> peers() {
        return hosts.stream().filter(Peer.class::isInstance).map(Peer.class::cast);
    }

    /** The host's own lease; {@code then} describes what happens when it expires. */
    public record Lease(
            boolean live,
            long remainingMs,
            @Nullable Long storageRenewalAgeMs,
            @Nullable Long networkRenewalAgeMs,
            @Nullable Long firstRenewalAgeMs,
            @Nullable Long lengthMs,
            @Nullable String lastBy,
            @Nullable Integer warnedPercent,
            @Nullable String then,
            @JsonInclude(NON_NULL) @Nullable Hold hold) {}

    /** A hold that the host has accepted. It protects the host's VMs only once it is {@code inForce}. */
    public record Hold(long remainingMs, boolean inForce) {}

    /** How and when a host has promised to fence itself. */
    public record Terms(
            String action, long selfMs, long actMs, long watchdogMs, String watchdog, boolean armed, long suspectMs) {}

    /** The process that feeds the watchdog. */
    public record Keeper(
            boolean alive,
            boolean watchdogOpen,
            @Nullable Watchdog watchdog,
            @Nullable Long expiryInMs,
            boolean latched) {}

    public record Watchdog(
            String identity,
            long askedMs,
            long timeoutMs,
            boolean nowayout,
            boolean lastResetByWatchdog,
            String trouble) {}

    /** The configured self-fence action, the one in force, and why they differ. */
    public record SelfFence(
            String action,
            String inForce,
            @Nullable String why,
            boolean promised,
            @Nullable String disarmedBy,
            long actions,
            long cooldownLeftMs,
            long failedRounds,
            @Nullable String undelivered) {}

    /** One quorum storage as this host reaches it. The state is ok, busy, failed or shut. */
    public record Storage(
            String id,
            String state,
            @Nullable Long lastOkAgeMs,
            @Nullable Long lastLatencyMs,
            @Nullable Long busyForMs,
            @OrEmpty String detail) {}

    /** One member of the cell. */
    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "self",
            visible = true)
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "true", value = Self.class),
        @JsonSubTypes.Type(name = "false", value = Peer.class)
    })
    public sealed interface Host {}

    /** The reporting host. Repeats top-level fields for callers that read only the list of hosts. */
    public record Self(
            HostId host,
            @Nullable Integer index,
            @Nullable Long counter,
            @Nullable UUID bootId,
            @Nullable String phase,
            boolean self,
            @Nullable Long storageAgeMs,
            @Nullable Long networkAgeMs,
            @Nullable Boolean suspected,
            @Nullable Terms terms,
            @Nullable List<VmId> vms,
            @Nullable Boolean vmsComplete)
            implements Host {}

    /**
     * Another host as the reporting one sees it.
     *
     * @param counter the incarnation in the record
     * @param planes the age of the last datagram on each network
     * @param storages the age of the last heartbeat on each storage
     * @param beatCounter the incarnation in the newest heartbeat, to which phase, terms and VMs belong
     * @param standInVotes true while its stand-in is heard and gives opinions and promises; otherwise absent
     */
    public record Peer(
            HostId host,
            @Nullable Integer index,
            long counter,
            @Nullable UUID bootId,
            @Nullable String phase,
            boolean self,
            @Nullable Long storageAgeMs,
            @Nullable Long networkAgeMs,
            Map<String, @Nullable Long> planes,
            @JsonInclude(NON_NULL) @Nullable Map<String, @Nullable Long> storages,
            boolean suspected,
            @Nullable Long suspectedForMs,
            @Nullable Long suspectAfterMs,
            @Nullable Terms terms,
            @Nullable TimeMethod timeRung,
            @Nullable Boolean ssh,
            @Nullable Boolean power,
            @Nullable Long obeyed,
            @Nullable Long beatCounter,
            @Nullable UUID beatBootId,
            List<VmId> vms,
            boolean vmsComplete,
            @Nullable Work work,
            @Nullable String lastRefusal,
            @JsonInclude(NON_NULL) @Nullable Boolean standInVotes)
            implements Host {}

    /** Whether lease expiry can prove a host fenced, and when. */
    public record TimeMethod(
            boolean possible,
            @OrEmpty String reason,
            @Nullable Long opensInMs) {}

    /**
     * The reporting host's progress in fencing another.
     *
     * @param promises the hosts whose promises it holds
     * @param ssh how the last ssh attempt ended, null before that
     */
    public record Work(
            String stage,
            @Nullable Long sinceMs,
            @Nullable Long token,
            @OrEmpty List<HostId> promises,
            @Nullable String ssh,
            @Nullable String power,
            @OrEmpty String detail) {
        public boolean isActive() {
            return !stage.isEmpty() && !stage.equalsIgnoreCase("idle");
        }

        /** Whether an ssh attempt came back with a process that is still there. */
        public boolean saysStillAlive() {
            return "STILL_ALIVE".equals(ssh);
        }
    }

    /**
     * A VM on the reporting host.
     *
     * @param declared the class that its definition asks for, empty when it asks for none
     * @param awaitsWrite true while it has just started, and has yet to complete a write. It is for operators
     */
    public record Vm(
            VmId vm,
            @OrEmpty String name,
            @OrEmpty long pid,
            @OrEmpty String state,
            @OrEmpty String declared,
            @JsonInclude(NON_DEFAULT) @OrEmpty boolean awaitsWrite) {
        public Vm {
            state = state.isEmpty() ? "listed" : state;
        }
    }

    /**
     * Older agents give neither host nor VMs, and nor does a coordinator's alert that this agent only relays.
     *
     * @param host the host that the alert concerns, which need not be the one that raises it
     * @param vms the VMs that it concerns
     */
    @JsonInclude(NON_NULL)
    public record Alert(
            String code,
            @Nullable String text,
            @Nullable Long sinceMs,
            @Nullable String host,
            @Nullable List<AlertVm> vms) {

        public static Alert of(String code, String text, AlertSubject subject) {
            List<AlertVm> vms = subject.vms().stream()
                    .map(vm -> new AlertVm(vm.toString(), null))
                    .toList();
            return new Alert(
                    code, text, null, subject.host().map(HostId::value).orElse(null), vms.isEmpty() ? null : vms);
        }

        public Alert since(long ms) {
            return new Alert(code, text, ms, host, vms);
        }

        /** With the known names in its text and beside its VMs. */
        public Alert named(VmNames names) {
            List<AlertVm> named = vms == null
                    ? null
                    : vms.stream()
                            .map(vm -> new AlertVm(
                                    vm.vm(), names.of(VmId.of(vm.vm())).orElse(vm.name())))
                            .toList();
            return new Alert(code, text == null ? null : names.in(text), sinceMs, host, named);
        }
    }

    /** A VM that an alert concerns. Its name is absent if the agent does not know it. */
    @JsonInclude(NON_NULL)
    public record AlertVm(String vm, @Nullable String name) {}

    /**
     * The Hazelcast cluster as this host sees it. Informational: no decision rests on it.
     *
     * @param hosts the members by host id, or by address where the configuration does not name one
     * @param locksHeld the suspects whose fencing lock this host holds
     */
    public record Cluster(
            @OrEmpty int members,
            @OrEmpty String state,
            @OrEmpty List<String> hosts,
            @OrEmpty List<HostId> locksHeld) {}
}
