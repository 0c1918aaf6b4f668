---- MODULE MC_failover_mut_nodelay ----
EXTENDS Failover
cOwner == <<1,2>>
cCfg == <<{1,2,3},{1,2,3}>>
cGP == {<<2,1>>,<<3,1>>,<<3,2>>,<<1,2>>}
cPP == <<{2,3},{1,3}>>
\* Guide: only the last ballot gets votes.
GNext == FNext /\ vot'[1] = {}
GSpec == FInit /\ [][GNext]_fvars
====
