------------------------------- MODULE Permit -------------------------------
(* The cell record and what hangs on it: joins, claims and their stages, takeover, power with and without an intent,
   SSH, an operator's confirmation, rebirth, the boot barrier, and permits from grant to start. One VM.
   The record is one linearizable value here
   (Register.tla shows that), every decision one step. Time is gone: the rung `time` may be climbed only when an armed
   host is dead (Lease.tla shows that), and at any moment when the keeper holds no expiry. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Hosts, MaxBoot, MaxClaims, MaxPermits, Rungs, First,
          Steady,   \* hosts that never lose power and never get the VM; where there are such, they are fenced by
                    \* the shell only and the others by power only: keeps three hosts small
          Moves,    \* whether the VM migrates
          Removed   \* rules taken out

VARIABLES
    up, boot,  \* the machine, and which kernel boot it is in or was in last
    runs,      \* the VM's process is here
    hook,      \* permit that the hook was told is redeemed, its process not yet there; 0 for none
    barrier,   \* start barrier on tmpfs
    arm,       \* "off", "keeper" (expiry set), "published" (and both majorities know)
    joined,    \* record: newest joined incarnation, 0 for none
    gone,      \* record: proven HOST_GONE
    claims,    \* record: the claims, their place is their token
    permits,   \* record: the permits
    said,      \* incarnation of the host whose word "not here" some gate holds, 0 for none
    flying,    \* per claim: whose power command is on its way, or about to be sent by one who is stopped
    shell,     \* per claim: a shell has put the barrier and not yet listed
    stale,     \* a fence ended a VM of another incarnation than its claim's
    late,      \* the host lost power under the VM, whose last writes may still land; only with "status" or "operator"
    status,    \* how often its fence device has reported off in a row, and the incarnation joined at the first query
    confirmed  \* the incarnation that an operator has confirmed dead, 0 for none

machine == <<up, boot, runs, hook, barrier, arm>>
record == <<joined, gone, claims, permits>>
death == <<late, status, confirmed>>
flight == <<said, flying, shell, stale, death>>
vars == <<machine, record, flight>>

Off(rule) == rule \in Removed
Claims == 1..Len(claims)
Permits == 1..Len(permits)
Open(k) == claims[k].stage \in {"CLAIMED", "POWER_INTENT"}
Standing(k) == Open(k) \/ claims[k].stage = "PROVEN"
Claimed(h, i) == \E k \in Claims : Standing(k) /\ claims[k].suspect = h /\ i <= claims[k].life
Barred(h) == \E k \in Claims : Open(k) /\ claims[k].suspect = h
Member(h) == up[h] /\ joined[h] = boot[h]
Works(k) == LET c == claims[k].claimer IN Member(c) /\ claims[k].claimerLife = boot[c]
Stage(k, stage) == claims' = [claims EXCEPT ![k].stage = stage]
PermitOpen(p) == permits[p].stage \in {"GRANTED", "REDEEMED"}

(* The VM runs on First, by a permit that was redeemed there. *)
Init ==
    /\ up = [h \in Hosts |-> TRUE] /\ boot = [h \in Hosts |-> 1] /\ runs = [h \in Hosts |-> h = First]
    /\ hook = [h \in Hosts |-> 0] /\ barrier = [h \in Hosts |-> FALSE]
    /\ arm = [h \in Hosts |-> IF h = First THEN "published" ELSE "off"]
    /\ joined = boot /\ gone = [h \in Hosts |-> FALSE] /\ claims = <<>>
    /\ permits = <<[on |-> First, life |-> 1, basis |-> 0, stage |-> "REDEEMED"]>>
    /\ said = [h \in Hosts |-> 0] /\ flying = [k \in 1..MaxClaims |-> {}]
    /\ shell = [k \in 1..MaxClaims |-> FALSE] /\ stale = FALSE
    /\ late = [h \in Hosts |-> FALSE] /\ status = [h \in Hosts |-> [life |-> 0, offs |-> 0]]
    /\ confirmed = [h \in Hosts |-> 0]

---------------------------------------------------------------------------
(* Machines. *)
Down(h) == /\ up' = [up EXCEPT ![h] = FALSE] /\ runs' = [runs EXCEPT ![h] = FALSE] /\ hook' = [hook EXCEPT ![h] = 0]
           /\ barrier' = [barrier EXCEPT ![h] = FALSE] /\ arm' = [arm EXCEPT ![h] = "off"]
           /\ late' = [late EXCEPT ![h] = @ \/ (runs[h] /\ Rungs \cap {"status", "operator"} # {})]

PowerLost(h) == /\ h \notin Steady /\ up[h] /\ Down(h)
                /\ UNCHANGED <<boot, record, said, flying, shell, stale, status, confirmed>>

LateWriteLands(h) == /\ late[h] /\ late' = [late EXCEPT ![h] = FALSE]
                     /\ UNCHANGED <<machine, record, said, flying, shell, stale, status, confirmed>>

(* At any moment, so this covers a peer that switches the host on again, however late its command lands. *)
HostBoots(h) == /\ ~up[h] /\ boot[h] < MaxBoot /\ up' = [up EXCEPT ![h] = TRUE] /\ boot' = [boot EXCEPT ![h] = @ + 1]
                /\ UNCHANGED <<runs, hook, barrier, arm, record, flight>>

(* A new kernel boot id is the proof that the life before is over: claims on it are proven, its permits end. What a
   power intent started may still be on its way, so that stays open. A host waits the flight time after boot. *)
HostJoined(h) ==
    /\ ~late[h]
    /\ up[h] /\ joined[h] < boot[h] /\ joined' = [joined EXCEPT ![h] = boot[h]] /\ gone' = [gone EXCEPT ![h] = FALSE]
    /\ claims' = [k \in Claims |-> IF claims[k].stage = "CLAIMED" /\ claims[k].suspect = h
                                   THEN [claims[k] EXCEPT !.stage = "PROVEN", !.level = "HOST_GONE"] ELSE claims[k]]
    /\ permits' = [p \in Permits |-> IF PermitOpen(p) /\ permits[p].on = h
                                     THEN [permits[p] EXCEPT !.stage = "ENDED"] ELSE permits[p]]
    /\ UNCHANGED <<machine, flight>>

