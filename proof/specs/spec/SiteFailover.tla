---------------------------- MODULE SiteFailover ----------------------------
(***************************************************************************)
(* Two sites and a witness: drains with owners, the writer record,         *)
(* fencing agents, automatic failover and drills, together.                *)
(*                                                                         *)
(* Each site has one node, which is a proxy and a name server, and one     *)
(* database server. The store is one atomic object; MultiPaxos covers its  *)
(* inside. Access to the store and each direction of gossip fail           *)
(* separately, which gives silent, one-way and partial cuts. Everything    *)
(* may heal at any step.                                                   *)
(*                                                                         *)
(* Time appears only as the renewal attempts that are left of a lease.     *)
(* Automatic failover may act as soon as its condition holds, which        *)
(* covers every timeout. It observes and acts in one step; the fleet       *)
(* simulator covers delayed observations.                                  *)
(*                                                                         *)
(* A model names its actors and faults in Enabled.                         *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
    Enabled,    \* the names of the actors and faults of this model
    MaxFaults,  \* faults and operator's drains in one behaviour
    MaxRuns,    \* drill runs in one behaviour
    MaxSets,    \* uses of "drill writer --set" without an incident
    Removed     \* the names of the conditions to leave out

VARIABLES
    record,     \* the writer record in the store
    past,       \* the store's earlier records, which a backup or a late response may contain
    drains,     \* the owners of each site's drains in the store
    owed,       \* history: the drains that an operator or a drill has set and not ended
    behind,     \* the nodes that have not read the latest drains
    node,       \* each node's state, all of it on disk
    down,       \* the current faults, as pairs <<kind, site>>
    faults,     \* the number of faults so far
    primaries,  \* the sites whose database accepts writes
    keys,       \* the sites whose write lease exists in the store
    agent,      \* each fencing agent's view of its lease
    run,        \* the current or last drill run
    incident,   \* "none", "restored", "leaked" or "rotated"
    clock       \* the operator's wall clock

recordVars == <<record, past>>
drainVars == <<drains, owed, behind>>
faultVars == <<down, faults>>
serverVars == <<primaries, keys, agent>>
operatorVars == <<incident, clock>>
vars == <<recordVars, drainVars, node, faultVars, serverVars, run, operatorVars>>

Guard(name, condition) == name \in Removed \/ condition
Effect(name, after, before) == IF name \in Removed THEN before ELSE after

Sites == {"east", "west"}
Other(s) == IF s = "east" THEN "west" ELSE "east"
Guarded == "agents" \in Enabled

Record(g, e, s) == [generation |-> g, epoch |-> e, site |-> s]
First == Record(0, 0, "east")
Huge == 9  \* above every genuine generation and epoch: a forger cannot guess the millisecond of a later --set

Rank(r) == 100 * r.generation + 2 * r.epoch + (IF r.site = "none" THEN 0 ELSE 1)
Greatest(a, b) == IF Rank(b) > Rank(a) THEN b ELSE a

Online(s) == <<"store-cut", s>> \notin down
Serves(s) == <<"not-serving", s>> \notin down
HasEndpoints(s) == <<"dead-endpoints", s>> \notin down
Works(s) == Serves(s) /\ HasEndpoints(s)
Hears(n, s) == n = s \/ <<"gossip-cut", s>> \notin down

\* Whether node n has a report or gossip that site s serves.
SeesServing(n, s) ==
    /\ Guard("reporting-is-not-serving", Serves(s))
    /\ (Online(n) /\ Online(s)) \/ Effect("gossip-shows-serving", Hears(n, s), n = s)

\* A lease lasts for two attempts. The first goes to the member that may be silent: the other site's.
NoLease == [left |-> 0, member |-> "none", wasCut |-> FALSE]
FreshLease(s) == [left |-> 2, member |-> Other(s), wasCut |-> FALSE]

Init ==
    /\ record = First /\ past = {}
    /\ drains = [s \in Sites |-> {}] /\ owed = drains /\ behind = {}
    /\ node = [n \in Sites |-> [known |-> First, generation |-> 0, drains |-> drains, learned |-> First]]
    /\ down = {} /\ faults = 0
    /\ primaries = {"east"}
    /\ keys = IF Guarded THEN {"east"} ELSE {}
    /\ agent = [s \in Sites |-> IF s \in keys THEN FreshLease(s) ELSE NoLease]
    /\ run = [number |-> 0, kind |-> "none", from |-> "east", step |-> "done"]
    /\ incident = "none" /\ clock = 0

Write(r) ==
    /\ record' = r
    /\ past' = IF Enabled \cap {"restore", "late-read"} = {} THEN {} ELSE past \cup {record}

Spend(kind) == kind \in Enabled /\ faults < MaxFaults /\ faults' = faults + 1

-----------------------------------------------------------------------------
\* Faults.

Fail(kind, s) ==
    /\ Spend(kind) /\ <<kind, s>> \notin down
    /\ down' = down \cup {<<kind, s>>}
    /\ UNCHANGED <<recordVars, drainVars, node, serverVars, run, operatorVars>>

Heal ==
    /\ \E fault \in down : down' = down \ {fault}
    /\ UNCHANGED <<recordVars, drainVars, node, faults, serverVars, run, operatorVars>>

Restart(n) ==
    /\ Spend("restart")
    /\ node' = [node EXCEPT ![n].known = Effect("record-is-on-disk", @, First),
                            ![n].drains = Effect("drains-are-on-disk", @, [s \in Sites |-> {}])]
    /\ UNCHANGED <<recordVars, drainVars, down, serverVars, run, operatorVars>>

