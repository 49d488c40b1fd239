package io.quorumfence.model.message;

/** Why the gate or an agent does not let a VM start. {@link HostRefusal} has the destination's reasons. */
public enum StartRefusal implements RefusalCode {
    HOST_ALIVE(
            "host-alive",
            "The VM's last host is alive or still has the VM.",
            "Stop the VM on that host first, or migrate it."),
    VM_SEEN_ELSEWHERE(
            "vm-seen-elsewhere",
            "The VM is on another host than its named last host.",
            "Stop the VM there, or name that host as its last host."),
    SILENT_HOST_MAY_HAVE_IT(
            "silent-host-may-have-it",
            "A host whose VM list is unknown may be running the VM.",
            "Restart that host's agent or libvirtd. If the host is dead, wait until it is fenced."),
    NOT_SUSPECTED(
            "not-suspected",
            "The last host does not answer the coordinator, but its peers still see it.",
            "Repair the network between the coordinator and that host, or start its agent."),
    NO_TIME_PROOF(
            "no-time-proof",
            "The last host cannot fence itself, and no other fencing method has succeeded.",
            "Make sure that the host is powered off, then run qf host confirm-dead HOST --why TEXT."),
    STILL_ALIVE("still-alive", "SSH fencing found a VM that it could not stop.", "Reset the host or power it off."),
    FAILOVER_SUSPENDED(
            "failover-suspended",
            "The last host is silent, and a hold keeps it from being fenced.",
            "Wait for the end of the hold. If HOST is powered off, run qf host confirm-dead HOST --why TEXT."),
    STORM_GUARD(
            "storm-guard",
            "Too many hosts failed within storm.window, so fencing is held back.",
            "Look for a common cause. If a host is powered off, run qf host confirm-dead HOST --why TEXT"
                    + " --override-storm."),
    BLOCKLIST_UNCONFIRMED(
            "blocklist-unconfirmed",
            "A fenced host is not confirmed to be on Ceph's blocklist.",
            "Restore the agents' access to Ceph's monitors."),
    DESTINATION_UNFIT(
            "destination-unfit",
            "The destination cannot take a VM now.",
            "Choose another destination, or see qf explain host HOST."),
    THROTTLED("throttled", "Too many other VMs are starting.", "Ask again once they run."),
    SIBLINGS_REQUIRED(
            "siblings-required",
            "The cell accepts only requests that name siblings.",
            "Name siblings in the request, or set siblings: optional in coordinator.yaml."),
    VM_NOT_PROTECTED(
            "vm-not-protected",
            "The VM's class is ignore, or its protection is not yet in force again.",
            "Run qf vm class VM protected --why TEXT, and wait until every host has seen the change."),
    AMBIGUOUS(
            "ambiguous",
            "An agent's answer is unreadable or contradicts another.",
            "Ask again. If it persists, read the log of the named agent."),
    NO_RECORD(
            "no-record",
            "No agent can read or write the cell record.",
            "Bring a majority of the quorum storages back."),
    RECORD_FULL(
            "record-full",
            "The cell record has no room left.",
            "Migrate the storages to format 2, or put further VMs in another cell."),
    PERMIT_EXISTS(
            "permit-exists",
            "Another request or host holds a permit for the VM.",
            "Stop the VM on that host, or name that host as its last host."),
    PERMIT_ENDED("permit-ended", "The permit has ended.", "Check where the VM runs, then ask with a new request id."),
    PERMIT_REDEEMED(
            "permit-redeemed",
            "The permit has already been redeemed.",
            "Start the VM only once. If the start failed and nothing is starting the VM, run qf permit end ID"
                    + " --idle."),
    PERMIT_OTHER_VM(
            "permit-other-vm", "The permit is for another VM.", "Redeem the permit that was issued for this VM."),
    PERMIT_OTHER_HOST(
            "permit-other-host",
            "The permit is for another host, or its destination has rejoined since.",
            "Redeem it on its destination, or ask with a new request id."),
    NOT_REDEEMED("not-redeemed", "The agent did not redeem the permit.", "Ask for a new permit."),
    PROOF_VOID(
            "proof-void",
            "The proof no longer holds, usually because the last host has rejoined.",
            "Cancel the request and ask with a new request id."),
    REQUEST_ID_RESERVED(
            "request-id-reserved",
            "The request id has a prefix that the hook reserves.",
            "Choose an id that does not begin with hook-start-, hook-run- or hook-move-."),
    ALREADY_HELD("already-held", "The host already owns the VM.", "No action is needed."),
    NO_SOURCE(
            "no-source",
            "No other host owns the VM, so it cannot be migrated here.",
            "Check that the source runs the VM and uses the hook, then retry."),
    SOURCE_UNFIT(
            "source-unfit",
            "The source of the migration is silent, being fenced or has rejoined.",
            "See qf explain host HOST for the source, then retry."),
    SOURCE_UNSEEN("source-unseen", "The source's heartbeat does not list the VM.", "Retry in a few seconds."),
    MIGRATION_UNDER_WAY(
            "migration-under-way",
            "Another migration of the VM is under way.",
            "Retry when it has ended. An abandoned migration expires in 30 s.");

    private final Wording wording;

    StartRefusal(String code, String sentence, String remedy) {
        wording = new Wording(code, sentence, remedy);
    }

    @Override
    public Wording wording() {
        return wording;
    }

    @Override
    public String anchor() {
        return "docs/reference/refusals.md#starts";
    }
}