(* Terms: the keeper first, then out; back only with nothing here or on its way. *)
Needed(h) == runs[h] \/ hook[h] # 0 \/ \E p \in Permits : permits[p].stage = "REDEEMED" /\ permits[p].on = h
ArmedChanged(h) ==
    /\ Member(h) /\ h \notin Steady
    /\ \/ arm[h] = "off" /\ arm' = [arm EXCEPT ![h] = "keeper"]
       \/ arm[h] = "keeper" /\ arm' = [arm EXCEPT ![h] = "published"]
       \/ arm[h] = "published" /\ ~Needed(h) /\ arm' = [arm EXCEPT ![h] = "keeper"]
       \/ arm[h] = "keeper" /\ ~Needed(h) /\ arm' = [arm EXCEPT ![h] = "off"]
    /\ UNCHANGED <<up, boot, runs, hook, barrier, record, flight>>

---------------------------------------------------------------------------
(* Claims. *)
Fit(c, s) == c # s /\ Member(c) /\ ~gone[c] /\ (Off("ClaimedMayNotClaim") \/ ~Claimed(c, boot[c]))

ClaimOpened(c, s) ==
    /\ Len(claims) < MaxClaims /\ Fit(c, s)
    /\ \E life \in IF Off("OnlyJoinedLives") THEN 1..joined[s] ELSE {joined[s]} :
         /\ ~\E k \in Claims : Standing(k) /\ claims[k].suspect = s /\ claims[k].life = life
         /\ claims' = Append(claims, [suspect |-> s, life |-> life, claimer |-> c, claimerLife |-> boot[c],
                                      stage |-> "CLAIMED", level |-> "NONE"])
    /\ UNCHANGED <<machine, joined, gone, permits, flight>>