-----------------------------------------------------------------------------
\* Nodes. The field "learned" is history: the greatest record from the store or from a peer.

Learn(state, r) ==
    [state EXCEPT !.known = Effect("greatest-record-wins", Greatest(@, r), r), !.learned = Greatest(@, r)]

Adopt(state, r) ==
    IF r.generation <= state.generation THEN state
    ELSE [state EXCEPT
            !.generation = r.generation,
            !.known = IF Effect("same-generation-is-kept", @.generation = r.generation, FALSE) THEN @
                      ELSE Effect("new-generation-drops-others", r, @)]

ReadRecord(n) ==
    /\ "records" \in Enabled /\ Online(n)
    /\ \E r \in {record} \cup (IF "late-read" \in Enabled THEN past ELSE {}) :
          node' = [node EXCEPT ![n] = Learn(Adopt(@, r), r)]
    /\ UNCHANGED <<recordVars, drainVars, faultVars, serverVars, run, operatorVars>>

Gossip(n) ==
    /\ "records" \in Enabled /\ Hears(Other(n), n)
    /\ Guard("gossips-confirmed-generations", node[n].known.generation <= node[n].generation)
    /\ node' = [node EXCEPT ![Other(n)] = Learn(@, node[n].known)]
    /\ UNCHANGED <<recordVars, drainVars, faultVars, serverVars, run, operatorVars>>

ReadDrains(n) ==
    /\ "drains" \in Enabled /\ Online(n) /\ n \in behind
    /\ behind' = behind \ {n}
    /\ node' = [node EXCEPT ![n].drains =
          IF <<"rejects", n>> \in down THEN Effect("rejected-revision-still-drains", drains, @) ELSE drains]
    /\ UNCHANGED <<recordVars, drains, owed, faultVars, serverVars, run, operatorVars>>

\* The sites with which name server n may answer for a host that follows no data store.
Answers(n) ==
    LET up == {s \in Sites : SeesServing(n, s) /\ HasEndpoints(s)}
        open == {s \in Sites : node[n].drains[s] = {}}
        yielding == {s \in up : Guard("only-automatic-drains-yield", node[n].drains[s] = {"automatic"})}
    IN  IF up \cap open # {} THEN up \cap open
        ELSE IF yielding # {} THEN Effect("automatic-drain-yields", yielding, open)
        ELSE open

