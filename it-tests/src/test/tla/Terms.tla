------------------------------- MODULE Terms -------------------------------
(* What S has promised of its own end, and what a claimer takes it for (rules 4 and 12, decision 0197). S arms before
   a VM may start and disarms when it has none; each change has a number, odd ones say "armed". Its beats and requests
   carry the newest, and a storage or a host may miss them for as long as it likes. What is shown is what the proof by
   time rests on: whom a claimer takes for armed, has a keeper that holds an expiry.

   Time is in Lease.tla, the order of reads and writes in Witness.tla, epochs in Counts.tla. *)
EXTENDS Naturals, Integers, FiniteSets, TLC

CONSTANTS Storages, Others, Claimer, MaxTerms,
          Removed   \* rules taken out

VARIABLES
    number,   \* of the terms that S tells
    keeper,   \* whether S's keeper holds an expiry
    lane,     \* per storage: the number of the beat that has landed, the mailbox not yet read; None for no beat
    slot,     \* per storage: the number it shows
    stored,   \* storages on which a beat with the present terms counted
    heard,    \* hosts that acknowledged the present terms
    told,     \* per host: the number of the last request it acknowledged, as it would say in a promise
    mail,     \* storages with the claimer's mail for S
    read,     \* those whose slot it has read since
    seen,     \* per storage: the number the claimer saw last
    promised, \* who will not acknowledge S any more, the claimer among them
    held,     \* whose promises the claimer's process has
    proven    \* by time

suspect == <<number, keeper, lane, slot, stored, heard>>
claim == <<mail, read, seen, promised, held, proven>>
vars == <<suspect, told, claim>>

Off(rule) == rule \in Removed
None == -1
Suspect == "suspect"
Armed(terms) == terms % 2 = 1
Most(some, all) == 2 * Cardinality(some) > Cardinality(all)
MostHosts(others) == 2 * (Cardinality(others) + 1) > Cardinality(Others) + 1

Init ==
    /\ number = 0 /\ keeper = FALSE /\ lane = [m \in Storages |-> None]
    /\ slot = [m \in Storages |-> 0] /\ stored = Storages /\ heard = Others
    /\ told = [o \in Others |-> 0] /\ mail = {} /\ read = {} /\ seen = [m \in Storages |-> None]
    /\ promised = {} /\ held = {} /\ proven = FALSE

---------------------------------------------------------------------------
(* S. A stronger promise reaches the keeper before anybody hears of it. *)
ArmedChanged ==
    /\ number < MaxTerms /\ number' = number + 1 /\ stored' = {} /\ heard' = {}
    /\ keeper' = (keeper \/ (Armed(number') /\ ~Off("KeeperFirst")))
    /\ UNCHANGED <<lane, slot, told, claim>>

(* A weaker one is in force when nobody can take S for stronger any more. *)
SetExpiry ==
    /\ IF Armed(number) THEN ~keeper ELSE keeper
    /\ \/ Armed(number)
       \/ (Most(stored, Storages) \/ Off("StoredFirst")) /\ (MostHosts(heard) \/ Off("HeardFirst"))
    /\ keeper' = ~keeper
    /\ UNCHANGED <<number, lane, slot, stored, heard, told, claim>>

(* It lands as it was when it began; one that lands after the terms have changed shows less, and counts for nothing. *)
BeatRound(m) == /\ lane[m] = None /\ lane' = [lane EXCEPT ![m] = number] /\ slot' = [slot EXCEPT ![m] = number]
                /\ UNCHANGED <<number, keeper, stored, heard, told, claim>>

BeatRoundDone(m) ==
    /\ lane[m] # None /\ lane' = [lane EXCEPT ![m] = None]
    /\ LET counts == lane[m] = number /\ (m \notin mail \/ Off("HeldIsNotStored"))
       IN stored' = IF counts THEN stored \cup {m} ELSE stored
    /\ UNCHANGED <<number, keeper, slot, heard, told, claim>>

AckArrived(o) == /\ o \notin promised /\ heard' = heard \cup {o} /\ told' = [told EXCEPT ![o] = number]
                 /\ UNCHANGED <<number, keeper, lane, slot, stored, claim>>

(* The next process finds the keeper's expiry and is armed until its first list of VMs; it counts on where the last
   one was. *)
SuspectStarted ==
    /\ keeper = Armed(number) \/ number < MaxTerms
    /\ number' = (IF Off("CountsOn") THEN (IF keeper THEN 1 ELSE 0)
                  ELSE IF keeper = Armed(number) THEN number ELSE number + 1)
    /\ stored' = {} /\ heard' = {}
    /\ lane' = [m \in Storages |-> None]
    /\ UNCHANGED <<keeper, slot, told, claim>>

---------------------------------------------------------------------------
(* The claimer, and those who promise. *)
ClaimDecided == /\ promised' = promised \cup {Claimer} /\ held = {} /\ held' = {Claimer}
                /\ UNCHANGED <<suspect, told, mail, read, seen, proven>>

MailRound(m) == /\ held # {} /\ m \notin mail /\ mail' = mail \cup {m}
                /\ UNCHANGED <<suspect, told, read, seen, promised, held, proven>>

MailRoundDone(m) == /\ held # {} /\ m \in mail \ read /\ read' = read \cup {m} /\ seen' = [seen EXCEPT ![m] = slot[m]]
                    /\ UNCHANGED <<suspect, told, mail, promised, held, proven>>

PromiseReceived(o) == /\ held # {} /\ o \notin held /\ promised' = promised \cup {o} /\ held' = held \cup {o}
                      /\ UNCHANGED <<suspect, told, mail, read, seen, proven>>

(* It has forgotten what it saw; its promises are on tmpfs. *)
OtherStarted(o) ==
    /\ told' = [told EXCEPT ![o] = None]
    /\ IF o = Claimer THEN held' = {} /\ read' = {} /\ seen' = [m \in Storages |-> None]
       ELSE UNCHANGED <<held, read, seen>>
    /\ UNCHANGED <<suspect, mail, promised, proven>>

AgentStarted(h) == IF h = Suspect THEN SuspectStarted ELSE OtherStarted(h)

(* A promise carries what its host had been told when it promised, which does not change after. *)
Shown == {seen[m] : m \in Storages} \cup {told[o] : o \in held}
Newest == CHOOSE n \in Shown : \A other \in Shown : other <= n

AbsenceProven ==
    /\ ~proven /\ Most(read, Storages) /\ ~MostHosts(Others \ held)
    /\ IF Off("NewestHolds") THEN \E n \in Shown : Armed(n) ELSE Armed(Newest)
    /\ proven' = TRUE /\ UNCHANGED <<suspect, told, mail, read, seen, promised, held>>

Next == \/ ArmedChanged \/ SetExpiry \/ ClaimDecided \/ AbsenceProven
        \/ \E m \in Storages : \/ BeatRound(m) \/ BeatRoundDone(m)
                               \/ MailRound(m) \/ MailRoundDone(m)
        \/ \E o \in Others : AckArrived(o) \/ PromiseReceived(o)
        \/ \E h \in Others \cup {Suspect} : AgentStarted(h)

Spec == Init /\ [][Next]_vars
Same == Permutations(Storages)

---------------------------------------------------------------------------
(* I1, as far as terms go: Lease.tla shows the rest of a host whose keeper holds an expiry. *)
ProvenHeldAnExpiry == proven => keeper
=============================================================================
