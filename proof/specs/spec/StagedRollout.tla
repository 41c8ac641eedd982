--------------------------- MODULE StagedRollout ---------------------------
(***************************************************************************)
(* Staged rollouts of one object that can also be drained.                 *)
(*                                                                         *)
(* Each submitter proposes one change, whose name is also the object's new *)
(* value and the id of its rollout. Node i is stage i. Time is abstracted: *)
(* a node reports on a candidate only when it has baked or raised an alarm.*)
(*                                                                         *)
(* Submitters, operators and deposed leaders are not scheduled fairly, so  *)
(* each of them can be killed between any two of its steps.                *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Changes,
    Nodes,      \* 1..n
    Older,      \* the nodes whose release has no rollouts
    Enabled,    \* the faults and commands that may occur
    MaxFaults,
    MaxCommands,
    Removed     \* the names of the conditions to leave out

VARIABLES
    revisions,  \* the store: the configuration's history,
    record,     \* the latest rollout,
    candidates, \* the stored candidates,
    reports,    \* and each node's analysis
    node,
    submitter,
    emergency,
    decision,   \* the write that the leader has decided on
    deposed,    \* the same of a leader that has lost its lease
    harm,       \* the node on which candidates fail, and the stage from which they do
    outage,     \* whether all nodes fail
    cut,        \* the nodes that do not reach the store
    faults,
    commands,
    past        \* for the properties: what has started, has failed and was selected

store == <<revisions, record, candidates, reports>>
clients == <<submitter, emergency>>
leaders == <<decision, deposed>>
world == <<harm, outage, cut, faults>>
vars == <<store, node, clients, leaders, world, commands, past>>

Guard(name, condition) == name \in Removed \/ condition
Effect(name, after, before) == IF name \in Removed THEN before ELSE after

None == "none"
Min(set) == CHOOSE a \in set : \A b \in set : a <= b
Newest == revisions[Len(revisions)]
IsRunning == record.state = "running"
Participants == (Nodes \ Older) \ cut

\* Processes are numbered from 1, so that 0 in selected means that the node is not selected.
NoRollout == [number |-> 0, id |-> None, base |-> Newest, state |-> None, stage |-> 0, step |-> 0,
              selected |-> [n \in Nodes |-> 0], control |-> 0, controls |-> 0, mode |-> "automatic", skipped |-> FALSE]
NoReport == [id |-> None, process |-> 0, step |-> 0, serving |-> None, alarm |-> FALSE]
NoOffer == [id |-> None, base |-> None]
NoWrite == <<>>

Started(process, saved) ==
    [process |-> process, revision |-> saved.revision, offer |-> saved.offer, saved |-> saved,
     rollout |-> None, stage |-> 0, step |-> 0, rejected |-> None]

Init ==
    /\ revisions = <<[value |-> "first", drained |-> FALSE]>>
    /\ record = NoRollout /\ candidates = {} /\ reports = [n \in Nodes |-> NoReport]
    /\ node = [n \in Nodes |-> Started(1, [revision |-> 1, offer |-> NoOffer])]
    /\ submitter = [c \in Changes |-> [phase |-> "idle"]]
    /\ emergency = [phase |-> "idle", value |-> None, overrides |-> None]
    /\ decision = NoWrite /\ deposed = NoWrite
    /\ harm \in {[node |-> 0, stage |-> 0]} \cup
                IF "harm" \in Enabled THEN {h \in [node : Nodes \ Older, stage : Nodes] : h.stage >= h.node} ELSE {}
    /\ outage = FALSE /\ cut = {} /\ faults = 0 /\ commands = 0
    /\ past = [started |-> {}, failed |-> {}, selected |-> {}]

-----------------------------------------------------------------------------
(* Writes of the record.                                                   *)

Ended(rollout, state) == [rollout EXCEPT !.state = state]
Conflicts(rollout) == Newest.value # rollout.base.value
IsStored(id) == \E candidate \in candidates : candidate.id = id

Put(next) ==
    /\ record' = next
    /\ past' = [started |-> past.started \cup {next.id},
                failed |-> past.failed \cup IF next.state \in {"rolled-back", "aborted"} THEN {next.id} ELSE {},
                selected |-> past.selected \cup {<<next.id, n, next.selected[n]>> : n \in Nodes}]

\* A promotion plans its revision inside its transaction.
Write(next) ==
    IF next.state # "promoted" THEN Put(next) /\ UNCHANGED revisions
    ELSE IF ~Guard("promotion-checks-for-conflicts", ~Conflicts(next))
    THEN Put(Ended(next, "aborted")) /\ UNCHANGED revisions
    ELSE /\ revisions' = Append(revisions, [value |-> next.id,
                                            drained |-> Effect("promotion-keeps-drains", Newest, next.base).drained])
         /\ Put(Effect("promotion-ends-the-rollout", next, record))

