------------------------------ MODULE SwitchOver ------------------------------
(* Rule 13: the end of one peer-to-peer migration without post-copy. The guest arrives paused. The source's libvirt
   sends Finish; after the answer it saves the phase confirm3 and ends its qemu, and without one it resumes the guest by
   itself. Only the source knows which of the two happened, so only its word lets the destination run the guest.

   Each step may wait for any time, which covers a hung libvirt and a stopped agent. Requests and answers may be lost,
   and each daemon, agent, qemu and host may die in any state. Permit.tla covers the restart once both copies are gone. *)
CONSTANT Removed   \* rules taken out

VARIABLES
    source,    \* its qemu: "running", "paused" in the switch-over, or "gone"
    phase,     \* of the source's job: "copying", "sent" (perform3_done), "confirmed" (confirm3) or "over"
    finish,    \* the call: "none", "asked", "answered" or "lost"
    target,    \* the destination's qemu: "incoming", "waiting" with the whole guest, "running" or "gone"
    outcome,   \* what the source has noted: "open", "left" or "stayed"
    word,      \* what is on its way to the destination: "none", "release" or "discard"
    ranOn,     \* the copies that have run the guest since the memory was sent
    dead,      \* the hosts that have died
    agent,     \* whether the source's agent or its script runs
    struck     \* whether a qemu or host has died

vars == <<source, phase, finish, target, outcome, word, ranOn, dead, agent, struck>>

Has(rule) == rule \notin Removed

Init == /\ source = "running" /\ phase = "copying" /\ finish = "none" /\ target = "incoming" /\ outcome = "open"
        /\ word = "none" /\ ranOn = {} /\ dead = {} /\ agent = TRUE /\ struck = FALSE

Acts == agent /\ "source" \notin dead

SourceResumes == /\ source' = IF source = "gone" THEN "gone" ELSE "running"
                 /\ ranOn' = IF source = "gone" THEN ranOn ELSE ranOn \cup {"source"}

(* ---- libvirt and qemu ---- *)

SourcePaused == /\ source = "running" /\ phase = "copying" /\ source' = "paused"
                /\ UNCHANGED <<phase, finish, target, outcome, word, ranOn, dead, agent, struck>>

MemorySent == /\ source = "paused" /\ phase = "copying" /\ phase' = "sent" /\ finish' = "asked"
              /\ UNCHANGED <<source, target, outcome, word, ranOn, dead, agent, struck>>

(* An error, an abort, closed connections or the keepalive. A request that is under way may still arrive. *)
MigrationBreaks == /\ phase \in {"copying", "sent"} /\ "source" \notin dead /\ phase' = "over" /\ SourceResumes
                   /\ UNCHANGED <<finish, target, outcome, word, dead, agent, struck>>

FinishTaken == /\ finish = "asked" /\ target = "incoming" /\ finish' = "answered"
               /\ IF Has("ArrivesPaused") THEN target' = "waiting" /\ UNCHANGED ranOn
                                          ELSE target' = "running" /\ ranOn' = ranOn \cup {"target"}
               /\ UNCHANGED <<source, phase, outcome, word, dead, agent, struck>>

FinishLost == /\ finish \in {"asked", "answered"} /\ finish' = "lost"
              /\ UNCHANGED <<source, phase, target, outcome, word, ranOn, dead, agent, struck>>

FinishAnswered == /\ finish = "answered" /\ phase = "sent" /\ "source" \notin dead /\ phase' = "confirmed"
                  /\ UNCHANGED <<source, finish, target, outcome, word, ranOn, dead, agent, struck>>

(* Also a new daemon ends a qemu in this phase. *)
SourceEnded == /\ phase = "confirmed" /\ source' = "gone"
               /\ UNCHANGED <<phase, finish, target, outcome, word, ranOn, dead, agent, struck>>

(* A new daemon drops a job in this phase and leaves the guest paused, as does a resume that fails. *)
JobDropped == /\ phase = "sent" /\ "source" \notin dead /\ phase' = "over"
              /\ UNCHANGED <<source, finish, target, outcome, word, ranOn, dead, agent, struck>>

