------------------------------ MODULE StandIn ------------------------------
(* Who speaks for one host W: its agent, the stand-in, or both. A peer S renews by W's acknowledgements. Lease.tla and
   Counts.tla rely on what W promises about them, and Terms.tla and Hold.tla on what W publishes; this module shows that
   both stay true. To its own lease, a stand-in is an agent whose storages hang.

   S numbers its rounds, and a number stands for the time at which the round was sent. Every process may pause between
   any two steps, and an agent may end between any two. The stand-in may take an agent for stalled at any time.

   Terms are a set of liberties: "unarmed", and "long" for a hold or a lone host's lease. *)
EXTENDS Naturals

CONSTANTS Rounds,    \* how many rounds S sends
          Liberties, \* those that W may take
          Removed    \* rules taken out

VARIABLES
    round,     \* S's newest round; it and every earlier one may arrive at W
    renewed,   \* the newest round that W acknowledged
    agent,     \* "none", "starting", "locked", "running"
    release,   \* the agent's: "lockless" writes no brief, "locking" reads no notes, "sharing" is the current one
    known,     \* the newest round that this host may have acknowledged, as the agent would say in a promise
    wire,      \* the tripwire is intact
    brief,     \* what the agent has left for the stand-in
    bound,     \* a promise about S is on tmpfs
    promise,   \* the round that the first promise named; None before
    latched,   \* the newest round when this incarnation latched; None before
    keeper,    \* the terms that the keeper enforces
    terms,     \* the terms that the agent publishes
    stage,     \* of those: "new", "carried" by a beat, "decided" to be given to the keeper
    announced, \* the long lease that the agent has announced to the stand-in
    said,      \* the terms with the highest sequence that anybody published for W
    outranked, \* the stand-in has used a higher sequence than the agent's next one
    notes,     \* the stand-in's: whether they are unread, and the newest round that it may have acknowledged
    standIn    \* where the stand-in is in its loop

process == <<agent, release, wire>>
witness == <<round, bound, promise, latched>>
lease == <<keeper, terms, stage, announced>>
heard == <<renewed, said, outranked>>
vars == <<process, witness, lease, heard, known, brief, notes, standIn>>

Off(rule) == rule \in Removed
None == Rounds + 1
Max(a, b) == IF a > b THEN a ELSE b
Long(some) == some \cap {"long"}
Empty == [valid |-> FALSE, bars |-> FALSE, terms |-> {}]
Current == [valid |-> TRUE, bars |-> bound, terms |-> terms \ {"long"}]
Idle == [at |-> "idle", got |-> 0, read |-> Empty, long |-> {}, newest |-> FALSE]
Read == [unread |-> FALSE, acked |-> 0]

Init == /\ round = 0 /\ renewed = 0 /\ agent = "running" /\ release = "sharing" /\ known = 0 /\ wire = TRUE
        /\ brief = Empty /\ bound = FALSE /\ promise = None /\ latched = None /\ keeper = {} /\ terms = {}
        /\ stage = "new" /\ announced = {} /\ said = {} /\ outranked = FALSE /\ notes = Read /\ standIn = Idle

SendAckRequest == /\ round < Rounds /\ round' = round + 1
                  /\ UNCHANGED <<process, bound, promise, latched, lease, heard, known, brief, notes, standIn>>

---------------------------------------------------------------------------
(* A lockless agent cuts the tripwire when it leaves its pid, before its uptime begins. The others take the lock first,
   and empty a brief that a lockless one may have outdated. *)
AgentLaunched == /\ agent = "none" /\ agent' = "starting" /\ known' = (IF Off("LockBeforeUptime") THEN round ELSE 0)
                 /\ UNCHANGED <<release, wire, witness, lease, heard, brief, notes, standIn>>

LockTaken == /\ agent = "starting" /\ agent' = "locked" /\ release' \in {"lockless", "locking", "sharing"}
             /\ wire' = (release' # "lockless") /\ notes' = Read
             /\ brief' = IF wire' /\ ~wire /\ ~Off("StaleBriefEmptied") THEN Empty ELSE brief
             /\ UNCHANGED <<witness, lease, heard, known, standIn>>

(* Its sequence numbers begin at its clock, so they are above any that the stand-in has drawn. *)
AgentStarted == /\ agent = "locked" /\ agent' = "running" /\ terms' = keeper /\ outranked' = FALSE
                /\ known' = IF Off("LockBeforeUptime") THEN known ELSE round
                /\ standIn' = [standIn EXCEPT !.newest = FALSE]
                /\ UNCHANGED <<release, wire, witness, keeper, stage, announced, renewed, said, brief, notes>>

(* By a crash, by its operator, or by the stand-in. An agent that cannot be killed just takes no further step. *)
AgentEnded == /\ agent # "none" /\ agent' = "none" /\ release' = "sharing" /\ known' = 0
              /\ terms' = {} /\ stage' = "new" /\ announced' = {}
              /\ UNCHANGED <<wire, witness, keeper, heard, brief, notes, standIn>>

Live == agent = "running" /\ latched = None
Briefed == release = "lockless" \/ brief = Current
(* The agent reads the notes before each decision. It may pause before the decision takes effect. *)
Informed == release # "sharing" \/ ~notes.unread

StandInSpoke ==
    /\ Live /\ ~Informed /\ stage # "decided" /\ notes' = Read
    /\ known' = IF Off("NotedAcksCount") THEN known ELSE Max(known, notes.acked)
    /\ stage' = IF Off("TermsAnew") THEN stage ELSE "new"
    /\ outranked' = (outranked /\ Off("SequenceJumps"))
    /\ standIn' = [standIn EXCEPT !.newest = @ /\ standIn.at = "looked"]
    /\ UNCHANGED <<process, witness, keeper, terms, announced, renewed, said, brief>>

SendAck == /\ Live /\ ~bound /\ renewed' = round /\ known' = round
           /\ UNCHANGED <<process, witness, lease, said, outranked, brief, notes, standIn>>

BriefStandIn == /\ Live /\ ~Briefed /\ brief' = Current
                /\ UNCHANGED <<process, witness, lease, heard, known, notes, standIn>>

Rest == UNCHANGED <<process, round, lease, heard, known, brief, notes, standIn>>

StorePromises == Live /\ Rounds > 0 /\ ~bound /\ bound' = TRUE /\ UNCHANGED <<promise, latched>> /\ Rest

PromiseMade == /\ Live /\ Informed /\ bound /\ promise = None /\ (Briefed \/ Off("BriefBeforePromise"))
               /\ promise' = known /\ UNCHANGED <<bound, latched>> /\ Rest

StoreLatch == Live /\ latched' = round /\ UNCHANGED <<bound, promise>> /\ Rest

(* Rule 4: the keeper loses a liberty at once, and gains one after it was published. *)
Others == UNCHANGED <<process, witness, renewed, outranked, known, brief, notes, standIn>>

Toggle(liberty) == /\ Live /\ liberty \in Liberties /\ stage # "decided" /\ stage' = "new"
                   /\ terms' = (IF liberty \in terms THEN terms \ {liberty} ELSE terms \cup {liberty})
                   /\ keeper' = keeper \cap terms' /\ UNCHANGED <<announced, said>> /\ Others
ArmedChanged == Toggle("unarmed")
HoldAsked == Toggle("long")

AnnounceLease == Live /\ announced' = Long(terms) /\ UNCHANGED <<keeper, terms, stage, said>> /\ Others

BeatRound == /\ Live /\ stage = "new" /\ (announced = Long(terms) \/ Off("AnnounceBeforeBeat")) /\ stage' = "carried"
             /\ said' = (IF outranked THEN said ELSE terms) /\ UNCHANGED <<keeper, terms, announced>> /\ Others

BeatRoundDone == /\ Live /\ Informed /\ stage = "carried" /\ (Briefed \/ Off("BriefBeforeDisarm")) /\ stage' = "decided"
                 /\ UNCHANGED <<keeper, terms, announced, said>> /\ Others

SetExpiry == /\ Live /\ stage = "decided" /\ stage' = "new" /\ keeper' = terms
             /\ UNCHANGED <<terms, announced, said>> /\ Others

---------------------------------------------------------------------------
(* The stand-in takes a request, looks whether it speaks for W, notes that it does, checks that the agent has changed
   nothing, and sends. So either it sees the agent's change, or the agent sees its note. *)
Unchanged == UNCHANGED <<process, witness, lease, known, brief>>

AckRequestArrived == /\ standIn.got = 0 /\ (standIn.at = "idle" \/ Off("LookAfterArrival"))
                     /\ standIn' = [standIn EXCEPT !.got = round] /\ Unchanged /\ UNCHANGED <<heard, notes>>

Longest == Long(keeper) \cup announced
MaySpeak == (release # "locking" \/ Off("YieldsToLock")) /\ (wire \/ Off("Tripwire"))

StandInLooked ==
    /\ standIn.at = "idle" /\ MaySpeak /\ brief.valid /\ (latched = None \/ Off("LatchSilences"))
    /\ standIn' = [standIn EXCEPT !.at = "looked", !.read = brief, !.long = Longest, !.newest = TRUE]
    /\ Unchanged /\ UNCHANGED <<heard, notes>>

Acked == IF standIn.read.bars THEN 0 ELSE standIn.got

StandInNoted == /\ standIn.at = "looked" /\ standIn' = [standIn EXCEPT !.at = "noted"]
                /\ notes' = [unread |-> TRUE, acked |-> Max(notes.acked, Acked)] /\ Unchanged /\ UNCHANGED heard

StandInLookedAgain ==
    /\ standIn.at = "noted" /\ Unchanged /\ UNCHANGED <<heard, notes>>
    /\ standIn' = IF (brief = standIn.read /\ Longest \subseteq standIn.long) \/ Off("LookAfterNote")
                  THEN [standIn EXCEPT !.at = "sure"] ELSE Idle

StandInSent ==
    /\ standIn.at = "sure" /\ standIn' = Idle /\ Unchanged /\ UNCHANGED notes
    /\ renewed' = Max(renewed, Acked) /\ outranked' = (outranked \/ (standIn.newest /\ Liberties # {}))
    /\ said' = IF standIn.newest THEN standIn.read.terms \cup standIn.long ELSE said

Next ==
    \/ SendAckRequest \/ AgentLaunched \/ LockTaken \/ AgentStarted \/ AgentEnded \/ StandInSpoke \/ SendAck
    \/ BriefStandIn \/ StorePromises \/ PromiseMade \/ StoreLatch \/ ArmedChanged \/ HoldAsked \/ AnnounceLease
    \/ BeatRound \/ BeatRoundDone \/ SetExpiry
    \/ AckRequestArrived \/ StandInLooked \/ StandInNoted \/ StandInLookedAgain \/ StandInSent

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
(* Step 5 and rule 2: W has acknowledged no round that is newer than its promise says. *)
PromiseIsKept == renewed <= promise
(* Rule 1: a latched host acknowledges no peer. *)
LatchedIsSilent == renewed <= latched
(* Rules 4 and 24: the newest terms promise no end, and no earlier one, than the keeper enforces. *)
TermsAreHeld == keeper \subseteq said
=============================================================================
