------------------------------- MODULE Lease -------------------------------
(* The lease of one host S against time: both planes, the keeper, the latch, the claim with its mailbox and its
   promises, takeover of the claim, and the proof by time. One storage; the order of reads and writes over several
   storages is Witness.tla. What the record decides is one step here; the register is Register.tla.

   Every time is an age: ticks since something, measured by the clock of whoever keeps it and cut off where it no
   longer matters, so a run may be of any length. S has one clock, the other hosts share one; the two may drift apart
   by Drift ticks at most between any two moments. A pause is a host that takes no step; a late completion is one that
   comes after any number of ticks. *)
EXTENDS Naturals, Integers, FiniteSets

CONSTANTS Others,   \* the siblings of S
          TSelf, TWd, TSuspect, Drift,
          Keeper,   \* FALSE: no keeper, S stops at the very end of its lease (TWd is 0 then); for cells of three hosts
          Lead,     \* the keeper stops feeding this long before the expiry; 0 for a keeper of an earlier release
          Longer,   \* what a planned restart of an earlier release adds to the lease; 0: there is none
          Removed   \* rules taken out

VARIABLES
    lane,     \* S's lane: "idle", "started" (beat in flight), "landed" (beat on the storage, mailbox not yet read)
    start,    \* age of the start of the lane's operation
    lease,    \* age of S's last renewal: the expiry in the keeper's memory is TSelf after it
    round,    \* age of S's open round of requests, None if there is none
    acks,     \* who acknowledged it
    latched,  \* the agent's latch
    terms,    \* the longer lease: told by S, carried by the lane's beat, known to be stored and heard, in force
    stopped,  \* the keeper's latch: it saw the expiry
    checked,  \* the keeper stands between its check and its feed
    open,     \* a keeper holds the device; Linux feeds it once more when that keeper is killed
    fed,      \* age of the last feed
    runs,     \* S's protected VMs can still write
    lapsed,   \* age of the moment the lease first ended, None before; a ghost that only I3 reads
    fresh,    \* per sibling: S's slot changed since it read it
    seen,     \* per sibling: age of the end of the first read that showed the slot as it is
    shown,    \* what a planned restart left in S's slot, with the siblings that read it there, and those it was told
    told,     \* per sibling: the age of its last acknowledgement of S, as it would say in a promise
    bound,    \* siblings that are bound by the open claim
    boxes,    \* siblings whose mail for S with the open token is on the storage
    claim,    \* "none", "CLAIMED", "PROVEN" by time
    claimer, work, promised, evidence, raised, drift

suspectVars == <<lane, start, lease, round, acks, latched, terms>>
keeperVars == <<stopped, checked, open, fed, runs, lapsed>>
viewVars == <<fresh, seen, told, shown>>
claimVars == <<bound, boxes, claim, claimer, work, promised, evidence, raised>>
vars == <<suspectVars, keeperVars, viewVars, claimVars, drift>>

Off(rule) == rule \in Removed
None == -1
Nobody == "nobody"
Suspect == "suspect"
(* One timeout after the last timely feed, one for a late feed, one for the feed at the close. *)
Timeouts == 3 - Cardinality(Removed \cap {"TwoWatchdogTimes", "CloseFeeds"})
Wait == TSelf - Lead + Timeouts * TWd + (IF Off("Margin") THEN 0 ELSE Drift)
Cap == Wait + Longer
LeaseCap == TSelf + Longer
End == TSelf + (IF terms.used THEN Longer ELSE 0)
Older(age, cap) == IF age = None THEN None ELSE IF age < cap THEN age + 1 ELSE cap
Younger(a, b) == IF a < b THEN a ELSE b

Hosts == Cardinality(Others) + 1
Majority == Hosts \div 2 + 1
Blocking == (Hosts + 1) \div 2

