------------------------------ MODULE Inventory ------------------------------
(* The definitions of one stopped VM. Each host publishes one row about its own libvirt, and the others fetch the rows
   at any later time or never. A definition is the set of the edits that made it. Permit.tla covers the start. *)
EXTENDS Naturals

CONSTANTS Hosts, First, MaxVersions,
          Removed   \* rules taken out

VARIABLES
    stored,     \* each host's definition; {} for none
    known,      \* known[h][g] is the row of g that h has
    versions,   \* how many rows have been written
    discarded,  \* the edits that an owner has undefined, or that an operator has decided against
    replaced    \* the versions that a later one has replaced

vars == <<stored, known, versions, discarded, replaced>>

Has(rule) == rule \notin Removed
Row(version, definition, supersedes) == [version |-> version, definition |-> definition, supersedes |-> supersedes]
Rows(h) == {known[h][g] : g \in Hosts}
Newest == {known[h][h] : h \in Hosts}
Latest(rows) == {row \in rows : row.definition # {} /\ \A other \in rows : row.version \notin other.supersedes}

Init ==
    /\ stored = [h \in Hosts |-> IF h = First THEN {1} ELSE {}]
    /\ known = [h \in Hosts |-> [g \in Hosts |-> IF g = First THEN Row(1, {1}, {}) ELSE Row(0, {}, {})]]
    /\ versions = 1 /\ discarded = {} /\ replaced = {}

Write(h, definition, older) ==
    LET earlier == IF Has("KeepsSuperseded") THEN known[h][h].supersedes ELSE {}
        named == {row.version : row \in older}
    IN /\ versions < MaxVersions /\ versions' = versions + 1
       /\ stored' = [stored EXCEPT ![h] = definition]
       /\ known' = [known EXCEPT ![h][h] = Row(versions', definition, earlier \cup named)]
       /\ replaced' = replaced \cup named

(* An edit supersedes only the copies that it was made from. *)
DefinitionEdited(h) ==
    /\ stored[h] # {} /\ UNCHANGED discarded
    /\ Write(h, stored[h] \cup {versions + 1},
             {row \in Rows(h) : row.definition = stored[h] \/ ~Has("OnlyItsBasis")})

DefinitionCopied(h, g) == stored[h] = {} /\ stored[g] # {} /\ Write(h, stored[g], {}) /\ UNCHANGED discarded

(* An operator moves the chosen definition to h. *)
DefinitionChosen(h, row) ==
    /\ Write(h, row.definition, Rows(h))
    /\ discarded' = discarded \cup (UNION {other.definition : other \in Rows(h)} \ row.definition)

VmUndefined(h) == stored[h] # {} /\ Write(h, {}, {}) /\ discarded' = discarded \cup stored[h]

(* A host that has been installed anew does not remember the definition, so it reports no undefine. *)
HostErased(h) ==
    /\ stored[h] # {} /\ UNCHANGED discarded
    /\ IF Has("OnlySeenUndefine")
       THEN stored' = [stored EXCEPT ![h] = {}] /\ UNCHANGED <<known, versions, replaced>>
       ELSE Write(h, {}, {})

RowsLand(h, g) ==
    /\ known' = [known EXCEPT ![h] = [of \in Hosts |->
           IF known[g][of].version > known[h][of].version THEN known[g][of] ELSE known[h][of]]]
    /\ UNCHANGED <<stored, versions, discarded, replaced>>

Next == \E h \in Hosts :
    \/ DefinitionEdited(h) \/ VmUndefined(h) \/ HostErased(h)
    \/ \E g \in Hosts \ {h} : RowsLand(h, g) \/ (known[h][h].definition = {} /\ DefinitionCopied(h, g))
    \/ \E row \in Latest(Rows(h)) : DefinitionChosen(h, row)

Spec == Init /\ [][Next]_vars

Edits == {1} \cup UNION {stored[h] : h \in Hosts}
NoEditIsLost == \A edit \in Edits \ discarded : \E row \in Latest(Newest) : edit \in row.definition
NoneReturns == \A row \in Latest(Newest) : row.version \notin replaced
=============================================================================