\* The writer that ends a rollout deletes candidates afterwards, at any later time or never.
DeleteCandidates ==
    /\ \E finished \in 1..(IF IsRunning THEN record.number - 1 ELSE record.number) :
        candidates' = Effect("later-candidates-are-kept", {c \in candidates : c.number > finished}, {})
    /\ UNCHANGED <<revisions, record, reports, node, clients, leaders, world, commands, past>>

-----------------------------------------------------------------------------
(* ChangeSubmitter. A finished record never changes, so its number stands  *)
(* for all of it.                                                          *)

Propose(c) ==
    /\ submitter[c].phase = "idle" /\ Guard("submitter-waits-its-turn", ~IsRunning)
    /\ submitter' = [submitter EXCEPT ![c] = [phase |-> "proposed", number |-> record.number + 1, base |-> Newest]]
    /\ UNCHANGED <<store, node, emergency, leaders, world, commands, past>>

WriteCandidate(c) ==
    /\ submitter[c].phase = "proposed"
    /\ candidates' = candidates \cup {[number |-> submitter[c].number, id |-> c]}
    /\ submitter' = [submitter EXCEPT ![c].phase = "written"]
    /\ UNCHANGED <<revisions, record, reports, node, emergency, leaders, world, commands, past>>

Start(c) ==
    /\ submitter[c].phase \in {"proposed", "written"}
    /\ Guard("candidate-precedes-the-record", submitter[c].phase = "written")
    /\ IF Guard("start-is-conditional", record.number + 1 = submitter[c].number)
       THEN /\ Put([NoRollout EXCEPT !.number = submitter[c].number, !.id = c, !.base = submitter[c].base,
                                     !.state = "running"])
            /\ submitter' = [submitter EXCEPT ![c] = [phase |-> "done"]]
            /\ UNCHANGED candidates
       ELSE /\ candidates' = {candidate \in candidates : candidate.id # c}
            /\ submitter' = [submitter EXCEPT ![c] = [phase |-> "idle"]]
            /\ UNCHANGED <<record, past>>
    /\ UNCHANGED <<revisions, reports, node, emergency, leaders, world, commands>>

-----------------------------------------------------------------------------
(* RolloutParticipant, CandidateSlot and CopySelector.                     *)

\* The id of the candidate that a node in this state serves.
Served(state) ==
    IF /\ state.offer.id # state.rejected
       /\ Guard("revision-overrides-the-candidate", state.offer.base = revisions[state.revision].value)
    THEN state.offer.id ELSE None

Load(n, state) ==
    node' = [node EXCEPT ![n] = [state EXCEPT !.saved =
                [revision |-> state.revision, offer |-> Effect("candidate-is-not-saved", NoOffer, state.offer)]]]

ReadHead(n) ==
    /\ n \notin cut /\ Load(n, [node[n] EXCEPT !.revision = Len(revisions)])
    /\ UNCHANGED <<store, clients, leaders, world, commands, past>>

Offer(n) ==
    LET isSelected == record.selected[n] # 0 /\ Guard("processes-are-selected", record.selected[n] = node[n].process)
        isFetched == node[n].offer.id = record.id
        isUnread == \E r \in (node[n].revision + 1)..Len(revisions) : revisions[r].value = record.id
    IN IF isSelected /\ ((IsRunning /\ (isFetched \/ IsStored(record.id))) \/ (isUnread /\ isFetched))
       THEN [id |-> record.id, base |-> record.base.value] ELSE NoOffer

