------------------------------- MODULE Counts -------------------------------
(* The network plane while the cell changes: hosts die for good, come back and are added, and every majority is taken
   over fewer or more of them. S counts with the record it has read, the claimer with its own. What is shown is what
   the proof by time needs of the network: among those who will not acknowledge S any more is one who did, or was seen
   to end, since S last renewed. Time, the storage plane and the register are in the other specifications.

   A host that joins, joins behind an open claim: the record that it enters tells it of the claim. One whose life is
   proven over by its own promise is as good as promised, and may leave and enter the counts (decision 0196). *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Others,    \* all that may ever be in the cell beside S
          First,     \* those that are counted at first
          MaxEpochs,
          Removed    \* rules taken out

VARIABLES
    counts,   \* record: the counted hosts, S apart, one set an epoch
    known,    \* epoch of the record that S has read
    told,     \* a later epoch that a peer has told S's stand-in, which goes on showing the known one; 0 for none
    acks,     \* who acknowledged S's open round
    since,    \* who acknowledged S since the newest round that renewed it was sent
    shown,    \* per host: the epoch S showed it in the last request that it acknowledged, 0 for none
    up, joined, \* hosts with power; those whose present life is in the record
    claim,    \* "none", "CLAIMED", "PROVEN" by time
    bound,    \* hosts that know they must not acknowledge S
    promised, \* whose promises the claimer holds
    ended     \* record: whose newest life is proven over by its own promise, its kernel perhaps not

suspect == <<known, told, acks>>
evidence == <<since, shown>>
machines == <<up, joined>>
claimVars == <<claim, bound, promised, ended>>
vars == <<counts, suspect, evidence, machines, claimVars>>

Off(rule) == rule \in Removed
Suspect == "suspect"
Epochs == 1..Len(counts)
Counted == counts[Len(counts)]
Open == claim # "PROVEN"

(* S and these, out of S and the hosts that the epoch counts. *)
Majority(hosts, epoch) == 2 * (Cardinality(hosts \cap counts[epoch]) + 1) > Cardinality(counts[epoch]) + 1

(* Who is out of the counts acknowledges nobody, until it joins again. *)
Gone(epoch) == UNION {Others \ counts[e] : e \in IF Off("GoneUntilItJoins") THEN 1..epoch ELSE {epoch}}
Silent(epoch) == promised \cup Gone(epoch) \cup ended

Init == /\ counts = <<First>> /\ known = 1 /\ told = 0 /\ acks = {} /\ since = First
        /\ shown = [o \in Others |-> 0] /\ up = First /\ joined = First
        /\ claim = "none" /\ bound = {} /\ promised = {} /\ ended = {}

---------------------------------------------------------------------------
(* S. A round counts from its sending, by the record that S has when the last acknowledgement arrives. *)
SendAckRequest == acks' = {} /\ UNCHANGED <<counts, known, told, evidence, machines, claimVars>>

AckArrived(o) ==
    /\ o \in up /\ o \notin bound /\ o \notin acks /\ (o \in joined \/ Off("JoinedAcknowledge"))
    /\ acks' = acks \cup {o} /\ shown' = [shown EXCEPT ![o] = known]
    /\ since' = (IF \E e \in {known, told} \ {0} : Majority(acks', e) THEN acks' ELSE since \cup {o})
                \ ({o} \cap Silent(Len(counts)))
    /\ UNCHANGED <<counts, known, told, machines, claimVars>>

(* The stand-in renews by a majority of either epoch. The message may be late. *)
MessageArrived == /\ told' \in {e \in Epochs : e > known \/ Off("ToldIsNewer")}
                  /\ UNCHANGED <<counts, known, acks, evidence, machines, claimVars>>

(* A request that is heard and not acknowledged: S has latched, or the other one does not know the record yet. *)
AckRequestArrived(o) ==
    /\ o \in up /\ shown' = (IF Off("EpochOfTheAcknowledged") THEN [shown EXCEPT ![o] = known] ELSE shown)
    /\ UNCHANGED <<counts, suspect, since, machines, claimVars>>