(* The claimer has both statuses already (PowerLooked), and commits claim and proof in one change. *)
ClaimedAndProven(c, s) ==
    /\ "status" \in Rungs /\ Len(claims) < MaxClaims /\ Fit(c, s)
    /\ status[s].offs >= IF Off("BothStatusesFirst") THEN 1 ELSE 2
    /\ status[s].life = joined[s] \/ Off("StatusOfTheJoined")
    /\ ~\E k \in Claims : Standing(k) /\ claims[k].suspect = s /\ claims[k].life = joined[s]
    /\ claims' = Append(claims, [suspect |-> s, life |-> joined[s], claimer |-> c, claimerLife |-> boot[c],
                                 stage |-> "PROVEN", level |-> "HOST_GONE"])
    /\ gone' = [gone EXCEPT ![s] = TRUE] /\ UNCHANGED <<machine, joined, permits, flight>>

ClaimDecided(c, s) == ClaimOpened(c, s) \/ ClaimedAndProven(c, s)

(* For any reason: the claimer sees the suspect, is unfit, is in shadow mode or shuts down, or the suspect objects.
   After a kill by SSH the code writes ABANDONED instead. Only the storm guard, not modelled, tells them apart. *)
ClaimWithdrawn(k) ==
    /\ claims[k].stage = "CLAIMED" /\ (Member(claims[k].claimer) \/ Member(claims[k].suspect))
    /\ Stage(k, "WITHDRAWN") /\ UNCHANGED <<machine, joined, gone, permits, flight>>

(* A peer ends an open intent only when its holder is gone or has ended, and its command has had its flight time: a
   holder that is merely without VMs may still send it. The level "ENDED" is VMS_GONE by a method that also ends the
   incarnation. That kernel may still run a fence agent, so the peer first waits for the deadline of the call. *)
HolderProofs(k) == {j \in Claims : /\ claims[j].stage = "PROVEN" /\ claims[j].suspect = claims[k].claimer
                                   /\ claims[k].claimerLife <= claims[j].life}
HolderOver(k) == \E j \in HolderProofs(k) :
    \/ Off("TwoLevels")
    \/ claims[j].level = "HOST_GONE" /\ claims[k].claimer \notin flying[k]
    \/ /\ claims[j].level = "ENDED" /\ ~Off("EndsWithHolder")
       /\ claims[k].claimer \notin flying[k] \/ (Off("CallRunsOut") /\ up[claims[k].claimer])
MayPass(k) == claims[k].stage = "CLAIMED" \/ (claims[k].stage = "POWER_INTENT" /\ Off("IntentNotTakenOver"))

(* At any moment: the claimer may be silent, may have restarted, or may hand the claim on itself. *)
ClaimPassed(c, k) ==
    /\ MayPass(k) /\ claims[k].claimer # c /\ Fit(c, claims[k].suspect)
    /\ claims' = [claims EXCEPT ![k].claimer = c, ![k].claimerLife = boot[c]]
    /\ UNCHANGED <<machine, joined, gone, permits, flight>>

(* An intent stays with its holder and keeps barring the suspect. A peer goes on under a new claim, at any moment. *)
Superseded(k) == \E j \in Claims :
    j > k /\ Standing(j) /\ claims[j].suspect = claims[k].suspect /\ claims[j].life = claims[k].life
IntentSuperseded(c, k) ==
    /\ Len(claims) < MaxClaims /\ claims[k].stage = "POWER_INTENT" /\ ~Superseded(k)
    /\ claims[k].claimer # c /\ Fit(c, claims[k].suspect) /\ joined[claims[k].suspect] = claims[k].life
    /\ claims' = Append(IF Off("IntentOutlivesProof") THEN [claims EXCEPT ![k].stage = "ABANDONED"] ELSE claims,
                        [claims[k] EXCEPT !.claimer = c, !.claimerLife = boot[c], !.stage = "CLAIMED"])
    /\ UNCHANGED <<machine, joined, gone, permits, flight>>

