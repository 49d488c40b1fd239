------------------------------- MODULE CellOff -------------------------------
(* Shutdowns of the cell that some hosts miss. A host that obeys names the order in its proof, unless the storages are
   gone by then. The record may drop a proof once its host has booted again. Orders are numbered from 1. *)
EXTENDS Naturals

CONSTANTS Hosts, MaxOrder,
          Removed   \* rules taken out

VARIABLES
    newest,     \* the latest order
    on,         \* the hosts that run
    asked,      \* those that have not booted since that order
    taken,      \* the order that each host carries out, in /run; 0 for none
    proofs,     \* in the record
    over,       \* on each host's disk: the latest order that binds no more
    obeyed,     \* on each host's disk: the order for which it has powered off
    recorded,   \* history: the order under which each host that is off has committed a proof
    told        \* history: the latest order that each host has outlived by obeying, or has seen cancelled

vars == <<newest, on, asked, taken, proofs, over, obeyed, recorded, told>>

Has(rule) == rule \notin Removed
Max(set) == CHOOSE n \in set \cup {0} : \A m \in set : m <= n
Zero == [h \in Hosts |-> 0]
Named(returned) == Max({p.order : p \in {q \in proofs : q.returned = returned}})
IsBound(h) == Named(FALSE) > Max({over[h], Named(TRUE)})

Init == /\ newest = 0 /\ on = Hosts /\ asked = {} /\ proofs = {}
        /\ taken = Zero /\ over = Zero /\ obeyed = Zero /\ recorded = Zero /\ told = Zero

OrderGiven == /\ newest < MaxOrder /\ newest' = newest + 1 /\ asked' = on
         /\ UNCHANGED <<on, taken, proofs, over, obeyed, recorded, told>>

OrderTaken(h) == /\ h \in asked /\ asked' = asked \ {h} /\ taken' = [taken EXCEPT ![h] = newest]
           /\ UNCHANGED <<newest, on, proofs, over, obeyed, recorded, told>>

OrderCancelled(h) == /\ h \in on /\ asked' = asked \ {h} /\ taken' = [taken EXCEPT ![h] = 0]
             /\ over' = [over EXCEPT ![h] = newest] /\ told' = [told EXCEPT ![h] = newest]
             /\ UNCHANGED <<newest, on, proofs, obeyed, recorded>>

Down(h) == h \in on /\ on' = on \ {h} /\ asked' = asked \ {h} /\ taken' = [taken EXCEPT ![h] = 0]
Proof(h) == {[host |-> h, order |-> taken[h], returned |-> FALSE]}

PowerSwitched(h) ==
    /\ taken[h] > 0 /\ Down(h) /\ obeyed' = [obeyed EXCEPT ![h] = taken[h]]
    /\ \/ UNCHANGED <<proofs, recorded>>
       \/ /\ recorded' = [recorded EXCEPT ![h] = taken[h]]
          /\ proofs' = IF Has("ProofNamesOrder") THEN proofs \cup Proof(h) ELSE proofs
    /\ UNCHANGED <<newest, over, told>>

\* Also a crash or a reset.
HostReset(h) == /\ Down(h) /\ proofs' = IF Has("RebootIsNoObeying") THEN proofs ELSE proofs \cup Proof(h)
             /\ UNCHANGED <<newest, over, obeyed, recorded, told>>

\* A repeated command gives one shutdown several numbers, so a host that obeyed ends all that the record names.
HostBoots(h) ==
    LET ended == IF obeyed[h] > 0 THEN Max({obeyed[h], Named(FALSE)}) ELSE 0 IN
    /\ h \notin on /\ on' = on \cup {h}
    /\ proofs' = {[p EXCEPT !.returned = @ \/ p.host = h] : p \in proofs}
    /\ over' = [over EXCEPT ![h] = Max({IF Has("EndIsStored") THEN @ ELSE 0, IF Has("ObeyingIsStored") THEN ended ELSE 0})]
    /\ told' = [told EXCEPT ![h] = Max({@, ended})]
    /\ obeyed' = [obeyed EXCEPT ![h] = 0] /\ recorded' = [recorded EXCEPT ![h] = 0]
    /\ UNCHANGED <<newest, asked, taken>>

\* From the record, and through a coordinator from another host.
RowsLand(h) == /\ h \in on /\ \E g \in on : over' = [over EXCEPT ![h] = Max({@, over[g], Named(TRUE)})]
            /\ UNCHANGED <<newest, on, asked, taken, proofs, obeyed, recorded, told>>

ProofsDropped == /\ proofs' = {p \in proofs : ~p.returned}
           /\ UNCHANGED <<newest, on, asked, taken, over, obeyed, recorded, told>>

Next ==
    \/ OrderGiven \/ ProofsDropped
    \/ \E h \in Hosts : OrderTaken(h) \/ OrderCancelled(h) \/ PowerSwitched(h) \/ HostReset(h) \/ HostBoots(h) \/ RowsLand(h)
Spec == Init /\ [][Next]_vars

Standing == Max({recorded[h] : h \in Hosts})
StaysOff == Standing > Max({told[h] : h \in Hosts}) => \A h \in on : IsBound(h)
NoNeedlessWait == \A h \in on : told[h] >= Standing => ~IsBound(h)
=============================================================================
