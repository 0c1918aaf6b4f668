---- MODULE MC_failover_fix_change ----
EXTENDS Failover
cOwner == <<1,2,2>>
cCfg == <<{1,2,3},{2,3,4}>>
cGP == {<<3,1>>,<<4,2>>}
cPP == <<{3},{3},{4}>>
\* Guide: only nodes 2 and 3 vote, for a change of node 2, and only node 2 executes it.
GNext == FNext /\ vot' = vot /\ chg' # 1 /\ knows' \subseteq {0,2} /\ cv'[2] \subseteq {2,3}
GSpec == FInit /\ [][GNext]_fvars
====