ClaimTakenOver(c, k) == ClaimPassed(c, k) \/ IntentSuperseded(c, k)

(* A holder of an earlier release does not know that it is superseded. *)
Leads(k) == ~Superseded(k) \/ "old-holder" \in Rungs \/ Off("OnlyNewestProves")

Proven(k, level) ==
    /\ claims' = [claims EXCEPT ![k].stage = "PROVEN", ![k].level = level]
    /\ gone' = [gone EXCEPT ![claims[k].suspect] = @ \/ (level = "HOST_GONE" /\ joined[claims[k].suspect] = claims[k].life)]
    /\ UNCHANGED <<joined, permits>>

Dead(k) == ~up[claims[k].suspect] \/ boot[claims[k].suspect] # claims[k].life

Landed(k) == claims[k].claimer \notin flying[k]

(* A proof by any method ends an intent, so it waits until no power command can land. *)
MayProve(k) == Open(k) /\ Leads(k) /\ Works(k) /\ (Landed(k) \/ Off("ProofWaitsForOff"))

(* A keeper that holds an expiry has ended the host by then; a host without one is not proven by time. *)
ByTime(k) ==
    /\ "time" \in Rungs /\ MayProve(k) /\ ~late[claims[k].suspect]
    /\ Dead(k) \/ (Off("UnarmedIsUnproven") /\ arm[claims[k].suspect] = "off")
    /\ Proven(k, "HOST_GONE") /\ UNCHANGED <<machine, flight>>

(* The shell: barrier, then list, kill and verify; boot id and kill in one command. *)
FenceBySsh(k) ==
    /\ "ssh" \in Rungs /\ (Steady = {} \/ claims[k].suspect \in Steady) /\ claims[k].stage = "CLAIMED" /\ Works(k) /\ ~shell[k] /\ up[claims[k].suspect]
    /\ shell' = [shell EXCEPT ![k] = TRUE]
    /\ barrier' = [barrier EXCEPT ![claims[k].suspect] = @ \/ (~Off("StartBarrier") /\ ~Dead(k))]
    /\ UNCHANGED <<up, boot, runs, hook, arm, record, said, flying, stale, death>>

(* The command runs on the suspect, whatever became of its claimer; the answer counts only for a claim still open. *)
SshFinished(k) ==
    /\ shell[k] /\ shell' = [shell EXCEPT ![k] = FALSE]
    /\ LET s == claims[k].suspect
           hit == up[s] /\ (Off("KillByIncarnation") \/ ~Dead(k))
       IN /\ runs' = [runs EXCEPT ![s] = @ /\ ~hit]
          /\ stale' = (stale \/ (hit /\ Dead(k) /\ runs[s]))
          /\ IF hit /\ MayProve(k) THEN Proven(k, "VMS_GONE") ELSE UNCHANGED record
    /\ UNCHANGED <<up, boot, hook, barrier, arm, said, flying, death>>

PowerIntended(k) == /\ "power" \in Rungs /\ claims[k].suspect \notin Steady /\ claims[k].stage = "CLAIMED" /\ Works(k) /\ Stage(k, "POWER_INTENT")
                    /\ UNCHANGED <<machine, joined, gone, permits, flight>>

(* No incarnation can bind a power command. A holder that has ended may never read that its intent is abandoned, so
   no command begins after the lease of its sender. *)
RunPower(k) ==
    /\ IF \E j \in HolderProofs(k) : claims[j].level = "ENDED"
       THEN Off("OffWithinLease") /\ claims[k].stage \in {"POWER_INTENT", "ABANDONED"}
       ELSE claims[k].stage = "POWER_INTENT"
    /\ Works(k) /\ flying' = [flying EXCEPT ![k] = @ \cup {claims[k].claimer}]
    /\ UNCHANGED <<machine, record, said, shell, stale, death>>

