----------------------------- MODULE Countdown -----------------------------
(* The watchdog of an armed host S, whose keeper lowers the device's timeout as the lease ages, against the wait that S
   publishes. Each feed restarts the countdown with the timeout that the device then has. Setting a timeout feeds, and
   so do opening the device and its last close. The keeper may pause for any time between its check and its feed. The
   keeper and its spare may be killed at any moment, and a keeper of an earlier release may come and go.

   Times are ticks of S's clock. Drift, the latch and what a claimer can know of the last sign are in Lease.tla. *)
EXTENDS Naturals

CONSTANTS Full, Least,  \* the device's usual timeout, and the shortest that it takes
          Beat,
          Ordinary,     \* the age of the lease at which the host is reset if nothing goes wrong
          Removed       \* rules taken out

VARIABLES
    age,      \* of the lease
    seen,     \* age of S's last sign, from which its peers wait
    short,    \* that sign had the shorter terms
    polled,   \* the agent's last look at the keeper allowed them
    runs,
    left,     \* until the device resets S
    timeout,  \* the device's
    open,     \* some process holds the device
    current,  \* the keeper is of this release
    lowers,   \* it has verified the lower timeouts; the page keeps that over its death
    spare,    \* a second process holds the device
    due,      \* what the keeper takes `left` for, at most
    checked,  \* the timeout with which it is about to feed; 0 if it is not
    paused,   \* ghost: time has passed since that check
    late,     \* ghost: the same of the last feed
    bare      \* ghost: since that feed, a keeper without a spare was killed

peers == <<seen, short, polled>>
device == <<runs, left, timeout, open>>
keeper == <<current, lowers, spare, due, checked>>
ghosts == <<paused, late, bare>>
vars == <<age, peers, device, keeper, ghosts>>

Off(rule) == rule \in Removed
Max(a, b) == IF a > b THEN a ELSE b
Less(n) == IF n > 0 THEN n - 1 ELSE 0

(* The latest reset after one accident, and after any number. *)
Once(least) == Max(Ordinary + least, Beat + 2 * Full)
Ever(least) == Max(Ordinary + 2 * least, Beat + 3 * Full)
Older(n) == IF n > Ever(Full) THEN n ELSE n + 1

Init ==
    /\ age = 0 /\ seen = 0 /\ short = FALSE /\ polled = FALSE /\ runs = TRUE /\ left = Full /\ timeout = Full
    /\ open = TRUE /\ current \in BOOLEAN /\ lowers = FALSE /\ spare = FALSE /\ due = Full /\ checked = 0
    /\ paused = FALSE /\ late = FALSE /\ bare = FALSE

Ticked ==
    /\ runs /\ left > 0 /\ left' = left - 1 /\ due' = Less(due) /\ age' = Older(age) /\ seen' = Older(seen)
    /\ paused' = (checked > 0)
    /\ UNCHANGED <<short, polled, runs, timeout, open, current, lowers, spare, checked, late, bare>>

HostReset == runs /\ left = 0 /\ runs' = FALSE /\ UNCHANGED <<age, peers, left, timeout, open, keeper, ghosts>>

---------------------------------------------------------------------------
(* The agent. A sign need not renew the lease. *)
KeeperPolled == /\ runs /\ polled' = (open /\ ((lowers /\ spare) \/ Off("VerifiedFirst")))
                /\ UNCHANGED <<age, seen, short, device, keeper, ghosts>>

BeatRound == /\ runs /\ seen' = 0 /\ short' = polled /\ age' \in {0, age}
             /\ UNCHANGED <<polled, device, keeper, ghosts>>

---------------------------------------------------------------------------
(* The keeper. A feed that it allows now can come until the running countdown ends, `running` from now. *)
Allowed(t, running) ==
    LET least == IF lowers THEN Least ELSE Full
    IN /\ t >= least /\ age + t <= Ordinary
       /\ age + running + t <= Once(least) \/ Off("LateFeedCounts")
       /\ age + 2 * t <= Once(least) \/ Off("CloseCounts")
       /\ age + running + 2 * t <= Ever(least) \/ Off("BothCount")

(* Without a device, the feed is the opening. The close may have fed just now, and the timeout is the device's. *)
KeeperChecked ==
    /\ runs /\ checked = 0
    /\ IF open THEN checked' \in {t \in 1..Full : Allowed(t, due)}
       ELSE checked' = timeout /\ Allowed(timeout, IF Off("CloseBeforeOpen") THEN due ELSE timeout)
    /\ UNCHANGED <<age, peers, device, current, lowers, spare, due, ghosts>>

KeeperFed ==
    /\ runs /\ checked > 0 /\ left' = checked /\ timeout' = checked /\ due' = checked /\ open' = TRUE /\ checked' = 0
    /\ late' = paused /\ paused' = FALSE /\ bare' = FALSE
    /\ UNCHANGED <<age, peers, runs, current, lowers, spare>>

TimeoutsTried == /\ runs /\ open /\ current /\ ~lowers /\ checked = 0 /\ lowers' = TRUE
                 /\ UNCHANGED <<age, peers, device, current, spare, due, checked, ghosts>>

SpareStarted == /\ runs /\ open /\ lowers /\ ~spare /\ checked = 0 /\ spare' = TRUE
                /\ UNCHANGED <<age, peers, device, current, lowers, due, checked, ghosts>>

SpareKilled == /\ runs /\ spare /\ spare' = FALSE
               /\ UNCHANGED <<age, peers, device, current, lowers, due, checked, ghosts>>

(* Whoever goes on does not know when the last feed was. *)
Inherited == due' = IF Off("HeirAssumesFeed") THEN 0 ELSE timeout

(* The spare becomes the keeper. Without one, the device closes. *)
KeeperKilled ==
    /\ runs /\ open /\ checked' = 0 /\ paused' = FALSE /\ spare' = FALSE /\ bare' = ~spare
    /\ IF spare /\ ~Off("SpareHolds") THEN Inherited /\ UNCHANGED <<open, left>>
       ELSE open' = FALSE /\ left' = timeout /\ due' = due
    /\ UNCHANGED <<age, peers, runs, timeout, current, lowers, late>>

(* An upgrade, or a downgrade. *)
KeeperReplaced ==
    /\ runs /\ open /\ checked = 0 /\ spare' = FALSE /\ Inherited /\ current' \in BOOLEAN
    /\ current' \/ ~lowers \/ Off("OnlyToOneThatLowers")
    /\ lowers' = (lowers /\ current')
    /\ UNCHANGED <<age, peers, device, checked, ghosts>>

Next == \/ Ticked \/ HostReset \/ KeeperPolled \/ BeatRound \/ KeeperChecked \/ KeeperFed \/ TimeoutsTried
        \/ SpareStarted \/ SpareKilled \/ KeeperKilled \/ KeeperReplaced

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
Published == IF short THEN Least ELSE Full
(* The peers wait the flight time beyond this. *)
ResetWhateverHappens == runs => seen <= Ever(Published)
(* They wait the whole margin beyond this. Only a late feed and the deaths of both processes, together, exceed it. *)
ResetBeforeTheMargin == (runs /\ ~(late /\ bare)) => seen <= Once(Published)
=============================================================================
