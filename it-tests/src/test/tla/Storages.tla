------------------------------ MODULE Storages ------------------------------
(* A cell changes its quorum storages from Old to New (rule 22). The register's versions are atomic here; Register.tla
   shows that. Version 1 is the closed record, the last that Old decides. Version 2 opens New.

   Host S may lag, may stay on the old list for good, and may run a release that knows nothing of changes. A claimer on
   New mails to it. A beat is 1 if it began after some arbitrary moment, and 0 if before: a claimer must read a 1 if
   S renews by one. The command may stop anywhere and begin again, and a second one may format an added storage
   late. *)
EXTENDS Naturals, FiniteSets

CONSTANTS Old, New,
          Removed   \* rules taken out

VARIABLES
    version,   \* the newest decided one
    forked,    \* Old decided something after the closed record
    published, \* old storages where a ballot block shows the closed record
    votes,     \* new storages that hold the vote for a version after the open one
    chosen,    \* that vote was on a majority
    current,   \* S runs a release that knows rule 22
    list, knows, \* S: its storages, and the version that it knows
    wrote,     \* storages where S's beat has landed and the mailbox is not read yet
    clean,     \* by storage: the newest beat that S counted there
    renewed,   \* the newest beat by which S renewed
    beat,      \* by storage: S's beat there
    sealed,    \* old storages with a seal in S's mailbox
    copied, copy, \* the command: where it has read S's beat, and the newest of those
    ready,     \* storages that agents can use
    mailed, read, seen    \* the claimer: where its mail is, where it then read the beat, and the newest of those

record == <<version, forked, published, votes, chosen>>
host == <<current, list, knows, wrote, clean, renewed>>
command == <<copied, copy>>
claimer == <<mailed, read, seen>>
vars == <<record, host, beat, sealed, command, ready, claimer>>

Off(rule) == rule \in Removed
Added == New \ Old
Majority(some, all) == 2 * Cardinality(some \cap all) > Cardinality(all)
Max(a, b) == IF a > b THEN a ELSE b
Zero == [d \in Old \cup New |-> 0]

Init == /\ version = 0 /\ forked = FALSE /\ published = {} /\ votes = {} /\ chosen = FALSE
        /\ current \in BOOLEAN /\ list = Old /\ knows = 0 /\ wrote = {} /\ clean = Zero /\ renewed = 0
        /\ beat = Zero /\ sealed = {} /\ copied = {} /\ copy = 0 /\ ready = Old
        /\ mailed = {} /\ read = {} /\ seen = 0

---------------------------------------------------------------------------
(* The record. *)
StoragesClosed == /\ version = 0 /\ version' = 1
                  /\ UNCHANGED <<forked, published, votes, chosen, host, beat, sealed, command, ready, claimer>>

(* An agent that knows the closed record seals and publishes it. The command waits for both, so they are one step. *)
SealLands(d) == /\ version >= 1 /\ d \in Old /\ ~(Added \subseteq ready) /\ sealed' = sealed \cup {d}
                /\ published' = IF Off("PublishedFirst") THEN published ELSE published \cup {d}
                /\ UNCHANGED <<version, forked, votes, chosen, host, beat, command, ready, claimer>>

(* An agent with the new list opens the record. It may have got that list at any time. The kept storages may be a new
   majority by themselves. Only a ready added one shows that the closed record is published. *)
