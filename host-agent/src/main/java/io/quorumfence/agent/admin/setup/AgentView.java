package io.quorumfence.agent.admin.setup;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@code qf cell apply} needs of one agent's status. Pure.
 *
 * @param joined it has a lease and reaches a majority of the storages
 * @param hostMajority it has just renewed its lease over the network, as its stand-in would have to
 * @param shadow all hosts that it knows of are in shadow mode
 * @param fencing a fence claim is open
 * @param members those of the cell record, in its order; empty before the agent has read it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record AgentView(
        boolean joined,
        boolean hostMajority,
        boolean shadow,
        boolean fencing,
        List<String> alerts,
        long recordVersion,
        List<Member> members) {
    /** The number of VMs of a host that cannot list them. */
    static final int UNKNOWN = -1;

    private static final String SHADOW = "shadow";

    /** What the cell record says of a member. */
    enum Standing {
        EXPECTED,
        MEMBER,
        LEAVING,
        REMOVED
    }

    /** What the cell knows of a member's machine. */
    enum MachineState {
        LIVING,
        /** It sends no heartbeat, and nothing is proven. */
        SILENT,
        /** Its VMs are proven stopped, as after a shutdown, but it may be on. */
        FENCED,
        /** It is proven off, has left or has never joined. */
        OFF
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Member(String host, Standing standing, MachineState life, int vms) {}

    /** Whether the agent has a recent sign of another host, also before it has read the record. */
    static boolean hears(StatusMessage status, String host) {
        return status.peers().anyMatch(peer -> peer.host().value().equals(host) && isHeard(peer, false));
    }

    static AgentView of(StatusMessage status) {
        RecordMessage record = status.record();
        StatusMessage.Terms terms = status.terms();
        Long renewedMs = status.lease().networkRenewalAgeMs();
        long answering = status.storages().stream()
                .filter(storage -> storage.lastOkAgeMs() != null)
                .count();
        List<Member> members = record == null
                ? List.of()
                : record.members().stream()
                        .map(host -> member(host, status, record))
                        .toList();
        boolean peersInShadow = status.peers()
                .filter(peer -> members.stream()
                        .anyMatch(member -> member.host.equals(peer.host().value()) && member.life != MachineState.OFF))
                .allMatch(peer -> peer.terms() != null && peer.terms().action().equalsIgnoreCase(SHADOW));
        return new AgentView(
                status.lease().live()
                        && answering >= Quorum.majority(status.storages().size()),
                terms != null && renewedMs != null && renewedMs <= terms.suspectMs(),
                terms != null && terms.action().equalsIgnoreCase(SHADOW) && peersInShadow,
                record != null
                        && record.claims().stream()
                                .map(RecordMessage.ClaimView::stage)
                                .anyMatch(ClaimStage::isOpen),
                status.alerts().stream().map(StatusMessage.Alert::code).toList(),
                record == null ? 0 : record.version(),
                members);
    }

    private static Member member(HostId host, StatusMessage status, RecordMessage record) {
        Optional<RecordMessage.RecordHost> row =
                record.hosts().stream().filter(one -> one.host().equals(host)).findFirst();
        boolean gone = row.map(RecordMessage.RecordHost::gone).orElse(true);
        Standing standing = row.isEmpty() ? Standing.EXPECTED : Standing.MEMBER;
        if (Objects.requireNonNullElse(record.removed(), List.of()).contains(host)) {
            standing = gone ? Standing.REMOVED : Standing.LEAVING;
        }
        if (host.value().equals(status.host())) {
            return new Member(
                    host.value(),
                    standing,
                    MachineState.LIVING,
                    status.vmsComplete() ? status.vms().size() : UNKNOWN);
        }
        Optional<StatusMessage.Peer> peer =
                status.peers().filter(one -> one.host().equals(host)).findFirst();
        boolean proven = record.claims().stream()
                .anyMatch(claim -> claim.suspect().equals(host)
                        && claim.stage() == ClaimStage.PROVEN
                        && row.filter(newest -> newest.counter() == claim.counter()
                                        && Objects.equals(newest.bootId(), claim.bootId()))
                                .isPresent());
        MachineState silent = gone ? MachineState.OFF : proven ? MachineState.FENCED : MachineState.SILENT;
        return new Member(
                host.value(),
                standing,
                peer.filter(one -> isHeard(one, silent != MachineState.SILENT)).isPresent()
                        ? MachineState.LIVING
                        : silent,
                peer.filter(StatusMessage.Peer::vmsComplete)
                        .map(one -> one.vms().size())
                        .orElse(UNKNOWN));
    }

    /** An agent that has just started takes a dead host's last beat for new, so only a datagram outweighs a proof. */
    private static boolean isHeard(StatusMessage.Peer peer, boolean isProven) {
        long limitMs = Objects.requireNonNullElse(peer.suspectAfterMs(), 0L);
        return Stream.of(isProven ? null : peer.storageAgeMs(), peer.networkAgeMs())
                .anyMatch(ageMs -> ageMs != null && ageMs <= limitMs);
    }

    Optional<Member> member(String host) {
        return members.stream().filter(member -> member.host.equals(host)).findFirst();
    }

    /**
     * Why a restart of this agent could cost a VM or delay a failover now; empty if it cannot.
     *
     * @param covered whether something on the host would keep the lease meanwhile
     */
    Optional<String> restartObstacle(String host, boolean covered) {
        if (fencing) {
            return Optional.of("a host is being fenced");
        }
        boolean empty = member(host).filter(own -> own.vms == 0).isPresent();
        // An agent that has not read the record has not joined, and has no lease to lose.
        if (empty || shadow || members.isEmpty()) {
            return Optional.empty();
        }
        if (!covered || alerts.contains(AlertCode.NO_STAND_IN.code())) {
            return Optional.of("no stand-in would keep the lease of its VMs. Check selfFence.standIn and"
                    + " systemctl status quorumfence-stand-in, or move the VMs away");
        }
        return hostMajority
                ? Optional.empty()
                : Optional.of("it does not reach a majority of the hosts, which its stand-in needs to keep the lease."
                        + " Bring more hosts back, or move the VMs away");
    }
}