Init ==
    /\ lane = "idle" /\ start = 0 /\ lease = 0 /\ round = None /\ acks = {} /\ latched = FALSE
    /\ stopped = FALSE /\ checked = FALSE /\ open = Keeper /\ fed = 0 /\ runs = TRUE /\ lapsed = None
    /\ fresh = [o \in Others |-> TRUE] /\ seen = [o \in Others |-> 0] /\ told = [o \in Others |-> 0]
    /\ terms = [told |-> FALSE, carried |-> FALSE, stored |-> FALSE, heard |-> FALSE, used |-> FALSE]
    /\ shown = [slot |-> FALSE, read |-> {}, heard |-> {}]
    /\ bound = {} /\ boxes = {} /\ claim = "none" /\ claimer = Nobody /\ work = "none" /\ promised = {}
    /\ evidence = 0 /\ raised = FALSE /\ drift \in 0..Drift

---------------------------------------------------------------------------
(* Time. The watchdog is hardware: S's clock cannot pass fed + TWd while S runs. *)
SuspectTick ==
    /\ (runs /\ Keeper) => fed < TWd
    /\ start' = IF lane = "idle" THEN 0 ELSE Older(start, LeaseCap)
    /\ lease' = Older(lease, LeaseCap)
    /\ round' = Older(round, LeaseCap)
    /\ fed' = IF runs /\ Keeper THEN fed + 1 ELSE 0
    /\ runs' = (runs /\ (Keeper \/ lease' < End))
    /\ lapsed' = IF ~runs' THEN None
                 ELSE IF lapsed = None /\ lease' >= End THEN 0 ELSE Older(lapsed, 3 * TWd - Lead)

OthersTick ==
    /\ seen' = [o \in Others |-> Older(seen[o], Cap)]
    /\ told' = [o \in Others |-> Older(told[o], Cap)]
    /\ evidence' = IF claim = "CLAIMED" THEN Older(evidence, Cap) ELSE 0

Untimed == UNCHANGED <<lane, acks, latched, terms, stopped, checked, open, fresh, shown, bound, boxes, claim,
                       claimer, work, promised, raised>>

Ticked ==
    /\ Untimed
    /\ \/ SuspectTick /\ OthersTick /\ drift' = drift
       \/ drift < Drift /\ SuspectTick /\ drift' = drift + 1 /\ UNCHANGED <<seen, told, evidence>>
       \/ drift > 0 /\ OthersTick /\ drift' = drift - 1 /\ UNCHANGED <<start, lease, round, fed, runs, lapsed>>

---------------------------------------------------------------------------
(* S: the core compares the lease with the clock before anything else, so a late completion finds it latched. *)
Live == runs /\ ~latched /\ (Off("Latch") \/ lease < End)

LeaseLost == /\ runs /\ ~latched /\ ~Off("Latch") /\ lease >= End /\ latched' = TRUE
             /\ UNCHANGED <<lane, start, lease, round, acks, terms, keeperVars, viewVars, claimVars, drift>>

Renewed(age) == lease' = Younger(lease, IF Off("RenewalAtStart") THEN 0 ELSE age)

BeatRound == /\ Live /\ lane = "idle" /\ lane' = "started" /\ start' = 0
             /\ terms' = [terms EXCEPT !.carried = terms.told]
             /\ UNCHANGED <<lease, round, acks, latched, keeperVars, viewVars, claimVars, drift>>

(* May land after S is dead: the fabric had it already. *)
BeatLands == /\ lane = "started" /\ lane' = "landed" /\ fresh' = [o \in Others |-> TRUE]
             /\ shown' = [shown EXCEPT !.slot = terms.carried]
             /\ UNCHANGED <<start, lease, round, acks, latched, terms, keeperVars, seen, told, claimVars, drift>>

(* The mailbox is read after the beat was acknowledged; a spent token has left `boxes`. *)
BeatRoundDone ==
    /\ Live /\ lane = "landed" /\ lane' = "idle" /\ start' = 0
    /\ IF boxes = {} \/ Off("MailboxRead") THEN Renewed(start) ELSE UNCHANGED lease
    /\ terms' = [terms EXCEPT !.stored = @ \/ (terms.told /\ terms.carried /\ (boxes = {} \/ Off("HeldIsNotStored")))]
    /\ UNCHANGED <<round, acks, latched, keeperVars, viewVars, claimVars, drift>>