PowerLanded(k) ==
    /\ \E c \in flying[k] : flying' = [flying EXCEPT ![k] = @ \ {c}]
    /\ LET s == claims[k].suspect IN
         IF up[s] THEN Down(s) /\ stale' = (stale \/ (boot[s] # claims[k].life /\ runs[s]))
         ELSE UNCHANGED <<up, runs, hook, barrier, arm, stale, late>>
    /\ UNCHANGED <<boot, record, said, shell, status, confirmed>>

(* Off, seen by a second status call, after the fence agent's process and the command's flight time are over. *)
ByPower(k) ==
    /\ claims[k].stage = "POWER_INTENT" /\ Leads(k) /\ Works(k) /\ Dead(k) /\ (Landed(k) \/ Off("FlightTime"))
    /\ ~late[claims[k].suspect]
    /\ Proven(k, "HOST_GONE") /\ UNCHANGED <<machine, flight>>

(* A status needs no claim, and any claimer may use it at any later time. It speaks of the incarnation that had joined
   when it was asked. The second is asked a flight time after the first, so the writes of that incarnation have landed.
   The host may boot, join and lose power again between the two, or after them. *)
PowerLooked(h) ==
    /\ "status" \in Rungs /\ h \notin Steady /\ (~up[h] \/ Off("TrustedDevice"))
    /\ \/ status' = [status EXCEPT ![h] = [life |-> joined[h], offs |-> 1]]
       \/ /\ status[h].offs = 1 /\ (late[h] => status[h].life # joined[h])
          /\ status' = [status EXCEPT ![h].offs = 2]
    /\ UNCHANGED <<machine, record, said, flying, shell, stale, late, confirmed>>

(* No off was sent, so no intent is needed. ClaimDecided asks for no opinion and knows no hold, so this proof rests on
   neither. The statuses wait for writes only: another claim's off may still be on its way. *)
ByStatus(k) ==
    /\ MayProve(k)
    /\ LET seen == status[claims[k].suspect]
       IN /\ seen.offs >= IF Off("SecondStatus") THEN 1 ELSE 2
          /\ seen.life = claims[k].life \/ Off("StatusOfThisLife")
    /\ Proven(k, "HOST_GONE") /\ UNCHANGED <<machine, flight>>

DeathConfirmed(h) ==
    /\ "operator" \in Rungs /\ ~up[h] /\ confirmed' = [confirmed EXCEPT ![h] = joined[h]]
    /\ UNCHANGED <<machine, record, said, flying, shell, stale, late, status>>

(* A flight time after the confirmation. *)
ByOperator(k) ==
    /\ MayProve(k)
    /\ LET s == claims[k].suspect
       IN /\ confirmed[s] = claims[k].life \/ (confirmed[s] # 0 /\ Off("ConfirmationOfThisLife"))
          /\ ~late[s] \/ Off("ConfirmationWaits")
    /\ Proven(k, "ENDED") /\ UNCHANGED <<machine, flight>>

(* The suspect has latched and stopped its VM, and its kernel runs on: the pill, or time with the action stop-vms. *)
ByLatch(k) ==
    /\ "latch" \in Rungs /\ MayProve(k) /\ ~Dead(k)
    /\ runs' = [runs EXCEPT ![claims[k].suspect] = FALSE] /\ barrier' = [barrier EXCEPT ![claims[k].suspect] = TRUE]
    /\ Proven(k, "ENDED") /\ UNCHANGED <<up, boot, hook, arm, flight>>

(* An idle host may be up, and may have armed and started the VM since its last beat. Only the record tells. *)
ByIdleTime(k) ==
    /\ "idle" \in Rungs /\ MayProve(k)
    /\ Off("IdleHoldsNothing") \/ ~\E p \in Permits : permits[p].stage = "REDEEMED" /\ permits[p].on = claims[k].suspect
    /\ Proven(k, "VMS_GONE") /\ UNCHANGED <<machine, flight>>

AbsenceProven(k) == ByTime(k) \/ ByPower(k) \/ ByStatus(k) \/ ByOperator(k) \/ ByLatch(k) \/ ByIdleTime(k)

(* ABANDONED is written when no child that could still send is left: children hold the process lock. A join of the
   holder says the same of its old life, after the flight time. *)
PowerAbandoned(k) ==
    /\ claims[k].stage = "POWER_INTENT"
    /\ \/ Works(k) /\ (Landed(k) \/ Off("ChildHoldsLock"))
       \/ joined[claims[k].claimer] > claims[k].claimerLife /\ (Landed(k) \/ Off("FlightTime"))
       \/ HolderOver(k)
    /\ Stage(k, "ABANDONED") /\ UNCHANGED <<machine, joined, gone, permits, flight>>

---------------------------------------------------------------------------
(* Permits. *)
HostSaid(h) ==
    /\ "host-says" \in Rungs /\ h \notin Steady /\ Member(h) /\ said[h] # boot[h] /\ ~runs[h]
    /\ ~\E p \in Permits : permits[p].stage = "REDEEMED" /\ permits[p].on = h /\ permits[p].life = boot[h]
    /\ said' = [said EXCEPT ![h] = boot[h]]
    /\ barrier' = [barrier EXCEPT ![h] = TRUE]
    /\ UNCHANGED <<up, boot, runs, hook, arm, record, flying, shell, stale, death>>

(* Decision 0202: a host that is shut down without a VM latches and says so in the record, with no claim before it. *)
GoingDown(h) ==
    /\ "down" \in Rungs /\ Len(claims) < MaxClaims /\ Member(h) /\ ~Claimed(h, boot[h])
    /\ Off("DownIsEmpty") \/ (~runs[h] /\ ~\E p \in Permits : /\ permits[p].stage = "REDEEMED" /\ permits[p].on = h
                                                             /\ permits[p].life = boot[h])
    /\ claims' = Append(claims, [suspect |-> h, life |-> boot[h], claimer |-> h, claimerLife |-> boot[h],
                                 stage |-> "PROVEN", level |-> "VMS_GONE"])
    /\ barrier' = [barrier EXCEPT ![h] = TRUE]
    /\ UNCHANGED <<up, boot, runs, hook, arm, joined, gone, permits, flight>>

Free(h) == /\ joined[h] > 0 /\ ~gone[h] /\ ~Claimed(h, joined[h]) /\ h \notin Steady
           /\ (Off("BootBarrier") \/ ~Barred(h))

(* Whatever host the caller takes for the last one: what a host had that is proven gone since holds nobody up. *)
ProvenGone(h) == \E k \in Claims : claims[k].stage = "PROVEN" /\ claims[k].suspect = h /\ claims[k].life = joined[h]
Covered(p, last) == permits[p].on = last \/ ProvenGone(permits[p].on)

Granted(d, last, basis) ==
    /\ Len(permits) < MaxPermits /\ Free(d)
    /\ \A p \in Permits : PermitOpen(p) /\ ~Covered(p, last) => Off("HeldBySomebody")
    /\ permits' = Append([p \in Permits |-> IF PermitOpen(p) /\ Covered(p, last)
                                            THEN [permits[p] EXCEPT !.stage = "ENDED"] ELSE permits[p]],
                         [on |-> d, life |-> joined[d], basis |-> basis, stage |-> "GRANTED"])
    /\ UNCHANGED <<machine, joined, gone, claims, flight>>

