package io.quorumfence.model.message;

import java.util.Optional;
import java.util.stream.Stream;

/** Every alert of agents and coordinators. Each has a runbook, whose heading is its code. */
public enum AlertCode implements Message {
    AGENT_AWAY(
            "agent-away",
            "The host has no running agent. Its stand-in keeps its lease, but it cannot watch or start a VM.",
            "Run systemctl start quorumfence-agent on the host. If it cannot start, qf host fence HOST --why TEXT"
                    + " stops its VMs without a shutdown, so that they can restart elsewhere."),
    AGENT_HANGS(
            "agent-hangs",
            "Several agents of the host hung in a row, and the stand-in killed them.",
            "Check the host's CPU load, memory and system disk."),
    AGENT_TOO_OLD(
            "agent-too-old",
            "The host's agent is older than 0.6, so recovery does not use the host. Fencing still covers it.",
            "Upgrade the host to 0.6.0, restart its agent, and then upgrade it to this release."),
    ALERT_UNDELIVERED(
            "alert-undelivered",
            "A receiver did not accept an alert.",
            "Read the alert in the agent's log, and repair the receiver in alerts.webhook or alerts.command."),
    CELL_FILE_OUTDATED(
            "cell-file-outdated",
            "The host has missed a change of the cell file, and runs on older settings.",
            "Run qf cell apply on the host that the alert names."),
    CEPH_BLOCKLIST(
            "ceph-blocklist",
            "The host cannot check or change Ceph's blocklist, or is on it, and starts no VM.",
            "Run ceph osd blocklist ls on the host as the agent's Ceph user, and fix what fails."),
    CERTIFICATE(
            "certificate",
            "A certificate or key is unusable or expires within 30 days.",
            "Run qf cell apply with the cell file and the key directory."),
    CONFIG_REJECTED(
            "config-rejected",
            "The agent's configuration is invalid, so it runs on the last good one.",
            "Correct the file, run qf-agent --check and reload the agent before the next reboot."),
    DRAIN_OVERDUE(
            "drain-overdue",
            "A host has been drained for more than 4 hours.",
            "If the work is done, run qf host resume HOST. If not, qf host drain HOST gives it another 4 hours."),
    FAILOVER_BLOCKED(
            "failover-blocked",
            "A silent host still counts as a voter, so no further host could be fenced.",
            "Boot the host, or make sure that it is off and run the command that the alert gives."),
    FAILOVER_SUSPENDED(
            "failover-suspended",
            "The host is on hold: it fences neither itself nor a peer.",
            "When the network work is done, run qf cell hold --release."),
    FREEZE_UNAVAILABLE(
            "freeze-unavailable",
            "The host cannot freeze its VMs, so it stops them if its lease expires.",
            "Remove the cause that the alert names, or set selfFence.action to freeze-or-stop."),
    GUEST_AGENT_MISSING(
            "guest-agent-missing",
            "A VM has the policy resetAfter, but no guest agent is connected.",
            "Install and start qemu-guest-agent in the guest, or run qf vm policy VM --reset-after off."),
    GUEST_HUNG(
            "guest-hung",
            "A guest does not answer and does no I/O.",
            "Read the guest's log. If it stays hung, qf recovery shows why it is not reset."),
    GUEST_PANICKED(
            "guest-panicked",
            "A guest's kernel has panicked.",
            "Read the guest's console log. If it stays down, qf recovery shows why."),
    HEALTH_COMMAND_FAILED(
            "health-command-failed",
            "The health command hung, failed or printed no verdict.",
            "Run health.command on the host. It must print ok, avoid or drain, and exit with 0."),
    HOOK_NOT_IN_FORCE(
            "hook-not-in-force",
            "hook.mode is enforce, but libvirt may start VMs without asking the agent.",
            "Keep exactly one hook in /etc/libvirt/hooks, of the agent's release, and restart libvirt."),
    HOST_DEGRADED(
            "host-degraded",
            "The health command says avoid or drain.",
            "Repair what it names. The host gets VMs again once it says ok."),
    HOST_FULL(
            "host-full",
            "The host runs more VMs than its heartbeat can list.",
            "Move VMs to other hosts, or migrate the storages to format 2.",
            "host-nearly-full-host-full"),
    HOST_NEARLY_FULL(
            "host-nearly-full",
            "The host runs 80 % of the VMs that its heartbeat can list.",
            "Move VMs to other hosts, or migrate the storages to format 2.",
            "host-nearly-full-host-full"),
    HOST_OVERDUE(
            "host-overdue",
            "A host that was shut down is not back after 15 minutes, or after 4 hours if an operator has drained it.",
            "Check its console, and boot it. If it must stay off, qf host drain HOST gives it 4 hours."),
    HOST_REMOVED(
            "host-removed",
            "The host is leaving the cell or has left it.",
            "Once it has left, run systemctl disable --now quorumfence-agent there."),
    HOST_SUSPECTED(
            "host-suspected",
            "The host sends no heartbeat on any storage or network.",
            "If it is running, restore its network or storage. Do not start its VMs by hand."),
    JOB_FAILING(
            "job-failing",
            "A recurring job that a failover needs fails or hangs.",
            "Remove the cause that the alert names. If it is unclear, read the log of that agent or coordinator."),
    JOIN_WAITS(
            "join-waits",
            "A new host cannot join until all other hosts know that it was added.",
            "Start the agents on the named hosts, with the new host in members of agent.yaml."),
    JOURNAL_LOST(
            "journal-lost",
            "The agent dropped journal entries.",
            "Free or repair the disk that holds /var/lib/quorumfence/journal.",
            "journal-lost-journal-stuck-journal-torn"),
    JOURNAL_STUCK(
            "journal-stuck",
            "The agent cannot write its journal.",
            "Free or repair the disk that holds /var/lib/quorumfence/journal.",
            "journal-lost-journal-stuck-journal-torn"),
    JOURNAL_TORN(
            "journal-torn",
            "The journal ended in the middle of an entry, as after a power loss.",
            "No action is needed. The agent keeps the partial entry in a file beside the journal.",
            "journal-lost-journal-stuck-journal-torn"),
    LEASE_HALF_USED(
            "lease-half-used",
            "The host has not renewed its lease for half of the lease time.",
            "Restore its path to a majority of the quorum storages or of the hosts.",
            "lease-half-used-lease-nearly-used"),
    LEASE_LOST(
            "lease-lost",
            "The host lost its lease and is fencing itself.",
            "It rejoins once its VMs are stopped. Find out why storage and network failed together."),
    LEASE_NEARLY_USED(
            "lease-nearly-used",
            "The host has not renewed its lease for three quarters of the lease time.",
            "Restore its path to a majority of the quorum storages or of the hosts.",
            "lease-half-used-lease-nearly-used"),
    NETWORK_LOST(
            "network-lost",
            "One network carries no heartbeats of the host. The cell still works.",
            "Check the cable, the switch port and the firewall of that network. qf host show HOST lists each path."),
    NETWORK_MTU(
            "network-mtu",
            "A network carries heartbeats, but loses large packets.",
            "Give the hosts and all switch ports of that network the same MTU."),
    NO_LEASE(
            "no-lease",
            "The host has no lease, so it starts no VM and fences no peer.",
            "Restore its path to a majority of the quorum storages or of the hosts."),
    NO_STAND_IN(
            "no-stand-in",
            "The host has no stand-in, so it loses its VMs if its agent stops.",
            "Check systemctl status quorumfence-stand-in and the free space in /run. Then restart the agent."),
    NO_TIME_PROOF(
            "no-time-proof",
            "The host cannot fence itself. If it fails, its VMs need SSH or power fencing, or confirm-dead.",
            "Give it a working watchdog and an action that stops VMs. qf-agent doctor shows what is missing."),
    POWER_DEVICE(
            "power-device",
            "A fence device failed, is too slow, or has reported a running host as off.",
            "Check its address and credentials with qf power check. After a wrong report, run"
                    + " qf power trust HOST --why TEXT."),
    QEMU_UNRESPONSIVE(
            "qemu-unresponsive",
            "A VM's qemu does not answer.",
            "Find out on its host what qemu waits for. If it does not continue, run qf vm stop VM, which loses the"
                    + " guest's unsaved data, and qf vm start VM."),
    REBOOT_HALTED(
            "reboot-halted",
            "qf cell reboot has halted or was killed, and may have left a host half upgraded.",
            "Remove the cause, then repeat qf cell reboot on any host. To give up, check the host and run"
                    + " qf cell reboot --cancel."),
    RECEIVER_FAILING(
            "receiver-failing",
            "A coordinator cannot deliver notifications to a receiver.",
            "Repair the receiver or its settings in the cell file, then run qf alert test."),
    RECORD_MISFIT(
            "record-misfit",
            "agent.yaml and the cell record name different members or storages.",
            "Run qf cell apply, or copy members and storages from the agent.yaml of a joined host."),
    STORAGES_CHANGED(
            "storages-changed",
            "The cell has changed its quorum storages, and this host does not use the new ones yet.",
            "Run qf cell apply with the cell file."),
    RECORD_NEARLY_FULL(
            "record-nearly-full",
            "The cell record is 80 % full.",
            "Migrate the storages to format 2, or put further VMs in another cell."),
    RECOVERY_AT_RISK(
            "recovery-at-risk",
            "A running VM would not come back after the loss of its host.",
            "Remove the cause that qf recovery shows, or run qf vm policy VM --accept-risk."),
    PLACEMENT_RULE(
            "placement-rule",
            "Running VMs break a strict placement rule.",
            "Run qf cell balance, or change the rule that qf recovery shows."),
    RECOVERY_BLOCKED(
            "recovery-blocked",
            "A VM cannot be restarted or migrated.",
            "Remove the cause that qf explain vm VM shows. Recovery then continues by itself.",
            "recovery-held-recovery-blocked"),
    RECOVERY_HELD(
            "recovery-held",
            "Recovery has stopped trying to start a VM and waits for an operator.",
            "Remove the cause that qf explain vm VM shows, then run qf vm retry VM.",
            "recovery-held-recovery-blocked"),
    RECOVERY_NO_CATALOG(
            "recovery-no-catalog",
            "The coordinator gets no VM catalog from the agents, so it restarts no VM.",
            "Remove the cause that the alert names. The coordinator's log gives it for each agent."),
    RELEASE_AWAITED(
            "release-awaited",
            "The host was fenced and starts no VM until an operator releases it.",
            "Find out why it was fenced, then run qf host release HOST --why TEXT."),
    RESET_PENDING(
            "reset-pending",
            "VM disks hang on one host only, so it migrates its other VMs away and then resets itself.",
            "Repair the host's path to the storage. To prevent the reset, run qf cell hold."),
    SELF_FENCE_MEMORY(
            "self-fence-memory",
            "The agent cannot save its disarm setting or cooldown.",
            "Free or repair the disk that holds /var/lib/quorumfence before the next reboot."),
    SSH_HOST_KEY(
            "ssh-host-key",
            "A host presented an SSH key other than its ssh.hostKey, so SSH fencing fails for it.",
            "Check the key on the host's console. If it has changed, update every agent.yaml and reload."),
    START_FORCED(
            "start-forced",
            "A VM was started through break-glass, past a refusal.",
            "Make sure that the VM does not also run on another host."),
    START_ORDER_TIMEOUT(
            "start-order-timeout",
            "A VM has stopped waiting for a VM that it starts after.",
            "Check the VM that is not ready and its guest agent, then the service in the later VM."),
    STORAGE_LOST(
            "storage-lost",
            "A quorum storage does not answer. The cell still works.",
            "Remove the cause that the alert names, or repair the storage or the path to it."),
    STORAGE_MAJORITY_LOST(
            "storage-majority-lost",
            "Most quorum storages do not answer, so no host can be fenced and no permit issued.",
            "Remove the cause that the alert names, or bring the storages back. Do not reinitialise them."),
    STORAGE_NEEDS_HOST(
            "storage-needs-host",
            "Ceph, DRBD or etcd runs on the hosts, and would stop if one of them failed or rebooted.",
            "Start its stopped daemons and connect its replicas, or wait for the resync. Reboot no host meanwhile."),
    CELL_DISABLED(
            "cell-disabled",
            "An operator has disabled Quorumfence, so it fences no host and restarts no VM by itself.",
            "Run qf cell enable when the cause is repaired."),
    CLOUD_STORAGE(
            "cloud-storage",
            "CloudStack's NFS server or LINSTOR controller is silent or runs on one host, or LINSTOR lacks a host.",
            "Start the server, and give it an address that survives any host. Bring each host online in LINSTOR."),
    STORAGE_UNCHECKED(
            "storage-unchecked",
            "Ceph, DRBD or etcd runs on a host, whose agent cannot ask it whether that host may go.",
            "Remove the cause that the alert names. Until then, ask the storage yourself before you reboot a host."),
    STORM_GUARD(
            "storm-guard",
            "Too many hosts failed within storm.window, so fencing is held back.",
            "Look for a common cause. If a host is powered off, run qf host confirm-dead HOST --why TEXT"
                    + " --override-storm."),
    TOO_FEW_COORDINATORS(
            "too-few-coordinators",
            "One host runs the only coordinator, so nothing would restart its VMs.",
            "Start the other coordinators, or add some with qf cell apply."),
    TOO_FEW_HOSTS(
            "too-few-hosts",
            "Fewer than half of the hosts are up, so no host can be fenced.",
            "Bring hosts back. If a host is powered off, run qf host confirm-dead HOST --why TEXT."),
    TWO_WRITERS(
            "two-writers",
            "Two VMs use one disk, or one VM runs on two hosts.",
            "Stop the paused one, or else the later one, at once with virsh destroy on its host, which loses its"
                    + " unsaved data. Then check the disk."),
    UPLINK_DOWN(
            "uplink-down",
            "The uplink of a VM network has no carrier.",
            "Check the cable, the switch port and the card of the named device."),
    VM_CLAIMED_ELSEWHERE(
            "vm-claimed-elsewhere",
            "A VM runs on a host while the cell record names another owner.",
            "Check both hosts for a second copy of the VM, and stop one."),
    VM_DISK_CACHED(
            "vm-disk-cached",
            "An agent of 0.6 does not flush a VM's cached disks, so old writes could land after a failover.",
            "Upgrade that host's agent."),
    VM_DISK_FAILED(
            "vm-disk-failed",
            "A VM's disk returns I/O errors or has lost its DRBD quorum.",
            "Repair the storage or the host's path to it. A guest that paused then resumes."),
    VM_DISK_FULL(
            "vm-disk-full",
            "The storage of a VM's disk has no space left.",
            "Free space or enlarge the storage. A guest that paused then resumes."),
    VM_DISK_HANGS(
            "vm-disk-hangs",
            "A VM's disk does not answer.",
            "Check the storage and the host's path to it. If only this host is affected and does not reset itself,"
                    + " qf host fence HOST --why TEXT resets it, and all its VMs restart elsewhere"
                    + " without a shutdown."),
    VM_LIST_INCOMPLETE(
            "vm-list-incomplete",
            "The agent cannot list all VMs of its host.",
            "Restart libvirtd or virtqemud on the host. Its VMs keep running."
                    + " If that fails, qf host fence HOST --why TEXT resets the host, and they restart elsewhere"
                    + " without a shutdown."),
    VM_NAME_DUPLICATE(
            "vm-name-duplicate",
            "Several VMs have one name, so libvirt refuses one of them on the host of another.",
            "Shut off the one that is not wanted. On its host, rename it with virsh domrename, or remove its"
                    + " definition with virsh undefine."),
    VM_UNCLAIMED(
            "vm-unclaimed",
            "The agent cannot record that its host owns a running VM.",
            "Check the quorum storages and the size of the cell record. The agent retries every 10 s."),
    VMS_FROZEN(
            "vms-frozen",
            "The host lost its lease and has frozen its VMs.",
            "Restore the network between the hosts. Do not confirm the host dead."),
    VMS_WITHOUT_STORAGE(
            "vms-without-storage",
            "A VM's disk has been unusable for lostAfter, and the VM was stopped or has to stay.",
            "Check the storage and the host's path to it, and do not start the VM by hand. If it has to stay and the"
                    + " host does not reset itself, qf host fence HOST --why TEXT resets it, and all its VMs restart"
                    + " elsewhere without a shutdown. If it was stopped and stays down, qf explain vm VM says why.");

