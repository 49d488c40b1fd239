---------------------------------- MODULE Idle ----------------------------------
(* Rule 4: a host that only reports lets its watchdog idle, and must not promise a reset until it runs again. The
   agent's timer reads the keeper's page and queues what it finds for the core. It numbers each time that it wants the
   watchdog to idle, and asks the keeper only when the core has taken that number. *)
EXTENDS Integers, Sequences

CONSTANTS Removed,   \* rules taken out
          MaxNumber

VARIABLES
    shadow,    \* the core's mode
    known,     \* the core's last report: 0 if the watchdog ran, else the number, or -1 for an idle one without it
    queue,     \* the reports that the core has yet to take
    number,    \* the timer's present one, or 0
    last,      \* the timer's last one
    request,   \* on the page
    keeper     \* "runs", has been "asked", has "flagged" it as idle on the page, has "checked" again, or is "idle"

vars == <<shadow, known, queue, number, last, request, keeper>>

Has(rule) == rule \notin Removed

Init == shadow = FALSE /\ known = 0 /\ queue = <<>> /\ number = 0 /\ last = 0 /\ request = FALSE /\ keeper = "runs"

SwitchHeard == shadow' = ~shadow /\ UNCHANGED <<known, queue, number, last, request, keeper>>

KeeperSeen == /\ queue # <<>> /\ known' = Head(queue) /\ queue' = Tail(queue)
              /\ UNCHANGED <<shadow, number, last, request, keeper>>

KeeperPolled ==
    /\ Len(queue) < 3 /\ last < MaxNumber
    /\ number' = IF ~shadow THEN 0 ELSE IF number = 0 THEN last + 1 ELSE number
    /\ last' = IF number' > last THEN number' ELSE last
    /\ request' = (shadow /\ IF Has("CoreKnowsFirst") THEN known = number' ELSE known # 0)
    /\ queue' = Append(queue, IF number' > 0 THEN number' ELSE IF keeper \in {"runs", "asked"} THEN 0 ELSE -1)
    /\ UNCHANGED <<shadow, known, keeper>>

KeeperChecked ==
    /\ keeper' = CASE keeper = "runs" -> IF request THEN "asked" ELSE "runs"
                   [] keeper = "asked" -> "flagged"
                   [] keeper = "flagged" -> IF request \/ ~Has("KeeperChecksAgain") THEN "checked" ELSE "runs"
                   [] keeper = "checked" -> "idle"
                   [] keeper = "idle" -> IF request THEN "idle" ELSE "runs"
    /\ UNCHANGED <<shadow, known, queue, number, last, request>>

Next == SwitchHeard \/ KeeperSeen \/ KeeperPolled \/ KeeperChecked

Spec == Init /\ [][Next]_vars

(* The core publishes armed terms only while its last report says that the watchdog runs. *)
CountedRuns == known = 0 => keeper # "idle"
================================================================================