SendAckRequest == /\ Live /\ round' = 0 /\ acks' = {}
                  /\ UNCHANGED <<lane, start, lease, latched, terms, keeperVars, viewVars, claimVars, drift>>

(* Who applied or promised a claim answers FENCED. Sending and arrival are one step: only the send time counts. *)
AckArrived(o) ==
    /\ Live /\ round # None /\ o \notin bound /\ o \notin acks
    /\ acks' = acks \cup {o}
    /\ told' = [told EXCEPT ![o] = 0]
    /\ shown' = [shown EXCEPT !.heard = IF terms.told THEN @ \cup {o} ELSE @ \ {o}]
    /\ IF Cardinality(acks) + 2 >= Majority
       THEN Renewed(round) /\ terms' = [terms EXCEPT !.heard = terms.told]
       ELSE UNCHANGED <<lease, terms>>
    /\ UNCHANGED <<lane, start, round, latched, keeperVars, fresh, seen, claimVars, drift>>

(* A new process of S's agent: the lease is in the keeper's memory, and an expired one is latched. *)
SuspectStarted ==
    /\ runs /\ round' = None /\ acks' = {} /\ lane' = (IF lane = "started" THEN "started" ELSE "idle")
    /\ start' = (IF lane = "started" THEN start ELSE 0)
    /\ latched' = (IF Off("ExpiredIsLatched") THEN FALSE ELSE latched \/ lease >= End)
    /\ lease' = (IF Off("ExpiredIsLatched") THEN 0 ELSE lease)
    /\ terms' = [terms EXCEPT !.told = terms.used /\ ~Off("KeeperBeforeBeat"), !.stored = FALSE, !.heard = FALSE]
    /\ UNCHANGED <<keeperVars, viewVars, claimVars, drift>>

(* Rule 4. In earlier releases a planned restart tells of a longer lease, which is in force once both majorities have heard of it; the next
   process takes it back from the keeper first, and from its beats then. *)
Leaving == /\ Longer > 0 /\ Live /\ ~terms.told /\ terms' = [terms EXCEPT !.told = TRUE] /\ round' = None /\ acks' = {}
           /\ UNCHANGED <<lane, start, lease, latched, keeperVars, viewVars, claimVars, drift>>

SetExpiry ==
    /\ Longer > 0 /\ Live
    /\ \/ /\ terms.told /\ ~terms.used
          /\ (terms.stored /\ terms.heard) \/ (Off("BothMajorities") /\ (terms.stored \/ terms.heard))
          /\ terms' = [terms EXCEPT !.used = TRUE]
       \/ /\ terms.used /\ lease < TSelf
          /\ terms' = [terms EXCEPT !.used = FALSE, !.told = FALSE, !.stored = FALSE, !.heard = FALSE]
    /\ UNCHANGED <<lane, start, lease, round, acks, latched, keeperVars, viewVars, claimVars, drift>>

(* Every way of withdrawing ends so. *)
Spent == /\ claim' = "none" /\ bound' = {} /\ boxes' = {} /\ work' = "none" /\ promised' = {} /\ claimer' = Nobody
         /\ evidence' = 0 /\ raised' = FALSE

---------------------------------------------------------------------------
(* The keeper: check and feed are two steps, and it may be stopped between them. For a new keeper, the feed is the
   opening of the device. Within Lead of the expiry it neither feeds nor latches. *)
KeeperChecked ==
    /\ Keeper /\ runs /\ ~stopped /\ ~checked
    /\ checked' = (lease + (IF Off("FeedStopsEarly") THEN 0 ELSE Lead) < End)
    /\ stopped' = (lease >= End /\ ~Off("KeeperLatch"))
    /\ UNCHANGED <<open, fed, runs, lapsed, suspectVars, viewVars, claimVars, drift>>

KeeperFed == /\ runs /\ checked /\ checked' = FALSE /\ open' = TRUE /\ fed' = 0
             /\ UNCHANGED <<stopped, runs, lapsed, suspectVars, viewVars, claimVars, drift>>

