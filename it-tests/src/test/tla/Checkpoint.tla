----------------------------- MODULE Checkpoint -----------------------------
(* One host's ballot block in storage format 2: two copies, each a patch of a checkpoint, and one checkpoint slot a copy.
   Register.tla takes a block for one value that is written and read in one step. This shows that a reader, whose
   requests overlap the writer's, never gets less than what was acknowledged when it began, and that a writer which dies
   at any point leaves the block readable. *)
EXTENDS Naturals, Sequences

CONSTANTS Writes, Checkpoints,
          Removed  \* rules taken out

VARIABLES copy, slot,
          todo,     \* the writer's remaining steps; each write first tears its target
          number,   \* of the writer's last block
          acked,
          late,     \* block writes of a dead writer that may still land; one at most
          reader
vars == <<copy, slot, todo, number, acked, late, reader>>

Off(rule) == rule \in Removed
Copies == {1, 2}
Torn == [number |-> 0, base |-> 0]
Resting == [at |-> "rest", pair |-> <<Torn, Torn>>, wants |-> Torn, floor |-> 0, sibling |-> FALSE]

Init == /\ copy = [c \in Copies |-> [number |-> 1, base |-> 1]] /\ slot = [c \in Copies |-> 1]
        /\ todo = <<>> /\ number = 1 /\ acked = 1 /\ late = {} /\ reader = Resting

(* What a copy is worth with its own slot alone. *)
Whole(c) == IF copy[c].base = slot[c] THEN copy[c].number ELSE 0

Steps(c, block) ==
    (IF slot[c] = block.base THEN <<>>
     ELSE << [to |-> "slot", c |-> c, block |-> Torn], [to |-> "slot", c |-> c, block |-> block] >>)
    \o << [to |-> "copy", c |-> c, block |-> Torn], [to |-> "copy", c |-> c, block |-> block] >>

Proposed ==
    /\ todo = <<>> /\ number < Writes /\ number' = number + 1
    /\ \E base \in Checkpoints, first \in Copies :
         /\ Whole(first) <= Whole(3 - first) \/ Off("SpareCopyFirst")
         /\ LET block == [number |-> number + 1, base |-> base] IN todo' = Steps(first, block) \o Steps(3 - first, block)
    /\ UNCHANGED <<copy, slot, acked, late, reader>>

BallotRound ==
    /\ todo # <<>> /\ todo' = Tail(todo) /\ acked' = (IF Len(todo) = 1 THEN number ELSE acked)
    /\ LET step == Head(todo)
       IN IF step.to = "slot" THEN slot' = [slot EXCEPT ![step.c] = step.block.base] /\ copy' = copy
          ELSE copy' = [copy EXCEPT ![step.c] = step.block] /\ slot' = slot
    /\ UNCHANGED <<number, late, reader>>

AgentEnded ==
    /\ todo # <<>> /\ todo' = <<>>
    /\ late' \in {late} \cup (IF Head(todo).to = "copy" /\ Head(todo).block # Torn THEN {{Head(todo)}} ELSE {})
    /\ UNCHANGED <<copy, slot, number, acked, reader>>

(* It may spoil one copy of a block that lies in both. With the other torn too, the flight time was too short. *)
LateWriteLands ==
    /\ todo = <<>> /\ acked = number /\ late' = {}
    /\ \E step \in late : copy' = [copy EXCEPT ![step.c] = step.block]
    /\ UNCHANGED <<slot, todo, number, acked, reader>>

Newest(pair) == IF pair[1].number >= pair[2].number THEN 1 ELSE 2

ReadBallots ==
    /\ reader.at = "rest" /\ copy[Newest(copy)] # Torn
    /\ reader' = [at |-> "slot1", pair |-> copy, wants |-> copy[Newest(copy)], floor |-> acked, sibling |-> FALSE]
    /\ UNCHANGED <<copy, slot, todo, number, acked, late>>

(* It looks into each slot, and then takes the other copy, if the block is still as it was. Resting means unknown. *)
BallotsRead ==
    /\ LET other == reader.pair[3 - Newest(reader.pair)]
       IN reader' = CASE reader.at = "slot1" -> [reader EXCEPT !.at = IF slot[1] = reader.wants.base THEN "got" ELSE "slot2"]
                      [] reader.at = "slot2" -> [reader EXCEPT !.at = IF slot[2] = reader.wants.base THEN "got" ELSE "again"]
                      [] reader.at = "again" /\ ~reader.sibling /\ other # Torn /\ (copy = reader.pair \/ Off("SecondRead"))
                                             -> [reader EXCEPT !.at = "slot1", !.wants = other, !.sibling = TRUE]
                      [] OTHER -> Resting
    /\ UNCHANGED <<copy, slot, todo, number, acked, late>>

Next == Proposed \/ BallotRound \/ AgentEnded \/ LateWriteLands \/ ReadBallots \/ BallotsRead
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NeverOlder == reader.at = "got" => reader.wants.number >= reader.floor
StaysReadable == \E c \in Copies : Whole(c) >= acked
=============================================================================
