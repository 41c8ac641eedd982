------------------------------ MODULE RowLocks ------------------------------
(***************************************************************************)
(* READ COMMITTED updates under locks that can be lost at any time.        *)
(*                                                                         *)
(* A transaction locks some rows in ascending order, reads each one on a   *)
(* member that may lag, and appends its own name to each. A row is the     *)
(* sequence of its writers, so its value is also its version.              *)
(*                                                                         *)
(* Validation gives safety. Locks only keep transactions from failing.     *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Transactions,
    Rows,       \* numbers above 0
    MaxFaults,
    Removed     \* the names of the conditions to leave out

VARIABLES
    store,      \* the rows at each revision
    owners,     \* the lock table: the transactions that it knows,
    holder,     \* each row's holder,
    released,   \* and the highest revision that a release has carried
    phase,
    read,       \* for each transaction, the values of the rows that it has locked
    at,         \* for each transaction, the newest revision that it has seen
    dead,       \* the transactions whose node has died
    faults

table == <<owners, holder, released>>
vars == <<store, table, phase, read, at, dead, faults>>

Guard(name, condition) == name \in Removed \/ condition
Effect(name, after, before) == IF name \in Removed THEN before ELSE after

Free == "free"
Max(a, b) == IF a > b THEN a ELSE b
Newest == store[Len(store)]
Locked(t) == DOMAIN read[t]
Runs(t, p) == phase[t] = p /\ t \notin dead
Enter(t, p) == phase' = [phase EXCEPT ![t] = p]
HasEnded(t) == phase[t] \in {"committed", "failed"}

Init ==
    /\ store = <<[r \in Rows |-> <<>>]>>
    /\ owners = {} /\ holder = [r \in Rows |-> Free] /\ released = 1
    /\ phase = [t \in Transactions |-> "running"]
    /\ read = [t \in Transactions |-> <<>>]
    /\ at = [t \in Transactions |-> 1]
    /\ dead = {} /\ faults = 0

Remove(gone) ==
    /\ owners' = owners \ gone
    /\ holder' = [r \in Rows |-> IF holder[r] \in gone THEN Free ELSE holder[r]]

\* Only the first call creates the owner. The row is read at any revision that the grant allows.
LockAndRead(t, row) ==
    /\ Runs(t, "running") /\ \A r \in Locked(t) : r < row
    /\ t \in owners \/ Locked(t) = {}
    /\ Guard("waits-for-the-holder", holder[row] = Free)
    /\ owners' = owners \cup {t} /\ holder' = [holder EXCEPT ![row] = t]
    /\ \E revision \in at[t]..Len(store) :
        /\ Guard("reads-after-the-release", revision >= released)
        /\ at' = [at EXCEPT ![t] = revision]
        /\ read' = [read EXCEPT ![t] =
                        [r \in Locked(t) \cup {row} |-> IF r = row THEN store[revision][r] ELSE @[r]]]
    /\ UNCHANGED <<store, released, phase, dead, faults>>

\* A request for a further lock finds that the owner is gone.
NoticeLoss(t) ==
    /\ Runs(t, "running") /\ Locked(t) # {} /\ t \notin owners
    /\ Enter(t, "failed")
    /\ UNCHANGED <<store, table, read, at, dead, faults>>

\* A commit does not ask whether its locks still exist.
\* The rows were read at different revisions, but a commit of the store has only one.
Verify(t) ==
    /\ Runs(t, "running") /\ Locked(t) # {}
    /\ \E revision \in at[t]..Len(store) :
        /\ at' = [at EXCEPT ![t] = revision]
        /\ Enter(t, IF Guard("versions-are-verified", \A r \in Locked(t) : store[revision][r] = read[t][r])
                    THEN "sent" ELSE "failed")
    /\ UNCHANGED <<store, table, read, dead, faults>>

\* The store applies a commit that was sent, even if its node has died since.
Apply(t) ==
    /\ phase[t] = "sent"
    /\ IF Guard("commit-is-validated", \A r \in Locked(t) : Newest[r] = store[at[t]][r])
       THEN /\ store' = Append(store, [r \in Rows |-> IF r \in Locked(t) THEN Append(read[t][r], t) ELSE Newest[r]])
            /\ at' = [at EXCEPT ![t] = Len(store')]
            /\ Enter(t, "committed")
       ELSE Enter(t, "failed") /\ UNCHANGED <<store, at>>
    /\ UNCHANGED <<table, read, dead, faults>>

End(t) ==
    /\ t \in owners \ dead
    /\ phase[t] # "running" /\ Guard("held-until-applied", HasEnded(t))
    /\ Remove({t}) /\ released' = Max(released, at[t])
    /\ UNCHANGED <<store, phase, read, at, dead, faults>>

Expire(t) ==
    /\ t \in owners \cap dead
    /\ Remove(Effect("silent-owners-expire", {t}, {}))
    /\ UNCHANGED <<store, released, phase, read, at, dead, faults>>

Fault == faults < MaxFaults /\ faults' = faults + 1 /\ UNCHANGED <<store, phase, read, at>>
Die(t) == Fault /\ t \in owners \ dead /\ dead' = dead \cup {t} /\ UNCHANGED table
MissKeepAlives(t) == Fault /\ t \in owners /\ Remove({t}) /\ UNCHANGED <<released, dead>>
ChangeLeader == Fault /\ Remove(owners) /\ released' = 1 /\ UNCHANGED dead

Work == \E t \in Transactions :
    \/ \E row \in Rows : LockAndRead(t, row)
    \/ NoticeLoss(t) \/ Verify(t) \/ Apply(t) \/ End(t) \/ Expire(t)

Next == Work \/ ChangeLeader \/ \E t \in Transactions : Die(t) \/ MissKeepAlives(t)

Spec == Init /\ [][Next]_vars /\ WF_vars(Work)

-----------------------------------------------------------------------------
Writers(value) == {value[i] : i \in DOMAIN value}

\* A row has the updates of exactly the transactions that committed one.
NoLostUpdate ==
    \A r \in Rows : Writers(Newest[r]) = {t \in Transactions : phase[t] = "committed" /\ r \in Locked(t)}

NoFailureWithoutFault == faults = 0 => \A t \in Transactions : phase[t] # "failed"

IsSettled == (\A r \in Rows : holder[r] = Free) /\ \A t \in Transactions \ dead : HasEnded(t)

\* All locks are released, those of dead owners too, and every other transaction ends.
Settles == <>[]IsSettled

\* The same as an invariant, which has a shortest counterexample.
NeverStuck == IsSettled \/ ENABLED <<Work>>_vars
=============================================================================
