------------------------------- MODULE Direct -------------------------------
(* Rule 23. Host H grants and redeems the permit of one VM in one change of the record, and its hook then admits one
   start under that permit without another change. Anybody may ask the hook at any time, H's agent may restart, an end
   that it has proposed may be decided after that, and a peer may fence H over SSH. Another coordinator places the VM
   on another host whenever the record lets it. While H has no agent, its stand-in may give the permit up. *)
EXTENDS TLC

CONSTANTS Removed   \* rules taken out

VARIABLES
    permit,   \* the direct permit in the record: "none", "redeemed" or "ended"
    claim,    \* whether the record holds a claim that H's hook took for a start
    stored,   \* whether the record on H's tmpfs shows the permit
    stage,    \* what H's agent knows of it: "pending", "prepared", "ordered", "allowed" or "spent"
    here,     \* the VM on H: "none", "asking" (in the hook), "starting" (admitted, no process yet) or "running"
    idle,     \* whether recovery's report that libvirt has no such VM is on its way to the core
    ending,   \* whether the end of the permit has been proposed
    beat,     \* whether H's newest stored beat names the VM, perhaps for an earlier run
    barrier,  \* whether a peer has fenced H over SSH
    proven,   \* whether that proved H's VMs gone
    there,    \* whether another host may run the VM
    unused,   \* whether the stand-in's page says that no start was admitted under the permit
    marked    \* whether the stand-in has left rule 20's marker, after which a peer may end the permit at any time

vars == <<permit, claim, stored, stage, here, idle, ending, beat, barrier, proven, there, unused, marked>>

Has(rule) == rule \notin Removed

Init ==
    /\ permit = "none" /\ claim = FALSE /\ stored = FALSE /\ stage = "pending" /\ here = "none"
    /\ idle = FALSE /\ ending = FALSE /\ beat \in BOOLEAN /\ barrier = FALSE /\ proven = FALSE /\ there = FALSE
    /\ unused = TRUE /\ marked = FALSE

(* A coordinator may repeat its request to a successor, whose decision follows every end that H itself had proposed. *)
GrantAsked ==
    /\ permit = "none" \/ (permit = "redeemed" /\ stage = "pending" /\ ~ending)
    /\ ~claim /\ ~barrier /\ ~there
    /\ permit' = "redeemed" /\ stage' = "prepared"
    /\ UNCHANGED <<claim, stored, here, idle, ending, beat, barrier, proven, there, unused, marked>>

RecordStored ==
    /\ permit # "none" /\ stored' = TRUE
    /\ UNCHANGED <<permit, claim, stage, here, idle, ending, beat, barrier, proven, there, unused, marked>>

(* Recovery has checked the VM's files. It takes no order for a permit that it has reported idle. The core answers
   from memory. *)
RedeemAsked ==
    /\ stage = "prepared" /\ (Has("StoredBeforeOrdered") => stored) /\ stage' = "ordered"
    /\ Has("StandInMarks") => ~marked
    /\ Has("IdleIsTaken") => ~idle
    /\ UNCHANGED <<permit, claim, stored, here, idle, ending, beat, barrier, proven, there, unused, marked>>

StartAsked ==
    /\ here = "none" /\ here' = "asking"
    /\ UNCHANGED <<permit, claim, stored, stage, idle, ending, beat, barrier, proven, there, unused, marked>>

MayAdmit ==
    /\ stage = "ordered" \/ (~Has("AdmitsOnce") /\ stage = "allowed")
    /\ Has("BeatOmitsVm") => ~beat

StartAdmitted ==
    /\ here = "asking" /\ ~barrier /\ here' = "starting"
    /\ \/ MayAdmit /\ stage' = "allowed" /\ UNCHANGED <<permit, claim>>
       \/ ~there /\ claim' = TRUE /\ permit' = "ended" /\ stage' = "spent"
    /\ unused' = (unused /\ ~Has("UsedBeforeAdmitted"))
    /\ UNCHANGED <<stored, idle, ending, beat, barrier, proven, there, marked>>

VmStarted ==
    /\ here = "starting" /\ here' = "running"
    /\ UNCHANGED <<permit, claim, stored, stage, idle, ending, beat, barrier, proven, there, unused, marked>>

