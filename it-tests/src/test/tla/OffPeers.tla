------------------------------ MODULE OffPeers ------------------------------
(* A host S renews its lease without storage and without a host majority: each other member has acknowledged it, or a
   fence device has reported that member off. Its peers lose power, boot, join and prove each other and S, and S learns
   of none of it. The peers follow only the rules of the first release.

   S stops at the very end of its lease: the keeper and drift are in Lease.tla. Every time is an age in ticks, and all
   ages stop at TSelf. *)
EXTENDS Naturals, TLC

CONSTANTS Peers, TSelf, Removed

VARIABLES
    renewed,  \* S: age of its last renewal
    covered,  \* S, by peer: age of the last request that it acknowledged, or of the last query that found it off
    absent,   \* S: the peers that were gone in the last record that it read
    query,    \* S, by peer: the status query that is under way
    state,    \* by peer: "joined", "off", "booted" (its agent runs and has not joined)
    gone,     \* record: the peer's last incarnation is proven gone
    seen,     \* by peer: age of its last acknowledgement, at most its agent's uptime; a lower bound, once it is gone
    bound,    \* by peer: it has promised to stop acknowledging S
    proven

vars == <<renewed, covered, absent, query, state, gone, seen, bound, proven>>

Off(rule) == rule \in Removed
Older(age) == IF age < TSelf THEN age + 1 ELSE TSelf
Min(a, b) == IF a < b THEN a ELSE b
Runs == renewed < TSelf
None == [stage |-> "none", age |-> 0]

(* Any peers but one may be gone already. *)
Init == /\ renewed = 0 /\ covered = [p \in Peers |-> TSelf] /\ query = [p \in Peers |-> None]
        /\ gone \in [Peers -> BOOLEAN] /\ \E p \in Peers : ~gone[p]
        /\ absent = {p \in Peers : gone[p]}
        /\ state = [p \in Peers |-> IF gone[p] THEN "off" ELSE "joined"]
        /\ seen = [p \in Peers |-> 0] /\ bound = [p \in Peers |-> FALSE] /\ proven = FALSE

Ticked == /\ renewed' = Older(renewed) /\ covered' = [p \in Peers |-> Older(covered[p])]
          /\ seen' = [p \in Peers |-> Older(seen[p])]
          /\ query' = [p \in Peers |-> IF query[p] = None THEN None ELSE [query[p] EXCEPT !.age = Older(@)]]
          /\ UNCHANGED <<state, gone, bound, proven>>

---------------------------------------------------------------------------
(* S. A peer that it knows to be gone can return unnoticed, so that one counts too. *)
Needed == IF Off("EveryMember") THEN Peers \ absent ELSE Peers

SetExpiry ==
    /\ Runs /\ \E age \in 0..(renewed - 1) : (\A p \in Needed : covered[p] <= age) /\ renewed' = age
    /\ UNCHANGED <<covered, query, state, gone, seen, bound, proven>>

AckArrived(p) ==
    /\ Runs /\ state[p] = "joined" /\ ~bound[p]
    /\ covered' = [covered EXCEPT ![p] = 0] /\ seen' = [seen EXCEPT ![p] = 0]
    /\ UNCHANGED <<renewed, query, state, gone, bound, proven>>

LookAtPower(p) ==
    /\ Runs /\ query[p] = None /\ query' = [query EXCEPT ![p] = [stage |-> "asked", age |-> 0]]
    /\ UNCHANGED <<renewed, covered, state, gone, seen, bound, proven>>

(* The device looks at any moment between the query and its answer. *)
DeviceLooks(p) ==
    /\ query[p].stage = "asked" /\ (state[p] = "off" \/ Off("TrustedDevice"))
    /\ query' = [query EXCEPT ![p].stage = "off"] /\ UNCHANGED covered
AnswerArrives(p) ==
    /\ query[p] # None /\ query' = [query EXCEPT ![p] = None]
    /\ covered' = [covered EXCEPT ![p] = IF query[p].stage # "off" THEN @
                                         ELSE IF Off("FromTheQuery") THEN 0 ELSE Min(@, query[p].age)]
PowerLooked(p) == (DeviceLooks(p) \/ AnswerArrives(p)) /\ UNCHANGED <<renewed, state, gone, seen, bound, proven>>

---------------------------------------------------------------------------
(* The peers. *)
Becomes(p, from, to) == state[p] \in from /\ state' = [state EXCEPT ![p] = to]

PowerLost(p) == /\ Becomes(p, {"joined", "booted"}, "off")
                /\ UNCHANGED <<renewed, covered, query, gone, seen, bound, proven>>

(* Rule 2: a new agent counts the silence of S from its own start. *)
AgentStarted(p) ==
    /\ Becomes(p, {"off"}, "booted") /\ seen' = [seen EXCEPT ![p] = IF Off("AgeFromProcessStart") THEN @ ELSE 0]
    /\ bound' = [bound EXCEPT ![p] = FALSE] /\ UNCHANGED <<renewed, covered, query, gone, proven>>

HostJoined(p) == /\ Becomes(p, {"booted"}, "joined") /\ gone' = [gone EXCEPT ![p] = FALSE]
                 /\ UNCHANGED <<renewed, covered, query, seen, bound, proven>>

PromiseMade(p) == /\ state[p] = "joined" /\ bound' = [bound EXCEPT ![p] = TRUE]
                  /\ UNCHANGED <<renewed, covered, query, state, gone, seen, proven>>

(* Rule 2: a dead peer may have acknowledged S until its proof, or until its device first reported it off. *)
PeerProven(c, p) == /\ state[c] = "joined" /\ state[p] = "off" /\ ~gone[p]
                    /\ gone' = [gone EXCEPT ![p] = TRUE] /\ \E age \in 0..seen[p] : seen' = [seen EXCEPT ![p] = age]
                    /\ UNCHANGED <<renewed, covered, query, state, bound, proven>>

(* Every other peer has promised or is gone, so the promises block under every epoch. *)
ByTime(c) == /\ state[c] = "joined" /\ bound[c]
             /\ \A p \in Peers : seen[p] >= TSelf /\ (gone[p] \/ (bound[p] /\ state[p] = "joined"))
             /\ proven' = TRUE /\ UNCHANGED <<renewed, covered, query, state, gone, seen, bound>>

(* The claimer alone, which no blocking set allows. It is left out where the trace should be one that can happen. *)
ByOwnSilence(c) == /\ ~Off("EveryMember") /\ state[c] = "joined" /\ bound[c] /\ seen[c] >= TSelf
                   /\ proven' = TRUE /\ UNCHANGED <<renewed, covered, query, state, gone, seen, bound>>

AbsenceProven(c) == ByTime(c) \/ ByOwnSilence(c) \/ \E p \in Peers \ {c} : PeerProven(c, p)

Next == \/ Ticked \/ SetExpiry
        \/ \E p \in Peers : \/ AckArrived(p) \/ LookAtPower(p) \/ PowerLooked(p) \/ PowerLost(p) \/ AgentStarted(p)
                            \/ HostJoined(p) \/ PromiseMade(p) \/ AbsenceProven(p)

Spec == Init /\ [][Next /\ UNCHANGED absent]_vars
Same == Permutations(Peers)

ProvenIsGone == proven => ~Runs
(* Must fail: S outlives the last acknowledgement of a dead peer by a whole lease. *)
NeverOutlives == ~(Runs /\ \A p \in Peers : state[p] = "off" /\ seen[p] = TSelf)
=============================================================================
