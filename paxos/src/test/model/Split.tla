-------------------------------- MODULE Split --------------------------------
(* The handover of one key from a shard, the parent, to its child.  Both logs  *)
(* are totally ordered, and each replica of the parent applies its log at its  *)
(* own pace.  One sender numbers its commands, as a session or a courier does; *)
(* its requests and their replies may be lost, repeated or late.  Each command *)
(* makes the parent send a message.  A crash only delays a step, because each  *)
(* step depends on nothing but the logs, the catalog and the checkpoints.      *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS
  NN, MaxSeq, MaxHolds,
  Mut   \* "none", or the rule that is off: "owing", "early", "blind", "overtake", "retire", "oldread"
Nodes == 1..NN
None == <<0>>
VARIABLES
  log,       \* the commands that the parent has executed
  phase,     \* of the parent's log: "serving", "held" or "sealed"
  holds,     \* the number of holds so far
  owed,      \* the messages of the parent that have no reply
  applied,   \* for each replica of the parent, the length of its log; the seal counts as one
  catalog,   \* "ordered", "split" (the child exists) or "retired" (the parent is deleted)
  first,     \* for each replica of the child, the state with which it begins
  childLog,  \* the commands that the child has executed
  next,      \* the next command of the sender
  waiting,   \* its commands to the parent that have no reply
  requests,  \* the commands that were ever sent to the parent
  told,      \* the sender knows that the shard is split
  toChild,   \* its commands to the child, which executes them once and in order (E10)
  isStale    \* a linearizable read has missed a write
vars == <<log, phase, holds, owed, applied, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>
Init == /\ log = <<>> /\ phase = "serving" /\ holds = 0 /\ owed = 0 /\ applied = [n \in Nodes |-> 0]
        /\ catalog = "ordered" /\ first = [n \in Nodes |-> None] /\ childLog = <<>>
        /\ next = 1 /\ waiting = <<>> /\ requests = {} /\ told = FALSE /\ toChild = <<>> /\ isStale = FALSE
End == Len(log) + (IF phase = "sealed" THEN 1 ELSE 0)
KnowsSeal(n) == applied[n] > Len(log)
StateOf(n) == SubSeq(log, 1, IF KnowsSeal(n) THEN Len(log) ELSE applied[n])
Begun == {n \in Nodes : first[n] # None}

(* The parent's log.  Rule Z1. *)
Execute == /\ phase = "serving" /\ Len(log) + 1 \in requests
           /\ log' = Append(log, Len(log) + 1) /\ owed' = owed + 1
           /\ UNCHANGED <<phase, holds, applied, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>
Reply == /\ owed > 0 /\ phase # "sealed" /\ owed' = owed - 1
         /\ UNCHANGED <<log, phase, holds, applied, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>
Hold == /\ phase = "serving" /\ holds < MaxHolds /\ phase' = "held" /\ holds' = holds + 1
        /\ UNCHANGED <<log, owed, applied, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>
EndHold == /\ phase = "held" /\ phase' = IF owed = 0 \/ Mut = "owing" THEN "sealed" ELSE "serving"
           /\ UNCHANGED <<log, holds, owed, applied, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>
Apply(n) == /\ applied[n] < End /\ applied' = [applied EXCEPT ![n] = @ + 1]
            /\ UNCHANGED <<log, phase, holds, owed, catalog, first, childLog, next, waiting, requests, told, toChild, isStale>>

(* The child.  Rule Z2. *)
Create(n) == /\ catalog = "ordered" /\ KnowsSeal(n) /\ catalog' = "split"
             /\ UNCHANGED <<log, phase, holds, owed, applied, first, childLog, next, waiting, requests, told, toChild, isStale>>
Install(n) == /\ catalog = "split" /\ first[n] = None /\ (KnowsSeal(n) \/ Mut = "early")
              /\ first' = [first EXCEPT ![n] = StateOf(n)]
              /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, childLog, next, waiting, requests, told, toChild, isStale>>
Fetch(n, m) == /\ first[n] = None /\ m \in Begun /\ first' = [first EXCEPT ![n] = first[m]]
               /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, childLog, next, waiting, requests, told, toChild, isStale>>
ChildServes == 2 * Cardinality(Begun) > NN
ExecuteInChild == /\ ChildServes /\ toChild # <<>>
                  /\ childLog' = Append(childLog, Head(toChild)) /\ toChild' = Tail(toChild)
                  /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, next, waiting, requests, told, isStale>>

(* The sender.  Rules Z3, Z4. *)
Propose == /\ next <= MaxSeq /\ next' = next + 1
           /\ IF told /\ (waiting = <<>> \/ Mut = "overtake")
              THEN toChild' = Append(toChild, next) /\ UNCHANGED <<waiting, requests>>
              ELSE waiting' = Append(waiting, next) /\ requests' = requests \cup {next} /\ UNCHANGED toChild
           /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, childLog, told, isStale>>
Answered(n) == /\ catalog # "retired" /\ waiting # <<>> /\ Head(waiting) <= Len(StateOf(n)) /\ waiting' = Tail(waiting)
               /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, childLog, next, requests, told, toChild, isStale>>
Learn == /\ catalog # "ordered" /\ told' = TRUE
         /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, childLog, next, waiting, requests, toChild, isStale>>
Moved(n) == /\ catalog # "ordered" /\ waiting # <<>>
            /\ \/ KnowsSeal(n) /\ Head(waiting) > Len(log)
               \/ catalog = "retired"
               \/ Mut = "blind"
            /\ toChild' = toChild \o waiting /\ waiting' = <<>> /\ told' = TRUE
            /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, childLog, next, requests, isStale>>
\* A read waits until its replica has applied the whole log (R1).
Read(n) == /\ catalog # "retired" /\ applied[n] = End /\ (~KnowsSeal(n) \/ Mut = "oldread")
           /\ isStale' = (childLog # <<>>)
           /\ UNCHANGED <<log, phase, holds, owed, applied, catalog, first, childLog, next, waiting, requests, told, toChild>>

(* Rule Z5. *)
Retire == /\ catalog = "split" /\ ChildServes
          /\ IF waiting = <<>> THEN TRUE ELSE Head(waiting) > Len(log) \/ Mut = "retire"
          /\ catalog' = "retired"
          /\ UNCHANGED <<log, phase, holds, owed, applied, first, childLog, next, waiting, requests, told, toChild, isStale>>

Next == \/ Execute \/ Reply \/ Hold \/ EndHold \/ ExecuteInChild \/ Propose \/ Learn \/ Retire
        \/ \E n \in Nodes : Apply(n) \/ Create(n) \/ Install(n) \/ Answered(n) \/ Moved(n) \/ Read(n) \/ \E m \in Nodes : Fetch(n, m)
Spec == Init /\ [][Next]_vars

SameStart == \A n \in Begun : first[n] = log
OnceInOrder == LET all == log \o childLog IN \A i \in 1..Len(all) : all[i] = i
NothingOwed == phase = "sealed" => owed = 0
FreshReads == ~isStale
\* Denies the state that the run is about.
ReachDone == ~(catalog = "retired" /\ log # <<>> /\ Len(log \o childLog) = MaxSeq /\ childLog # <<>>)
=============================================================================