\* The sites to which node n sends tied traffic.
Targets(n) ==
    LET writer == {node[n].known.site} \cap Sites
    IN  IF \A s \in writer : HasEndpoints(s) THEN writer ELSE Effect("tie-overrides-health", writer, Sites)

-----------------------------------------------------------------------------
\* Drains.

SetDrains(next) ==
    /\ Guard("one-site-stays-undrained", \E s \in Sites : next[s] = {})
    /\ drains' = next
    /\ behind' = IF next = drains THEN behind ELSE Sites

Add(owners, owner) ==
    IF owners = {} THEN {owner}
    ELSE Effect("drained-site-gets-new-owner", (owners \ {"automatic"}) \cup {owner}, owners)

OperatorDrain(s) ==
    /\ Spend("operator")
    /\ SetDrains([drains EXCEPT ![s] = Add(@, "operator")])
    /\ owed' = [owed EXCEPT ![s] = @ \cup {"operator"}]
    /\ UNCHANGED <<recordVars, node, down, serverVars, run, operatorVars>>

\* The end of maintenance keeps a drill's drain. A second undrain removes it.
OperatorUndrain(s) ==
    /\ "operator" \in Enabled
    /\ LET kept == IF "operator" \in drains[s] THEN {"drill"} ELSE {}
       IN  /\ SetDrains([drains EXCEPT ![s] = @ \cap kept])
           /\ owed' = [owed EXCEPT ![s] = @ \cap kept]
    /\ UNCHANGED <<recordVars, node, faultVars, serverVars, run, operatorVars>>

AutomaticDrain(n, s) ==
    /\ "automatic" \in Enabled /\ Online(n)
    /\ drains[s] = {} /\ ~ SeesServing(n, s)
    /\ SeesServing(n, Other(s))
    /\ Guard("survivor-has-endpoints", HasEndpoints(Other(s)))
    /\ SetDrains([drains EXCEPT ![s] = {"automatic"}])
    /\ UNCHANGED <<recordVars, owed, node, faultVars, serverVars, run, operatorVars>>

AutomaticUndrain(n, s) ==
    /\ "automatic" \in Enabled /\ Online(n) /\ SeesServing(n, s)
    /\ SetDrains([drains EXCEPT ![s] = Effect("automation-ends-only-its-drain", @ \ {"automatic"}, {})])
    /\ UNCHANGED <<recordVars, owed, node, faultVars, serverVars, run, operatorVars>>

-----------------------------------------------------------------------------
\* Fencing agents.

Chosen(s) == Effect("agents-believe-only-the-store", record, node[s].known).site = s
AgentReads(s) == Guarded /\ Online(s) /\ Guard("agents-wait-for-set", incident # "restored")
AgentStep == UNCHANGED <<recordVars, drainVars, node, faultVars, run, operatorVars>>

Claim(s) ==
    /\ AgentReads(s) /\ Chosen(s) /\ s \notin primaries
    /\ Guard("one-write-lease", keys \subseteq {s})
    /\ keys' = keys \cup {s} /\ primaries' = primaries \cup {s}
    /\ agent' = [agent EXCEPT ![s] = FreshLease(s)]
    /\ AgentStep

Renew(s) ==
    /\ agent[s].left > 0
    /\ agent' = [agent EXCEPT ![s] =
          IF Online(s) /\ Online(@.member) /\ s \in keys THEN FreshLease(s)
          ELSE [left |-> @.left - 1,
                member |-> Effect("renewal-tries-another-member", "witness", @.member),
                wasCut |-> @.wasCut \/ ~ Online(s)]]
    /\ UNCHANGED <<primaries, keys>> /\ AgentStep