Following(n) ==
    IF IsRunning
    THEN [node[n] EXCEPT !.offer = Offer(n), !.rollout = record.id, !.stage = record.stage, !.step = record.step]
    ELSE [node[n] EXCEPT !.offer = Offer(n), !.rollout = None, !.stage = 0, !.step = 0]

ReadRecord(n) ==
    /\ n \in Participants /\ Load(n, Following(n))
    /\ UNCHANGED <<store, clients, leaders, world, commands, past>>

\* A report stays in the store, however old, until its node replaces it or loses its lease.
Report(n) ==
    LET own == node[n]
        isCandidate == Served(own) # None
    IN /\ n \in Participants
       /\ reports' = [reports EXCEPT ![n] = IF own.rollout = None THEN NoReport ELSE
            [id |-> own.rollout, process |-> own.process, step |-> own.step,
             serving |-> IF own.rejected = own.rollout THEN "rejected"
                         ELSE IF isCandidate THEN "candidate" ELSE "stable",
             alarm |-> outage \/ (isCandidate /\ harm.node = n /\ own.stage >= harm.stage)]]
       /\ UNCHANGED <<revisions, record, candidates, node, clients, leaders, world, commands, past>>

ExpireCandidate(n) ==
    /\ n \in cut /\ Load(n, [node[n] EXCEPT !.offer = Effect("unconfirmed-candidate-expires", NoOffer, @)])
    /\ UNCHANGED <<store, clients, leaders, world, commands, past>>

ExpireReport(n) ==
    /\ n \in cut /\ reports' = [reports EXCEPT ![n] = NoReport]
    /\ UNCHANGED <<revisions, record, candidates, node, clients, leaders, world, commands, past>>

-----------------------------------------------------------------------------
(* RolloutMachine and RolloutController.                                   *)

