------------------------------ MODULE Decision ------------------------------
(* Decisions about a dispute, over an abstract ordered log.  Instance 1 is a  *)
(* command after which each full member has another state.  A state is named  *)
(* by the node on which it arose, which also stands for the checksum of its   *)
(* checkpoints.  0 is the state that a replay of the whole log yields.        *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS
  Full, Witnesses,  \* the founders
  Spare,            \* the empty nodes that can replace a member
  MaxCalls,         \* the calls of operators, which may overlap
  MaxRestarts, MaxLosses,
  Closes,           \* whether an ephemeral member may close
  Mut               \* "none", or "passes", "nochecksum", "anyoffer", "nopin", "twice", "early", "nofreeze", "noheir"
Nodes == Full \cup Spare
VARIABLES
  log,       \* the entries from instance 2 on. Each names a checkpoint: [node, at, state], and has [after, call]
  proposed,  \* the entries that are not chosen yet
  members,   \* the full members
  gone,      \* the nodes that are lost, removed or closed
  r,         \* the replicas with a state
  calls, restarts, losses,
  excused    \* the last call may name a lost checkpoint: its node was lost, or has restarted before it has stored the entry
vars == <<log, proposed, members, gone, r, calls, restarts, losses, excused>>

Top == Len(log) + 1
At(i) == log[i - 1]
Max(a, b) == IF a > b THEN a ELSE b
NoCheckpoint == [at |-> 0, state |-> 0]
Up == Nodes \ gone
HasMajority == 2 * Cardinality((members \cup Witnesses) \ gone) > Cardinality(members \cup Witnesses)

Init ==
  /\ log = <<>> /\ proposed = {} /\ members = Full /\ gone = {}
  /\ calls = 0 /\ restarts = 0 /\ losses = 0 /\ excused = FALSE
  /\ r = [n \in Nodes |-> [pos |-> IF n \in Full THEN 1 ELSE 0,    \* the learned instances
                           state |-> IF n \in Full THEN n ELSE 0,  \* that of the machines
                           disk |-> NoCheckpoint,                  \* the newest checkpoint
                           known |-> 0,                            \* the instance of the last known decision
                           overruled |-> FALSE, pinned |-> FALSE]]

IsNamed(c, d) == c.at = At(d).at /\ (c.state = At(d).state \/ Mut = "nochecksum")
\* Rule H10: the checkpoints that have the state of the decision at instance d.
Admits(d, c) == c.at >= d \/ IsNamed(c, d)

\* Rule H10: a replica acts on a decision before its machines reach it.
Acts(n, x, d) ==
  LET last == Max(d, x.known)
      keeps == ~x.overruled /\ IsNamed(x.disk, last) /\ (At(last).node = n \/ x.known = last)
  IN [x EXCEPT !.known = last, !.overruled = ~keeps /\ Mut # "passes", !.pinned = @ /\ d <= x.known]

Learn(n) ==
  /\ r[n].pos < Top
  /\ LET x == [r[n] EXCEPT !.pos = @ + 1] IN r' = [r EXCEPT ![n] = IF x.pos = 1 THEN x ELSE Acts(n, x, x.pos)]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

\* A survey tells of a chosen entry before the log does.
Hear(n) ==
  /\ r[n].pos > 0
  /\ \E m \in Up : /\ r[m].known > Max(r[n].known, r[n].pos)
                   /\ r' = [r EXCEPT ![n] = Acts(n, @, r[m].known)]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

Saved(x) == [x EXCEPT !.disk = [at |-> x.pos, state |-> x.state]]
MaySave(x) == ~x.overruled /\ ~x.pinned /\ x.pos > x.disk.at /\ (x.pos >= x.known \/ Mut = "early")
Save(n) ==
  /\ MaySave(r[n]) /\ r' = [r EXCEPT ![n] = Saved(@)]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

\* Rule H9: the named replica saves its state, and keeps that checkpoint until the entry is chosen.
Call(n) ==
  /\ calls < MaxCalls /\ n \in members /\ r[n].pos = Top
  /\ LET x == IF MaySave(r[n]) THEN Saved(r[n]) ELSE r[n] IN
     /\ x.disk.at > 0
     /\ proposed' = proposed \cup {[node |-> n, at |-> x.disk.at, state |-> x.disk.state, after |-> Top, call |-> calls]}
     /\ r' = [r EXCEPT ![n] = [x EXCEPT !.pinned = Mut # "nopin"]]
  /\ calls' = calls + 1
  /\ UNCHANGED <<log, members, gone, restarts, losses, excused>>

\* Rule H9: an entry has no effect if another decision has followed the begin of its call.
Choose ==
  /\ HasMajority
  /\ \E e \in proposed : /\ log' = IF e.after = Top \/ Mut = "twice" THEN Append(log, e) ELSE log
                         /\ proposed' = proposed \ {e}
  /\ UNCHANGED <<members, gone, r, calls, restarts, losses, excused>>

\* Rule H8: a replica in dispute offers nothing.
Offers(m) == m \in Up /\ ~r[m].overruled /\ r[m].known > 0 /\ r[m].disk.at > 0
Loaded(x, c) == [x EXCEPT !.disk = c, !.state = c.state, !.pos = Max(@, c.at)]

\* The received checkpoint becomes durable. The replica adopts it in a further step.
Fetch(n) ==
  /\ r[n].overruled /\ ~r[n].pinned /\ ~Admits(r[n].known, r[n].disk)
  /\ \E m \in Up \ {n} : /\ Offers(m) /\ (Admits(r[n].known, r[m].disk) \/ Mut = "anyoffer")
                         /\ r' = [r EXCEPT ![n] = IF Mut = "anyoffer"
                                                  THEN [Loaded(@, r[m].disk) EXCEPT !.overruled = FALSE]
                                                  ELSE [@ EXCEPT !.disk = r[m].disk]]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

Adopt(n) ==
  /\ r[n].overruled /\ Admits(r[n].known, r[n].disk)
  /\ r' = [r EXCEPT ![n] = [Loaded(@, @.disk) EXCEPT !.overruled = FALSE]]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

\* A replica that lags, and knows of no decision, catches up by any later checkpoint.
Install(n) ==
  /\ r[n].known = 0 /\ ~r[n].pinned
  /\ \E m \in Up : Offers(m) /\ r[m].disk.at > r[n].pos /\ r' = [r EXCEPT ![n] = Loaded(@, r[m].disk)]
  /\ UNCHANGED <<log, proposed, members, gone, calls, restarts, losses, excused>>

\* The machines begin from the checkpoint. The record of the decision may not have reached the disk.
Restart(n) ==
  /\ restarts < MaxRestarts /\ restarts' = restarts + 1
  /\ \E stored \in BOOLEAN :
       /\ r' = [r EXCEPT ![n] = [pos |-> @.disk.at, state |-> @.disk.state, disk |-> @.disk, pinned |-> FALSE,
                                 known |-> IF stored THEN @.known ELSE 0, overruled |-> stored /\ @.overruled]]
       /\ excused' = (excused \/ r[n].pinned \/ (~stored /\ r[n].known > 0 /\ At(r[n].known).node = n))
  /\ UNCHANGED <<log, proposed, members, gone, calls, losses>>

