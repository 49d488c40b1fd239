-------------------------------- MODULE Trust --------------------------------
(* When an agent believes a fence device that it has sent no command. The host S never loses its power, so every proof
   is false. S is cut off at any time, and its device restarts and reports off for at most Lie ticks at a time.
   A proof is excused only for the first lie of a device that has not been seen to fail, outside a hold. *)
EXTENDS Naturals

CONSTANTS Agents, Lie, Settle, Removed

VARIABLES
    device,  \* "true", "away" or "lies"
    lied,    \* for how many ticks it has lied
    cut,     \* S is silent
    hold,
    said,    \* by agent: the device has reported this incarnation of S off
    wrong,   \* by agent: distrust in memory
    stored,  \* by agent: distrust on its disk
    failed,  \* by agent: the last query before the row got no answer
    row,     \* by agent: how many ticks its unbroken row of off statuses spans
    caught,  \* history: an agent has caught the device, and no operator has cleared that
    excused  \* history: whether every proof so far was excused

agents == <<said, wrong, stored, failed, row>>
vars == <<device, lied, cut, hold, agents, caught, excused>>

Off(rule) == rule \in Removed
NoRow == [open |-> FALSE, age |-> 0, span |-> 0]
Each(value) == [a \in Agents |-> value]

Init == /\ device = "true" /\ lied = 0 /\ cut = FALSE /\ hold \in BOOLEAN /\ said = Each(FALSE) /\ wrong = Each(FALSE)
        /\ stored = Each(FALSE) /\ failed = Each(FALSE) /\ row = Each(NoRow) /\ caught = FALSE /\ excused = TRUE

(* An agent asks once a tick while its row is open, so a row does not span two lies. *)
Ticked ==
    /\ \A a \in Agents : row[a].open => row[a].span = row[a].age /\ row[a].age < Settle
    /\ row' = [a \in Agents |-> IF row[a].open THEN [row[a] EXCEPT !.age = @ + 1] ELSE NoRow]
    /\ \/ device = "lies" /\ lied < Lie /\ lied' = lied + 1 /\ device' = device
       \/ lied' = 0 /\ device' \in {"true", "away", "lies"} /\ (device' = "lies" => device # "lies")
    /\ UNCHANGED <<cut, hold, said, wrong, stored, failed, caught, excused>>

HostSuspected == ~cut /\ cut' = TRUE /\ UNCHANGED <<device, lied, hold, agents, caught, excused>>
SuspicionCleared == /\ cut /\ cut' = FALSE /\ row' = Each(NoRow)
                    /\ UNCHANGED <<device, lied, hold, said, wrong, stored, failed, caught, excused>>

PowerLooked(a) ==
    /\ said' = [said EXCEPT ![a] = @ \/ device = "lies"]
    /\ failed' = [failed EXCEPT ![a] = device = "away" \/ (@ /\ device = "lies")]
    /\ wrong' = [wrong EXCEPT ![a] = @ /\ ~(device = "true" /\ Off("DistrustLasts"))]
    /\ row' = [row EXCEPT ![a] = IF device = "lies" /\ cut
                                 THEN [@ EXCEPT !.open = TRUE, !.span = row[a].age] ELSE NoRow]
    /\ UNCHANGED <<device, lied, cut, hold, stored, caught, excused>>

DeviceDistrusted(a) ==
    /\ said[a] /\ ~cut /\ caught' = TRUE /\ wrong' = [wrong EXCEPT ![a] = TRUE]
    /\ stored' = [stored EXCEPT ![a] = ~Off("DistrustStored")]
    /\ UNCHANGED <<device, lied, cut, hold, said, failed, row, excused>>

DistrustCleared == /\ caught' = FALSE /\ said' = Each(FALSE) /\ wrong' = Each(FALSE) /\ stored' = Each(FALSE)
                   /\ UNCHANGED <<device, lied, cut, hold, failed, row, excused>>

AgentStarted(a) ==
    /\ wrong' = [wrong EXCEPT ![a] = stored[a]] /\ said' = [said EXCEPT ![a] = FALSE]
    /\ failed' = [failed EXCEPT ![a] = FALSE] /\ row' = [row EXCEPT ![a] = NoRow]
    /\ UNCHANGED <<device, lied, cut, hold, stored, caught, excused>>

(* Every agent answers the request for a second opinion. *)
AbsenceProven(a) ==
    /\ \A b \in IF Off("PeersAreAsked") THEN {a} ELSE Agents : ~wrong[b]
    /\ row[a].span >= IF (hold /\ ~Off("SettlesOnHold")) \/ (failed[a] /\ ~Off("SettlesAfterFailure"))
                      THEN Settle ELSE 1
    /\ excused' = (excused /\ ~caught /\ ~hold /\ ~failed[a])
    /\ UNCHANGED <<device, lied, cut, hold, agents, caught>>

Next == \/ Ticked \/ HostSuspected \/ SuspicionCleared \/ DistrustCleared
        \/ \E a \in Agents : PowerLooked(a) \/ DeviceDistrusted(a) \/ AgentStarted(a) \/ AbsenceProven(a)

Spec == Init /\ [][Next]_vars

KnownDoubtProvesNothing == excused
=============================================================================
