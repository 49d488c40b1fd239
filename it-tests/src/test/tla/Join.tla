-------------------------------- MODULE Join --------------------------------
(* A peer commits the join of a host H, on a request that may arrive at any later time, and again.
   A join with a new boot id proves that the VMs of the record's incarnation are gone, so it must be the newest boot. *)
EXTENDS Naturals

CONSTANTS Boots, Counters,
          Removed  \* rules taken out

VARIABLES
    entry,   \* record: H's newest incarnation
    boot,    \* H's kernel
    landed,  \* the newest boot before which all writes have landed: H has been up for the flight time
    stored,  \* the highest counter on tmpfs
    known,   \* the counter in the record that the agent has read
    life,    \* the agent's incarnation; None before it has chosen one
    running, \* the incarnation under which H has VMs; None without VMs
    requests \* all that were ever sent

vars == <<entry, boot, landed, stored, known, life, running, requests>>

Off(rule) == rule \in Removed
None == [counter |-> 0, boot |-> 0]
First == [counter |-> 1, boot |-> 1]
Max(a, b) == IF a > b THEN a ELSE b

Init == /\ entry = First /\ boot = 1 /\ landed = 1 /\ stored = 1 /\ known = 1
        /\ life = First /\ running = First /\ requests = {}

HostBoots == /\ boot < Boots /\ boot' = boot + 1 /\ stored' = 0 /\ known' = entry.counter
             /\ life' = None /\ running' = None /\ UNCHANGED <<entry, landed, requests>>

LateWriteLands == landed' = boot /\ UNCHANGED <<entry, boot, stored, known, life, running, requests>>

(* Before its join is decided, or after it has latched and its VMs are verified gone. *)
AgentEnded == life' = None /\ running' = None /\ UNCHANGED <<entry, boot, landed, stored, known, requests>>

BallotsRead == known' = entry.counter /\ UNCHANGED <<entry, boot, landed, stored, life, running, requests>>

AgentStarted == /\ life = None /\ stored' = Max(known, stored) + 1 /\ stored' <= Counters
                /\ life' = [counter |-> stored', boot |-> boot]
                /\ UNCHANGED <<entry, boot, landed, known, running, requests>>

Waits == life # None /\ running = None

SendMessage == /\ Waits /\ (landed = boot \/ Off("RequestAfterFlight"))
               /\ requests' = requests \cup {[life |-> life, replaces |-> known]}
               /\ UNCHANGED <<entry, boot, landed, stored, known, life, running>>

Commit(next) == /\ next.counter > entry.counter /\ entry' = next
                /\ UNCHANGED <<boot, landed, stored, known, life, running, requests>>

Decided == \/ Waits /\ landed = boot /\ Commit(life)
           \/ \E request \in requests :
                  (request.replaces = entry.counter \/ Off("RequestNamesEntry")) /\ Commit(request.life)

HostJoined == Waits /\ entry = life /\ running' = life
              /\ UNCHANGED <<entry, boot, landed, stored, known, life, requests>>

Next == \/ HostBoots \/ LateWriteLands \/ AgentEnded \/ BallotsRead \/ AgentStarted \/ SendMessage \/ Decided
        \/ HostJoined

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
(* Rule 3: no join ends an incarnation that has VMs. *)
RunningIsRecorded == running # None => entry = running
(* Rule 5: nor one whose last writes may still land. *)
JoinedAfterFlight == entry.boot <= landed
=============================================================================
