---------------------------- MODULE LeasedRatesModel ----------------------------
(***************************************************************************)
(* The holders of the models of LeasedRates, their floors, and how many    *)
(* shares each is given.                                                   *)
(***************************************************************************)
EXTENDS LeasedRates, TLC

CONSTANTS h1, h2

TwoHolders == {h1, h2}

\* Where both have the same floor and as many shares.
Symmetry == Permutations(Holders)

Nothing == [rate |-> 0, burst |-> 0]

NoFloors == [h \in Holders |-> Nothing]

FirstHasFloor == [h \in Holders |-> IF h = h1 THEN [rate |-> 1, burst |-> 1] ELSE Nothing]

OneShareEach == [h \in Holders |-> 1]

OnlyFirst == [h \in Holders |-> IF h = h1 THEN 1 ELSE 0]

FirstHasTwo == [h \in Holders |-> IF h = h1 THEN 2 ELSE 1]

FirstHasThree == [h \in Holders |-> IF h = h1 THEN 3 ELSE 1]

TwoSharesEach == [h \in Holders |-> 2]

Nobody == {}

First == {h1}

(***************************************************************************)
(* Action constraints, which shorten a search. A counterexample under them *)
(* is still a behaviour of the specification.                              *)
(***************************************************************************)

\* Holders adopt and confirm a new share before anything else happens.
Prompt ==
    (\E h \in Holders : confirmed[h] < Len(shares[h]) /\ shares[h][Len(shares[h])].term = term[h])
        => (adopted' # adopted \/ confirmed' # confirmed)

\* A share has the whole rate, or is empty.
WholeRates ==
    \A h \in Holders : \A v \in 1..Len(shares'[h]) : shares'[h][v].rate = IF shares'[h][v].burst = 0 THEN 0 ELSE Rate

\* Both holders join before anything else happens.
JoinFirst == (\E h \in Holders : kept[h].term = 0) => \E h \in Holders : kept'[h].term # kept[h].term

\* The second holder joins when the lease of the first has ended.
SecondJoinsLate == kept'[h2].term # kept[h2].term => (kept[h1].term > 0 /\ kept[h1].left = 0)

\* Only the first holder takes snapshots or loses its lease.
SecondKeepsRunning == term'[h2] = 1 /\ ~snapshot'[h2].exists
=================================================================================
