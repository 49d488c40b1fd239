------------------------------ MODULE SwitchOver ------------------------------
(* Rule 13: the end of a peer-to-peer migration without post-copy, whose destination may fall silent at any time.
   The destination's qemu runs the guest only when the source's libvirt asks for that (Finish), and libvirt asks only
   after the source's qemu has completed. Without an answer libvirt gives up and resumes the source. The model assumes
   that the agent's deadline comes before that. Permit.tla covers the restart after a kill. *)
CONSTANT Removed   \* rules taken out

VARIABLES
    source,    \* "copying", "switching", "handedOver", "resumed" or "gone"
    asked,     \* whether a request to run the guest has been sent; it may arrive at any later time
    target,    \* "incoming", "running" or "gone"
    hasRun,    \* whether the destination has run the guest
    silent,    \* whether the destination has stopped answering
    closed     \* whether the agent has closed the migration's connections

vars == <<source, asked, target, hasRun, silent, closed>>

Has(rule) == rule \notin Removed

Init == source = "copying" /\ asked = FALSE /\ target = "incoming" /\ hasRun = FALSE /\ silent = FALSE /\ closed = FALSE

Becomes(state) == source' = state /\ UNCHANGED <<asked, target, hasRun, silent, closed>>

SourcePaused == source = "copying" /\ Becomes("switching")

(* It may complete just as the connections are closed. *)
MemorySent == source = "switching" /\ ~silent /\ source' = "handedOver" /\ asked' = TRUE
              /\ UNCHANGED <<target, hasRun, silent, closed>>

(* The agent may close them in any phase, because it acts on what it saw earlier. *)
SocketsClosed == Has("Disconnects") /\ ~closed /\ closed' = TRUE /\ UNCHANGED <<source, asked, target, hasRun, silent>>

(* qemu resumes the guest by itself. An abort needs the monitor, which a silent destination blocks in the switch-over. *)
MigrationBreaks == (source = "copying" \/ (source = "switching" /\ (closed \/ ~silent))) /\ Becomes("resumed")

TargetRan == asked /\ target = "incoming" /\ target' = "running" /\ hasRun' = TRUE
             /\ UNCHANGED <<source, asked, silent, closed>>

TargetEnded == target' = "gone" /\ UNCHANGED <<source, asked, hasRun, silent, closed>>

TargetSilenced == silent' = TRUE /\ UNCHANGED <<source, asked, target, hasRun, closed>>

FinishAnswered == source = "handedOver" /\ ~silent /\ (hasRun \/ target = "gone")
                  /\ Becomes(IF hasRun THEN "gone" ELSE "resumed")

SourceKilled == /\ Has("KillsUnconfirmed")
                /\ source = "handedOver" \/ (source = "switching" /\ ~Has("KillsOnlyHandedOver"))
                /\ Becomes("gone")

FinishTimedOut == source = "handedOver" /\ silent /\ ~ENABLED SourceKilled /\ Becomes("resumed")

Next == \/ SourcePaused \/ MemorySent \/ SocketsClosed \/ MigrationBreaks \/ TargetRan
        \/ TargetEnded \/ TargetSilenced \/ FinishAnswered \/ SourceKilled \/ FinishTimedOut

Spec == Init /\ [][Next]_vars

(* The source's memory is stale once the destination has run, even if that has ended since. *)
NeverGoesBack == ~(source = "resumed" /\ hasRun)
NoNeedlessLoss == source = "gone" => asked
NeverFrozen == source = "switching" => ENABLED (MigrationBreaks \/ SocketsClosed)
=============================================================================
