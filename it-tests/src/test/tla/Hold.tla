-------------------------------- MODULE Hold --------------------------------
(* A hold: the lease of one host S lasts until a fixed time, renewed or not. Each beat and request says how long the
   lease may last from its sending, and the claimer waits by the newest one that it has. An operator extends, shortens
   or releases the hold at any time. S's agent may be replaced by its stand-in, and by a successor. A lone host
   publishes a long lease in the same way, and each beat that carries it renews it.

   One storage and one peer, which is the claimer. S stops at the very end of its lease: the keeper and drift are in
   Lease.tla. Every time is the number of ticks that are left of it. *)
EXTENDS Naturals

CONSTANTS TSelf, TAlone, Longest, Removed

VARIABLES
    lease,    \* left of the renewed lease, ordinary or long
    asked,    \* left of the hold that S publishes
    granted,  \* left of the hold that is in force
    carried,  \* whether the asked hold is known to be on the storage
    alone,    \* whether S publishes the long lease
    agent,    \* FALSE while the stand-in speaks
    beat,     \* S's storage operation
    slot,     \* the beat on the storage
    span,     \* claimer: the lease in the newest terms that it has
    silence,  \* claimer: ticks since the last sign of S
    claim     \* "none", "mailed", "read" (the slot, after the mail), "promised", "PROVEN"

holdVars == <<asked, granted, carried, alone>>
vars == <<lease, holdVars, agent, beat, slot, span, silence, claim>>

Off(rule) == rule \in Removed
Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Less(ticks) == IF ticks > 0 THEN ticks - 1 ELSE 0

Runs == lease > 0 \/ granted > 0
Length == IF alone THEN TAlone ELSE TSelf
Published == IF agent THEN Max(Length, asked)
             ELSE IF Off("StandInTellsHold") THEN TSelf ELSE Max(TSelf, Max(lease, granted))
(* `newest`: the claimer has nothing with a higher sequence. `current`: it carries the hold that was asked last. *)
Idle == [stage |-> "idle", span |-> 0, renews |-> 0, newest |-> FALSE, current |-> FALSE]

Init == /\ lease = TSelf /\ asked = 0 /\ granted = 0 /\ carried = FALSE /\ alone = FALSE /\ agent = TRUE /\ beat = Idle
        /\ slot = [span |-> TSelf, unread |-> FALSE, newest |-> TRUE] /\ span = TSelf /\ silence = 0 /\ claim = "none"

Ticked == /\ lease' = Less(lease) /\ asked' = Less(asked) /\ granted' = Less(granted)
          /\ beat' = [beat EXCEPT !.renews = Less(@)] /\ silence' = Min(silence + 1, Longest)
          /\ UNCHANGED <<carried, alone, agent, slot, span, claim>>

---------------------------------------------------------------------------
(* A shorter hold is in force at once, a longer one when the storage has it. 0 is the release. *)
HoldAsked(ticks) ==
    /\ Runs /\ agent /\ asked' = ticks /\ carried' = FALSE
    /\ granted' = (IF Off("ReleaseBeforeBeat") THEN granted ELSE Min(granted, ticks))
    /\ beat' = [beat EXCEPT !.current = @ /\ Off("EachHoldAnew")]
    /\ UNCHANGED <<lease, alone, agent, slot, span, silence, claim>>

HoldChanged ==
    /\ Runs /\ agent /\ (carried \/ Off("HoldOnStorages"))
    /\ granted' = asked /\ UNCHANGED <<lease, asked, carried, alone, agent, beat, slot, span, silence, claim>>

(* S reads that it is alone, or no longer is. Safety does not depend on whether that is still true. *)
BallotsRead ==
    /\ Runs /\ agent /\ alone' = ~alone
    /\ lease' = (IF Off("ShortBeforeBeat") THEN lease ELSE Min(lease, TSelf))
    /\ beat' = [beat EXCEPT !.renews = IF alone' /\ @ > 0 /\ Off("LongFromItsBeat") THEN TAlone ELSE Min(@, TSelf)]
    /\ UNCHANGED <<asked, granted, carried, agent, slot, span, silence, claim>>

