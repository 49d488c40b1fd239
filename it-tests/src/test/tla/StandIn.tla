------------------------------ MODULE StandIn ------------------------------
(* Who speaks for one host W: its agent, an agent of a release that knows no stand-in, or the stand-in. A peer S renews
   by W's acknowledgements. Lease.tla and Counts.tla rely on what W promises about them, and Terms.tla on what W
   publishes; this module shows that both stay true. To its own lease, a stand-in is an agent whose storages hang.

   S numbers its rounds, and a number stands for the time at which the round was sent. Every process may pause between
   any two steps, and an agent may end between any two. *)
EXTENDS Naturals

CONSTANTS Rounds,   \* how many rounds S sends
          Removed   \* rules taken out

VARIABLES
    round,    \* S's newest round; it and every earlier one may arrive at W
    renewed,  \* the newest round that W acknowledged
    agent,    \* "none", "starting", "locked", "running"
    older,    \* the agent is of a release that takes no lock and writes no brief
    known,    \* the newest round that this host may have acknowledged, as the agent would say in a promise
    wire,     \* the tripwire is intact
    brief,    \* what the agent has left for the stand-in
    bound,    \* a promise about S is on tmpfs
    promise,  \* the round that the first promise named; None before
    latched,  \* the newest round when this incarnation latched; None before
    expiry,   \* the keeper holds a finite expiry
    armed,    \* the terms that the agent publishes
    said,     \* the newest terms that anybody published for W
    standIn   \* where the stand-in is in its loop

vars == <<round, renewed, agent, older, known, wire, brief, bound, promise, latched, expiry, armed, said, standIn>>

Off(rule) == rule \in Removed
None == Rounds + 1
Max(a, b) == IF a > b THEN a ELSE b
Empty == [valid |-> FALSE, bars |-> FALSE, armed |-> FALSE]
Current == [valid |-> TRUE, bars |-> bound, armed |-> armed]
Idle == [got |-> 0, may |-> FALSE, read |-> Empty, finite |-> FALSE, newest |-> FALSE]

Init == /\ round = 0 /\ renewed = 0 /\ agent = "running" /\ older = FALSE /\ known = 0 /\ wire = TRUE /\ brief = Empty
        /\ bound = FALSE /\ promise = None /\ latched = None /\ expiry = TRUE /\ armed = TRUE /\ said = TRUE
        /\ standIn = Idle

SendAckRequest == /\ round < Rounds /\ round' = round + 1
                  /\ UNCHANGED <<renewed, agent, older, known, wire, brief, bound, promise, latched, expiry, armed, said,
                                 standIn>>

---------------------------------------------------------------------------
(* An older agent cuts the tripwire when it leaves its pid, before its uptime begins. A new one takes the lock first, and
   empties a brief that an older one may have outdated. *)
AgentLaunched == /\ agent = "none" /\ agent' = "starting" /\ older' \in BOOLEAN /\ known' = round
                 /\ UNCHANGED <<round, renewed, wire, brief, bound, promise, latched, expiry, armed, said, standIn>>

LockTaken == /\ agent = "starting" /\ agent' = "locked" /\ wire' = ~older
             /\ brief' = IF ~older /\ ~wire /\ ~Off("StaleBriefEmptied") THEN Empty ELSE brief
             /\ UNCHANGED <<round, renewed, older, known, bound, promise, latched, expiry, armed, said, standIn>>

(* Its sequence numbers begin at its clock, so they are above any that the stand-in has drawn. *)
AgentStarted == /\ agent = "locked" /\ agent' = "running" /\ armed' = expiry
                /\ known' = IF Off("LockBeforeUptime") THEN known ELSE round
                /\ standIn' = [standIn EXCEPT !.newest = FALSE]
                /\ UNCHANGED <<round, renewed, older, wire, brief, bound, promise, latched, expiry, said>>

(* By a crash, by its operator, or by the stand-in. *)
AgentEnded == /\ agent # "none" /\ agent' = "none" /\ known' = 0 /\ older' = FALSE
              /\ UNCHANGED <<round, renewed, wire, brief, bound, promise, latched, expiry, armed, said, standIn>>