OnClaim(d, k) ==
    /\ claims[k].stage = "PROVEN" /\ joined[claims[k].suspect] = claims[k].life /\ d # claims[k].suspect
    /\ Granted(d, claims[k].suspect, k)

OnWord(d, last) ==
    /\ said[last] # 0 /\ said[last] = joined[last]
    /\ \A p \in Permits : ~(permits[p].stage = "REDEEMED" /\ permits[p].on = last /\ permits[p].life = joined[last])
    /\ Granted(d, last, 0)

GrantAsked(d) == (\E k \in Claims : OnClaim(d, k)) \/ (\E last \in Hosts : OnWord(d, last))

BasisHolds(p) == IF permits[p].basis = 0 THEN TRUE
                 ELSE LET k == permits[p].basis IN joined[claims[k].suspect] = claims[k].life

RedeemAsked(h, p) ==
    /\ permits[p].stage = "GRANTED" /\ permits[p].on = h /\ Member(h) /\ permits[p].life = boot[h]
    /\ (Off("ClaimedMayNotStart") \/ ~Claimed(h, boot[h])) /\ (Off("BootBarrier") \/ ~Barred(h))
    /\ (Off("ProofStillHolds") \/ BasisHolds(p))
    /\ (Off("ArmedBeforeStart") \/ arm[h] = "published")
    /\ permits' = [permits EXCEPT ![p].stage = "REDEEMED"]
    /\ hook' = [hook EXCEPT ![h] = p] /\ barrier' = [barrier EXCEPT ![h] = FALSE]
    /\ UNCHANGED <<up, boot, runs, arm, joined, gone, claims, flight>>

