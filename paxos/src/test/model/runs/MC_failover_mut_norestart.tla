---- MODULE MC_failover_mut_norestart ----
EXTENDS Failover
cOwner == <<1,2,2>>
cCfg == <<{1,2,3},{1,2,3}>>
cGP == {<<3,1>>,<<3,2>>}
cPP == <<{3},{3},{3}>>
\* Guide: only node 3 is started anew, and no ballot gets votes.
GNext == FNext /\ boot'[1] = 1 /\ boot'[2] = 1 /\ vot' = vot
GSpec == FInit /\ [][GNext]_fvars
====
