----------------------------- MODULE DirectRead -----------------------------
(* Reads while learners acknowledge values before the leader has counted      *)
(* them, and a reader that asks the leader and the members at the same time.  *)
(* Rules A11, R1, R6.                                                         *)
EXTENDS Read
CONSTANT Mut   \* "none"; mutants "counted", "alone", "before"

\* A learner counts the write of ballot b, and acknowledges it.
Acknowledge(b) == /\ Maj(v2[b]) /\ b \notin acked /\ acked' = acked \cup rec[b] \cup {b}
                  /\ UNCHANGED <<promise, acc, pst, prm, rec, v1, v2, ex, rd>>

\* The read index. The write of b is open from its first vote on. Mutant "counted": open instances are left out.
Index(b) == rec[b] \cup ex[Owner[b]] \cup (IF v2[b] # {} /\ Mut # "counted" THEN {b} ELSE {})

\* A read begins on any node. Mutant "before": earlier votes count as confirmations.
Ask(b) == /\ rd.b = 0 /\ pst[b] # "idle"
          /\ rd' = [NoRd EXCEPT !.b = b, !.need = acked, !.conf = IF Mut = "before" THEN v1[b] ELSE {}]
          /\ UNCHANGED <<promise, acc, pst, prm, rec, v1, v2, ex, acked>>

\* The leader answers, before or after the confirmations of the others.
Answer == /\ rd.b # 0 /\ ~rd.done /\ pst[rd.b] = "lead" /\ promise[Owner[rd.b]] = rd.b
          /\ rd' = [rd EXCEPT !.t = Index(rd.b), !.conf = @ \cup {Owner[rd.b]}, !.done = TRUE]
          /\ UNCHANGED <<promise, acc, pst, prm, rec, v1, v2, ex, acked>>

DirectSpec == Init /\ [][Next \/ Answer \/ \E b \in Bal : Acknowledge(b) \/ Ask(b)]_vars

\* Mutant "alone": the leader's answer needs no confirmation.
MemberRead == (rd.done /\ (Maj(rd.conf) \/ Mut = "alone")) => rd.need \subseteq rd.t
LeaseIndex == \A b \in Bal : Live(b) => acked \subseteq Index(b)
=============================================================================