KeeperKilled == /\ runs /\ open /\ open' = FALSE /\ checked' = FALSE /\ fed' = 0
                /\ UNCHANGED <<stopped, runs, lapsed, suspectVars, viewVars, claimVars, drift>>

HostReset == /\ Keeper /\ runs /\ fed >= TWd /\ runs' = FALSE /\ checked' = FALSE /\ stopped' = FALSE /\ fed' = 0
             /\ open' = FALSE /\ lapsed' = None /\ UNCHANGED <<suspectVars, viewVars, claimVars, drift>>

---------------------------------------------------------------------------
(* The siblings. *)
Looked(o) == /\ fresh' = [fresh EXCEPT ![o] = FALSE]
             /\ seen' = [seen EXCEPT ![o] = IF fresh[o] THEN 0 ELSE @]
             /\ shown' = [shown EXCEPT !.read = IF shown.slot THEN @ \cup {o} ELSE @ \ {o}]

(* Before the raise a beat that moved withdraws the claim; after it the claimer may also wait on. *)
BeatsScanned(o) ==
    /\ fresh[o] /\ Looked(o)
    /\ IF claimer # o \/ claim # "CLAIMED" THEN UNCHANGED claimVars
       ELSE IF raised THEN evidence' = 0 /\ UNCHANGED <<bound, boxes, claim, claimer, work, promised, raised>>
       ELSE Spent
    /\ UNCHANGED <<suspectVars, keeperVars, told, drift>>

Silent(o) == seen[o] >= TSuspect /\ told[o] >= TSuspect

Begin(o) ==
    /\ claimer' = o /\ work' = "claimed" /\ promised' = {o} /\ bound' = bound \cup {o}
    /\ evidence' = Younger(seen[o], told[o])

ClaimDecided(o) ==
    /\ claim = "none" /\ (Silent(o) \/ Off("SuspectOnlySilent"))
    /\ claim' = "CLAIMED" /\ Begin(o)
    /\ UNCHANGED <<boxes, raised, suspectVars, keeperVars, viewVars, drift>>

