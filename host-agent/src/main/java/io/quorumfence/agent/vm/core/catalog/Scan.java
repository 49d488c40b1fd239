package io.quorumfence.agent.vm.core.catalog;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One look at this host's hypervisor, which recovery compares with the catalog to find starts, edits and ends.
 *
 * @param begunNs before the hypervisor was asked for its list
 * @param described the active VMs that have settled, and those of {@link RecoveryCore#toDescribe}
 * @param ended those of {@link RecoveryCore#expected} that are not active
 */
public record Scan(
        long begunNs,
        Cell cell,
        Map<VmId, Hypervisor.Active> active,
        Map<VmId, Hypervisor.Stored> stored,
        Map<VmId, Described> described,
        Map<VmId, Ending> ended) {
    /**
     * A VM, and what this host has under the names of its parts.
     *
     * @param views by need. One with a flaw may still have ids that follow from the mount table
     * @param leftovers images that have lately left its disk chains
     */
    public record Described(
            Hypervisor.Description description, Map<String, Part.View> views, List<Machine.Leftover> leftovers) {}

    /**
     * What is known about the end of a VM.
     *
     * @param fenced fencing killed it, through {@code qf-fence-helper}
     * @param hostShutsDown systemd is shutting the host down
     * @param firmware those files of its UEFI variables and TPM state that its end has left
     */
    public record Ending(
            Optional<Hypervisor.End> end, boolean fenced, boolean hostShutsDown, List<Definition.SealedFile> firmware) {
        public Ending(Optional<Hypervisor.End> end, boolean fenced, boolean hostShutsDown) {
            this(end, fenced, hostShutsDown, List.of());
        }
    }

    /** Whether libvirt says that the VM has ended here by a migration. */
    public boolean hasMigrated(VmId vm) {
        return Optional.ofNullable(ended.get(vm)).flatMap(Ending::end).equals(Optional.of(Hypervisor.End.MIGRATED));
    }

    /** The description of an inactive VM, unless its definition has changed during the scan. */
    public Optional<Described> describedAsStored(VmId vm) {
        Hypervisor.Stored defined = stored.get(vm);
        return Optional.ofNullable(described.get(vm))
                .filter(found -> defined != null && found.description().stored().equals(defined.digest()));
    }

    /**
     * What the agent's fencing core knows.
     *
     * @param hookEnforces libvirt starts nothing on this host without asking the agent
     * @param unstarted permits, granted and redeemed in one change, under which the hook may still admit a start. Read
     *     them before the hypervisor's list, which then shows every start that was admitted under another permit
     * @param present the VMs on this host, also while the hypervisor does not answer; empty if they are not known
     * @param anyArmed a host that is not proven gone needs its lease to avoid a reset by its watchdog
     * @param disabled an operator has disabled Quorumfence
     * @param fencesItself this host's lease has expired for good
     */
    public record Cell(
            Optional<CellRecord> record,
            Set<HostId> suspects,
            boolean hookEnforces,
            Set<Long> unstarted,
            Optional<Set<VmId>> present,
            boolean anyArmed,
            boolean disabled,
            boolean fencesItself) {
        public Cell(Optional<CellRecord> record, Set<HostId> suspects, boolean hookEnforces) {
            this(record, suspects, hookEnforces, Set.of(), Optional.empty(), false, false, false);
        }

        public boolean hasJoined(HostId host, UUID bootId) {
            return bootOf(host).equals(Optional.of(bootId));
        }

        public Optional<UUID> bootOf(HostId host) {
            return record.flatMap(known -> known.host(host))
                    .map(entry -> entry.incarnation().bootId());
        }

        /** The hosts that may have a process of the VM, and their boots. */
        public Map<HostId, UUID> owners(VmId vm) {
            Map<HostId, UUID> boots = new TreeMap<>();
            record.stream()
                    .flatMap(known -> known.openPermits(vm).stream())
                    .filter(permit -> permit.stage() == PermitStage.REDEEMED && !permit.isMove())
                    .forEach(permit -> boots.put(
                            permit.destination(),
                            permit.destinationIncarnation().bootId()));
            return boots;
        }

        public boolean ignores(VmId vm) {
            return record.filter(known -> known.ignores(vm)).isPresent();
        }

        /** Whether the host's latest incarnation is proven to be over. */
        public boolean isOver(HostId host) {
            return record.flatMap(known -> known.host(host).filter(known::isOver))
                    .isPresent();
        }

        /** Whether the kernel that ran a VM there is proven to run it no more. */
        public boolean isOver(VmEntry.Location at) {
            return isOver(at.host())
                    || bootOf(at.host())
                            .filter(boot -> !boot.equals(at.bootId()))
                            .isPresent();
        }

        public boolean isRedeemedOrEnded(long permit) {
            return record.flatMap(known -> known.permit(permit))
                    .filter(one -> one.stage() != PermitStage.GRANTED)
                    .isPresent();
        }

        /** The redeemed permits that the gate granted to recovery on the host. */
        public Map<Long, VmId> redeemed(HostId host) {
            Map<Long, VmId> permits = new TreeMap<>();
            record.stream()
                    .flatMap(known -> known.permits().stream())
                    .filter(permit -> permit.stage() == PermitStage.REDEEMED
                            && permit.destination().equals(host)
                            && permit.requestId().startsWith(RecoveryCalls.REQUEST_PREFIX))
                    .forEach(permit -> permits.put(permit.id(), permit.vm()));
            return permits;
        }
    }
}
