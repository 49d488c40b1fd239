------------------------------- MODULE Report -------------------------------
(* Rule 20. Host H has no storage majority and holds the redeemed permit of one VM. When the VM is gone, H reports that
   to a peer, which ends the permit in the record, and says "absent" although its own record still shows the permit.
   A report may arrive at any later time, and more than once. H's agent may restart and its storage may return, so that
   a caller can repeat its redemption. No hook is assumed: nothing stops a start that an agent has allowed. *)
EXTENDS TLC

CONSTANTS Removed   \* rules taken out

VARIABLES
    permit,   \* H's permit in the record: "redeemed" or "ended"
    here,     \* the VM on H: "none", "starting" (in no list yet) or "running"
    writes,   \* whether writes of a run that has ended may still land
    seen,     \* whether H's present agent has seen the VM run under the permit
    asked,    \* whether a repeated redemption waits at that agent
    marker,   \* whether H knows that it has given the permit up
    sent,     \* whether a report was ever sent
    absent,   \* whether H has told a gate that the VM is absent
    there     \* the VM on another host: "none", "permitted" or "running"

vars == <<permit, here, writes, seen, asked, marker, sent, absent, there>>

Has(rule) == rule \notin Removed

Init ==
    /\ permit = "redeemed" /\ here = "starting" /\ there = "none"
    /\ writes = FALSE /\ seen = FALSE /\ asked = FALSE /\ marker = FALSE /\ sent = FALSE /\ absent = FALSE

VmStarted ==
    \/ here = "starting" /\ here' = "running" /\ UNCHANGED <<permit, writes, seen, asked, marker, sent, absent, there>>
    \/ there = "permitted" /\ there' = "running" /\ UNCHANGED <<permit, here, writes, seen, asked, marker, sent, absent>>

VmsListed ==
    /\ here = "running" /\ seen' = TRUE
    /\ UNCHANGED <<permit, here, writes, asked, marker, sent, absent, there>>

VmStopped ==
    /\ here = "running" /\ here' = "none" /\ writes' = TRUE
    /\ UNCHANGED <<permit, seen, asked, marker, sent, absent, there>>

DiskLooked ==
    /\ writes' = FALSE
    /\ UNCHANGED <<permit, here, seen, asked, marker, sent, absent, there>>

LooksGone == here # "running" /\ (Has("LastWritesFirst") => ~writes)

(* The marker reaches tmpfs, and from then on reports go out. *)
BarrierStored ==
    /\ LooksGone /\ (Has("SeenBeforeGivenUp") => seen) /\ (Has("NoRedemptionWaits") => ~asked)
    /\ marker' = TRUE /\ sent' = TRUE
    /\ UNCHANGED <<permit, here, writes, seen, asked, absent, there>>

VmsReported ==
    /\ sent /\ permit' = "ended"
    /\ UNCHANGED <<here, writes, seen, asked, marker, sent, absent, there>>

AgentStarted ==
    /\ seen' = FALSE /\ asked' = FALSE /\ marker' = (marker /\ Has("MarkerSurvives"))
    /\ UNCHANGED <<permit, here, writes, sent, absent, there>>

RedeemAsked ==
    /\ ~seen /\ ~marker /\ asked' = TRUE
    /\ UNCHANGED <<permit, here, writes, seen, marker, sent, absent, there>>

(* The record, which H reaches again, still shows the permit redeemed, and the caller is told yes. *)
RecordStored ==
    /\ asked /\ permit = "redeemed" /\ here = "none"
    /\ asked' = FALSE /\ seen' = FALSE /\ here' = "starting"
    /\ UNCHANGED <<permit, writes, marker, sent, absent, there>>

HostSaid ==
    /\ LooksGone /\ (marker \/ permit = "ended") /\ absent' = TRUE
    /\ UNCHANGED <<permit, here, writes, seen, asked, marker, sent, there>>

PermitDecided ==
    /\ absent /\ there = "none" /\ permit = "ended" /\ there' = "permitted"
    /\ UNCHANGED <<permit, here, writes, seen, asked, marker, sent, absent>>

Next ==
    \/ VmStarted \/ VmsListed \/ VmStopped \/ DiskLooked \/ BarrierStored \/ VmsReported
    \/ AgentStarted \/ RedeemAsked \/ RecordStored \/ HostSaid \/ PermitDecided

Spec == Init /\ [][Next]_vars

(* I1 and I2: once another host may start the VM, nothing of it is left on H, and nothing comes. *)
NeverTwice == there # "none" => here = "none" /\ ~writes

(* Must fail, or the model would be safe only because no VM ever moves. *)
NeverMoves == there # "running"
=============================================================================
