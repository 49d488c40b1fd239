------------------------------- MODULE Freeze -------------------------------
(* When may a frozen host resume? Its VMs write nothing while it is frozen, so peers prove it by time as usual, and then
   count it as having promised. Yet it still answers other frozen hosts.

   Time is reduced to who knows of a host's present lease, or of the round that may become one: the hosts that answered
   that round, and those that were proven after it was sent. A proof that relies on one of them waits until that lease
   is over (Lease.tla, Counts.tla). A live host may keep its lease for any time, as it does by storage. *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS Hosts,
          Suspects, \* the hosts that may freeze and be claimed
          Askers,   \* the hosts that try to resume
          Empties,  \* the hosts that freeze without a filter, because they have no VM
          Leavers,  \* the hosts that may leave the majorities once they are proven
          Confirmers, \* the hosts at which an operator may confirm a frozen host dead
          StandIns, \* the hosts whose agent may be away when a frozen host asks
          Removed   \* rules taken out

VARIABLES
    claimedAt, \* record: per host, the version that opened the claim on it; 0 for none
    goneAt,    \* record: per host, the version that took it out of the majorities; 0 for none
    proven,    \* record: the hosts that are proven, by time or by an operator
    confirmed, \* record: those among them that an operator confirmed dead
    known,     \* per host: the version that it has
    bound,     \* per host: the suspects that it has promised not to acknowledge
    state,     \* per host: "live", "frozen", "asking" while a round is open, "warned" if its probe met an agent's
               \* FENCED, or "doubted" if it met only a stand-in's
    away,      \* the hosts for which a stand-in answers
    acks,      \* per host: the live hosts that answered its round
    vouchers,  \* per host: the hosts, frozen ones too, whose answers passed the checks against its record
    knowers,   \* per host: who noted the time of its lease or round; itself stands for the storages
    since      \* per host: who was proven after that round was sent

record == <<claimedAt, goneAt, proven, confirmed>>
rounds == <<state, acks, vouchers, knowers, since>>
vars == <<record, known, bound, rounds, away>>

Off(rule) == rule \in Removed
Highest(numbers) == CHOOSE n \in numbers : \A m \in numbers : m <= n
Version == Highest({claimedAt[h] : h \in Hosts} \cup {goneAt[h] : h \in Hosts})
Counted(version) == {h \in Hosts : goneAt[h] \notin 1..version}
Majority(hosts, version) == 2 * Cardinality(hosts \cap Counted(version)) > Cardinality(Counted(version))
(* The version that a host puts in its answers. *)
Said(h) == Highest({known[h]} \cup IF Off("VersionOfPromises") THEN {} ELSE {claimedAt[s] : s \in bound[h]})

Each(value) == [h \in Hosts |-> value]
Init == /\ claimedAt = Each(0) /\ goneAt = Each(0) /\ proven = {} /\ known = Each(0) /\ bound = Each({})
        /\ state = Each("live") /\ acks = Each({}) /\ vouchers = Each({}) /\ since = Each({})
        /\ knowers = [h \in Hosts |-> {h}] /\ confirmed = {} /\ away \in SUBSET StandIns

---------------------------------------------------------------------------
Enter(h, next) ==
    /\ state' = [state EXCEPT ![h] = next]
    /\ acks' = [acks EXCEPT ![h] = {}] /\ vouchers' = [vouchers EXCEPT ![h] = {}]
    /\ UNCHANGED <<record, known, bound>>

(* Its lease or its round is over. *)
FreezeVms(h) == /\ h \in Suspects /\ state[h] # "frozen" /\ Enter(h, "frozen")
                /\ knowers' = [knowers EXCEPT ![h] = {}] /\ since' = [since EXCEPT ![h] = {}]

(* A probe precedes the round. That it reaches the host which took a confirmation is an assumption, not a rule. Any
   other FENCED may be lost, and could only prevent a resume. *)
Warned(h, by) == ~Off("ProbeReachesConfirmer") /\ \E o \in by : h \in bound[o]

SendAckRequest(h) == /\ h \in Askers /\ state[h] = "frozen" /\ UNCHANGED <<knowers, since>>
                     /\ Enter(h, IF Warned(h, Confirmers \ away) THEN "warned"
                                 ELSE IF Warned(h, Confirmers) THEN "doubted" ELSE "asking")

Vouches(o, h) == /\ Said(o) <= known[h] \/ Off("NoNewerRecord")
                 /\ state[o] = "live" \/ claimedAt[o] \notin 1..known[h] \/ Off("NoClaimOnFrozen")

(* Also an assumption: the answers of a host that was confirmed dead reach no frozen peer. Later proofs trust
   the operator that it is silent, and neither host can learn of the confirmation while both are cut off. *)
Unheard(o) == ~Off("ConfirmedIsUnheard") /\ o \in confirmed

(* A third assumption: by the time that the confirmer's agent is away, the agents with a lease have read the proof. *)
Informed(o, h) == ~Off("AgentsReadTheProof") /\ state[h] = "doubted" /\ h \in confirmed /\ o \notin away /\ state[o] = "live"

AckArrived(h, o) ==
    /\ state[h] \in {"asking", "warned", "doubted"} /\ o # h /\ ~Unheard(o) /\ ~Informed(o, h)
    /\ (h \notin bound[o] \/ (state[o] # "live" /\ Off("FrozenKeepsPromises")))
    /\ acks' = [acks EXCEPT ![h] = IF state[o] = "live" THEN @ \cup {o} ELSE @]
    /\ vouchers' = [vouchers EXCEPT ![h] = IF Vouches(o, h) THEN @ \cup {o} ELSE @]
    /\ knowers' = [knowers EXCEPT ![h] = IF state[o] = "live" \/ ~Off("FrozenNotesTime") THEN @ \cup {o} ELSE @]
    /\ UNCHANGED <<record, known, bound, state, since>>

(* A stand-in reads no record, so it reports a claim also after the withdrawal. *)
Overruled(h) == Majority((acks[h] \ away) \cup {h}, known[h]) \/ Off("OnlyAgentsOverrule")

ResumeVms(h) ==
    /\ state[h] = "asking" \/ (state[h] = "warned" /\ Off("FencedVetoes")) \/ (state[h] = "doubted" /\ Overruled(h))
    /\ h \in Counted(known[h])
    /\ \/ Majority(acks[h] \cup {h}, known[h])
       \/ Majority(vouchers[h] \cup {h}, known[h]) /\ Said(h) <= known[h]
    /\ Enter(h, "live") /\ UNCHANGED <<knowers, since>>

---------------------------------------------------------------------------
(* A renewal by storage, which every claimer sees, and a read of the record. *)
LiveHostReads(h) ==
    /\ h \in Suspects /\ state[h] = "live" /\ known' = [known EXCEPT ![h] = Version]
    /\ knowers' = [knowers EXCEPT ![h] = {h}] /\ since' = [since EXCEPT ![h] = {}]
    /\ UNCHANGED <<record, bound, state, acks, vouchers>>

(* Without a filter, a frozen host still reads the record, but renews nothing by it. It judges answers by the record
   that it has at the end. One that reads its own proof latches. *)
EmptyHostReads(h) ==
    /\ h \in Empties \ proven /\ state[h] # "live" /\ known' = [known EXCEPT ![h] = Version]
    /\ vouchers' = [vouchers EXCEPT ![h] = {o \in @ : o \in acks[h] \/ claimedAt[o] = 0}]
    /\ UNCHANGED <<record, bound, state, acks, knowers, since>>

BallotsRead(h) == LiveHostReads(h) \/ EmptyHostReads(h)

ClaimDecided(s) == /\ s \in Suspects /\ claimedAt[s] = 0 /\ claimedAt' = [claimedAt EXCEPT ![s] = Version + 1]
                   /\ UNCHANGED <<goneAt, proven, confirmed, known, bound, rounds>>

(* The promiser has the claim's record, but its agent's successor may find only the promise on tmpfs. *)
PromiseReceived(s, o) ==
    /\ claimedAt[s] > 0 /\ s \notin proven /\ o # s /\ bound' = [bound EXCEPT ![o] = @ \cup {s}]
    /\ UNCHANGED <<record, known, rounds>>

(* By whichever method a host is proven, it may have acknowledged its peers until then. *)
Prove(s) ==
    /\ proven' = proven \cup {s}
    /\ since' = [h \in Hosts |-> IF state[h] = "frozen" \/ h \in knowers[h] \cup {s} THEN {} ELSE since[h] \cup {s}]
    /\ UNCHANGED <<claimedAt, goneAt, known, bound, state, acks, vouchers, knowers>>

AbsenceProven(s) ==
    /\ claimedAt[s] > 0 /\ s \notin proven /\ s \notin knowers[s]
    /\ LET silent == ({o \in Hosts : s \in bound[o]} \ knowers[s]) \cup (proven \ since[s])
       IN \A version \in known[s]..Version : ~Majority(Hosts \ silent, version)
    /\ Prove(s) /\ UNCHANGED confirmed

(* The confirmation waives the promises of all other hosts, so a stand-in may go on acknowledging. *)
ConfirmDeadAsked(s) ==
    /\ state[s] = "frozen" /\ \E o \in Confirmers : s \in bound[o]
    /\ s \notin proven /\ Prove(s) /\ confirmed' = confirmed \cup {s}

HostLeft(s) == /\ s \in Leavers \cap proven /\ goneAt[s] = 0 /\ goneAt' = [goneAt EXCEPT ![s] = Version + 1]
               /\ UNCHANGED <<claimedAt, proven, confirmed, known, bound, rounds>>

Next == \E h \in Hosts : \/ FreezeVms(h) \/ SendAckRequest(h) \/ ResumeVms(h) \/ BallotsRead(h) \/ ClaimDecided(h)
                         \/ AbsenceProven(h) \/ ConfirmDeadAsked(h) \/ HostLeft(h)
                         \/ \E o \in Hosts : AckArrived(h, o) \/ PromiseReceived(h, o)

Spec == Init /\ [][away' = away /\ Next]_vars
Same == Permutations(Hosts \ Suspects)

---------------------------------------------------------------------------
ProvenStaysFrozen == \A h \in proven : state[h] # "live"
(* Must fail: a host does resume on the answers of frozen hosts alone. *)
NeverResumes == [][\A h \in Hosts : state[h] = "asking" /\ acks[h] = {} => state'[h] # "live"]_vars
(* Must fail: a host does resume past a stand-in's FENCED. *)
NeverOverrules == [][\A h \in Hosts : state[h] = "doubted" => state'[h] # "live"]_vars
=============================================================================
