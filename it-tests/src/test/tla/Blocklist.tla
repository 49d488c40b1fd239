------------------------------ MODULE Blocklist ------------------------------
(* The proof by Ceph's blocklist (rule 28). The entry comes when the lease of S has ended, and the proof when its
   ordinary reset is due. The old qemu outlives that if its keeper has fed the watchdog late.
   A disk is "ceph" if qemu writes it through librbd to the guarded cluster. "other" is everything else: a file, a
   kernel client, a second cluster, shared firmware or TPM state. libvirt attaches a disk without asking anybody.

   One VM, one OSD and one destination D. Lease.tla and Hold.tla show that no renewal follows the promises, that the
   claimer's wait outlasts the lease, hold included, and that the watchdog has reset S by its deadline.
   TakeoverTimeTest checks the time of the ordinary reset. *)
EXTENDS Naturals

CONSTANTS Attaches,    \* whether a disk may be attached to the old qemu
          LosesGuard,  \* whether D's agent may restart without its guard or hook
          Removed

VARIABLES
    old,      \* the disks of the qemu on S; {} for none
    owned,    \* whether the record shows S as the VM's owner
    beat,     \* what the last beat of S says
    lease,    \* "runs", "ended", "overdue" (the ordinary reset has not come) or "reset"
    freezes,  \* whether S freezes its VMs at the end of the lease, and may resume them
    listed,   \* whether the claimer's addresses for S are those from which S reaches Ceph
    claim,    \* "none", "promised" or "PROVEN"
    entry,    \* whether the monitors' map has the entry
    osd,      \* whether the OSD has that map
    checks,   \* whether D's agent checks the disks of each start
    waits,    \* whether D still counts down to the watchdog deadline of S
    new,      \* the disks of the qemu on D
    used,     \* those that it has read or written
    twice     \* the old qemu wrote a disk after that

source == <<old, owned, beat, lease, freezes, listed>>
target == <<checks, waits, new, used>>
vars == <<source, claim, entry, osd, target, twice>>

Off(rule) == rule \in Removed
Definitions == {{"ceph"}, {"ceph", "other"}}

Init == /\ old = {} /\ owned = FALSE /\ beat = [lists |-> FALSE, cephOnly |-> FALSE] /\ lease = "runs"
        /\ freezes \in BOOLEAN /\ listed \in BOOLEAN /\ claim = "none" /\ entry = FALSE /\ osd = FALSE
        /\ checks \in BOOLEAN /\ waits = FALSE /\ new = {} /\ used = {} /\ twice = FALSE

---------------------------------------------------------------------------
(* S. Its hook takes the VM in the record, and a claimed host takes none. The qemu may begin much later. *)
StartAdmitted == /\ ~owned /\ claim = "none" /\ lease = "runs" /\ owned' = TRUE
                 /\ UNCHANGED <<old, beat, lease, freezes, listed, claim, entry, osd, target, twice>>

VmStarted == /\ owned /\ old = {} /\ lease # "reset" /\ old' \in Definitions
             /\ UNCHANGED <<owned, beat, lease, freezes, listed, claim, entry, osd, target, twice>>

DiskAttached == /\ Attaches /\ old # {} /\ old' = old \cup {"other"}
                /\ UNCHANGED <<owned, beat, lease, freezes, listed, claim, entry, osd, target, twice>>

BeatRound == /\ lease = "runs" /\ claim = "none"
             /\ beat' = [lists |-> old # {},
                         cephOnly |-> /\ "other" \notin old \/ Off("SaysCephOnly")
                                      /\ listed \/ Off("AddressListed")
                                      /\ ~freezes \/ Off("DoesNotFreeze")]
             /\ UNCHANGED <<old, owned, lease, freezes, listed, claim, entry, osd, target, twice>>

LeaseLost == /\ lease = "runs" /\ lease' = "ended"
             /\ UNCHANGED <<old, owned, beat, freezes, listed, claim, entry, osd, target, twice>>

VmsResumed == /\ lease = "ended" /\ freezes /\ claim = "none" /\ lease' = "runs"
              /\ UNCHANGED <<old, owned, beat, freezes, listed, claim, entry, osd, target, twice>>

