package io.quorumfence.model.event;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.Proof;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.util.List;

/** A decision of the fencing core, journalled so that operators can trace a failover. One per transition, not beat. */
public sealed interface JournalEvent {

    record AgentStarted(HostId host, Incarnation life, boolean resumed) implements JournalEvent {}

    record HostJoined(HostId host, Incarnation life, long recordVersion) implements JournalEvent {}

    record LeaseLost(HostId host, long counter, long leaseEndNs) implements JournalEvent {}

    /**
     * Half or three quarters of the lease are used up without a renewal.
     *
     * @param then what happens at its end
     * @param planes who renewed last, and what each storage is doing
     */
    record LeaseWarned(HostId host, long counter, int percent, long remainingMs, String then, String planes)
            implements JournalEvent {}

    record LeaseSafeAgain(HostId host, long counter, int percent) implements JournalEvent {}

    record SelfFenceStarted(HostId host, long counter, String action) implements JournalEvent {}

    record SelfFenceEnded(HostId host, long counter, boolean verifiedGone, List<VmId> survivors)
            implements JournalEvent {}

    /**
     * Poison pill: after its lease had expired for good, this host has stopped its VMs as the fence claim ordered, and
     * has verified that. Its beats say so from here on.
     */
    record ExecuteObeyed(HostId host, long counter, FenceToken token) implements JournalEvent {}

    /** A host that joined after a fenced incarnation waits for an operator before it takes VMs. */
    record ReleaseAwaited(HostId host, String why) implements JournalEvent {}

    record HostReleased(HostId host, String caller, String by, String why) implements JournalEvent {}

    /**
     * An operator said that this incarnation is dead; what is decided with it is a proof of fencing method operator.
     */
    record DeathConfirmed(HostId host, Incarnation life, String caller, String by, String why, boolean overridesStorm)
            implements JournalEvent {}

    /** This host stops listening to the stand-in of a peer, so that the peer is fenced. */
    record StandInIgnored(HostId host, Incarnation life, String why) implements JournalEvent {}

    record ConfirmationDropped(HostId host, Incarnation life, String by, String code, String why)
            implements JournalEvent {}

    record HostSuspected(HostId suspect, Incarnation life, long storageSilentNs, long networkSilentNs)
            implements JournalEvent {}

    record SuspicionCleared(HostId suspect, String why) implements JournalEvent {}

    record AttemptEnded(HostId suspect, String code, String why) implements JournalEvent {}

    record ClaimDecided(FenceToken token, HostId suspect, Incarnation life) implements JournalEvent {}

    record ClaimTakenOver(FenceToken token, HostId suspect, HostId from) implements JournalEvent {}

    record ClaimWithdrawn(FenceToken token, HostId suspect, String why) implements JournalEvent {}

    record MailboxRaised(FenceToken token, HostId suspect, String stage) implements JournalEvent {}

    record PromiseReceived(FenceToken token, HostId peer, long ageNs) implements JournalEvent {}

    record PromiseMade(FenceToken token, HostId suspect, long ageNs) implements JournalEvent {}

    record SshAttempted(FenceToken token, HostId suspect, SshVerdict verdict, String evidence)
            implements JournalEvent {}

    /** This claimer could not reach the suspect by SSH, so it asks a peer to try. */
    record SiblingAsked(FenceToken token, HostId suspect, HostId sibling, long attempt) implements JournalEvent {}

    record SiblingAnswered(FenceToken token, HostId suspect, HostId sibling, String answer, String detail)
            implements JournalEvent {}

    /** This host fences the suspect by SSH for another host, under that host's fence claim. */
    record ShellLent(FenceToken token, HostId suspect, HostId claimer) implements JournalEvent {}

    /** From here on a call that switches this suspect off may be under way. */
    record PowerIntended(FenceToken token, HostId suspect) implements JournalEvent {}

    record PowerAsked(FenceToken token, HostId suspect, long attempt) implements JournalEvent {}

    record PowerTried(FenceToken token, HostId suspect, PowerAction action, PowerAnswer answer, String evidence)
            implements JournalEvent {}

    /** No power-off call under this fence claim is under way any more; the record says so. */
    record PowerAbandoned(FenceToken token, HostId suspect) implements JournalEvent {}

