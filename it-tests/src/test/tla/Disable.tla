------------------------------ MODULE Disable ------------------------------
(* qf cell disable and qf cell enable (rule 32). The orders have numbers, and the odd ones disable. Each host hears of
   an order at any time, or never. S starts out armed, and C may claim it at any time. A disabled S gives up its
   watchdog as soon as a storage majority has its new terms, because the hosts of a majority may be dead.
   A disabled host takes part in fencing S only while it holds an operator's confirmation that S is dead. That may be
   wrong, and reaches each host at any time, or never. It must not make a proof by time wrong too.

   The terms have numbers as in Terms.tla, and the odd ones say "armed". Time is in Lease.tla. *)
EXTENDS Naturals, Integers, FiniteSets, TLC

CONSTANTS Storages, Others, Claimer, MaxOrders,
          Removed   \* rules taken out

VARIABLES
    order,    \* per host: the newest order that it has heard of
    sure,     \* the hosts that hold a confirmation
    number,   \* of the terms that S publishes
    keeper,   \* whether S's keeper holds an expiry
    slot,     \* per storage: the terms of S's last beat
    stored,   \* storages on which S has written its present terms, and has then found no mail
    told,     \* per host: the terms of the last request that it has acknowledged since its agent started
    held,     \* the hosts that have promised under the open claim; empty without a claim
    mail,     \* storages with the claim in S's mailbox
    seen,     \* per storage: the terms that C has read after its mail
    proven,   \* by time
    trespass  \* a disabled host without a confirmation has taken part in fencing

suspect == <<number, keeper, slot, stored>>
claim == <<held, mail, seen, proven, trespass>>
operator == <<order, sure>>
vars == <<operator, suspect, told, claim>>

Off(rule) == rule \in Removed
None == -1
Suspect == "suspect"
Hosts == Others \cup {Suspect}
Odd(n) == n # None /\ n % 2 = 1
Disabled(h) == Odd(order[h])
Abstains(h) == Disabled(h) /\ h \notin sure
Most(some, all) == 2 * Cardinality(some) > Cardinality(all)
MostHosts(others) == 2 * (Cardinality(others) + 1) > Cardinality(Hosts)
Unread == [m \in Storages |-> None]

Init ==
    /\ order = [h \in Hosts |-> 0] /\ number = 1 /\ keeper = TRUE /\ slot = [m \in Storages |-> 1] /\ stored = Storages
    /\ sure = {} /\ told = [o \in Others |-> 1] /\ held = {} /\ mail = {} /\ seen = Unread /\ proven = FALSE /\ trespass = FALSE

(* From the command or from a peer. An older order changes nothing. *)
SwitchHeard(h) == /\ \E n \in order[h] + 1 .. MaxOrders : order' = [order EXCEPT ![h] = n]
                  /\ UNCHANGED <<sure, suspect, told, claim>>

(* A host takes a confirmation, or drops it. *)
ConfirmDeadAsked(o) == /\ sure' = IF o \in sure THEN sure \ {o} ELSE sure \cup {o}
                       /\ UNCHANGED <<order, suspect, told, claim>>

---------------------------------------------------------------------------
(* S. Stronger terms reach the keeper before S publishes them. *)
ArmedChanged == /\ Odd(number) = Disabled(Suspect) /\ number' = number + 1 /\ stored' = {}
                /\ keeper' = (keeper \/ Odd(number')) /\ UNCHANGED <<operator, slot, told, claim>>

(* Without the rule, it is enough that most hosts are disabled and have acknowledged the new terms. *)
SetExpiry ==
    /\ keeper /\ ~Odd(number) /\ keeper' = FALSE
    /\ \/ Most(stored, Storages)
       \/ Off("StoredFirst") /\ MostHosts({o \in Others : Disabled(o) /\ told[o] = number})
    /\ UNCHANGED <<operator, number, slot, stored, told, claim>>

BeatRound(m) == slot' = [slot EXCEPT ![m] = number] /\ UNCHANGED <<operator, number, keeper, stored, told, claim>>

BeatRoundDone(m) == /\ slot[m] = number /\ (m \notin mail \/ Off("HeldIsNotStored")) /\ stored' = stored \cup {m}
                    /\ UNCHANGED <<operator, number, keeper, slot, told, claim>>

AckArrived(o) == o \notin held /\ told' = [told EXCEPT ![o] = number] /\ UNCHANGED <<operator, suspect, claim>>

AgentStarted(o) == told' = [told EXCEPT ![o] = None] /\ UNCHANGED <<operator, suspect, claim>>

---------------------------------------------------------------------------
(* C, and those who promise. A promise that was made stays until its claim is withdrawn. *)
TakesPart(h) == (~Abstains(h) \/ Off("DisabledRefuses")) /\ trespass' = (trespass \/ Abstains(h))

PromiseReceived(o) == /\ (held # {} \/ o = Claimer) /\ TakesPart(o) /\ held' = held \cup {o}
                      /\ UNCHANGED <<operator, suspect, told, mail, seen, proven>>

MailRound(m) == /\ held # {} /\ TakesPart(Claimer) /\ mail' = mail \cup {m}
                /\ UNCHANGED <<operator, suspect, told, held, seen, proven>>

MailRoundDone(m) == /\ m \in mail /\ seen[m] = None /\ seen' = [seen EXCEPT ![m] = slot[m]]
                    /\ UNCHANGED <<operator, suspect, told, held, mail, proven, trespass>>

AttemptEnded == /\ Abstains(Claimer) /\ ~proven /\ held' = {} /\ mail' = {} /\ seen' = Unread
                /\ UNCHANGED <<operator, suspect, told, proven, trespass>>

Shown == {seen[m] : m \in Storages} \cup {told[o] : o \in held}

AbsenceProven ==
    /\ Most({m \in Storages : seen[m] # None}, Storages) /\ ~MostHosts(Others \ held)
    /\ Odd(CHOOSE n \in Shown : \A other \in Shown : other <= n)
    /\ TakesPart(Claimer) /\ proven' = TRUE /\ UNCHANGED <<operator, suspect, told, held, mail, seen>>

Next == \/ ArmedChanged \/ SetExpiry \/ AttemptEnded \/ AbsenceProven
        \/ \E h \in Hosts : SwitchHeard(h)
        \/ \E m \in Storages : \/ BeatRound(m) \/ BeatRoundDone(m)
                               \/ MailRound(m) \/ MailRoundDone(m)
        \/ \E o \in Others : AckArrived(o) \/ PromiseReceived(o) \/ AgentStarted(o) \/ ConfirmDeadAsked(o)

Spec == Init /\ [][Next]_vars
Same == Permutations(Storages)

---------------------------------------------------------------------------
(* I1, as far as terms go: no peer relies on a watchdog that was given up. *)
ProvenHeldAnExpiry == proven => keeper

DisabledFencesNobody == ~trespass
=============================================================================
