package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage;
import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.replica.Machines;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.SqlWorld.Situation;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.LockTable;
import io.headgate.store.Response;
import io.headgate.store.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A simulated node that is a store member and serves SQL. Its clients' sessions end when its process exits. */
final class SqlNode implements Node<ClusterMessage> {
    private final NodeEnvironment<ClusterMessage> environment;
    private final Machines machines;
    private final SimulatedMember member;
    private final SqlWorld world;
    private final OwnStore store;
    private final SqlEngine engine;
    private final Map<Integer, SqlConnection> connections = new HashMap<>();
    private boolean crashesInMerge;

    SqlNode(NodeEnvironment<ClusterMessage> environment, Machines machines, SimulatedMember member, SqlWorld world) {
        this.environment = environment;
        this.machines = machines;
        this.member = member;
        this.world = world;
        store = OwnStore.of(environment, member);
        engine = new SqlEngine(
                new StrandStore(environment, this::ask), List::of, new StrandEnvironment(environment), _ -> true);
    }

    int number() {
        return environment.self();
    }

    /** Waits on the caller's strand until the member has started, as a real node does before it serves SQL. */
    SqlEngine awaitEngine() {
        while (!member.isRunning()) {
            Strand.current().sleep(environment, Duration.ofMillis(5));
        }
        return engine;
    }

    /** Requests a transfer of the leadership to a random member, which discards the lock table. */
    void moveLeader() {
        store.ask(new Ask.Transfer(environment.random().nextInt(environment.nodes()) + 1L), _ -> {});
    }

    void crashIn(Duration delay) {
        var _ = environment.after(delay.toNanos(), "crash", () -> {
            if (!world.isHealed()) {
                environment.halt("a crash that is aimed at a transaction");
            }
        });
    }

    /** Crashes within a few commits after the next large transaction has become visible. */
    void crashInMerge() {
        crashesInMerge = true;
    }

    /** Such a commit writes the catalog and the jobs of the merge. */
    private static boolean publishesOverlays(Command.Commit commit) {
        List<Bytes> keys = commit.writes().stream().map(Write::key).toList();
        return keys.contains(StoreKeys.CATALOG) && keys.stream().anyMatch(StoreKeys.JOBS::contains);
    }

    boolean hasLocks() {
        LockService table = member.lockTable();
        return table != null && !table.usage().equals(LockTable.Usage.NONE);
    }

    private void ask(Ask what, Consumer<Result> then) {
        store.ask(what, result -> {
            if (result instanceof Result.Locked(LockReply.Deadlock deadlock)
                    && what instanceof Ask.Lock(LockCall.Acquire call)
                    && call.policy() != LockCall.Policy.WAIT_YIELDING) {
                world.checkDeadlock(deadlock.processIds(), environment.probes());
            }
            if (crashesInMerge
                    && !world.isHealed()
                    && what instanceof Ask.Submit(Command.Commit commit)
                    && publishesOverlays(commit)
                    && result instanceof Result.Got(var _, Response.Ended ended)
                    && ended.outcome() instanceof CommitOutcome.Committed) {
                world.reach(Situation.INTERRUPTED_MERGE, environment);
                crashIn(Duration.ofMillis(environment.random().nextInt(8)));
            }
            then.accept(result);
        });
    }

    @Override
    public void start() {
        member.start();
        new LockMonitor(environment, member, world).schedule();
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        if (!(message instanceof ClusterMessage.Beside(SqlMessage.Run run))) {
            store.receive(from, message);
        } else if (machines.delivers(from, environment.self(), run.id())) {
            connections
                    .computeIfAbsent(from, client -> SqlConnection.open(environment, world, this, client))
                    .accept(run);
        }
    }
}
