-------------------------------- MODULE Away --------------------------------
(* One VM changes while its host's agent comes and goes, and then the host dies. The agent leaves a watch list with the
   VM's files as it has published them, and the stand-in reports the VM to a peer when they differ. A state of the VM is
   a number. Beats, which name what a running agent has published, are in Lineage.tla. *)
EXTENDS Naturals

CONSTANTS MaxState, MaxStamp,
          Removed   \* rules taken out

VARIABLES
    actual,     \* the VM's state in libvirt's files
    agent,      \* of the VM's host: "up", "away" or "dead" with its host
    scan,       \* what the agent has read so far: the state of the files, and libvirt's description
    own,        \* the entry on the VM's host
    watched,    \* the watch list
    reports,    \* in the network, which keeps them for ever: entries below these stamps are outdated
    peerIsUp,   \* whether the peer's agent runs; otherwise its stand-in listens
    kept,       \* the highest report that the peer has received
    known,      \* the peer's entry
    isHeld,
    delivered,  \* the last state of which the peer has received all that the stand-in had to say
    wasForced

vars == <<actual, agent, scan, own, watched, reports, peerIsUp, kept, known, isHeld, delivered, wasForced>>

Has(rule) == rule \notin Removed
Entry(stamp, state) == [stamp |-> stamp, state |-> state]
Max(a, b) == IF a > b THEN a ELSE b
NoScan == [files |-> 0, described |-> 0]

Init ==
    /\ actual = 1 /\ agent = "up" /\ scan = NoScan /\ own = Entry(1, 1) /\ known = own
    /\ watched = [stamp |-> 1, files |-> 1, isFetched |-> TRUE]
    /\ reports = {} /\ peerIsUp = TRUE /\ kept = 0 /\ isHeld = FALSE /\ delivered = 0 /\ wasForced = FALSE

OwnerActs ==
    /\ agent # "dead" /\ actual < MaxState /\ actual' = actual + 1
    /\ UNCHANGED <<agent, scan, own, watched, reports, peerIsUp, kept, known, isHeld, delivered, wasForced>>

(* A change between the two readings must count as one that the entry lacks. *)
DefinitionScanned ==
    /\ agent = "up"
    /\ LET first == IF Has("FilesFirst") THEN "files" ELSE "described"
           second == IF Has("FilesFirst") THEN "described" ELSE "files"
           whole == [scan EXCEPT ![second] = actual]
           isNews == whole.described # own.state
       IN IF scan = NoScan
          THEN scan' = [scan EXCEPT ![first] = actual] /\ UNCHANGED <<own, watched>>
          ELSE /\ scan' = NoScan /\ (isNews => own.stamp < MaxStamp)
               /\ own' = IF isNews THEN Entry(own.stamp + 1, whole.described) ELSE own
               /\ watched' = [stamp |-> own'.stamp, files |-> whole.files, isFetched |-> known.stamp >= own'.stamp]
    /\ UNCHANGED <<actual, agent, reports, peerIsUp, kept, known, isHeld, delivered, wasForced>>

Holds(entry, below) == IF Has("ReportNamesItsStamp") THEN entry.stamp < below ELSE below > 0

RowsLand ==
    /\ agent = "up" /\ peerIsUp /\ own.stamp > known.stamp /\ known' = own
    /\ isHeld' = (Has("ReportOutlastsEntry") /\ Holds(own, kept))
    /\ UNCHANGED <<actual, agent, scan, own, watched, reports, peerIsUp, kept, delivered, wasForced>>

Report ==
    IF watched.files # actual /\ Has("StandInReports") THEN watched.stamp + 1
    ELSE IF ~watched.isFetched /\ Has("UnfetchedIsReported") THEN watched.stamp ELSE 0

StandInSent ==
    /\ agent = "away" /\ reports' = reports \cup {[below |-> Report, state |-> actual]}
    /\ UNCHANGED <<actual, agent, scan, own, watched, peerIsUp, kept, known, isHeld, delivered, wasForced>>

MessageArrived(report) ==
    /\ delivered' = Max(delivered, report.state)
    /\ kept' = IF peerIsUp \/ Has("StandInKeepsReports") THEN Max(kept, report.below) ELSE kept
    /\ isHeld' = (isHeld \/ (peerIsUp /\ Holds(known, report.below)))
    /\ UNCHANGED <<actual, agent, scan, own, watched, reports, peerIsUp, known, wasForced>>

AgentEnded ==
    /\ \/ agent = "up" /\ agent' = "away" /\ scan' = NoScan /\ UNCHANGED peerIsUp
       \/ peerIsUp /\ peerIsUp' = FALSE /\ UNCHANGED <<agent, scan>>
    /\ UNCHANGED <<actual, own, watched, reports, kept, known, isHeld, delivered, wasForced>>

AgentLaunched ==
    /\ \/ agent = "away" /\ agent' = "up" /\ UNCHANGED <<peerIsUp, isHeld>>
       \/ ~peerIsUp /\ peerIsUp' = TRUE /\ isHeld' = (isHeld \/ Holds(known, kept)) /\ UNCHANGED agent
    /\ UNCHANGED <<actual, scan, own, watched, reports, kept, known, delivered, wasForced>>

PowerLost ==
    /\ agent' = "dead"
    /\ UNCHANGED <<actual, scan, own, watched, reports, peerIsUp, kept, known, isHeld, delivered, wasForced>>

(* qf vm retry --force publishes a run whose stamp follows the proof, and so every stamp of the dead host. *)
DefinitionChosen ==
    /\ agent = "dead" /\ peerIsUp /\ isHeld /\ isHeld' = FALSE /\ wasForced' = TRUE
    /\ known' = Entry(MaxStamp + 1, known.state)
    /\ UNCHANGED <<actual, agent, scan, own, watched, reports, peerIsUp, kept, delivered>>

Next ==
    \/ OwnerActs \/ DefinitionScanned \/ RowsLand \/ StandInSent \/ AgentEnded \/ AgentLaunched \/ PowerLost
    \/ DefinitionChosen \/ \E report \in reports : MessageArrived(report)

Spec == Init /\ [][Next]_vars

RecoveryMayStart == agent = "dead" /\ peerIsUp /\ ~isHeld
(* A change is missed only if the host has died before a report of the time after it arrived. *)
NoOutdatedStart == (RecoveryMayStart /\ ~wasForced) => known.state >= delivered
UnchangedRestarts == (actual = 1 \/ wasForced) => ~isHeld
=============================================================================