(* Also a start that fails. *)
VmStopped ==
    /\ here' = "none"
    /\ UNCHANGED <<permit, claim, stored, stage, idle, ending, beat, barrier, proven, there, unused, marked>>

VmReleased ==
    /\ here = "none" /\ claim' = FALSE
    /\ UNCHANGED <<permit, stored, stage, here, idle, ending, beat, barrier, proven, there, unused, marked>>

BeatLands ==
    /\ beat' = (here = "running")
    /\ UNCHANGED <<permit, claim, stored, stage, here, idle, ending, barrier, proven, there, unused, marked>>

(* The core sees a process, or recovery sees that libvirt has no such VM. *)
VmsListed ==
    /\ permit = "redeemed"
    /\ \/ here = "running" /\ stage' = "spent" /\ UNCHANGED idle
       \/ /\ here = "none" /\ (Has("OrderedIsNotIdle") => stage \notin {"prepared", "ordered"})
          /\ idle' = TRUE /\ UNCHANGED stage
    /\ UNCHANGED <<permit, claim, stored, here, ending, beat, barrier, proven, there, unused, marked>>

(* The permit is given back, or expires. *)
EndAsked ==
    /\ permit = "redeemed" /\ idle' = FALSE
    /\ stage' = IF idle \/ stage \in {"pending", "prepared"} THEN "spent"
                ELSE IF stage = "ordered" THEN "allowed" ELSE stage
    /\ UNCHANGED <<permit, claim, stored, here, ending, beat, barrier, proven, there, unused, marked>>

BarrierStored ==
    /\ stage = "spent" /\ here # "running" /\ ending' = TRUE
    /\ UNCHANGED <<permit, claim, stored, stage, here, idle, beat, barrier, proven, there, unused, marked>>

NewAgent ==
    /\ stage' = IF stored THEN "allowed"
                ELSE IF ~Has("OwnDecision") /\ permit = "redeemed" THEN "prepared" ELSE "pending"
    /\ idle' = FALSE /\ here' = (IF here = "asking" THEN "none" ELSE here)
    /\ UNCHANGED <<permit, claim, stored, ending, beat, barrier, proven, there, unused>>

AgentStarted == NewAgent /\ UNCHANGED marked

(* It holds the agent's lock meanwhile, so this happens between two agents. *)
StandInGaveUp == permit # "none" /\ unused /\ marked' = TRUE /\ NewAgent

(* Rule 10: a permit whose VM was neither killed nor in the last beat leaves the result ambiguous. *)
SshAttempted ==
    /\ ~barrier /\ barrier' = TRUE
    /\ proven' = (here = "running" \/ (~claim /\ (permit # "redeemed" \/ beat)))
    /\ here' = (IF here = "running" THEN "none" ELSE here)
    /\ UNCHANGED <<permit, claim, stored, stage, idle, ending, beat, there, unused, marked>>

PermitDecided ==
    /\ \/ (ending \/ marked) /\ permit = "redeemed" /\ permit' = "ended" /\ UNCHANGED there
       \/ (proven \/ (permit # "redeemed" /\ ~claim)) /\ there' = TRUE /\ UNCHANGED permit
    /\ UNCHANGED <<claim, stored, stage, here, idle, ending, beat, barrier, proven, unused, marked>>

Next ==
    \/ GrantAsked \/ RecordStored \/ RedeemAsked \/ StartAsked \/ StartAdmitted \/ VmStarted \/ VmStopped
    \/ VmReleased \/ BeatLands \/ VmsListed \/ EndAsked \/ BarrierStored \/ AgentStarted \/ SshAttempted
    \/ PermitDecided \/ StandInGaveUp

Spec == Init /\ [][Next]_vars

(* I1 and I2: once another host may start the VM, nothing of it is left on H, and nothing comes. *)
NeverTwice == there => here \notin {"starting", "running"}

(* Must fail, or the model would be safe only because the hook always takes a claim. *)
NeverInOneChange == ~(here = "running" /\ permit = "redeemed" /\ ~claim)
=============================================================================
