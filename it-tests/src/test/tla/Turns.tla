-------------------------------- MODULE Turns --------------------------------
(* Hosts whose disks hang reset themselves one at a time. A host needs the turn from most members, and a member gives it
   to another host only after a pause. Requests and answers may be late or lost, and an agent may restart at any time.
   A member on which the VMs of a reset host hang again neither gives the turn nor resets itself.
   The reset itself is the latch of Lease.tla, which a host may take at any moment. *)
EXTENDS FiniteSets, Naturals

CONSTANTS Members, Askers,
          Pause,   \* how long a member refuses other hosts
          Valid,   \* how long an answer counts
          Removed  \* rules taken out

VARIABLES
    holder,   \* to whom each member gave the turn last
    gave,     \* how long ago that was, or the member's agent started
    received, \* for each asker and member, the age of the request that the member answered with yes
    reset,    \* how long ago each asker reset itself
    again     \* the members on which the VMs of a reset host hang too

vars == <<holder, gave, received, reset, again>>

Off(rule) == rule \in Removed
Nobody == "nobody"
Never == Pause + 1
Older(age) == IF age < Pause THEN age + 1 ELSE age

Init == /\ again = {} /\ holder = [m \in Members |-> Nobody] /\ gave = [m \in Members |-> 0]
        /\ received = [h \in Askers |-> [m \in Members |-> Never]] /\ reset = [h \in Askers |-> Never]

Ticked == /\ gave' = [m \in Members |-> Older(gave[m])] /\ reset' = [h \in Askers |-> Older(reset[h])]
        /\ received' = [h \in Askers |-> [m \in Members |->
               IF Off("AnswersExpire") THEN received[h][m]
               ELSE IF received[h][m] < Valid THEN received[h][m] + 1 ELSE Never]]
        /\ UNCHANGED <<holder, again>>

(* The asker dates an answer by its own request. A late request or answer is therefore one that expires sooner. *)
SendTurn(m, h) ==
    /\ m \notin again
    /\ holder[m] = h \/ gave[m] = Pause
    /\ holder' = [holder EXCEPT ![m] = h]
    /\ gave' = IF holder[m] = h /\ Off("EachAnswerRenews") THEN gave ELSE [gave EXCEPT ![m] = 0]
    /\ received' = [received EXCEPT ![h][m] = 0] /\ UNCHANGED <<reset, again>>

AgentStarted(m) == /\ holder' = [holder EXCEPT ![m] = Nobody] /\ UNCHANGED <<received, reset, again>>
                   /\ gave' = [gave EXCEPT ![m] = IF Off("NewAgentPauses") THEN Pause ELSE 0]

VmsHangAgain(m) == /\ \E h \in Askers \ {m} : reset[h] # Never
                   /\ m \in Askers => reset[m] = Never
                   /\ again' = again \cup {m} /\ UNCHANGED <<holder, gave, received, reset>>

DisksHang(h) ==
    /\ h \notin again \/ Off("NewHostStays")
    /\ reset[h] = Never /\ reset' = [reset EXCEPT ![h] = 0] /\ UNCHANGED <<holder, gave, received, again>>
    /\ LET yes == Cardinality({m \in Members : received[h][m] <= Valid})
       IN IF Off("MostMembers") THEN yes > 0 ELSE 2 * yes > Cardinality(Members)

Next == \/ Ticked
        \/ \E m \in Members : AgentStarted(m)
        \/ \E m \in Members : VmsHangAgain(m)
        \/ \E m \in Members, h \in Askers : SendTurn(m, h)
        \/ \E h \in Askers : DisksHang(h)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
OneAtATime == \A a, b \in Askers : a # b /\ reset[a] = 0 => reset[b] >= Pause - Valid

NoCascade == \A h \in again \cap Askers : reset[h] = Never

NeverBoth == \E h \in Askers : reset[h] = Never
=============================================================================