LaneOpened == /\ version = 1 /\ Majority(ready, New) /\ (Added \cap ready # {} \/ Off("AddedAnswersFirst"))
              /\ version' = 2
              /\ UNCHANGED <<forked, published, votes, chosen, host, beat, sealed, command, ready, claimer>>

(* Votes and beats do not affect each other, so a behaviour has only one of the two. *)
Decided == /\ version = 2 /\ ~chosen /\ beat = Zero /\ mailed = {}
           /\ Majority(ready, New) /\ chosen' = TRUE
           /\ votes' \in {some \in SUBSET (ready \cap New) : Majority(some, New)}
           /\ UNCHANGED <<version, forked, published, host, beat, sealed, command, ready, claimer>>

(* The voter boots with the old list. Unless its read shows the closed record, it finishes that ballot, and writes its
   block on every old storage. It never goes on from the closed record. *)
BallotRound ==
    /\ version >= 1 /\ (Majority(Old \ published, Old) \/ Off("ClosedIsLast"))
    /\ votes' = votes \ Old /\ forked' = Off("ClosedIsLast")
    /\ UNCHANGED <<version, published, chosen, host, beat, sealed, command, ready, claimer>>

---------------------------------------------------------------------------
(* S. An earlier release learns the closed record only by finishing its ballot, and no later one. *)
RecordShown == /\ knows < version /\ (current \/ knows = 0) /\ knows' = knows + 1
               /\ UNCHANGED <<record, current, list, wrote, clean, renewed>>
               /\ UNCHANGED <<beat, sealed, command, ready, claimer>>

AgentStarted == /\ current /\ list = Old /\ knows >= 1 /\ list' = New /\ wrote' = {} /\ clean' = Zero
                /\ UNCHANGED <<record, current, knows, renewed, beat, sealed, command, ready, claimer>>

BeatLands(d) == /\ ~chosen /\ d \in list \cap ready /\ wrote = {} /\ beat[d] = 0
                /\ wrote' = {d} /\ beat' = [beat EXCEPT ![d] = 1]
                /\ UNCHANGED <<record, current, list, knows, clean, renewed, sealed, command, ready, claimer>>

SealVersion == IF Off("SealNamesTheNextVersion") THEN 1 ELSE 2
Held(d) == d \in mailed \/ (d \in sealed /\ knows < SealVersion)
OnOpenStorages == ~current \/ Off("OnlyOpenStoragesRenew") \/ knows = (IF list = Old THEN 0 ELSE 2)

BeatRoundDone(d) ==
    /\ d \in wrote /\ wrote' = {}
    /\ clean' = IF Held(d) \/ ~OnOpenStorages THEN clean ELSE [clean EXCEPT ![d] = 1]
    /\ renewed' = IF Majority({e \in list : clean'[e] = 1}, list) THEN 1 ELSE renewed
    /\ UNCHANGED <<record, current, list, knows, beat, sealed, command, ready, claimer>>

---------------------------------------------------------------------------
(* The command. *)
BeatCopied(d) == /\ version >= 1 /\ d \in Old \ copied /\ ~Majority(copied, Old) /\ ~(Added \subseteq ready)
                 /\ d \in sealed \/ Off("SealThenBeats") \/ Off("SealedFirst")
                 /\ copied' = copied \cup {d} /\ copy' = Max(copy, beat[d])
                 /\ UNCHANGED <<record, host, beat, sealed, ready, claimer>>

(* It ends here, or goes on with the next added storage. A ready one is not written again, or only by a command that
   hung: that one stops if an agent has used the storage. *)
StorageFilled(d) ==
    /\ d \in Added /\ Majority(copied, Old) /\ (copied \subseteq sealed \/ Off("SealedFirst"))
    /\ d \notin ready \/ (d \notin votes \cup mailed /\ beat[d] <= copy) \/ Off("UsedIsNotFormatted")
    /\ ready' = ready \cup {d} /\ votes' = votes \ {d}
    /\ beat' = [beat EXCEPT ![d] = IF Off("LastBeatsCopied") THEN 0 ELSE copy]
    /\ UNCHANGED <<version, forked, published, chosen, host, sealed, command, claimer>>

CommandEnded == /\ copied' = {} /\ copy' = 0
                /\ UNCHANGED <<record, host, beat, sealed, ready, claimer>>

---------------------------------------------------------------------------
(* The claimer, on New. *)
MailRound(d) == /\ ~chosen /\ version = 2 /\ d \in (New \cap ready) \ mailed /\ mailed = read /\ ~Majority(read, New)
                /\ mailed' = mailed \cup {d}
                /\ UNCHANGED <<record, host, beat, sealed, command, ready, read, seen>>

MailRoundDone(d) == /\ d \in mailed \ read /\ read' = read \cup {d} /\ seen' = Max(seen, beat[d])
                    /\ UNCHANGED <<record, host, beat, sealed, command, ready, mailed>>

Next == \/ StoragesClosed \/ LaneOpened \/ Decided \/ BallotRound \/ RecordShown \/ AgentStarted \/ CommandEnded
        \/ \E d \in Old \cup New : \/ SealLands(d) \/ BeatLands(d) \/ BeatRoundDone(d) \/ BeatCopied(d)
                                   \/ StorageFilled(d) \/ MailRound(d) \/ MailRoundDone(d)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
OneRecord == ~forked
NoVoteLost == chosen => Majority(votes, New)
NothingAfterLastSeen == Majority(read, New) => renewed <= seen
=============================================================================
