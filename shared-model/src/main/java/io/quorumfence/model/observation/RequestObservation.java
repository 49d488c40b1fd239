package io.quorumfence.model.observation;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.PermitBasis;
import java.util.List;
import java.util.Optional;

/** A question over HTTP, from the hook or from recovery. Exactly one {@code Reply} command answers each. */
public sealed interface RequestObservation extends Observation {
    ReplyId reply();

    /** Peer: have you seen this incarnation of the suspect lately? */
    record OpinionAsked(ReplyId reply, HostId asker, HostId suspect, Incarnation life) implements RequestObservation {}

    /**
     * Peer: promise not to acknowledge the suspect of this fence claim any more.
     *
     * @param record the decided record that shows it, if the asker doubts that this host can read it
     */
    record PromiseAsked(ReplyId reply, HostId asker, Claim claim, long recordVersion, Optional<CellRecord> record)
            implements RequestObservation {}

    /**
     * Peer: fence the suspect by SSH in my place, because I cannot reach it.
     *
     * @param attempt of the asker, under this claim
     * @param echo this host's own clock, from an acknowledgement to the asker
     * @param waitNs how long after that the asker may find it ended, whatever it was told
     */
    record ShellAsked(
            ReplyId reply, HostId asker, long attempt, Claim claim, long recordVersion, long echo, long waitNs)
            implements RequestObservation {}

    /** Peer: can you use this storage now? */
    record StorageAsked(ReplyId reply, HostId asker, StorageId storage) implements RequestObservation {}

    /** Gate: is this VM not here, and do you promise not to start it without a permit (host-says)? */
    record AbsenceAsked(ReplyId reply, VmId vm) implements RequestObservation {}

    /** Gate: decide a permit in the record. */
    record GrantAsked(
            ReplyId reply,
            String requestId,
            VmId vm,
            HostId lastHost,
            HostId destination,
            PermitBasis basis,
            long ttlMs)
            implements RequestObservation {}

    /** Caller on the destination: take the permit, right before the start. */
    record RedeemAsked(ReplyId reply, long permit, VmId vm) implements RequestObservation {}

    /**
     * Libvirt's hook: may this VM start here, now?
     *
     * @param incoming it comes by a migration
     * @param remains process id of a qemu of this VM that is there already, or of one that does not say whose it is; 0
     *     if there is none
     * @param askedNs when the hook asked, on this host's clock; it waits no longer than its deadline from then
     */
    record StartAsked(ReplyId reply, VmId vm, boolean incoming, long remains, long askedNs)
            implements RequestObservation {}

    /**
     * Libvirt's hook: may the process begin that takes in this VM?
     *
     * @param reservation the number that the hook wrote into its definition when the migration was let in
     * @param remains as for any start
     */
    record ArrivalAsked(ReplyId reply, VmId vm, long reservation, long remains, long askedNs)
            implements RequestObservation {}

    /**
     * The permit is not needed any more.
     *
     * @param idle whoever asks knows that nobody is starting the VM under it: a redeemed one, too, may end then, once a
     *     complete list does not show the VM
     */
    record EndAsked(ReplyId reply, long permit, boolean idle) implements RequestObservation {}

    /**
     * Operator: this fenced host may take VMs again.
     *
     * @param caller name in the certificate of whoever called
     * @param by the person, as that caller says
     */
    record ReleaseAsked(ReplyId reply, String caller, String by, String why) implements RequestObservation {}

    /**
     * Operator: this incarnation of another host is dead.
     *
     * @param caller name in the certificate of whoever called
     * @param by the person, as that caller says
     * @param life the incarnation that the person was shown
     * @param overridesStorm whether the fence claim may be made although the storm guard's limit is reached
     */
    record ConfirmDeadAsked(
            ReplyId reply, String caller, String by, String why, HostId host, Incarnation life, boolean overridesStorm)
            implements RequestObservation {}

    /**
     * Operator: this VM is of class ignore from now on, or protected again.
     *
     * @param caller name in the certificate of whoever called
     * @param by the person, as that caller says
     */
    record ClassAsked(ReplyId reply, String caller, VmId vm, boolean ignore, String by, String why)
            implements RequestObservation {}

    /** Gate: ask these peers first, in this order, if one has to fence the suspect by SSH in this host's place. */
    record SiblingsNamed(ReplyId reply, HostId suspect, List<HostId> siblings) implements RequestObservation {
        public SiblingsNamed {
            siblings = List.copyOf(siblings);
        }
    }

    /**
     * Operator: a host comes to the cell, or is taken out of it.
     *
     * @param add whether it comes
     * @param off for one that is taken out: a person says that it is switched off
     * @param caller name in the certificate of whoever called
     * @param by the person, as that caller says
     */
    record MemberAsked(ReplyId reply, String caller, HostId host, boolean add, boolean off, String by, String why)
            implements RequestObservation {}

    /**
     * Operator: close the quorum storages in favour of these.
     *
     * @param places a digest of where the added ones are
     */
    record StoragesAsked(ReplyId reply, List<StorageId> storages, StorageId places) implements RequestObservation {
        public StoragesAsked {
            storages = List.copyOf(storages);
        }
    }

    /** Operator: a decided record from the new quorum storages, which this agent may have no way to read. */
    record RecordShown(ReplyId reply, CellRecord record) implements RequestObservation {}

    /** Operator or gate: what stands in the record now (a linearizable read). */
    record RecordAsked(ReplyId reply) implements RequestObservation {}

    /** Operator: switch this host's reaction on or off. Asks nobody, so it works without a quorum. */
    record ReactionAsked(ReplyId reply, boolean on, String by) implements RequestObservation {}

    /** Operator: the fence devices of this host are repaired, and may earn trust again. */
    record DeviceTrustAsked(ReplyId reply, HostId host, String by, String why) implements RequestObservation {}

    /** Operator: keep the lease for so long from now, and fence no peer. 0 releases the hold. */
    record HoldAsked(ReplyId reply, long forMs, String by) implements RequestObservation {}

    /** An operator wants a host fenced that has no agent, although its stand-in is heard. */
    record FenceAsked(ReplyId reply, HostId host, String by, String why) implements RequestObservation {}
}