Reporting == {n \in Nodes : reports[n].id # None /\ Guard("reports-name-their-rollout", reports[n].id = record.id)}
Selected == {n \in Nodes : record.selected[n] # 0}
Serving(what) == {n \in Reporting : reports[n].serving = what}
Alarmed(nodes) == {n \in nodes : reports[n].alarm}
IsCurrent(n) == Guard("reports-name-their-step", reports[n].step = record.step)

Entering(rollout, stage) ==
    [rollout EXCEPT
        !.stage = stage, !.step = @ + 1, !.control = 0, !.mode = IF @ = "paused" THEN @ ELSE "automatic",
        !.selected = [n \in Nodes |->
            IF @[n] = 0 /\ n \in {stage, rollout.control} \cap Serving("stable") THEN reports[n].process ELSE @[n]]]

\* Enters the next stage that has a node, or promotes.
Advanced(rollout) ==
    LET later == {n \in Nodes : n > record.stage /\ Effect("absent-nodes-are-skipped", n \in Reporting, TRUE)}
    IN IF later = {} THEN Ended(rollout, "promoted")
       ELSE IF Min(later) \in Serving("stable") THEN Entering(rollout, Min(later)) ELSE record

FailsItsGate(n) ==
    \/ Effect("lost-node-fails-the-gate", n \notin Reporting, FALSE)
    \/ n \in Reporting /\ Effect("restart-fails-the-gate", reports[n].process # record.selected[n], FALSE)
    \/ Effect("rejection-fails-the-gate", n \in Serving("rejected"), FALSE)

\* The record that the leader wants next.
Judged ==
    LET canaries == Selected \cap Serving("candidate")
        failing == Alarmed(canaries)
    IN IF Conflicts(record) THEN Ended(record, "aborted")
       ELSE IF record.stage = 0
       THEN IF Participants \subseteq Serving("stable") /\ record.mode # "paused" THEN Advanced(record) ELSE record
       ELSE IF \E n \in Selected : FailsItsGate(n) THEN Ended(record, "rolled-back")
       ELSE IF record.control \in Reporting /\ reports[record.control].step # record.step THEN record
       ELSE IF failing # {} /\ Alarmed(Serving("stable")) = {}
       THEN IF Cardinality(failing) > 1 /\ record.controls = 0
            THEN [record EXCEPT !.step = @ + 1, !.control = Min(failing), !.controls = 1, !.selected[Min(failing)] = 0]
            ELSE Ended(record, "rolled-back")
       ELSE IF record.mode = "skipping" THEN Advanced([record EXCEPT !.skipped = TRUE])
       ELSE IF canaries # Selected \/ \E n \in canaries : ~IsCurrent(n) THEN record
       ELSE IF ~Guard("outage-holds-the-stage", failing = {}) THEN record
       ELSE IF record.control # 0 THEN Entering(record, record.stage)
       ELSE IF record.mode = "paused" THEN record ELSE Advanced(record)

Decide ==
    /\ Participants # {} /\ IsRunning /\ decision = NoWrite /\ Judged # record
    /\ decision' = [from |-> record, to |-> Judged]
    /\ UNCHANGED <<store, node, clients, deposed, world, commands, past>>

Commit(write) ==
    IF Guard("decision-is-conditional", record = write.from) THEN Write(write.to)
    ELSE UNCHANGED <<revisions, record, past>>

CommitDecision ==
    /\ decision # NoWrite /\ Commit(decision) /\ decision' = NoWrite
    /\ UNCHANGED <<candidates, reports, node, clients, deposed, world, commands>>

CommitDeposed ==
    /\ deposed # NoWrite /\ deposed' = NoWrite
    /\ IF Effect("leader-is-fenced", FALSE, TRUE) THEN Commit(deposed) ELSE UNCHANGED <<revisions, record, past>>
    /\ UNCHANGED <<candidates, reports, node, clients, decision, world, commands>>

-----------------------------------------------------------------------------
(* Operators. RolloutActions repeats a conditional write until it succeeds,*)
(* which makes each command atomic.                                        *)

Command(name) ==
    /\ name \in Enabled /\ commands < MaxCommands /\ commands' = commands + 1
    /\ UNCHANGED <<candidates, reports, node, submitter, leaders, world>>

Instruct(name, next) == Command(name) /\ IsRunning /\ Write(next) /\ UNCHANGED emergency
Revise(name, next) == Command(name) /\ revisions' = Append(revisions, next) /\ UNCHANGED <<record, emergency, past>>

Pause == Instruct("pause", [record EXCEPT !.mode = "paused"])
Advance == Instruct("advance", [record EXCEPT !.mode = IF @ = "paused" THEN "automatic" ELSE "skipping"])
Promote == ~Conflicts(record) /\ Instruct("promote", [record EXCEPT !.state = "promoted", !.skipped = TRUE])
Abort == Instruct("abort", Ended(record, "aborted"))
Drain == Revise("drain", [Newest EXCEPT !.drained = ~@])

\* An older CLI commits a revision and knows nothing of the rollout.
ApplyDirectly == Revise("direct", [Newest EXCEPT !.value = "direct"])

\* An emergency may also apply the stable value, which makes no revision and no conflict.
BeginEmergency ==
    /\ Command("emergency") /\ emergency.phase = "idle"
    /\ \E value \in {"first", "emergency"} :
        emergency' = [phase |-> "begun", value |-> value, overrides |-> IF IsRunning THEN record.id ELSE None]
    /\ UNCHANGED <<revisions, record, past>>

ContinueEmergency ==
    /\ emergency.phase \in {"begun", "half"}
    /\ emergency' = [emergency EXCEPT !.phase = IF @ = "begun" THEN "half" ELSE "done"]
    /\ IF emergency.phase = Effect("emergency-aborts-first", "begun", "half")
       THEN IF IsRunning THEN Write(Ended(record, "aborted")) ELSE UNCHANGED <<revisions, record, past>>
       ELSE /\ revisions' = IF Newest.value = emergency.value THEN revisions
                            ELSE Append(revisions, [Newest EXCEPT !.value = emergency.value])
            /\ UNCHANGED <<record, past>>
    /\ UNCHANGED <<candidates, reports, node, submitter, leaders, world, commands>>

-----------------------------------------------------------------------------
Fault(name) ==
    /\ name \in Enabled /\ IsRunning /\ faults < MaxFaults /\ faults' = faults + 1
    /\ UNCHANGED <<store, clients, harm, commands, past>>

Restart(n) ==
    /\ Fault("restart") /\ node' = [node EXCEPT ![n] = Started(@.process + 1, @.saved)]
    /\ UNCHANGED <<leaders, outage, cut>>

Reject(n) ==
    /\ Fault("reject") /\ n \in Participants /\ Offer(n).id \notin {None, node[n].offer.id}
    /\ Load(n, [Following(n) EXCEPT !.rejected = record.id])
    /\ UNCHANGED <<leaders, outage, cut>>

Depose ==
    /\ Fault("depose") /\ decision # NoWrite /\ deposed' = decision /\ decision' = NoWrite
    /\ UNCHANGED <<node, outage, cut>>

Cut(n) == Fault("cut") /\ n \notin cut /\ cut' = cut \cup {n} /\ UNCHANGED <<node, leaders, outage>>
BeginOutage == Fault("outage") /\ ~outage /\ outage' = TRUE /\ UNCHANGED <<node, leaders, cut>>

Heal(n) ==
    /\ n \in cut /\ cut' = cut \ {n}
    /\ UNCHANGED <<store, node, clients, leaders, harm, outage, faults, commands, past>>

EndOutage ==
    /\ outage /\ outage' = FALSE
    /\ UNCHANGED <<store, node, clients, leaders, harm, cut, faults, commands, past>>

Work ==
    \/ \E n \in Nodes : ReadHead(n) \/ ReadRecord(n) \/ Report(n) \/ ExpireCandidate(n) \/ ExpireReport(n)
    \/ Decide \/ CommitDecision \/ EndOutage

Next ==
    \/ Work \/ CommitDeposed \/ DeleteCandidates
    \/ \E c \in Changes : Propose(c) \/ WriteCandidate(c) \/ Start(c)
    \/ Pause \/ Advance \/ Promote \/ Abort \/ Drain \/ ApplyDirectly \/ BeginEmergency \/ ContinueEmergency
    \/ Depose \/ BeginOutage \/ \E n \in Nodes : Restart(n) \/ Reject(n) \/ Cut(n) \/ Heal(n)

Spec == Init /\ [][Next]_vars /\ WF_vars(Work)

-----------------------------------------------------------------------------
Values == {revisions[r].value : r \in DOMAIN revisions}
IsPromotion == revisions' # revisions /\ Newest'.value = record.id /\ Newest.value # record.id

FailedIsNoRevision == past.failed \cap Values = {}

OnlySelectedServe ==
    \A n \in Nodes : Served(node[n]) # None => <<Served(node[n]), n, node[n].process>> \in past.selected

SavedIsRevision == \A n \in Nodes : node[n].saved.offer = NoOffer

OneRollout == Cardinality((past.started \ past.failed) \ Values) <= 1

CandidateIsStored == IsRunning => IsStored(record.id)

\* A node that has read a later change of the object serves it, whatever the leader does.
LaterChangeIsServed ==
    \A n \in Nodes : Served(node[n]) # None => revisions[node[n].revision].value = node[n].offer.base

EmergencyLasts == emergency.phase = "done" => Newest.value # emergency.overrides

\* Without an operator's help, a candidate that fails on a selected node is not promoted.
HarmIsStopped ==
    record.state = "promoted" /\ ~record.skipped =>
        \A n \in Selected : node[n].rejected # record.id /\ (harm.node = n => record.stage < harm.stage)

NoFailureWithoutCause == faults = 0 /\ commands = 0 /\ harm.node = 0 /\ Cardinality(Changes) = 1 => past.failed = {}

PromotionOverwritesNothing == [][IsPromotion => ~Conflicts(record) /\ Newest'.drained = Newest.drained]_vars

\* Cuts need not heal. If they do, this means that all nodes serve the head, unless the rollout is paused.
IsSettled ==
    /\ IsRunning => record.mode = "paused" \/ Participants = {}
    /\ \A n \in Nodes \ cut : node[n].revision = Len(revisions)
    /\ \A n \in Nodes : Served(node[n]) # None => IsRunning /\ n \notin cut

Settles == <>[]IsSettled

\* The same as an invariant, which has a shortest counterexample.
NeverStuck == IsSettled \/ ENABLED <<Work>>_vars
=============================================================================
