------------------------------ MODULE Failover ------------------------------
(* Fast failover on top of Lease.tla.  The runs replace CanPromise by        *)
(* Overrides: any grant may be overridden at any time, which covers every    *)
(* way in which connections can close.  Clocks have one rate (MaxStep = 1).  *)
EXTENDS Lease
CONSTANT FMut       \* "none" or a mutant, see README.md
VARIABLES
  passed,           \* passed[n]: time for which a lease may rely on a grant that n's promise has passed
  asked             \* asked[b][n]: the rest of the wait in n's Promise of b; None without a Promise
fvars == <<vars, passed, asked>>
None == LB + 1
Overrides(n, b) == TRUE
Max(a, b) == IF a > b THEN a ELSE b
FInit == Init /\ passed = [n \in Nodes |-> 0] /\ asked = [b \in Bal |-> [n \in Nodes |-> None]]

\* Rule F2: the time that n remembers when its promise rises to b.
After(n, b) ==
  IF promise[n] = 0 \/ Own(promise[n]) = Own(b) \/ rel[n] THEN passed[n]
  ELSE Max(passed[n], Max(wait[n], IF Bound(n) THEN gexp[n][Own(promise[n])] ELSE 0))
Promises(n, b) == /\ passed' = [passed EXCEPT ![n] = IF FMut = "forget" THEN 0 ELSE After(n, b)]
                  /\ asked' = [asked EXCEPT ![b][n] = After(n, b)]
Accepts(n, b) == /\ passed' = IF FMut = "noaccept" THEN passed ELSE [passed EXCEPT ![n] = After(n, b)]
                 /\ asked' = asked

\* Rule F3: the waits of a majority are over, or all members have confirmed the ballot.
Settled(b) == \/ HasMaj({n \in Nodes : asked[b][n] = 0}, cf[b])
              \/ \A n \in Cfg[cf[b]] \ {Own(b)} : \E c \in cset : c.f = n /\ c.b = b
MayChange(b) == Settled(b) \/ FMut = "earlychange"

FTick == /\ Tick \/ (~ENABLED Tick /\ UNCHANGED vars)
         /\ passed' = [n \in Nodes |-> Sub(passed[n], 1)]
         /\ asked' = [b \in Bal |-> [n \in Nodes |-> IF asked[b][n] = None THEN None ELSE Sub(asked[b][n], 1)]]
FRestart(n) == /\ Restart(n) /\ asked' = asked
               /\ passed' = [passed EXCEPT ![n] = IF dur[n] = 0 \/ FMut = "norestart" THEN 0 ELSE LB]
FNext ==
  \/ \E b \in Bal : Start(b) /\ Promises(Own(b), b)
  \/ \E b \in Bal, n \in Nodes :
       \/ Prom(n, b) /\ Promises(n, b)
       \/ (Accept(n, b) \/ (MayChange(b) /\ AccChg(n, b))) /\ Accepts(n, b)
  \/ /\ UNCHANGED <<passed, asked>>
     /\ \/ \E b \in Bal : Lead(b) \/ Release(b) \/ SendChg(b) \/ CountChg(b) \/ \E n \in Nodes : GetRel(n, b)
        \/ \E n \in Nodes : Sync(n) \/ LearnChg(n) \/ \E m \in Nodes : Grant(n, m)
  \/ \E n \in Nodes : FRestart(n)
  \/ FTick
FSpec == FInit /\ [][FNext]_fvars

\* A node ends its ballot in the step in which it promises another one.
FLive(b) == Live(b) /\ promise[Own(b)] = b /\ (Settled(b) \/ FMut = "nodelay")
OneMaster == \A b, c \in Bal : (Own(b) # Own(c) /\ FLive(b)) => ~FLive(c)
=============================================================================