(* The hook takes a permit itself, granted and redeemed in one version, when every other holder is proven gone. *)
StartAsked(h) ==
    /\ "hook" \in Rungs /\ Len(permits) < MaxPermits /\ Member(h) /\ Free(h) /\ arm[h] = "published"
    /\ \A p \in Permits : PermitOpen(p) => \/ ProvenGone(permits[p].on)
                                           \/ Off("HookNeedsProof") /\ Barred(permits[p].on)
    /\ permits' = Append([p \in Permits |-> [permits[p] EXCEPT !.stage = "ENDED"]],
                         [on |-> h, life |-> boot[h], basis |-> 0, stage |-> "REDEEMED"])
    /\ hook' = [hook EXCEPT ![h] = Len(permits')] /\ barrier' = [barrier EXCEPT ![h] = FALSE]
    /\ UNCHANGED <<up, boot, runs, arm, joined, gone, claims, flight>>

(* The hook's last look before the process starts, at any time later. *)
VmStarted(h) ==
    /\ up[h] /\ hook[h] # 0 /\ hook' = [hook EXCEPT ![h] = 0]
    /\ runs' = [runs EXCEPT ![h] = @ \/ ~barrier[h]]
    /\ UNCHANGED <<up, boot, barrier, arm, record, flight>>

(* Expiry or cancel: only what was not redeemed. *)
EndAsked(p) ==
    /\ permits[p].stage = "GRANTED" \/ (Off("EndsInRecord") /\ permits[p].stage = "REDEEMED" /\ ~runs[permits[p].on])
    /\ permits' = [permits EXCEPT ![p].stage = "ENDED"]
    /\ UNCHANGED <<machine, joined, gone, claims, flight>>

(* The VM ended, and its host, behind the barrier, saw that in a complete list with nothing in flight. *)
VmStopped(h) ==
    /\ Member(h) /\ runs[h] /\ runs' = [runs EXCEPT ![h] = FALSE] /\ barrier' = [barrier EXCEPT ![h] = TRUE]
    /\ permits' = [p \in Permits |-> IF permits[p].stage = "REDEEMED" /\ permits[p].on = h
                                     THEN [permits[p] EXCEPT !.stage = "ENDED"] ELSE permits[p]]
    /\ UNCHANGED <<up, boot, hook, arm, joined, gone, claims, flight>>

(* Rule 13: the destination is in the record before its hook lets the guest in. Its process and the source's are one
   here: it runs where its disks are written from. *)
ArrivalAsked(d) ==
    /\ Moves /\ Len(permits) < MaxPermits /\ Member(d) /\ Free(d) /\ arm[d] = "published"
    /\ \E s \in Hosts \ {d} : runs[s] /\ Member(s) /\ ~Claimed(s, boot[s])
    /\ \A p \in Permits : PermitOpen(p) => permits[p].stage = "REDEEMED" /\ permits[p].on # d
    /\ permits' = Append(permits, [on |-> d, life |-> boot[d], basis |-> 0, stage |-> "REDEEMED"])
    /\ barrier' = [barrier EXCEPT ![d] = FALSE]
    /\ UNCHANGED <<up, boot, runs, hook, arm, joined, gone, claims, flight>>