    /** The host's fence devices reported this incarnation off, and it was heard afterwards. */
    record DeviceDistrusted(HostId host, Incarnation life) implements JournalEvent {}

    record DistrustCleared(HostId host, String by, String why) implements JournalEvent {}

    /** The first of a series of renewals that rest on these members' fence devices. */
    record LeaseRenewedByDevices(HostId host, List<HostId> off) implements JournalEvent {}

    /** This host has sent an on to the devices with which it had switched that host off. */
    record HostSwitchedOn(HostId host, boolean accepted, String evidence) implements JournalEvent {}

    record HostLeftOff(HostId host, String why) implements JournalEvent {}

    record AbsenceProven(FenceToken token, HostId suspect, Incarnation life, Proof proof) implements JournalEvent {}

    record ClaimSeen(FenceToken token, HostId suspect, Incarnation life, String stage) implements JournalEvent {}

    record PermitDecided(Permit permit) implements JournalEvent {}

    /** The hook was told that the VM may start; {@code claim} is the permit by which this host owns it. */
    record StartAdmitted(VmId vm, long claim, String how) implements JournalEvent {}

    record StartRefused(VmId vm, String code, String detail) implements JournalEvent {}

    /** A VM that ran here already is claimed for this host. */
    record RunningClaimed(VmId vm, long claim) implements JournalEvent {}

    record StartForced(VmId vm, String what) implements JournalEvent {}

    /** Somebody changed whether a VM is protected. */
    record ClassDecided(VmId vm, String vmClass, String caller, String by, String why) implements JournalEvent {}

    /** This incarnation treats the VM as protected again, and the record knows it. */
    record ProtectionHeard(VmId vm, long turn) implements JournalEvent {}

    /**
     * Somebody changed who belongs to the cell.
     *
     * @param state expected, member, leaving or removed
     */
    record MemberDecided(HostId host, String state, String caller, String by, String why) implements JournalEvent {}

    /** The quorum storages were closed in favour of these. */
    record StoragesClosed(List<StorageId> next, long recordVersion) implements JournalEvent {}

    /** This host was taken out of the cell, has no VM, and is out of every count. */
    record HostLeft(HostId host, long recordVersion) implements JournalEvent {}

    record RequestRefused(String request, String code, String detail) implements JournalEvent {}

    record HostSaid(VmId vm, String answer, String detail) implements JournalEvent {}

    record StorageDropped(StorageId storage, String why) implements JournalEvent {}

    /**
     * A storage that holds disks of running VMs is lost to this host alone, or so it seems.
     *
     * @param verdict what follows
     */
    record StorageLossJudged(HostId host, StorageId storage, List<VmId> vms, String verdict) implements JournalEvent {}

    /** Those VMs were told to end. */
    record VmsOfStorageEnded(HostId host, StorageId storage, List<VmId> left, String detail) implements JournalEvent {}

    record AlertRaised(String code, String text) implements JournalEvent {}

    record AlertCleared(String code) implements JournalEvent {}

    /** What guards this host; {@code lastResetByWatchdog} tells why it booted. */
    record WatchdogFound(HostId host, String identity, long askedMs, boolean nowayout, boolean lastResetByWatchdog)
            implements JournalEvent {}

    record WatchdogMissing(HostId host, String why) implements JournalEvent {}

    record ArmedChanged(boolean armed, String why) implements JournalEvent {}

    record HostActionDone(HostId host, String action, boolean ok, String detail) implements JournalEvent {}

    /** In shadow mode, in a cooldown or with the reaction off: what was not done. */
    record WouldHave(HostId host, String what, String why) implements JournalEvent {}

    record ReactionChanged(HostId host, boolean on, String by) implements JournalEvent {}

    /** An operator's {@code qf cell disable} or {@code enable} has reached this host. */
    record SwitchChanged(HostId host, boolean disabled, String by) implements JournalEvent {}

    /** A hold of this length was accepted; 0 for a release. */
    record HoldChanged(HostId host, long forMs, String by) implements JournalEvent {}

    record VmsResumed(HostId host, long frozenMs) implements JournalEvent {}

    record AlertUndelivered(String code, String detail) implements JournalEvent {}
}
