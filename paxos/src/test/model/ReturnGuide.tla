---------------------------- MODULE ReturnGuide ----------------------------
EXTENDS Consensus
\* Guide: round 1 only removes a node, at instance 1, and round 2 only adds it again, at instance 2.
OnlyChanges == \A b \in {1, 2}, i \in Inst : sent[b][i] \subseteq IF i = b THEN {11 + b} ELSE {}
ReturnSpec == Init /\ [][Next /\ OnlyChanges']_vars
=============================================================================