(* A survivor, or its own claimer's next process, goes on under the same token and redoes steps 4 and 5. *)
ClaimTakenOver(o) ==
    /\ claim = "CLAIMED" /\ (claimer # o \/ work = "none") /\ (Silent(o) \/ Off("SuspectOnlySilent"))
    /\ IF Off("TakeoverRedoes")
       THEN /\ claimer' = o /\ bound' = bound \cup {o} /\ evidence' = Younger(seen[o], told[o])
            /\ UNCHANGED <<work, promised>>
       ELSE Begin(o)
    /\ UNCHANGED <<boxes, claim, raised, suspectVars, keeperVars, viewVars, drift>>

MailRound(o) ==
    /\ claim = "CLAIMED" /\ claimer = o /\ work = (IF Off("WriteThenRead") THEN "read" ELSE "claimed")
    /\ boxes' = boxes \cup {o} /\ work' = (IF Off("WriteThenRead") THEN "mailed" ELSE "written")
    /\ UNCHANGED <<bound, claim, claimer, promised, evidence, raised, suspectVars, keeperVars, viewVars, drift>>

(* The slot, read after the mail was acknowledged: one that moved withdraws the claim. *)
MailRoundDone(o) ==
    /\ claim = "CLAIMED" /\ claimer = o /\ work = (IF Off("WriteThenRead") THEN "claimed" ELSE "written")
    /\ LET unseen == Off("SlotRead")
           next == IF Off("WriteThenRead") THEN "read" ELSE "mailed"
       IN IF fresh[o] /\ ~unseen
          THEN Looked(o) /\ Spent
          ELSE /\ work' = next
               /\ UNCHANGED <<fresh, seen, shown, bound, boxes, claim, claimer, promised, evidence, raised>>
    /\ UNCHANGED <<told, suspectVars, keeperVars, drift>>

(* What a promiser saw within the suspicion time is no promise but a sign of life. *)
PromiseReceived(o) ==
    /\ claim = "CLAIMED" /\ work = "mailed" /\ o \notin promised
    /\ IF o \notin bound /\ ~Off("YoungPromiseIsSeen") /\ ~Silent(o)
       THEN Spent /\ UNCHANGED viewVars
       ELSE /\ promised' = promised \cup {o} /\ bound' = bound \cup {o}
            /\ evidence' = (IF Off("AgeOfPromise") THEN evidence ELSE Younger(evidence, told[o]))
            /\ UNCHANGED <<boxes, claim, claimer, work, raised, viewVars>>
    /\ UNCHANGED <<suspectVars, keeperVars, drift>>

Blocked == Off("Promises") \/ Cardinality(promised) >= Blocking

MailboxRaised ==
    /\ claim = "CLAIMED" /\ work = "mailed" /\ ~raised /\ Blocked /\ raised' = TRUE
    /\ UNCHANGED <<bound, boxes, claim, claimer, work, promised, evidence, suspectVars, keeperVars, viewVars, drift>>

(* By the claimer, or by the claimed host itself while its lease lives. *)
ClaimWithdrawn == /\ claim = "CLAIMED" /\ Spent /\ UNCHANGED <<suspectVars, keeperVars, viewVars, drift>>

(* The longest lease that anybody spoke of whose word the claimer has. *)
KnownLonger == claimer \in shown.read \/ (promised \cap shown.heard # {} /\ ~Off("TermsOfPromisers"))

AbsenceProven ==
    /\ claim = "CLAIMED" /\ work = "mailed" /\ Blocked /\ raised
    /\ evidence >= Wait + (IF KnownLonger THEN Longer ELSE 0)
    /\ claim' = "PROVEN"
    /\ UNCHANGED <<bound, boxes, claimer, work, promised, evidence, raised, suspectVars, keeperVars, viewVars, drift>>

(* A sibling's agent starts anew. Its promises are on tmpfs, and the record tells it of the claim before it
   acknowledges; what its predecessor acknowledged is unknown, so its ages begin now; a first read is a change. *)
SiblingStarted(o) ==
    /\ claim # "PROVEN"
    /\ told' = [told EXCEPT ![o] = IF Off("AgeFromProcessStart") THEN Cap ELSE 0]
    /\ fresh' = [fresh EXCEPT ![o] = ~Off("FirstReadIsChange")]
    /\ seen' = [seen EXCEPT ![o] = IF Off("FirstReadIsChange") THEN Cap ELSE 0]
    /\ shown' = [shown EXCEPT !.read = @ \ {o}, !.heard = IF o \in promised /\ o # claimer THEN @ ELSE @ \ {o}]
    /\ bound' = IF Off("PromiseSurvives") THEN bound \ {o} ELSE bound
    /\ IF claimer = o THEN evidence' = 0 /\ work' = "none" /\ promised' = {}
       ELSE UNCHANGED <<evidence, work, promised>>
    /\ UNCHANGED <<boxes, claim, claimer, raised, suspectVars, keeperVars, drift>>

AgentStarted(h) == IF h = Suspect THEN SuspectStarted ELSE SiblingStarted(h)

Next ==
    \/ Ticked \/ LeaseLost \/ BeatRound \/ BeatLands \/ BeatRoundDone \/ SendAckRequest
    \/ Leaving \/ SetExpiry
    \/ KeeperChecked \/ KeeperFed \/ KeeperKilled \/ HostReset \/ MailboxRaised \/ ClaimWithdrawn \/ AbsenceProven
    \/ \E o \in Others : \/ AckArrived(o) \/ BeatsScanned(o) \/ ClaimDecided(o) \/ ClaimTakenOver(o) \/ MailRound(o)
                         \/ MailRoundDone(o) \/ PromiseReceived(o)
    \/ \E h \in Others \cup {Suspect} : AgentStarted(h)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
(* I1 as far as time goes: what is proven by time does not run. *)
ProvenIsGone == claim = "PROVEN" => ~runs
(* I3: whom no witness saw for TSelf, stops. *)
StopsByItself == runs => lapsed < 3 * TWd - Lead
(* I5: the mailbox is never raised against a host whose renewal counted within the suspicion time. *)
SeenIsNotFenced == [][~raised /\ raised' => lease >= TSuspect - Drift]_vars
=============================================================================
