package io.quorumfence.model.message;

/** Why a host does not start a VM itself, as its agent or its libvirt hook says. */
public enum HostRefusal implements RefusalCode {
    AGENT_UNFIT(
            "agent-unfit",
            "The host has not joined, has no lease or is shutting down.",
            "Use another host, or see qf explain host HOST."),
    BOOT_BARRIER(
            "boot-barrier",
            "A fence claim on the host is still open.",
            "Retry when the claim is proven or withdrawn, or use another host."),
    FENCED(
            "fenced",
            "Another host is fencing this one over SSH.",
            "Start the VM on another host, or wait until this one has rejoined."),
    QUARANTINE("quarantine", "The host was fenced and waits for an operator.", "Run qf host release HOST --why TEXT."),
    HOST_LEAVING("host-leaving", "The host is being removed from the cell.", "Use another host."),
    HOST_FULL(
            "host-full",
            "The host's heartbeat cannot list another VM.",
            "Use another host, or migrate the storages to format 2."),
    HOST_BLOCKLISTED(
            "host-blocklisted",
            "The host is on Ceph's blocklist.",
            "Use another host, or wait until this one has rejoined and is off the blocklist."),
    STORAGE_LOST(
            "storage-lost",
            "The VM has a disk on a storage that this host has lost.",
            "Use a host that reaches the storage, or repair the path to it."),
    PROCESS_REMAINS(
            "process-remains",
            "An old qemu process of the VM is still on this host.",
            "Retry when it has exited. If it hangs, repair its storage or reboot the host."),
    DEFINITION_SUPERSEDED(
            "definition-superseded",
            "This host's definition of the VM is out of date.",
            "Start the VM on the host where it last ran."),
    DISK_IN_USE(
            "disk-in-use",
            "Another VM uses one of this VM's disks, or may still use it.",
            "Give this VM its own disk, or stop the other VM. If that VM is down and not needed, qf vm forget leaves"
                    + " it off."),
    FIRMWARE_STATE(
            "firmware-state",
            "The VM's UEFI variables or TPM state cannot be put in place.",
            "Use another host. Or run qf vm forget VM to start without them, which loses its boot entries and the"
                    + " keys in its TPM."),
    NOT_ARMED_IN_TIME(
            "not-armed-in-time",
            "The host could not arm its watchdog in time.",
            "Retry. If it persists, run qf-agent doctor on the host."),
    NO_ANSWER_IN_TIME(
            "no-answer-in-time",
            "The agent could not decide in time.",
            "Retry. If it persists, check the quorum storages and libvirtd."),
    NOT_STORED(
            "not-stored",
            "The agent cannot record the start in its run directory.",
            "Free space in /run/quorumfence and retry."),
    BARRIER_FAILED(
            "barrier-failed",
            "The agent cannot store the marker that blocks starts of the VM.",
            "Free space in /run/quorumfence and retry."),
    JOURNAL_UNAVAILABLE(
            "journal-unavailable",
            "The agent cannot write the decision to its journal.",
            "Free space in /var/lib/quorumfence or /run/quorumfence and retry."),
    NO_ANSWER(
            "no-answer",
            "The hook got no usable answer from the agent.",
            "Run systemctl status quorumfence-agent on the host."),
    NOT_UNDERSTOOD(
            "not-understood",
            "The agent does not understand the hook's question.",
            "Install the hook of the agent's release."),
    HOOK_OFF(
            "hook-off",
            "The hook asked an agent whose hook.mode is off.",
            "Restart the agent, which rewrites the hook's mode file."),
    NO_MARK(
            "no-mark",
            "The hook cannot add its marker to the definition of an incoming VM.",
            "Check that the definition is under 1 MiB, and that the hook can watch /etc/libvirt/qemu and write to"
                    + " /run/quorumfence. Or stop the VM and start it on this host."),
    NO_UUID(
            "no-uuid",
            "The definition that libvirt gave the hook has no UUID.",
            "Check the output of virsh dumpxml for the VM.");

    private final Wording wording;

    HostRefusal(String code, String sentence, String remedy) {
        wording = new Wording(code, sentence, remedy);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/refusals.md#the-destination-host";
    }
}