VmMoved(s, d) ==
    /\ Moves /\ s # d /\ runs[s] /\ up[s] /\ up[d] /\ ~barrier[d] /\ arm[d] = "published"
    /\ \/ Off("MoveInRecord")
       \/ \E p \in Permits : permits[p].stage = "REDEEMED" /\ permits[p].on = d /\ permits[p].life = boot[d]
    /\ runs' = [runs EXCEPT ![s] = FALSE, ![d] = TRUE]
    /\ UNCHANGED <<up, boot, hook, barrier, arm, record, flight>>

(* Each side lets go by itself: its process was seen, and is gone from a complete list. *)
VmsListed(h) ==
    /\ Moves /\ Member(h) /\ ~runs[h] /\ hook[h] = 0
    /\ \E p, q \in Permits : /\ permits[p].stage = "REDEEMED" /\ permits[p].on = h
                             /\ permits[q].stage = "REDEEMED" /\ permits[q].on # h
                             /\ permits' = [permits EXCEPT ![p].stage = "ENDED"]
    /\ UNCHANGED <<machine, joined, gone, claims, flight>>

Next ==
    \/ \E h \in Hosts : \/ PowerLost(h) \/ HostBoots(h) \/ HostJoined(h) \/ ArmedChanged(h) \/ HostSaid(h) \/ GoingDown(h)
                        \/ GrantAsked(h) \/ ArrivalAsked(h) \/ VmStarted(h) \/ VmStopped(h) \/ VmsListed(h)
                        \/ StartAsked(h) \/ LateWriteLands(h) \/ PowerLooked(h) \/ DeathConfirmed(h)
                        \/ \E s \in Hosts : ClaimDecided(h, s) \/ VmMoved(s, h)
                        \/ \E k \in Claims : ClaimTakenOver(h, k)
                        \/ \E p \in Permits : RedeemAsked(h, p)
    \/ \E k \in Claims : \/ ClaimWithdrawn(k) \/ AbsenceProven(k) \/ FenceBySsh(k) \/ SshFinished(k)
                         \/ PowerIntended(k) \/ RunPower(k) \/ PowerLanded(k) \/ PowerAbandoned(k)
    \/ \E p \in Permits : EndAsked(p)

Spec == Init /\ [][Next]_vars
Same == Permutations(Hosts \ {First})

---------------------------------------------------------------------------
(* I1 *)
NeverTwice == Cardinality({h \in Hosts : runs[h] \/ late[h]}) <= 1
(* Where every method claims that the host itself is dead, it is. *)
ProvenIsDead == \A k \in Claims : claims[k].stage = "PROVEN" => Dead(k)
(* I4 *)
OneClaim == \A j, k \in Claims :
    (j < k /\ Standing(j) /\ Standing(k) /\ claims[j].suspect = claims[k].suspect)
        => claims[j].life # claims[k].life \/ claims[j].stage = "POWER_INTENT"
(* I5, as far as fences reach: none ends a VM of another life than the one that was claimed. *)
NoStaleKill == ~stale
(* I7, as far as intents reach: a holder that is dead and proven keeps no host barred once its command has landed. *)
NoOrphanIntent == \A k \in Claims :
    (claims[k].stage = "POWER_INTENT" /\ ~up[claims[k].claimer] /\ HolderProofs(k) # {} /\ Landed(k))
        => ENABLED PowerAbandoned(k)
(* Two that suspect each other cannot both be fenced. *)
NoMutualFence == \A j, k \in Claims :
    ~(/\ j # k /\ Standing(j) /\ Standing(k)
      /\ claims[j].suspect = claims[k].claimer /\ claims[j].life = claims[k].claimerLife
      /\ claims[k].suspect = claims[j].claimer /\ claims[k].life = claims[j].claimerLife)
=============================================================================
