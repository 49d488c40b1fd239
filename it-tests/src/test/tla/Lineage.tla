------------------------------- MODULE Lineage -------------------------------
(* Which definition of one VM is current, while hosts are away during edits and go back to backups. A definition is the
   set of the images in its disk chain, and an edit adds one. A host's beat changes together with its catalog, and a host
   that is up has read all beats. Inventory.tla covers edits that race with each other, and Permit.tla the start. *)
EXTENDS Naturals

CONSTANTS Hosts, First, MaxImages, MaxStamp,
          Removed   \* rules taken out

VARIABLES
    stored,     \* each host's definition in libvirt; {} for none
    files,      \* each agent's files: the catalog's version, and the definition that it last saw with its base
    state,      \* "off", "booted" until the first scan, then "watching"
    beat,       \* the stamp of each host's last change, on the storages
    settled,    \* the hosts whose last change every host has had
    backup,     \* of the first host
    published,  \* every image that a published version has had
    images, stamp, wasRestored

vars == <<stored, files, state, beat, settled, backup, published, images, stamp, wasRestored>>

Has(rule) == rule \notin Removed
Version(number, definition, home) == [stamp |-> number, definition |-> definition, home |-> home]
Files(version, seen) == [known |-> version, seen |-> seen, base |-> seen]
NoFiles == Files(Version(0, {}, First), {})
Known(h) == files[h].known
IsUp(h) == state[h] # "off"

Init ==
    /\ stored = [h \in Hosts |-> IF h = First THEN {1} ELSE {}]
    /\ files = [h \in Hosts |-> Files(Version(1, {1}, First), stored[h])]
    /\ state = [h \in Hosts |-> "watching"]
    /\ beat = [h \in Hosts |-> IF h = First THEN 1 ELSE 0] /\ settled = Hosts
    /\ backup = [stored |-> stored[First], files |-> files[First]]
    /\ published = {1} /\ images = 1 /\ stamp = 1 /\ wasRestored = FALSE

Says(g, h) == IF (g \in settled /\ ~Has("SettledStamp")) \/ (g = h /\ ~Has("OwnBeat")) THEN 0 ELSE beat[g]
IsBehind(h) == \E g \in Hosts : Says(g, h) > Known(h).stamp

IsEdit(h) == files[h].seen # {}
Base(h) ==
    IF stored[h] = Known(h).definition THEN stored[h]
    ELSE IF stored[h] # files[h].seen /\ ~IsEdit(h) THEN {}
    ELSE IF files[h].seen = Known(h).definition THEN files[h].seen ELSE files[h].base
(* However a definition has arrived, it must not go back to an image below the VM's latest. *)
KeepsImages(h) == Known(h).definition \subseteq stored[h] \/ ~Has("DisksAreJudged")
Continues(h) == stored[h] # {} /\ Known(h).stamp > 0 /\ KeepsImages(h) /\
    Base(h) = Known(h).definition
IsCurrent(h) == Continues(h) /\ ~IsBehind(h)

Publish(h, definition, isMarked) ==
    /\ stamp < MaxStamp /\ stamp' = stamp + 1
    /\ files' = [files EXCEPT ![h] = Files(Version(stamp', definition, h), definition)]
    /\ published' = published \cup definition
    /\ IF isMarked THEN beat' = [beat EXCEPT ![h] = stamp'] /\ settled' = settled \ {h}
       ELSE UNCHANGED <<beat, settled>>

DefinitionEdited(h) ==
    /\ IsUp(h) /\ stored[h] # {} /\ images < MaxImages /\ images' = images + 1
    /\ stored' = [stored EXCEPT ![h] = @ \cup {images'}]
    /\ UNCHANGED <<files, state, beat, settled, backup, published, stamp, wasRestored>>

DefinitionScanned(h) ==
    /\ IsUp(h) /\ state' = [state EXCEPT ![h] = "watching"]
    /\ IF stored[h] # Known(h).definition /\ Continues(h) /\ (~IsBehind(h) \/ ~Has("BehindPublishesNothing"))
       THEN Publish(h, stored[h], Has("EditsAreMarked"))
       ELSE /\ files' = [files EXCEPT ![h].seen = stored[h], ![h].base = Base(h)]
            /\ UNCHANGED <<beat, settled, published, stamp>>
    /\ UNCHANGED <<stored, backup, images, wasRestored>>

(* Recovery starts the catalog's version on another host. The old host keeps its definition for now. *)
RecoveryMayStart(h) == IsUp(h) /\ ~IsBehind(h) /\ Known(h).stamp > 0
VmMoved(h) ==
    /\ RecoveryMayStart(h) /\ Known(h).home # h
    /\ stored' = [stored EXCEPT ![h] = Known(h).definition] /\ Publish(h, Known(h).definition, TRUE)
    /\ UNCHANGED <<state, backup, images, wasRestored>>

RowsLand(h, g) ==
    /\ IsUp(h) /\ IsUp(g) /\ Known(g).stamp > Known(h).stamp
    /\ files' = [files EXCEPT ![h].known = Known(g)]
    /\ settled' = settled \cup {of \in Hosts : \A any \in Hosts : files'[any].known.stamp >= beat[of]}
    /\ UNCHANGED <<stored, state, beat, backup, published, images, stamp, wasRestored>>

PowerSwitched(h) ==
    /\ state' = [state EXCEPT ![h] = IF IsUp(h) THEN "off" ELSE "booted"]
    /\ UNCHANGED <<stored, files, beat, settled, backup, published, images, stamp, wasRestored>>

HostBackedUp ==
    /\ ~wasRestored /\ backup' = [stored |-> stored[First], files |-> files[First]]
    /\ UNCHANGED <<stored, files, state, beat, settled, published, images, stamp, wasRestored>>

(* The agent's files go back too, stay as they are, or are lost. Those of a running agent stay. *)
HostRestored ==
    /\ ~wasRestored /\ wasRestored' = TRUE
    /\ stored' = [stored EXCEPT ![First] = backup.stored]
    /\ \E those \in {files[First]} \cup (IF IsUp(First) THEN {} ELSE {backup.files, NoFiles}) :
         files' = [files EXCEPT ![First] = those]
    /\ UNCHANGED <<state, beat, settled, backup, published, images, stamp>>

Next ==
    \/ HostBackedUp \/ HostRestored
    \/ \E h \in Hosts :
        \/ DefinitionEdited(h) \/ DefinitionScanned(h) \/ VmMoved(h) \/ PowerSwitched(h)
        \/ \E g \in Hosts \ {h} : RowsLand(h, g)

Spec == Init /\ [][Next]_vars

HookAdmits(h) == IsUp(h) /\ Continues(h) /\ (~IsBehind(h) \/ ~Has("HookHeedsMarks"))
NobodyOverrules == \A h \in Hosts : Known(h).stamp = stamp => Known(h).definition = published
NoOutdatedStart == \A h \in Hosts :
    /\ HookAdmits(h) => published \subseteq stored[h]
    /\ RecoveryMayStart(h) => Known(h).definition = published
(* Without a restore, the definition on the VM's own host is in doubt only while that host lacks a change. *)
NoNeedlessDoubt == \A h \in Hosts : (~wasRestored /\ Known(h).stamp = stamp /\ Known(h).home = h) => IsCurrent(h)
=============================================================================
