---- MODULE MC_failover_fix_accept ----
EXTENDS Failover
cOwner == <<1,2,2>>
cCfg == <<1..5,1..5>>
cGP == {<<3,1>>,<<4,1>>,<<3,2>>,<<5,2>>}
cPP == <<{3,4},{4,5},{3,5}>>
\* Guide: the only vote is that of node 3 in ballot 2.
GNext == FNext /\ vot'[1] = {} /\ vot'[2] \subseteq {3} /\ vot'[3] = {}
GSpec == FInit /\ [][GNext]_fvars
====
