-------------------------------- MODULE Writers --------------------------------
(* Rule 13: two qemus that nobody could refuse use one VM or one image. Each agent notes when it first sees its qemu
   hold it, and asks the other host. It pauses its own qemu if the other has held it for longer. Host 1 may also be the
   source of a migration, which gives the VM up for the switch-over and may resume it afterwards.

   The clocks run at one rate, and only ages are compared. Questions and answers may be late or lost. *)
EXTENDS Integers

CONSTANTS Removed,   \* rules taken out
          MaxTime

VARIABLES
    now,
    qemu,      \* "none", "running", "switching", "paused" by its agent, or "gone"
    since,     \* when the agent first saw it hold, or -1
    due,       \* the agent has to ask
    call,      \* its question under way, with the answer once there is one
    hasRunTwice

vars == <<now, qemu, since, due, call, hasRunTwice>>

Hosts == {1, 2}
Other(h) == 3 - h
Has(rule) == rule \notin Removed
Idle == [stage |-> "idle", at |-> 0, of |-> -1, age |-> -1, yields |-> FALSE]

Init == /\ now = 0 /\ qemu = [h \in Hosts |-> "none"] /\ since = [h \in Hosts |-> -1]
        /\ due = [h \in Hosts |-> FALSE] /\ call = [h \in Hosts |-> Idle] /\ hasRunTwice = FALSE

Holds(h) == qemu[h] \in {"running", "paused"}
IsSeen(h) == Holds(h) <=> since[h] >= 0

Ticked == now < MaxTime /\ now' = now + 1 /\ UNCHANGED <<qemu, since, due, call, hasRunTwice>>

(* ---- libvirt ---- *)

(* A start, a hot-plug, an arrival, or the source's resume. *)
VmStarted(h) == /\ qemu[h] \in {"none", "switching"} /\ qemu' = [qemu EXCEPT ![h] = "running"]
                /\ hasRunTwice' = (hasRunTwice \/ Holds(Other(h)))
                /\ UNCHANGED <<now, since, due, call>>

SourcePaused == /\ qemu[1] = "running" /\ qemu[2] = "none" /\ qemu' = [qemu EXCEPT ![1] = "switching"]
                /\ UNCHANGED <<now, since, due, call, hasRunTwice>>

SourceEnded == /\ qemu[1] = "switching" /\ qemu' = [qemu EXCEPT ![1] = "gone"]
               /\ UNCHANGED <<now, since, due, call, hasRunTwice>>

(* ---- the agents ---- *)

Seen(h) == IF IsSeen(h) THEN since[h] ELSE IF Holds(h) THEN now ELSE -1

(* An answer to an earlier question says nothing about a new hold. *)
Look(h) == /\ since' = [since EXCEPT ![h] = Seen(h)]
           /\ due' = [due EXCEPT ![h] = IF IsSeen(h) THEN @ ELSE Holds(h)]

ReadWriters(h) == Look(h) /\ UNCHANGED <<now, qemu, call, hasRunTwice>>

AskWriters(h) == /\ due[h] /\ call[h].stage = "idle"
                 /\ call' = [call EXCEPT ![h] = [Idle EXCEPT !.stage = "sent", !.at = now, !.of = since[h]]]
                 /\ due' = [due EXCEPT ![h] = FALSE]
                 /\ UNCHANGED <<now, qemu, since, hasRunTwice>>

WritersAnswered(h) ==
    LET o == Other(h)
        seen == IF Has("LooksFirst") THEN Seen(o) ELSE since[o] IN
    /\ call[h].stage = "sent"
    /\ IF Has("LooksFirst") THEN Look(o) ELSE UNCHANGED <<since, due>>
    /\ call' = [call EXCEPT ![h].stage = "answered", ![h].age = IF seen < 0 THEN -1 ELSE now - seen,
                            ![h].yields = (qemu[o] = "paused")]
    /\ UNCHANGED <<now, qemu, hasRunTwice>>

WordLost(h) == /\ call[h].stage # "idle" /\ call' = [call EXCEPT ![h] = Idle]
               /\ due' = [due EXCEPT ![h] = @ \/ (Has("AsksAgain") /\ since[h] >= 0)]
               /\ UNCHANGED <<now, qemu, since, hasRunTwice>>

(* The own age is the one when the question left, so a slow answer errs towards the pause. If both have paused,
   the first host resumes. *)
Loses(h) ==
    LET it == call[h]
        mine == (IF Has("AgeAtQuestion") THEN it.at ELSE now) - it.of
        yields == qemu[h] = "paused" IN
    /\ it.age >= 0
    /\ IF yields /\ it.yields THEN h = 2 \/ ~Has("OrderOfHosts")
       ELSE IF yields # it.yields THEN yields
       ELSE it.age >= mine

PauseOrResume(h) ==
    LET counts == Holds(h) /\ call[h].of = since[h] IN
    /\ call[h].stage = "answered" /\ call' = [call EXCEPT ![h] = Idle]
    /\ qemu' = IF counts THEN [qemu EXCEPT ![h] = IF Loses(h) THEN "paused" ELSE "running"] ELSE qemu
    /\ due' = [due EXCEPT ![h] = @ \/ (counts /\ Loses(h))]
    /\ UNCHANGED <<now, since, hasRunTwice>>

Next == \/ Ticked \/ SourcePaused \/ SourceEnded
        \/ \E h \in Hosts : VmStarted(h) \/ ReadWriters(h) \/ AskWriters(h) \/ WritersAnswered(h)
                            \/ WordLost(h) \/ PauseOrResume(h)

Spec == Init /\ [][Next]_vars

(* While both run, an agent still has work to do. *)
NoneIsOverlooked ==
    (\A h \in Hosts : qemu[h] = "running") => \E h \in Hosts : ~IsSeen(h) \/ due[h] \/ call[h].stage # "idle"

NoNeedlessPause == \A h \in Hosts : qemu[h] = "paused" => hasRunTwice

(* Of two paused ones, an answer resumes one. *)
OneGoesOn == (\A h \in Hosts : qemu[h] = "paused" /\ call[h].stage = "answered" /\ call[h].yields)
             => \E h \in Hosts : ~Loses(h)
================================================================================