(* Before Finish, the destination's libvirt ends its qemu when the connection closes or the daemon restarts. *)
ArrivalDropped == /\ target = "incoming" /\ target' = "gone"
                  /\ UNCHANGED <<source, phase, finish, outcome, word, ranOn, dead, agent, struck>>

(* ---- Quorumfence ---- *)

OutcomeNoted == /\ Acts /\ outcome = "open"
                /\ \/ phase = "confirmed" /\ outcome' = "left"
                   \/ phase = "over" /\ outcome' = "stayed"
                   \/ ~Has("NeedsConfirmation") /\ phase = "over" /\ source = "gone" /\ outcome' = "left"
                   \/ ~Has("AwaitsJob") /\ phase = "sent" /\ outcome' = "stayed"
                /\ UNCHANGED <<source, phase, finish, target, word, ranOn, dead, agent, struck>>

HeldGuestResumed == /\ Has("ResumesSource") /\ Acts /\ outcome = "stayed" /\ phase = "over" /\ source = "paused"
                    /\ SourceResumes /\ UNCHANGED <<phase, finish, target, outcome, word, dead, agent, struck>>

(* Through the destination's libvirt, or through the catalog and its agent. *)
WordSent == /\ Acts /\ outcome # "open" /\ target \in {"incoming", "waiting"}
            /\ word' = IF outcome = "left" THEN "release" ELSE "discard"
            /\ UNCHANGED <<source, phase, finish, target, outcome, ranOn, dead, agent, struck>>

WordLost == word' = "none" /\ UNCHANGED <<source, phase, finish, target, outcome, ranOn, dead, agent, struck>>

TargetRan == /\ target = "waiting" /\ (word = "release" \/ (~Has("NeedsWord") /\ "source" \in dead))
             /\ target' = "running" /\ ranOn' = ranOn \cup {"target"}
             /\ UNCHANGED <<source, phase, finish, outcome, word, dead, agent, struck>>

(* A source that is proven gone may have resumed the guest before it died. *)
TargetDiscarded == /\ target \in {"incoming", "waiting"}
                   /\ word = "discard" \/ (Has("DiscardsOrphan") /\ "source" \in dead /\ word # "release")
                   /\ target' = "gone" /\ UNCHANGED <<source, phase, finish, outcome, word, ranOn, dead, agent, struck>>

(* The rule of 0.6, after a time without an answer. *)
SourceKilled == /\ ~Has("SparesSource") /\ Acts /\ phase = "sent" /\ source' = "gone" /\ phase' = "over"
                /\ UNCHANGED <<finish, target, outcome, word, ranOn, dead, agent, struck>>

(* ---- Faults ---- *)

AgentEnded == agent' = FALSE /\ UNCHANGED <<source, phase, finish, target, outcome, word, ranOn, dead, struck>>
AgentLaunched == agent' = TRUE /\ UNCHANGED <<source, phase, finish, target, outcome, word, ranOn, dead, struck>>

SourceLost == /\ source' = "gone" /\ struck' = TRUE /\ dead' \in {dead, dead \cup {"source"}}
              /\ UNCHANGED <<phase, finish, target, outcome, word, ranOn, agent>>

TargetEnded == /\ target' = "gone" /\ struck' = TRUE
               /\ UNCHANGED <<source, phase, finish, outcome, word, ranOn, dead, agent>>

Work == \/ SourcePaused \/ MemorySent \/ MigrationBreaks \/ FinishTaken \/ FinishAnswered \/ SourceEnded \/ OutcomeNoted
        \/ HeldGuestResumed \/ WordSent \/ TargetRan \/ TargetDiscarded \/ SourceKilled \/ AgentLaunched

Next == \/ SourcePaused \/ MemorySent \/ MigrationBreaks \/ FinishTaken \/ FinishLost \/ FinishAnswered \/ SourceEnded
        \/ JobDropped \/ ArrivalDropped \/ OutcomeNoted \/ HeldGuestResumed \/ WordSent \/ WordLost \/ TargetRan
        \/ TargetDiscarded \/ SourceKilled \/ AgentEnded \/ AgentLaunched \/ SourceLost \/ TargetEnded

Spec == Init /\ [][Next]_vars

(* Once one copy has run, the other is stale, even if the first has ended since. *)
OneCopy == ranOn # {"source", "target"}

(* Lost messages, hung daemons and dead agents cost no guest. *)
NoNeedlessLoss == source = "gone" /\ target = "gone" => struck

(* When nothing is left to do, no copy is paused. *)
NeverFrozen == ENABLED (Work /\ vars' # vars) \/ (source # "paused" /\ target \in {"running", "gone"})
=============================================================================