Stop(s) ==
    /\ Guarded /\ s \in primaries
    /\ agent[s].left = 0 \/ (AgentReads(s) /\ ~ Chosen(s))
    /\ primaries' = primaries \ {s}
    /\ agent' = [agent EXCEPT ![s] = NoLease]
    /\ UNCHANGED keys /\ AgentStep

Expire(s) ==
    /\ s \in keys /\ agent[s].left = 0
    /\ Guard("server-stops-before-lease-ends", s \notin primaries)
    /\ keys' = keys \ {s}
    /\ UNCHANGED <<primaries, agent>> /\ AgentStep

-----------------------------------------------------------------------------
\* Drills. The runner reaches the store and the sites that are online.

At(step, next) == run.step = step /\ run' = [run EXCEPT !.step = next]

Fence(kind) ==
    /\ kind \in Enabled /\ run.step = "done" /\ run.number < MaxRuns /\ record.site \in Sites
    /\ Guard("drills-wait-for-set", incident # "restored")
    /\ kind = "disaster" \/ Online(record.site)
    /\ run' = [number |-> run.number + 1, kind |-> kind, from |-> record.site, step |-> "promote"]
    /\ Write(Record(record.generation, record.epoch + Effect("fence-raises-the-epoch", 1, 0), "none"))
    /\ primaries' = IF ~ Guarded /\ Online(record.site) THEN primaries \ {record.site} ELSE primaries
    /\ UNCHANGED <<drainVars, node, faultVars, keys, agent, operatorVars>>

\* Promoting the source again is the rollback. Real nodes see this record only once the server accepts writes.
Promote(s) ==
    /\ At("promote", IF s = run.from THEN "done" ELSE "shift") /\ Online(s)
    /\ Write([record EXCEPT !.site = s])
    /\ primaries' = IF Guarded THEN primaries ELSE primaries \cup {s}
    /\ UNCHANGED <<drainVars, node, faultVars, keys, agent, operatorVars>>

Shift ==
    /\ At("shift", "confirm")
    /\ LET to == Other(run.from)
           Survivor(owners) == IF run.kind = "disaster" THEN {} ELSE owners
       IN  IF run.kind = "failback"
           THEN /\ SetDrains([drains EXCEPT ![to] = Effect("failback-ends-only-its-drain", @ \ {"drill"}, {})])
                /\ owed' = [owed EXCEPT ![to] = @ \ {"drill"}]
           ELSE /\ SetDrains([drains EXCEPT ![run.from] = Add(@, "drill"), ![to] = Survivor(@)])
                /\ owed' = [owed EXCEPT ![run.from] = @ \cup {"drill"}, ![to] = Survivor(@)]
    /\ UNCHANGED <<recordVars, node, faultVars, serverVars, operatorVars>>

Confirm ==
    /\ At("confirm", "done")
    /\ Guard("drill-asks-name-servers", \A n \in Sites : Online(n) =>
          /\ "drains" \in Enabled => n \notin behind
          /\ "records" \in Enabled => node[n].known.site = record.site)
    /\ UNCHANGED <<recordVars, drainVars, node, faultVars, serverVars, operatorVars>>

-----------------------------------------------------------------------------
\* A restored backup, a leaked secret, and the recovery from both.

\* The operator stops the agents first, which stops their servers. Only the record's restore is modelled.
Restore ==
    /\ Spend("restore") /\ incident = "none" /\ run.step = "done"
    /\ record' \in past /\ past' = {}
    /\ incident' = "restored"
    /\ primaries' = IF Guarded THEN {} ELSE primaries
    /\ keys' = {} /\ agent' = [s \in Sites |-> NoLease]
    /\ UNCHANGED <<drainVars, node, down, run, clock>>

Forge(n) ==
    /\ Spend("forge") /\ ((incident = "none" /\ clock = 0) \/ incident = "leaked")
    /\ incident' = "leaked"
    /\ \E g \in {record.generation, Huge}, s \in Sites :
          node' = [node EXCEPT ![n].known = Greatest(@, Record(g, Huge, s))]
    /\ UNCHANGED <<recordVars, drainVars, down, serverVars, run, clock>>

\* From here on, no node accepts the old secret.
Rotate ==
    /\ incident = "leaked"
    /\ incident' = IF clock = 0 THEN "rotated" ELSE "none"
    /\ UNCHANGED <<recordVars, drainVars, node, faultVars, serverVars, run, clock>>

Set(s) ==
    /\ run.step = "done"
    /\ CASE incident = "none" -> clock < MaxSets
         [] incident = "leaked" -> clock = 0 /\ Guard("rotation-precedes-set", FALSE)
         [] OTHER -> TRUE
    /\ clock' = clock + 1
    /\ Write(Record(Effect("generation-follows-the-clock", clock', record.generation + 1), record.epoch, s))
    /\ incident' = IF incident = "leaked" THEN incident ELSE "none"
    /\ UNCHANGED <<drainVars, node, faultVars, serverVars, run>>

Next ==
    \/ Heal \/ Shift \/ Confirm \/ Restore \/ Rotate
    \/ \E kind \in {"failover", "disaster", "failback"} : Fence(kind)
    \/ \E s \in Sites :
          \/ \E kind \in {"store-cut", "gossip-cut", "not-serving", "dead-endpoints", "rejects"} : Fail(kind, s)
          \/ Restart(s) \/ ReadRecord(s) \/ Gossip(s) \/ ReadDrains(s)
          \/ OperatorDrain(s) \/ OperatorUndrain(s)
          \/ \E n \in Sites : AutomaticDrain(n, s) \/ AutomaticUndrain(n, s)
          \/ Claim(s) \/ Renew(s) \/ Stop(s) \/ Expire(s)
          \/ Promote(s) \/ Forge(s) \/ Set(s)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* A node that knows of a promotion never sends tied traffic to the old writer.
FollowsPromotion == \A n \in Sites : Targets(n) \subseteq {node[n].learned.site}

\* After --set, a node that has read the new generation has the store's record, or will accept it.
Recovers == incident = "none" => \A n \in Sites :
    node[n].generation = record.generation => Greatest(node[n].known, record) = record

OneWriter == Cardinality(primaries) <= 1

\* An agent stops the recorded writer only if no quorum could answer one of its attempts.
WriterIsSpared == [][\A s \in primaries \ primaries' :
    Guarded /\ record.site = s /\ incident' # "restored" => agent[s].wasCut]_vars

\* A record from a backup starts no database.
BackupStartsNoWriter == [][incident = "restored" => primaries' \subseteq primaries]_vars

NewlyDrained(s) == "automatic" \in drains'[s] \ drains[s]

\* Automation never takes away a site that works in favour of one that does not.
AutomationDoesNoHarm == [][\A s \in Sites : NewlyDrained(s) /\ Works(s) => Works(Other(s))]_vars

AudibleSiteStays == [][\A s \in Sites : NewlyDrained(s) => ~ (Serves(s) /\ Hears(Other(s), s))]_vars

\* The same later on: a name server that hears a working site, which no person has drained, answers with one.
AnswersWork == \A n, s \in Sites :
    Works(s) /\ Hears(n, s) /\ node[n].drains[s] \subseteq {"automatic"} => \A a \in Answers(n) : Works(a)

\* The drain of a drill or an operator lasts until its owner or an operator ends it.
DrainsLast == \A s \in Sites : owed[s] # {} => drains[s] # {} /\ \A n \in Sites \ behind : s \notin Answers(n)

SomeSiteIsOpen == \E s \in Sites : drains[s] = {}

SuccessIsVisible == [][run.step = "confirm" /\ run'.step = "done" => \A n \in Sites : Online(n) =>
    /\ "records" \in Enabled => run.from \notin Targets(n)
    /\ "drains" \in Enabled /\ "drill" \in owed[run.from] => run.from \notin Answers(n)]_vars
=============================================================================
