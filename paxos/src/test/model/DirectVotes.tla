---------------------------- MODULE DirectVotes ----------------------------
(* Members count the votes of a ballot themselves. Rules A10, A11. Each       *)
(* member may be a learner of each value, which allows more than the code.    *)
EXTENDS Consensus

\* The votes that a learner counts. Mutant "unsynced": an Accept stands for the vote of its sender.
Counted(b, i) == IF Mut = "unsynced" THEN voted[b][i] \cup {Owner[b]} ELSE voted[b][i]

\* Node n takes its vote for the next instance as chosen. Each instance above the leader's count needs a majority in the
\* ballot. Mutant "directgap": only the next instance does. Mutant "directballot": the own vote may be of another ballot.
Count(n, b) == LET k == Len(log[n]) + 1 IN
  /\ Here(n) /\ Owner[b] # n /\ k <= MaxInst /\ sent[b][k] # {} /\ k > ann[b]
  /\ acc[n][k] # NoAcc /\ (Mut # "directballot" => acc[n][k].b = K(b))
  /\ \A i \in (IF Mut = "directgap" THEN k ELSE Max(pst[b].first, ann[b] + 1))..k :
       HasMaj(Counted(b, i), CfgOf(SubSeq(log[n], 1, pst[b].ep)))
  /\ Append2(n, acc[n][k].v)
  /\ UNCHANGED <<gone, promise, acc, del, pst, prom, sent, voted, ann, crashes, dels, lost, losses>>

DirectNext == Next \/ \E n \in Nodes, b \in Bal : Count(n, b)
DirectSpec == Init /\ [][DirectNext]_vars

\* A guide: a round starts after the one before has proposed, and gets no votes after the next one has started.
InTurn == \A b \in 2..MaxBal : pst'[b].st # "idle" => \E i \in Inst : sent[b-1][i] # {}
NoLateVote == \A b \in 2..MaxBal : pst[b].st # "idle" => voted'[b-1] = voted[b-1] /\ sent'[b-1] = sent[b-1]
TurnSpec == Init /\ [][DirectNext /\ InTurn /\ NoLateVote]_vars

\* Must FAIL: no node knows of a chosen value before a proposer has counted it.
ReachEarly == \A n \in Nodes : Len(log[n]) = 0 \/ \E b \in Bal : ann[b] >= Len(log[n])
=============================================================================