(* A record in which the claim is proven ends S's lease, so no later one matters. *)
BallotsRead == /\ known < Len(counts) /\ known' = known + 1 /\ told' = 0
               /\ UNCHANGED <<counts, acks, evidence, machines, claimVars>>

(* S's next process goes on with the record that its predecessor showed. *)
SuspectStarted == /\ acks' = {} /\ known' = (IF Off("RecordSurvives") THEN 1 ELSE known) /\ told' = 0
                  /\ UNCHANGED <<counts, evidence, machines, claimVars>>

(* An idle host does not latch while its agent is stopped. Its next agent acknowledges only after a renewal, and the
   claim that proved it rules that out. *)
IdleStarted(o) == /\ o \in (up \cap ended) \ joined /\ Off("NoFreshLease") /\ joined' = joined \cup {o}
                  /\ UNCHANGED <<counts, suspect, evidence, up, claimVars>>

AgentStarted == SuspectStarted \/ \E o \in Others : IdleStarted(o)

---------------------------------------------------------------------------
(* The other hosts. *)
PowerLost(o) == /\ o \in up /\ up' = up \ {o} /\ joined' = joined \ {o} /\ bound' = bound \ {o}
                /\ shown' = [shown EXCEPT ![o] = IF o \in promised THEN @ ELSE 0]
                /\ UNCHANGED <<counts, suspect, since, claim, promised, ended>>

(* It latches, and acknowledges nobody until a later life of it joins. *)
LeaseLost(o) == /\ o \in joined /\ joined' = joined \ {o}
                /\ UNCHANGED <<counts, suspect, evidence, up, claimVars>>

HostBoots(o) == /\ o \notin up /\ up' = up \cup {o}
                /\ UNCHANGED <<counts, suspect, evidence, joined, claimVars>>

Room == Open /\ Len(counts) < MaxEpochs

HostJoined(o) ==
    /\ o \in up \ joined /\ joined' = joined \cup {o}
    /\ IF o \in Counted THEN Open /\ counts' = counts ELSE Room /\ counts' = Append(counts, Counted \cup {o})
    /\ bound' = (IF claim = "none" \/ Off("JoinsBehindClaim") THEN bound ELSE bound \cup {o})
    /\ ended' = (IF Off("EndedUntilItJoins") THEN ended ELSE ended \ {o})
    /\ UNCHANGED <<suspect, evidence, up, claim, promised>>

(* Proven HOST_GONE, or taken out of the cell with its life over. *)
HostLeft(o) == /\ Room /\ o \in Counted \ joined /\ counts' = Append(counts, Counted \ {o}) /\ ended' = ended \ {o}
               /\ UNCHANGED <<suspect, evidence, machines, claim, bound, promised>>

(* Any change of the record may take ended hosts out of the counts, or put them back. *)
StoreRecord == /\ Room /\ ended # {} /\ UNCHANGED <<suspect, evidence, machines, claimVars>>
               /\ \E next \in {Counted \ ended, Counted \cup ended} \ {Counted} : counts' = Append(counts, next)

(* By time, by its own word, or by an operator who is right.
   What a shell says ends VMs and no life (H1a). *)
OtherProven(o) == /\ Open /\ o \in Counted \ ended /\ (o \notin joined \/ Off("OnlyEndedLives"))
                  /\ ended' = ended \cup {o}
                  /\ UNCHANGED <<counts, suspect, evidence, machines, claim, bound, promised>>

---------------------------------------------------------------------------
(* The claimer. *)
Promise(o) == /\ o \in joined /\ bound' = bound \cup {o} /\ promised' = promised \cup {o}
              /\ UNCHANGED <<counts, suspect, evidence, machines, ended>>

ClaimDecided(o) == claim = "none" /\ claim' = "CLAIMED" /\ Promise(o)

PromiseReceived(o) == claim = "CLAIMED" /\ o \notin promised /\ claim' = claim /\ Promise(o)

(* S counts with an epoch between the newest it has shown and the one in force: those who are silent block each. *)
Newest == CHOOSE e \in 0..Len(counts) : /\ \A o \in promised : shown[o] <= e
                                        /\ e = 0 \/ \E o \in promised : shown[o] = e
BlockedBy(silent, epoch) ==
    \A e \in (IF Off("EveryEpochSince") THEN {epoch} ELSE {f \in 1..epoch : f >= Newest}) :
        ~Majority(Others \ silent, e)
Blocked(epoch) == BlockedBy(Silent(epoch), epoch)

SuspectProven ==
    /\ claim = "CLAIMED" /\ claim' = "PROVEN"
    /\ \E epoch \in (IF Off("ProofOfItsEpoch") THEN Epochs ELSE {Len(counts)}) : Blocked(epoch)
    /\ UNCHANGED <<counts, suspect, evidence, machines, bound, promised, ended>>

AbsenceProven(h) == IF h = Suspect THEN SuspectProven ELSE OtherProven(h)

Next == \/ SendAckRequest \/ BallotsRead \/ AgentStarted \/ StoreRecord \/ MessageArrived
        \/ \E h \in Others \cup {Suspect} : AbsenceProven(h)
        \/ \E o \in Others : \/ AckArrived(o) \/ AckRequestArrived(o) \/ PowerLost(o) \/ HostBoots(o) \/ HostJoined(o)
                             \/ LeaseLost(o) \/ HostLeft(o) \/ ClaimDecided(o) \/ PromiseReceived(o)

Spec == Init /\ [][Next]_vars
Same == Permutations(First) \cup Permutations(Others \ First)

---------------------------------------------------------------------------
(* The age that the claimer waits from is not older than S's last renewal, and there is none after the proof. Of the
   gone it waits for any that block together with its promises, so that holds for each such choice (decision 0007). *)
Relied == {some \in SUBSET Silent(Len(counts)) : promised \subseteq some /\ BlockedBy(some, Len(counts))}
RenewedBeforeLastSeen == claim = "PROVEN" => \A silent \in {Silent(Len(counts))} \cup Relied : silent \cap since # {}
=============================================================================
