------------------------------- MODULE Arrival -------------------------------
(* Rule 13: which starts on host H may count as an incoming migration of a VM that runs elsewhere. libvirt calls the
   hook in the same way for a live and an offline migration. The hook puts a new ticket into the definition, and only
   a start that presents a valid ticket may ask for a reservation. Clients may copy any definition that they can see
   and start from it at any later time. Permit.tla covers the reservation itself. *)
EXTENDS Naturals

CONSTANTS MaxTickets,
          Aborts,   \* whether an offline migration may break off before libvirt has stored the definition
          Removed   \* rules taken out

VARIABLES
    issued,   \* how many tickets the hook has written
    valid,    \* tickets whose watcher still waits
    visible,  \* tickets that a client has been able to read
    job,      \* what libvirt does with the domain on H: "none", "live" or "offline"
    qemu      \* the process on H: "none", "incoming", "cold" (before the `started` hook) or "booted"

vars == <<issued, valid, visible, job, qemu>>

Has(rule) == rule \notin Removed

Init == issued = 0 /\ valid = {} /\ visible = {} /\ job = "none" /\ qemu = "none"

MigrationBegins(kind) ==
    /\ job = "none" /\ qemu = "none" /\ issued < MaxTickets
    /\ issued' = issued + 1 /\ valid' = valid \cup {issued'} /\ job' = kind
    /\ UNCHANGED <<visible, qemu>>

Used(ticket) == IF Has("SingleUse") THEN valid \ {ticket} ELSE valid

(* libvirt keeps the domain locked from the first call of the hook to the second. *)
ArrivalAsked ==
    /\ job = "live" /\ job' = "none" /\ qemu' = IF issued \in valid THEN "incoming" ELSE "none"
    /\ valid' = Used(issued) /\ visible' = visible \cup {issued} /\ UNCHANGED issued

DefinitionStored ==
    /\ job = "offline" /\ job' = "none" /\ visible' = visible \cup {issued}
    /\ valid' = IF Has("StoringVoids") THEN {} ELSE valid
    /\ UNCHANGED <<issued, qemu>>

(* libvirt discards the definition of a live migration that fails. That of an offline one stays in its memory. *)
MigrationBreaks ==
    /\ job = "live" \/ (job = "offline" /\ Aborts)
    /\ job' = "none" /\ visible' = IF job = "offline" THEN visible \cup {issued} ELSE visible
    /\ UNCHANGED <<issued, valid, qemu>>

(* Any other start is refused, because the other host owns the VM. *)
StartAsked(ticket) ==
    /\ job = "none" /\ qemu = "none" /\ ticket \in valid
    /\ qemu' = "cold" /\ valid' = Used(ticket) /\ UNCHANGED <<issued, visible, job>>

VmStarted ==
    /\ qemu = "cold" /\ qemu' = IF Has("JobChecked") THEN "none" ELSE "booted"
    /\ UNCHANGED <<issued, valid, visible, job>>

VmStopped == qemu' = "none" /\ UNCHANGED <<issued, valid, visible, job>>

TicketExpires(ticket) == valid' = valid \ {ticket} /\ UNCHANGED <<issued, visible, job, qemu>>

Next ==
    \/ MigrationBegins("live") \/ MigrationBegins("offline") \/ ArrivalAsked \/ DefinitionStored \/ MigrationBreaks
    \/ VmStarted \/ VmStopped
    \/ \E ticket \in visible : StartAsked(ticket)
    \/ \E ticket \in valid : TicketExpires(ticket)

Spec == Init /\ [][Next]_vars

NoSecondProcess == qemu # "cold"
NeverTwice == qemu # "booted"
=============================================================================