BeatRound ==
    /\ Runs /\ agent /\ beat.stage = "idle"
    /\ beat' = [stage |-> "sent", span |-> Published, renews |-> Length, newest |-> TRUE, current |-> TRUE]
    /\ UNCHANGED <<lease, holdVars, agent, slot, span, silence, claim>>

BeatLands ==
    /\ beat.stage = "sent" /\ beat' = [beat EXCEPT !.stage = "landed"]
    /\ slot' = [span |-> beat.span, unread |-> TRUE, newest |-> beat.newest]
    /\ UNCHANGED <<lease, holdVars, agent, span, silence, claim>>

BeatRoundDone ==
    /\ Runs /\ agent /\ beat.stage = "landed" /\ beat' = Idle
    /\ lease' = (IF claim = "none" THEN Max(lease, beat.renews) ELSE lease)
    /\ carried' = (carried \/ (claim = "none" /\ beat.current))
    /\ UNCHANGED <<asked, granted, alone, agent, slot, span, silence, claim>>

(* A request and its acknowledgement. *)
AckArrived ==
    /\ Runs /\ claim \in {"none", "mailed", "read"}
    /\ lease' = Max(lease, TSelf) /\ span' = Published /\ silence' = 0
    /\ beat' = [beat EXCEPT !.newest = FALSE] /\ slot' = [slot EXCEPT !.newest = FALSE]
    /\ UNCHANGED <<holdVars, agent, claim>>

(* Only the end of the lease outlives the agent, on the keeper's page. *)
AgentEnded == /\ agent /\ agent' = FALSE /\ asked' = granted /\ carried' = FALSE /\ alone' = FALSE
              /\ beat' = [beat EXCEPT !.current = FALSE, !.renews = 0]
              /\ UNCHANGED <<lease, granted, slot, span, silence, claim>>

(* The successor keeps the hold and the long lease. One of an earlier release cuts them to an ordinary lease. *)
SuspectStarted ==
    /\ Runs /\ ~agent /\ agent' = TRUE /\ alone' \in BOOLEAN /\ lease' = Min(Length', Max(lease, granted))
    /\ \/ granted' = Max(lease, granted) /\ asked' = (IF Off("SuccessorTellsHold") THEN 0 ELSE granted')
       \/ granted' = 0 /\ asked' = 0
    /\ UNCHANGED <<carried, beat, slot, span, silence, claim>>

---------------------------------------------------------------------------
(* The claimer's successor knows only the storage, and repeats the claim's steps. *)
ClaimerStarted ==
    /\ claim # "PROVEN" /\ claim' = (IF claim = "none" THEN "none" ELSE "mailed")
    /\ span' = slot.span /\ silence' = 0 /\ slot' = [slot EXCEPT !.unread = FALSE, !.newest = TRUE]
    /\ beat' = [beat EXCEPT !.newest = beat.stage # "idle"]
    /\ UNCHANGED <<lease, holdVars, agent>>

AgentStarted == SuspectStarted \/ ClaimerStarted

BeatsScanned ==
    /\ slot.unread /\ slot' = [slot EXCEPT !.unread = FALSE] /\ silence' = 0
    /\ span' = (IF slot.newest THEN slot.span ELSE span)
    /\ UNCHANGED <<lease, holdVars, agent, beat, claim>>

Step(from, to) == claim \in from /\ claim' = to /\ UNCHANGED <<lease, holdVars, agent, beat, slot, span, silence>>

MailRound == Step({"none"}, "mailed")
MailRoundDone == ~slot.unread /\ Step({"mailed"}, "read")
PromiseReceived == Step({"read"}, "promised")
ClaimWithdrawn == Step({"mailed", "read", "promised"}, "none")
AbsenceProven == silence >= (IF Off("WaitsForHold") THEN TSelf ELSE span) /\ Step({"promised"}, "PROVEN")

Next == \/ Ticked \/ HoldChanged \/ BeatRound \/ BeatLands \/ BeatRoundDone \/ AckArrived \/ AgentEnded \/ AgentStarted
        \/ BeatsScanned \/ MailRound \/ MailRoundDone \/ PromiseReceived \/ ClaimWithdrawn \/ AbsenceProven
        \/ BallotsRead \/ \E ticks \in 0..Longest : HoldAsked(ticks)

Spec == Init /\ [][Next]_vars

ProvenIsGone == claim = "PROVEN" => ~Runs
=============================================================================