KeeperFed == /\ lease = "ended" /\ lease' = "overdue"
             /\ UNCHANGED <<old, owned, beat, freezes, listed, claim, entry, osd, target, twice>>

HostReset == /\ lease \in {"ended", "overdue"} /\ lease' = "reset" /\ old' = {}
             /\ UNCHANGED <<owned, beat, freezes, listed, claim, entry, osd, target, twice>>

(* An OSD with an old map still serves S. *)
LateWriteLands == /\ \E disk \in old \cap used : disk = "other" \/ ~(osd /\ listed)
                  /\ twice' = TRUE /\ UNCHANGED <<source, claim, entry, osd, target>>

---------------------------------------------------------------------------
(* The claimer. *)
Step(from, to) == claim = from /\ claim' = to /\ UNCHANGED <<source, entry, osd, twice>>

PromiseReceived == Step("none", "promised") /\ UNCHANGED target
ClaimWithdrawn == Step("promised", "none") /\ UNCHANGED target

Applies == /\ claim = "promised" /\ beat.cephOnly
           /\ lease # "runs" \/ Off("LeaseEnded")
           /\ beat.lists \/ ~owned \/ Off("OwnedIsListed")
           /\ checks \/ Off("AllHostsCheck")

EntryAdded == Applies /\ entry' = TRUE /\ UNCHANGED <<source, claim, osd, target, twice>>
MapLands == entry /\ osd' = TRUE /\ UNCHANGED <<source, claim, entry, target, twice>>

AbsenceProven == /\ Applies /\ (entry \/ Off("EntryConfirmed")) /\ Step("promised", "PROVEN")
                 /\ lease \in {"overdue", "reset"} \/ Off("ResetIsDue")
                 /\ waits' = TRUE /\ UNCHANGED <<checks, new, used>>

---------------------------------------------------------------------------
(* D. Its count ends after the watchdog deadline; a new agent counts again. *)
Ticked == /\ waits /\ (lease = "reset" \/ Off("WaitsForWatchdog")) /\ waits' = FALSE
          /\ UNCHANGED <<source, claim, entry, osd, checks, new, used, twice>>

AgentStarted == /\ checks' \in (IF LosesGuard THEN BOOLEAN ELSE {checks}) /\ waits' = (claim = "PROVEN")
                /\ UNCHANGED <<source, claim, entry, osd, new, used, twice>>

(* Whoever starts the VM may know of any disk that it has. *)
VmMoved == /\ claim = "PROVEN" /\ new = {} /\ new' \in {disks \in Definitions : disks \subseteq old \cup {"ceph"}}
           /\ "other" \notin new' \/ ~waits \/ ~checks \/ Off("StartChecked")
           /\ UNCHANGED <<source, claim, entry, osd, checks, waits, used, twice>>

(* A new client gets the monitors' map, and an OSD serves it only once it has that map too. *)
DiskUsed == /\ \E disk \in new : /\ used' = used \cup {disk}
                                 /\ disk = "other" \/ osd = entry \/ Off("NewClientHasMap")
            /\ UNCHANGED <<source, claim, entry, osd, checks, waits, new, twice>>

Next == \/ StartAdmitted \/ VmStarted \/ DiskAttached \/ BeatRound \/ LeaseLost \/ VmsResumed \/ KeeperFed \/ HostReset
        \/ LateWriteLands \/ PromiseReceived \/ ClaimWithdrawn \/ EntryAdded \/ MapLands \/ AbsenceProven
        \/ Ticked \/ AgentStarted \/ VmMoved \/ DiskUsed

Spec == Init /\ [][Next]_vars

NeverTwice == ~twice

(* An outage that the host survives costs it no disk. *)
LeaseKeepsDisks == entry => lease # "runs"

(* The guests keep their network, so they may overlap only after a late feed. *)
OneGuest == old # {} /\ new # {} => lease = "overdue"

(* False: it shows that the VM does move before a late reset. *)
NeverEarly == new # {} => old = {}
=============================================================================
