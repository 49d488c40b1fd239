------------------------------- MODULE Intent -------------------------------
(* A stopped VM, an operator's start and a later stop, and an owner who uses virsh. Every coordinator pursues the intents
   that it knows, and may stall or die at any point. A start order may reach any host at any time. The permit is reduced to
   "one start at a time"; Permit.tla covers it. A host that never answers is outside this model. *)
EXTENDS Naturals

CONSTANTS Hosts, Coordinators, MaxRun,
          Removed   \* rules taken out

VARIABLES
    book,       \* what each host and coordinator has of both intents
    quiet,      \* for each coordinator, the hosts that have reported the start as closed while they started nothing
    vm,         \* its latest run
    starting,   \* the hosts with a start under way
    told,       \* an operator has heard that the start has failed, or that the VM is stopped
    wrong

vars == <<book, quiet, vm, starting, told, wrong>>

Has(rule) == rule \notin Removed
Max(a, b) == IF a > b THEN a ELSE b
None == 0
Open == 1
Withdrawn == 2

\* "stop" is the run to which the stop applies, and None before it is asked for.
Merged(a, b) == [start |-> Max(a.start, b.start), stop |-> Max(a.stop, b.stop)]
MayStart(p) == book[p].start = Open /\ book[p].stop = None
IsClosed(p) == book[p].start = Withdrawn \/ book[p].stop # None
StopAsked == \E c \in Coordinators : book[c].stop # None

Init ==
    /\ \E first \in Coordinators :
           book = [p \in Hosts \cup Coordinators |-> [start |-> IF p = first THEN Open ELSE None, stop |-> None]]
    /\ quiet = [c \in Coordinators |-> {}]
    /\ vm = [run |-> 1, on |-> FALSE, by |-> "owner"]
    /\ starting = {} /\ told = FALSE /\ wrong = {}

IntentShared(c, h) ==
    /\ book' = [book EXCEPT ![h] = Merged(@, book[c])]
    /\ UNCHANGED <<quiet, vm, starting, told, wrong>>

IntentReported(h, c) ==
    /\ book' = [book EXCEPT ![c] = Merged(@, book[h])]
    /\ quiet' = [quiet EXCEPT ![c] = IF IsClosed(h) /\ (Has("ReportsItsStarts") => h \notin starting) THEN @ \cup {h} ELSE @]
    /\ UNCHANGED <<vm, starting, told, wrong>>

\* A stop applies to the run at which it was accepted, and follows the VM only into a run that recovery has started.
IntentAccepted(c) ==
    /\ ~StopAsked \/ (book[c].stop # None /\ (Has("StopNamesItsRun") => vm.by = "recovery"))
    /\ book' = [book EXCEPT ![c].stop = vm.run]
    /\ UNCHANGED <<quiet, vm, starting, told, wrong>>

IntentWithdrawn(c) ==
    /\ book[c].start = Open
    /\ book' = [book EXCEPT ![c].start = Withdrawn]
    /\ UNCHANGED <<quiet, vm, starting, told, wrong>>

CommandEnded(c) ==
    /\ IsClosed(c) /\ ~vm.on /\ (Has("EveryHostConfirms") => quiet[c] = Hosts)
    /\ told' = TRUE
    /\ UNCHANGED <<book, quiet, vm, starting, wrong>>

StartBegins(h) ==
    /\ starting = {} /\ ~vm.on /\ vm.run < MaxRun
    /\ Has("AgentChecksIntent") => MayStart(h)
    /\ Has("StartNamesItsRun") => vm.run = 1
    /\ starting' = {h}
    /\ UNCHANGED <<book, quiet, vm, told, wrong>>

VmStarted ==
    /\ starting # {} /\ starting' = {}
    /\ vm' = [run |-> vm.run + 1, on |-> TRUE, by |-> "recovery"]
    /\ wrong' = wrong \cup (IF told THEN {"outcome"} ELSE {}) \cup (IF vm.run > 1 THEN {"owner"} ELSE {})
    /\ UNCHANGED <<book, quiet, told>>

VmStopped ==
    /\ vm.on /\ (\E c \in Coordinators : book[c].stop = vm.run) /\ vm' = [vm EXCEPT !.on = FALSE]
    /\ wrong' = wrong \cup (IF vm.by = "owner after the stop" THEN {"owner"} ELSE {})
    /\ UNCHANGED <<book, quiet, starting, told>>

OwnerActs ==
    /\ \/ vm.on /\ vm' = [vm EXCEPT !.on = FALSE]
       \/ /\ ~vm.on /\ starting = {} /\ vm.run < MaxRun
          /\ vm' = [run |-> vm.run + 1, on |-> TRUE, by |-> IF StopAsked THEN "owner after the stop" ELSE "owner"]
    /\ UNCHANGED <<book, quiet, starting, told, wrong>>

Next ==
    \/ \E c \in Coordinators : IntentAccepted(c) \/ IntentWithdrawn(c) \/ CommandEnded(c)
    \/ \E c \in Coordinators, h \in Hosts : IntentShared(c, h) \/ IntentReported(h, c)
    \/ \E h \in Hosts : StartBegins(h)
    \/ VmStarted \/ VmStopped \/ OwnerActs

Spec == Init /\ [][Next]_vars

OutcomeIsFinal == "outcome" \notin wrong
OwnerIsNotUndone == "owner" \notin wrong
=============================================================================