Live == agent = "running" /\ latched = None
Briefed == older \/ brief = Current

SendAck == /\ Live /\ ~bound /\ renewed' = round /\ known' = round
           /\ UNCHANGED <<round, agent, older, wire, brief, bound, promise, latched, expiry, armed, said, standIn>>

BriefStandIn == /\ Live /\ ~older /\ brief' = Current
                /\ UNCHANGED <<round, renewed, agent, older, known, wire, bound, promise, latched, expiry, armed, said,
                               standIn>>

StorePromises == /\ Live /\ ~bound /\ bound' = TRUE
                 /\ UNCHANGED <<round, renewed, agent, older, known, wire, brief, promise, latched, expiry, armed, said,
                                standIn>>

PromiseMade == /\ Live /\ bound /\ promise = None /\ (Briefed \/ Off("BriefBeforePromise")) /\ promise' = known
               /\ UNCHANGED <<round, renewed, agent, older, known, wire, brief, bound, latched, expiry, armed, said,
                              standIn>>

StoreLatch == /\ Live /\ latched' = round
              /\ UNCHANGED <<round, renewed, agent, older, known, wire, brief, bound, promise, expiry, armed, said,
                             standIn>>

(* Rule 4: armed terms go out behind the expiry, and the expiry is lifted behind unarmed terms. *)
ArmedChanged == /\ Live /\ armed' \in {FALSE, expiry} /\ said' = armed'
                /\ UNCHANGED <<round, renewed, agent, older, known, wire, brief, bound, promise, latched, expiry, standIn>>

SetExpiry == /\ Live /\ expiry' = ~expiry
             /\ expiry => (~armed /\ ~said /\ (Briefed \/ Off("BriefBeforeDisarm")))
             /\ UNCHANGED <<round, renewed, agent, older, known, wire, brief, bound, promise, latched, armed, said,
                            standIn>>

---------------------------------------------------------------------------
(* The stand-in takes a request, then looks whether it speaks for W, then answers. It may pause behind the look: its
   answer is then late, but to a round that was sent before any successor's uptime began. *)
Unchanged == UNCHANGED <<round, agent, older, known, wire, brief, bound, promise, latched, expiry, armed>>

AckRequestArrived == /\ standIn.got = 0 /\ (~standIn.may \/ Off("LookAfterArrival"))
                     /\ standIn' = [standIn EXCEPT !.got = round] /\ Unchanged /\ UNCHANGED <<renewed, said>>

IsAlone == /\ agent \in {"none", "starting"} \/ older \/ Off("YieldsToLock")
           /\ wire \/ Off("Tripwire")

StandInLooked ==
    /\ ~standIn.may /\ IsAlone /\ brief.valid /\ (latched = None \/ Off("LatchSilences"))
    /\ standIn' = [standIn EXCEPT !.may = TRUE, !.read = brief, !.finite = expiry, !.newest = TRUE]
    /\ Unchanged /\ UNCHANGED <<renewed, said>>

StandInSpoke ==
    /\ standIn.may /\ standIn' = Idle /\ Unchanged
    /\ renewed' = IF standIn.read.bars THEN renewed ELSE Max(renewed, standIn.got)
    /\ said' = IF standIn.newest THEN standIn.read.armed ELSE said

Next ==
    \/ SendAckRequest \/ AgentLaunched \/ LockTaken \/ AgentStarted \/ AgentEnded \/ SendAck \/ BriefStandIn
    \/ StorePromises \/ PromiseMade \/ StoreLatch \/ ArmedChanged \/ SetExpiry
    \/ AckRequestArrived \/ StandInLooked \/ StandInSpoke

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
(* Step 5 and rule 2: W has acknowledged no round that is newer than its promise says. *)
PromiseIsKept == renewed <= promise
(* Rule 1: a latched host acknowledges no peer. *)
LatchedIsSilent == renewed <= latched
(* Rule 4: the newest terms promise no end that the keeper does not hold. *)
ArmedIsHeld == said => expiry
=============================================================================