    private final Wording wording;
    private final String heading;

    AlertCode(String code, String sentence, String remedy) {
        this(code, sentence, remedy, code);
    }

    /** @param heading the anchor of a runbook that several alerts share */
    AlertCode(String code, String sentence, String remedy, String heading) {
        wording = new Wording(code, sentence, remedy);
        this.heading = heading;
    }

    /** Empty for a code that this release does not know, such as one from a newer agent. */
    public static Optional<AlertCode> of(String code) {
        return Stream.of(values()).filter(alert -> alert.is(code)).findFirst();
    }

    /** Also for the codes with which a coordinator says that it cannot see the cell, and for unknown ones. */
    public static Severity severity(String code) {
        boolean isBlind = ApiRefusal.NO_AGENTS.is(code) || StartRefusal.NO_RECORD.is(code);
        return of(code).map(alert -> alert.severity()).orElse(isBlind ? Severity.CRITICAL : Severity.WARNING);
    }

    /** How soon an operator should look at it. */
    public Severity severity() {
        return switch (this) {
            case FAILOVER_SUSPENDED, HOST_REMOVED, JOURNAL_TORN -> Severity.INFO;
            case GUEST_HUNG,
                    GUEST_PANICKED,
                    HOST_SUSPECTED,
                    LEASE_LOST,
                    LEASE_NEARLY_USED,
                    QEMU_UNRESPONSIVE,
                    RECOVERY_BLOCKED,
                    RECOVERY_HELD,
                    RECOVERY_NO_CATALOG,
                    RESET_PENDING,
                    STORAGE_MAJORITY_LOST,
                    STORM_GUARD,
                    TOO_FEW_HOSTS,
                    TWO_WRITERS,
                    VM_CLAIMED_ELSEWHERE,
                    VM_DISK_FAILED,
                    VM_DISK_FULL,
                    VM_DISK_HANGS,
                    VMS_FROZEN,
                    VMS_WITHOUT_STORAGE -> Severity.CRITICAL;
            default -> Severity.WARNING;
        };
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/runbooks.md#" + heading;
    }
}
