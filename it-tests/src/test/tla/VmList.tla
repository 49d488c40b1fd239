------------------------------- MODULE VmList -------------------------------
(* Rule 13. Host H enforces its hook, and libvirt lists nothing while it starts VMs. H's list of VMs is then its process
   table, and the starts that the hook has admitted are in the record. A scan reads the one process of the VM at some
   moment, and the core takes the result in later. Another host starts the VM when the record and H's beat let it.

   At first the VM may run on H without an owner in the record, because it is older than the hook. *)
EXTENDS TLC

CONSTANTS Removed   \* rules taken out

VARIABLES
    here,      \* the VM on H: "none", "admitted", "forked" (still libvirt's program), "loading" (qemu, without
               \* arguments yet), "running", or "exiting" (without arguments again)
    owned,     \* whether the record names H as the VM's owner
    spent,     \* whether the core knows that the admitted start is over: it saw the process, or libvirt gave up
    known,     \* whether the scanner has read the arguments of this process
    scan,      \* the scan on its way to the core: "none", "empty", "unnamed" (a start), "named" or "doubt"
    fresh,     \* whether that scan began after the last admission
    beat,      \* what H's newest beat says: "empty", "named" or "incomplete"
    described, \* whether libvirt has told the core which storages this run writes
    seen,      \* whether the core has seen this run as a process
    awaited,   \* ghost: whether the core gave up only runs for whose last writes it could wait
    there      \* whether another host may run the VM

vars == <<here, owned, spent, known, scan, fresh, beat, described, seen, awaited, there>>

Has(rule) == rule \notin Removed

Init ==
    /\ here \in {"none", "running"} /\ beat = (IF here = "none" THEN "empty" ELSE "incomplete")
    /\ owned = FALSE /\ spent = FALSE /\ known = FALSE /\ scan = "none" /\ fresh = FALSE
    /\ described = FALSE /\ seen = FALSE /\ awaited = TRUE /\ there = FALSE

StartAdmitted ==
    /\ here = "none" /\ ~there /\ here' = "admitted" /\ owned' = Has("HookEnforces")
    /\ spent' = FALSE /\ fresh' = FALSE /\ described' = FALSE /\ seen' = FALSE
    /\ UNCHANGED <<known, scan, beat, awaited, there>>

VmStarted ==
    /\ here \in {"admitted", "forked", "loading"}
    /\ here' = CASE here = "admitted" -> "forked" [] here = "forked" -> "loading" [] OTHER -> "running"
    /\ UNCHANGED <<owned, spent, known, scan, fresh, beat, described, seen, awaited, there>>

VmStopped ==
    /\ \/ here = "running" /\ here' = "exiting" /\ UNCHANGED known
       \/ here # "running" /\ here' = "none" /\ known' = FALSE
    /\ UNCHANGED <<owned, spent, scan, fresh, beat, described, seen, awaited, there>>

VmReleased ==
    /\ here = "none" /\ owned /\ spent' = TRUE /\ fresh' = FALSE
    /\ UNCHANGED <<here, owned, known, scan, beat, described, seen, awaited, there>>

(* libvirt's answer, however late. Without a process it shows only that there is nothing left to wait for. *)
VmsDescribed ==
    /\ here \in {"running", "none"} /\ (here = "none" => seen) /\ described' = TRUE
    /\ UNCHANGED <<here, owned, spent, known, scan, fresh, beat, seen, awaited, there>>

(* The kernel marks a process that exits before it takes its arguments away. *)
Finding ==
    CASE here \in {"none", "admitted"} -> "empty"
      [] here = "forked" -> "unnamed"
      [] here = "loading" -> IF Has("LoadingIsAStart") THEN "unnamed" ELSE "doubt"
      [] here = "exiting" /\ ~known -> IF Has("ExitIsNoStart") THEN "doubt" ELSE "unnamed"
      [] OTHER -> "named"

ListVms ==
    /\ scan = "none" /\ scan' = Finding /\ fresh' = TRUE /\ known' = (known \/ here = "running")
    /\ UNCHANGED <<here, owned, spent, beat, described, seen, awaited, there>>

Ends ==
    /\ owned /\ fresh /\ scan = "empty"
    /\ Has("StartIsOver") => spent
    /\ Has("DescribedBeforeEnded") => (seen => described)

VmsListed ==
    /\ scan # "none" /\ scan' = "none"
    /\ beat' = CASE scan = "named" -> "named" [] scan = "doubt" -> "incomplete" [] OTHER -> "empty"
    /\ spent' = (spent \/ (fresh /\ scan = "named")) /\ seen' = (seen \/ (fresh /\ scan = "named"))
    /\ owned' = (owned /\ ~Ends) /\ awaited' = (awaited /\ (Ends /\ seen => described))
    /\ UNCHANGED <<here, known, fresh, described, there>>

PermitDecided ==
    /\ ~owned /\ beat = "empty" /\ there' = TRUE
    /\ UNCHANGED <<here, owned, spent, known, scan, fresh, beat, described, seen, awaited>>

Next == \/ StartAdmitted \/ VmStarted \/ VmStopped \/ VmReleased \/ VmsDescribed \/ ListVms \/ VmsListed
        \/ PermitDecided

Spec == Init /\ [][Next]_vars

(* I1: once another host may start the VM, nothing of it is left on H, and nothing comes. *)
NeverTwice == there => here = "none"

LastWritesAwaited == awaited

(* Only a qemu that exits before it was ever read makes the list incomplete. No stage of a start does. *)
StartsKeepItComplete == here \in {"admitted", "forked", "loading", "running"} => Finding # "doubt"
=============================================================================
