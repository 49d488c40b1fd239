-------------------------------- MODULE Vote --------------------------------
(* The stand-in of a host W promises to stop acknowledging a peer S, while no agent runs. The promise has to bind every
   later agent and stand-in of W, of any release. StandIn.tla covers the stand-in's acknowledgements beside an agent.

   S numbers its rounds, and a number stands for the time at which the round was sent. Every process may pause or end
   between any two steps, so an agent's whole life may fit between two steps of the stand-in. *)
EXTENDS Naturals

CONSTANTS Rounds,  \* how many rounds S sends
          Removed  \* rules taken out

VARIABLES
    round,   \* S's newest round
    renewed, \* the newest round that W acknowledged
    promise, \* the round that the stand-in's promise named; None before
    agent,   \* "none", "locked", "running"
    locks,   \* the agent is of a release that takes the lock
    bound,   \* the agent has read the promise
    file,    \* the list of promises on tmpfs has it
    brief,   \* "empty", "acknowledges" or "bars"
    wire,    \* the tripwire is intact
    mark,    \* the stand-in's mark on its page, which every agent clears when it takes the lock
    standIn  \* the stand-in's memory

process == <<agent, locks, bound>>
tmpfs == <<file, brief, wire, mark>>
vars == <<round, renewed, promise, process, tmpfs, standIn>>

Off(rule) == rule \in Removed
None == Rounds + 1
Fresh == [at |-> "idle", now |-> 0, ran |-> FALSE, looks |-> 0, last |-> 0]
At(step) == standIn.at = step
Go(step) == standIn' = [standIn EXCEPT !.at = step]
LockIsFree == agent = "none" \/ ~locks
StandInHoldsLock == standIn.at \in {"locked", "listed"} /\ ~Off("UnderTheLock")

Init == /\ round = 0 /\ renewed = 0 /\ promise = None /\ agent = "running" /\ locks = TRUE /\ bound = FALSE
        /\ file = FALSE /\ brief = "acknowledges" /\ wire = TRUE /\ mark = FALSE /\ standIn = Fresh

SendAckRequest == round < Rounds /\ round' = round + 1 /\ UNCHANGED <<renewed, promise, process, tmpfs, standIn>>

---------------------------------------------------------------------------
Agent == UNCHANGED <<round, promise, standIn>>

(* An agent without a stand-in takes no lock and cuts the tripwire. The next other agent empties the brief. *)
LockTaken == /\ agent = "none" /\ agent' = "locked" /\ locks' \in BOOLEAN /\ (locks' => ~StandInHoldsLock)
             /\ wire' = locks' /\ mark' = (mark /\ ~locks') /\ brief' = (IF locks' /\ ~wire THEN "empty" ELSE brief)
             /\ UNCHANGED <<renewed, bound, file>> /\ Agent

AgentStarted == agent = "locked" /\ agent' = "running" /\ bound' = file /\ UNCHANGED <<renewed, locks, tmpfs>> /\ Agent

AgentEnded == agent # "none" /\ agent' = "none" /\ locks' = TRUE /\ bound' = FALSE /\ UNCHANGED <<renewed, tmpfs>> /\ Agent

SendAck == agent = "running" /\ ~bound /\ renewed' = round /\ UNCHANGED <<process, tmpfs>> /\ Agent

StorePromises == agent = "running" /\ file' = bound /\ UNCHANGED <<renewed, process, brief, wire, mark>> /\ Agent

BriefStandIn == /\ agent = "running" /\ locks /\ brief' = (IF bound THEN "bars" ELSE "acknowledges")
                /\ UNCHANGED <<renewed, process, file, wire, mark>> /\ Agent

---------------------------------------------------------------------------
Alone == UNCHANGED <<round, process, wire>>
Only == Alone /\ UNCHANGED <<renewed, promise, file, brief, mark>>

(* A look reads the clock, sets the mark, and asks who has the lock. The first look that finds the mark set and the lock
   free shows that no agent runs. Its clock may be older than that agent's last acknowledgement; the next one's is not. *)
StandInTimed == At("idle") /\ standIn' = [standIn EXCEPT !.at = "timed", !.now = round] /\ Only

StandInMarked == /\ At("timed") /\ standIn' = [standIn EXCEPT !.at = "marked", !.ran = ~mark /\ ~Off("MarkShowsAgent")]
                 /\ mark' = TRUE /\ Alone /\ UNCHANGED <<renewed, promise, file, brief>>

Enough == IF Off("SecondLook") THEN 1 ELSE 2

StandInLooked ==
    /\ At("marked") /\ Only
    /\ standIn' = IF standIn.ran \/ ~LockIsFree THEN Fresh
                  ELSE IF standIn.looks = Enough THEN [standIn EXCEPT !.at = "idle"]
                  ELSE [standIn EXCEPT !.at = "idle", !.looks = @ + 1, !.last = standIn.now]

StandInSent == /\ At("idle") /\ wire /\ brief = "acknowledges" /\ renewed' = round
               /\ standIn' = [standIn EXCEPT !.last = IF Off("OwnAcksCount") THEN @ ELSE round]
               /\ Alone /\ UNCHANGED <<promise, file, brief, mark>>

StandInLocked == /\ At("idle") /\ standIn.looks = Enough /\ brief # "empty" /\ LockIsFree
                 /\ (mark \/ Off("MarkUnderTheLock")) /\ Go("locked") /\ Only

StandInListed == /\ At("locked") /\ Go("listed") /\ file' = (file \/ ~Off("PromiseIsListed"))
                 /\ Alone /\ UNCHANGED <<renewed, promise, brief, mark>>

StandInPromised ==
    /\ At("listed") /\ Go("idle") /\ brief' = (IF Off("BriefBars") THEN brief ELSE "bars")
    /\ promise' = IF promise = None /\ (wire \/ Off("TripwireLast")) THEN standIn.last ELSE promise
    /\ Alone /\ UNCHANGED <<renewed, file, mark>>

(* Its successor may be of a release that makes no promises, and only follows the brief. *)
StandInEnded == standIn' = Fresh /\ Only

Next == \/ SendAckRequest \/ LockTaken \/ AgentStarted \/ AgentEnded \/ SendAck \/ StorePromises \/ BriefStandIn
        \/ StandInTimed \/ StandInMarked \/ StandInLooked \/ StandInSent
        \/ StandInLocked \/ StandInListed \/ StandInPromised \/ StandInEnded

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
(* Step 5 and rule 2: W has acknowledged no round that is newer than the promise says. *)
PromiseIsKept == renewed <= promise
=============================================================================
