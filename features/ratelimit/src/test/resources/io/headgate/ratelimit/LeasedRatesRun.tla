--------------------------- MODULE LeasedRatesRun ---------------------------
(***************************************************************************)
(* Whether what happened in a run is a behaviour of LeasedRates.           *)
(*                                                                         *)
(* A tick is a millisecond, and a request has many parts, so that shares   *)
(* are whole numbers. Many ticks are one step here, and so are the parts   *)
(* of a request. Clocks are right: Fast is 1.                              *)
(***************************************************************************)
EXTENDS LeasedRates

CONSTANTS
    Happened,   \* the steps in their order
    Request,    \* the parts of a request
    Rounding    \* the parts by which rounding may have raised a recorded amount of tokens

VARIABLE step   \* the number of the next one

Now == Happened[step]

\* No holder's lease ends in one of these ticks but the last: until then each fills its bucket alike.
Pass(n) ==
    /\ \A h \in Holders : left[h] = 0 \/ left[h] >= n
    /\ Elapse(n, [h \in Holders |-> n], n)

\* Only a request that empties the bucket may cost less than a whole one.
RecordedAdmit(h) == tokens[h] >= Request - Rounding /\ Admit(h, Min(Request, tokens[h]))

RecordedGive(h) ==
    LET most == Deliverable(h, Now.burst)
    IN /\ MayGive(h)
       /\ Now.tokens <= most + Rounding
       /\ GiveShare(h, Now.rate, Now.burst, Min(Now.tokens, most))

RecordedAdopt(h) ==
    /\ Now.version \in 1..Len(shares[h])
    /\ LET most == Releasable(h, Now.version)
       IN /\ Now.tokens <= most + Rounding
          /\ AdoptVersion(h, Now.version, Min(Now.tokens, most))

Happen ==
    CASE Now.kind = "pass" -> Pass(Now.ticks)
      [] Now.kind = "admit" -> RecordedAdmit(Now.node)
      [] Now.kind = "join" -> Join(Now.node)
      [] Now.kind = "ask" -> Ask(Now.node)
      [] Now.kind = "renew" -> Renew(Now.node)
      [] Now.kind = "learn" -> Learn(Now.node)
      [] Now.kind = "forget" -> Forget(Now.node)
      [] Now.kind = "lose" -> Lose(Now.node)
      [] Now.kind = "snapshot" -> Snapshot(Now.node)
      [] Now.kind = "restart" -> Restart(Now.node)
      \* Simulated processes save their tokens only when they stop cleanly.
      [] Now.kind = "resume" -> Resume(Now.node) /\ excess' = 0
      [] Now.kind = "give" -> RecordedGive(Now.node)
      [] Now.kind = "adopt" -> RecordedAdopt(Now.node)
      [] Now.kind = "confirm" -> Confirm(Now.node)

RunInit == Init /\ step = 1

\* Collections and takeovers are not recorded. The pool here collects every release at once and is never lost, so it
\* holds at least as much as the real one.
RunNext ==
    IF \E h \in Holders : HasRelease(h)
    THEN Collect(CHOOSE h \in Holders : HasRelease(h)) /\ UNCHANGED step
    ELSE step <= Len(Happened) /\ Happen /\ step' = step + 1

\* Violated if the whole run can happen.
Unfinished == step <= Len(Happened)
=============================================================================
