------------------------------- MODULE Forget -------------------------------
(* One UUID whose VM is deleted, forgotten and defined again, while hosts are cut off and one goes back to a backup.
   A VM is named by the stamp of its definition. The first one has run, so its rows outrank those of a VM that a host
   defines without knowing of it. A coordinator is a host that defines nothing. Lineage.tla covers edits, and the beats
   by which a host knows that it is behind. *)
EXTENDS Naturals

CONSTANTS Hosts, First, MaxStamp,
          Removed   \* rules taken out

VARIABLES
    stored,     \* the VM in each host's libvirt; 0 for none
    files,      \* each host's catalog: the VM's rows, and for each host the stamps reached and forgotten
    backup,     \* of the first host
    acts,       \* every definition and deletion
    stamp, wasRestored

vars == <<stored, files, backup, acts, stamp, wasRestored>>

Has(rule) == rule \notin Removed
Max(a, b) == IF a > b THEN a ELSE b
Life(by, number, after) == [by |-> by, stamp |-> number, after |-> after]
NoRows == [vm |-> 0, run |-> 0, version |-> 0, living |-> FALSE, life |-> Life(First, 0, 0)]
Rows(h) == files[h].rows
Floor(h) == CHOOSE n \in {files[h].forgotten[g] : g \in Hosts} : \A g \in Hosts : files[h].forgotten[g] <= n
Act(vm, by, number, deletes) == [vm |-> vm, by |-> by, stamp |-> number, deletes |-> deletes]
IsDeleted(vm) == \E act \in acts : act.vm = vm /\ act.deletes
HasReached(h, act) == files[h].reached[act.by] >= act.stamp
IsBehind(h) == \E act \in acts : ~HasReached(h, act)

Init ==
    /\ stored = [h \in Hosts |-> IF h = First THEN 1 ELSE 0]
    /\ files = [h \in Hosts |->
        [rows |-> [vm |-> 1, run |-> 1, version |-> 1, living |-> TRUE, life |-> Life(First, 1, 0)],
         reached |-> [g \in Hosts |-> IF g = First THEN 1 ELSE 0], forgotten |-> [g \in Hosts |-> 0]]]
    /\ backup = [stored |-> 1, files |-> files[First]]
    /\ acts = {Act(1, First, 1, FALSE)} /\ stamp = 1 /\ wasRestored = FALSE

Publish(h, rows) ==
    /\ stamp < MaxStamp /\ stamp' = stamp + 1 /\ ~IsBehind(h)
    /\ files' = [files EXCEPT ![h].rows = rows, ![h].reached[h] = stamp + 1]
Defined(h, vm) ==
    [vm |-> vm, run |-> Rows(h).run, version |-> stamp + 1, living |-> TRUE,
     life |-> IF Rows(h).vm # 0 /\ ~Has("NewLife") THEN Rows(h).life ELSE Life(h, stamp + 1, Floor(h))]

DefinitionStored(h) ==
    /\ \A act \in acts : IsDeleted(act.vm)
    /\ ~Rows(h).living /\ Publish(h, Defined(h, stamp + 1))
    /\ stored' = [stored EXCEPT ![h] = stamp'] /\ acts' = acts \cup {Act(stamp', h, stamp', FALSE)}
    /\ UNCHANGED <<backup, wasRestored>>