Without(n) == [r EXCEPT ![n] = [pos |-> 0, state |-> 0, disk |-> NoCheckpoint, known |-> 0,
                                overruled |-> FALSE, pinned |-> FALSE]]
Lose(n) ==
  /\ losses < MaxLosses /\ losses' = losses + 1 /\ n \in members
  /\ gone' = gone \cup {n} /\ r' = Without(n) /\ excused' = TRUE
  /\ UNCHANGED <<log, proposed, members, calls, restarts>>

HasState(n) == n \in Up /\ Top > 1 /\ ~r[n].overruled /\ r[n].pos = Top
\* Rule I4: no member is replaced before most full members have the named state.
Move(n) ==
  /\ n \in members /\ HasMajority /\ proposed = {} /\ Top > 1
  /\ Mut = "nofreeze" \/ 2 * Cardinality({m \in members : HasState(m)}) > Cardinality(members)
  /\ \E s \in Spare \ (members \cup gone) : members' = (members \ {n}) \cup {s}
  /\ gone' = gone \cup {n} /\ r' = Without(n)
  /\ UNCHANGED <<log, proposed, calls, restarts, losses, excused>>

\* Rules H15, M4: a closing ephemeral member passes its checkpoint on, also in a dispute or if it is overruled.
\* Its successor learns the log before the members change. Otherwise it could load the state of an earlier decision.
Close(n) ==
  /\ Closes /\ n \in members /\ HasMajority /\ r[n].pos = Top
  /\ \E s \in Spare \ (members \cup gone) :
       /\ members' = (members \ {n}) \cup {s}
       /\ r' = [Without(n) EXCEPT ![s] = IF Mut = "noheir" THEN @ ELSE [Loaded(r[n], r[n].disk) EXCEPT !.pinned = FALSE]]
  /\ gone' = gone \cup {n} /\ excused' = (excused \/ r[n].pinned)
  /\ UNCHANGED <<log, proposed, calls, restarts, losses>>

Next == \/ Choose
        \/ \E n \in Nodes : Move(n)
        \/ \E n \in Up : \/ Call(n) \/ Lose(n) \/ Close(n)
                         \/ n \in members /\ (Learn(n) \/ Hear(n) \/ Save(n) \/ Fetch(n) \/ Adopt(n) \/ Install(n) \/ Restart(n))
Spec == Init /\ [][Next]_vars

\* A replica that can answer a linearizable read has the state that the last decision has named.
OneState == \A n \in Nodes : HasState(n) => r[n].state = At(Top).state
\* A checkpoint from the instance of a decision on has its state, so that any replica may load it.
Lineage == \A n \in Up : r[n].disk.at > 1 => r[n].disk.state = At(r[n].disk.at).state
\* The named state exists until the next decision.
Survives == Top > 1 /\ proposed = {} /\ ~excused => \E n \in Up : Admits(Top, r[n].disk)
\* The group can serve again after the loss of the named member: this denies it, so that TLC shows the way.
ReachRenamed == ~(Len(log) = 2 /\ log[1].node \in gone /\ log[1].state # log[2].state /\ \A n \in members \ gone : HasState(n))
=============================================================================
