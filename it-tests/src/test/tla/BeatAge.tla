------------------------------- MODULE BeatAge -------------------------------
(* How a reader dates a beat that it first sees long after it was written (rule 2). A host numbers its beats and
   requests together. An agent that marks its beats as timed keeps that number at or above its clock, and no sender lets
   it run ahead of the clock. So a timed beat began no later than the arrival of any request of the same incarnation,
   plus the difference of their numbers.

   One storage and one reader. Every message may be late or lost. The sender's clock may skip one tick, which is the
   drift. A reboot starts a new incarnation with another clock. Times are the reader's. *)
EXTENDS Integers

CONSTANTS End, Removed

VARIABLES
    now,      \* the reader's clock
    clock,    \* the sender's
    skipped,  \* whether the sender's clock has lost its tick
    life,     \* the sender's incarnation
    timed,    \* whether its agent is of a release that times beats
    sequence,
    wire,     \* the request on its way
    heard,    \* the last request that arrived, and when
    slot,     \* the beat on the storage, and when it began
    seen      \* the beat that the reader has read: when it began, and the date that the reader gives it

sender == <<clock, skipped, life, timed, sequence>>
vars == <<now, sender, wire, heard, slot, seen>>

Off(rule) == rule \in Removed
Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
NoRequest == [life |-> 0, sequence |-> 0]

Init == /\ now = 0 /\ clock = 3 /\ skipped = FALSE /\ life = 1 /\ timed \in BOOLEAN /\ sequence = 3
        /\ wire = NoRequest /\ heard = [life |-> 0, sequence |-> 0, at |-> 0]
        /\ slot = [life |-> 1, sequence |-> 3, timed |-> FALSE, began |-> 0]
        /\ seen = [began |-> 0, date |-> 0, read |-> 0]

Ticked == /\ now < End /\ now' = now + 1
          /\ \/ clock' = clock + 1 /\ UNCHANGED skipped
             \/ ~skipped /\ skipped' = TRUE /\ UNCHANGED clock
          /\ UNCHANGED <<life, timed, sequence, wire, heard, slot, seen>>

(* A tick stands for many nanoseconds, so counting alone does not reach the next one. *)
Numbered == IF timed /\ ~Off("SequenceFollowsClock") THEN clock ELSE sequence

SendAckRequest == /\ sequence' = Numbered /\ wire' = [life |-> life, sequence |-> Numbered]
                  /\ UNCHANGED <<now, clock, skipped, life, timed, heard, slot, seen>>

(* The stand-in's number is its clock. *)
StandInSent == /\ sequence' = clock /\ wire' = [life |-> life, sequence |-> clock]
               /\ UNCHANGED <<now, clock, skipped, life, timed, heard, slot, seen>>

BeatRound == /\ sequence' = Numbered
             /\ slot' = [life |-> life, sequence |-> Numbered, timed |-> timed, began |-> now]
             /\ UNCHANGED <<now, clock, skipped, life, timed, wire, heard, seen>>

(* An upgrade or a downgrade. Every release begins to count at its clock. *)
AgentStarted == /\ timed' \in BOOLEAN /\ sequence' = clock
                /\ UNCHANGED <<now, clock, skipped, life, wire, heard, slot, seen>>

HostBoots == /\ life = 1 /\ life' = 2 /\ clock' = 0 /\ sequence' = 0
             /\ UNCHANGED <<now, skipped, timed, wire, heard, slot, seen>>

AckRequestArrived == /\ wire # NoRequest /\ heard' = [life |-> wire.life, sequence |-> wire.sequence, at |-> now]
                     /\ UNCHANGED <<now, sender, wire, slot, seen>>

Bounded == /\ slot.timed \/ Off("OnlyTimedBeats")
           /\ heard.life = slot.life \/ (heard.life # 0 /\ Off("SameIncarnation"))

Bound == heard.at + (IF Off("NumbersApart") THEN 0 ELSE Max(0, slot.sequence - heard.sequence))
                  + (IF Off("Drift") THEN 0 ELSE 1)

BeatsScanned == /\ seen' = [began |-> slot.began, date |-> IF Bounded THEN Min(now, Bound) ELSE now, read |-> now]
                /\ UNCHANGED <<now, sender, wire, heard, slot>>

Next == \/ Ticked \/ SendAckRequest \/ StandInSent \/ BeatRound \/ AgentStarted \/ HostBoots
        \/ AckRequestArrived \/ BeatsScanned

Spec == Init /\ [][Next]_vars

(* A lease counts from the beginning of the beat, so Lease.tla needs no more than this of the date. *)
NoRenewalAfterDate == seen.began <= seen.date

(* False: it shows that the bound is used. *)
AlwaysDatedByRead == seen.date = seen.read
=============================================================================