VmUndefined(h) ==
    /\ stored[h] # 0 /\ ~IsDeleted(stored[h]) /\ Rows(h).vm = stored[h]
    /\ Publish(h, [Rows(h) EXCEPT !.living = FALSE, !.version = stamp + 1])
    /\ stored' = [stored EXCEPT ![h] = 0] /\ acts' = acts \cup {Act(stored[h], h, stamp', TRUE)}
    /\ UNCHANGED <<backup, wasRestored>>

(* A definition that nobody was seen to write is published unless the catalog has its tombstone. *)
DefinitionScanned(h) ==
    /\ stored[h] # 0 /\ ~Rows(h).living /\ (Rows(h).vm = 0 \/ ~Has("TombstoneStopsDefinition"))
    /\ Publish(h, Defined(h, stored[h]))
    /\ UNCHANGED <<stored, backup, acts, wasRestored>>

(* The host forgets the oldest tombstones, among which this VM's may be. It waits for no other host. *)
TombstonesDropped(h) ==
    /\ \E rows \in {Rows(h)} \cup
            (IF ~Rows(h).living /\ (stored[h] = 0 \/ ~Has("DefinitionKeepsTombstone")) THEN {NoRows} ELSE {}) :
        files' = [files EXCEPT ![h].rows = rows,
            ![h].forgotten = IF Has("OnlyWhatItHad") THEN files[h].reached ELSE [g \in Hosts |-> stamp]]
    /\ UNCHANGED <<stored, backup, acts, stamp, wasRestored>>

(* The host has had these rows, and has them no longer. *)
Lacks(h, rows) == rows.life.stamp <= files[h].forgotten[rows.life.by] /\ Rows(h).life.stamp < rows.life.stamp
Precedes(one, other) == one.life.stamp <= other.life.after /\ Has("LaterLifeReplaces")
Outranks(one, other) == one.run > other.run \/ (one.run = other.run /\ one.version > other.version) \/
    (one.run = other.run /\ one.version = other.version /\ ~one.living)
Ended(rows) == [rows EXCEPT !.living = FALSE]
Merged(h, g) ==
    LET mine == Rows(h) theirs == Rows(g) IN
    IF theirs.vm = 0 THEN mine
    ELSE IF Lacks(h, theirs) /\ Has("ForgottenRowsEnd") THEN Ended(theirs)
    ELSE IF mine.vm = 0 \/ Precedes(mine, theirs) THEN theirs
    ELSE IF Precedes(theirs, mine) THEN mine
    ELSE [(IF Outranks(mine, theirs) THEN mine ELSE theirs)
            EXCEPT !.life = IF mine.life.stamp > theirs.life.stamp THEN mine.life ELSE theirs.life]

(* The last page of a feed lists the VMs that its sender has. *)
RowsLand(h, g) ==
    LET rows == Merged(h, g)
        isGone == rows.vm # 0 /\ Lacks(g, rows) /\ Has("UnlistedVmEnds") IN
    /\ files' = [files EXCEPT ![h] =
        [rows |-> IF isGone THEN Ended(rows) ELSE rows,
         reached |-> [of \in Hosts |-> Max(files[h].reached[of], files[g].reached[of])],
         forgotten |-> [of \in Hosts |-> Max(files[h].forgotten[of], files[g].forgotten[of])]]]
    /\ UNCHANGED <<stored, backup, acts, stamp, wasRestored>>

HostBackedUp ==
    /\ ~wasRestored /\ backup' = [stored |-> stored[First], files |-> files[First]]
    /\ UNCHANGED <<stored, files, acts, stamp, wasRestored>>

(* libvirt's files and the agent's go back together. Another host has had all changes of this one. *)
HostRestored ==
    /\ ~wasRestored /\ wasRestored' = TRUE
    /\ \E g \in Hosts \ {First} : files[g].reached[First] = files[First].reached[First]
    /\ stored' = [stored EXCEPT ![First] = backup.stored] /\ files' = [files EXCEPT ![First] = backup.files]
    /\ UNCHANGED <<backup, acts, stamp>>

Next ==
    \/ HostBackedUp \/ HostRestored
    \/ \E h \in Hosts :
        \/ DefinitionStored(h) \/ VmUndefined(h) \/ DefinitionScanned(h) \/ TombstonesDropped(h)
        \/ \E g \in Hosts \ {h} : RowsLand(h, g)

Spec == Init /\ [][Next]_vars

Lives(h, vm) == Rows(h).vm = vm /\ Rows(h).living
NoVmReturns == \A h \in Hosts, act \in acts : (act.deletes /\ HasReached(h, act)) => ~Lives(h, act.vm)
NoVmIsLost == \A h \in Hosts, act \in acts : (~IsDeleted(act.vm) /\ HasReached(h, act)) => Lives(h, act.vm)
=============================================================================
