package io.headgate.server.simulation;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.oneOf;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.server.simulation.SqlRequest.READ_COMMITTED;
import static io.headgate.server.simulation.SqlRequest.REPEATABLE_READ;
import static io.headgate.server.simulation.SqlRequest.SERIALIZABLE;

import io.headgate.consensus.PaxosSettings;
import io.headgate.history.Access;
import io.headgate.history.IsolationVerdict;
import io.headgate.history.Level;
import io.headgate.history.TransactionHistory;
import io.headgate.log.LogSettings;
import io.headgate.property.Generator;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.EventLedger;
import io.headgate.replica.HistoryTransaction;
import io.headgate.replica.Machines;
import io.headgate.replica.ReplicaSettings;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.SqlRequest.Upset;
import io.headgate.server.simulation.SqlWorld.Situation;
import io.headgate.simulation.Call;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Outcome;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates SQL transactions and schema changes on nodes that are store members, under every fault of the simulation
 * kit. Each runs in the SQL engine of its client's node, and takes its locks at the store's leader. Checks that reads
 * and appends satisfy their isolation level, that constraints and the workloads' invariants hold at every level, and
 * that no lock outlives its transaction.
 */
public abstract class SqlScenario implements Scenario<ClusterMessage, SqlRequest, List<Access>> {
    /** Elections are shorter than a client's idle time, so that a transaction can outlast the table with its locks. */
    private static final PaxosSettings PAXOS = new PaxosSettings(
            /* heartbeatNanos= */ 50_000_000,
            /* electionNanos= */ 250_000_000,
            /* startNanos= */ 10_000_000,
            /* noticeNanos= */ 2_000_000,
            /* leaseReads= */ false,
            /* driftPpm= */ 1_000,
            PaxosSettings.Limits.DEFAULT);

    private static final List<String> MIXED =
            List.of(READ_COMMITTED, READ_COMMITTED, READ_COMMITTED, READ_COMMITTED, REPEATABLE_READ, SERIALIZABLE);

    private final List<String> isolations;
    private final Level promise;
    private final SqlWorld world;
    private final EventLedger ledger = new EventLedger();
    private @Nullable Machines machines;

    private SqlScenario(List<String> isolations, Level promise, boolean hasFaults) {
        this.isolations = isolations;
        this.promise = promise;
        world = new SqlWorld(hasFaults, isolations.contains(READ_COMMITTED));
    }

    /** The default level. */
    public static final class AtSerializable extends SqlScenario {
        /** For campaigns. */
        public AtSerializable() {
            super(List.of(SERIALIZABLE), Level.STRICT_SERIALIZABLE, /* hasFaults= */ true);
        }
    }

    /** Snapshot isolation, with every acknowledged commit in the snapshot. */
    public static final class AtRepeatableRead extends SqlScenario {
        /** For campaigns. */
        public AtRepeatableRead() {
            super(List.of(REPEATABLE_READ), Level.STRONG_SNAPSHOT, /* hasFaults= */ true);
        }
    }

    /** {@code READ COMMITTED}, beside some transactions at the other levels. */
    public static final class AtReadCommitted extends SqlScenario {
        /** For campaigns. */
        public AtReadCommitted() {
            super(MIXED, Level.READ_COMMITTED, /* hasFaults= */ true);
        }

        @Override
        Set<Situation> expected() {
            return EnumSet.range(Situation.CONFLICT, Situation.OWNER_EXPIRES);
        }
    }

    /** The same without faults, where only a constraint or a deadlock may fail a {@code READ COMMITTED} transaction. */
    public static final class WithoutFaults extends SqlScenario {
        /** For campaigns. */
        public WithoutFaults() {
            super(MIXED, Level.READ_COMMITTED, /* hasFaults= */ false);
        }

        @Override
        public Terms terms() {
            return super.terms().faults(Set.of()).core(nodes -> nodes);
        }
    }

    /** Some transactions exceed one commit, and their node may crash while it merges their writes. */
    public static final class WithLargeTransactions extends SqlScenario {
        /** For campaigns. */
        public WithLargeTransactions() {
            super(MIXED, Level.READ_COMMITTED, /* hasFaults= */ true);
        }

        @Override
        public Terms terms() {
            return Terms.nodes(3, 3)
                    .clients(4)
                    .operations(120)
                    .messageDelay(Duration.ofNanos(250_000))
                    .safety(Duration.ofSeconds(30))
                    .liveness(Duration.ofMinutes(2));
        }

        @Override
        int segmentBytes() {
            return 8 << 20;
        }

        @Override
        Generator<SqlErrand> errands() {
            Generator<SqlErrand> widen = just(new SqlErrand.Widen());
            return oneOf(work(), work(), just(new SqlErrand.Audit()), super.errands(), widen);
        }

        @Override
        Set<Situation> expected() {
            return EnumSet.of(Situation.LARGE_COMMIT, Situation.INTERRUPTED_MERGE);
        }
    }

    @Override
    public Terms terms() {
        return Terms.nodes(3, 5)
                .clients(8)
                .operations(1_500)
                .messageDelay(Duration.ofNanos(250_000))
                .safety(Duration.ofSeconds(12))
                .liveness(Duration.ofMinutes(2));
    }

    @Override
    public Generator<SqlRequest> operations() {
        Generator<SqlErrand> errands = errands();
        Generator<Integer> idleMillis = oneOf(just(0), just(0), integers(1, 30), sampledFrom(50, 100, 200, 1_000));
        return composite(tc -> {
            int idle = tc.draw(idleMillis);
            SqlErrand errand = tc.draw(errands);
            Upset upset = Upset.NONE;
            if (errand instanceof SqlErrand.Widen && tc.draw(booleans(0.3))) {
                upset = Upset.CRASH_IN_MERGE;
            } else if (idle >= 100 && tc.draw(booleans(0.4))) {
                upset = tc.draw(booleans(0.2)) ? Upset.CRASH : Upset.NEW_LEADER;
            }
            return new SqlRequest(errand, tc.draw(sampledFrom(isolations)), idle, upset);
        });
    }

    Generator<SqlErrand> errands() {
        Generator<Integer> owner = integers(0, SqlStatements.OWNERS - 1);
        Generator<SqlErrand> keys = oneOf(
                owner.flatMap(id -> owner.map(badge -> new SqlErrand.Hire(id, badge))),
                owner.flatMap(id -> owner.map(badge -> new SqlErrand.Rebadge(id, badge))),
                owner.map(SqlErrand.Dismiss::new),
                owner.map(SqlErrand.Give::new),
                owner.map(SqlErrand.Take::new));
        Generator<SqlErrand> transfer = composite(tc -> {
            int from = tc.draw(integers(1, SqlStatements.ACCOUNTS));
            int to = (from + tc.draw(integers(0, SqlStatements.ACCOUNTS - 2))) % SqlStatements.ACCOUNTS + 1;
            return new SqlErrand.Transfer(from, to, tc.draw(integers(1, 80)));
        });
        Generator<SqlErrand> queue = sampledFrom(new SqlErrand.Enqueue(), new SqlErrand.Dequeue());
        Generator<SqlErrand> rare = oneOf(
                just(new SqlErrand.Audit()),
                sampledFrom(SqlStatements.MIGRATIONS).map(SqlErrand.Migrate::new));
        return oneOf(work(), work(), work(), transfer, transfer, queue, queue, keys, keys, keys, rare);
    }

    private static Generator<SqlErrand> work() {
        Generator<List<Integer>> some =
                lists(integers(0, SqlStatements.LISTS - 1)).maxSize(2);
        return composite(tc -> new SqlErrand.Work(
                new TreeSet<>(tc.draw(some)), tc.draw(some).stream().distinct().toList(), tc.draw(booleans(0.2))));
    }

    @Override
    public List<SqlRequest> demandedOperations() {
        return Stream.of(
                        new SqlErrand.Work(Set.of(), List.of(0, 2, 4), /* isScan= */ true),
                        new SqlErrand.Transfer(1, 2, 1),
                        new SqlErrand.Dequeue(),
                        new SqlErrand.Audit())
                .map(errand -> new SqlRequest(errand, isolations.getFirst(), /* idleMillis= */ 0, Upset.NONE))
                .toList();
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> environment) {
        Machines known = machines;
        if (known == null) {
            known = new Machines(environment.nodes());
            machines = known;
        }
        var settings = new ReplicaSettings(
                PAXOS,
                new LogSettings(segmentBytes()),
                /* requestTimeout= */ Duration.ofSeconds(2),
                /* repeatAfter= */ Duration.ofMillis(100),
                /* checkpointBytes= */ segmentBytes() / 2,
                /* quotaBytes= */ 1 << 30);
        return new SqlNode(environment, known, new SimulatedMember(environment, known, settings, ledger), world);
    }

    /** Returns the size of a segment of the store's log, a quarter of which must hold any commit. */
    int segmentBytes() {
        return 64 << 10;
    }

    @Override
    public Client<ClusterMessage, SqlRequest> client(ClientEnvironment<ClusterMessage, List<Access>> environment) {
        return new SimulatedSqlClient(environment);
    }

    @Override
    public void observe(Cluster<ClusterMessage> cluster, Probes probes) {
        world.observe(cluster);
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        world.heal(cluster);
        demands.eventually(
                "all locks are released",
                () -> cluster.core().stream()
                        .noneMatch(number -> cluster.node(number) instanceof SqlNode node && node.hasLocks()));
    }

    @Override
    public void judge(List<Call<SqlRequest, List<Access>>> history, Probes probes) {
        IsolationVerdict verdict = TransactionHistory.of(HistoryTransaction.all(
                        history, (request, value) -> request.errand().appends(value)))
                .check(promise);
        probes.always(verdict.holds(), "the history is " + promise, verdict::toString);
        for (Call<SqlRequest, List<Access>> writer : history) {
            for (Access access : accesses(writer)) {
                if (access instanceof Access.Append append) {
                    history.stream()
                            .filter(reader -> reader.invokedOrder() > writer.endedOrder())
                            .forEach(reader -> checkSees(reader, append, probes));
                }
            }
        }
    }

    /** Read committed, as the history checker defines it, allows stale reads. */
    private static void checkSees(Call<SqlRequest, List<Access>> reader, Access.Append append, Probes probes) {
        for (Access access : accesses(reader)) {
            if (access instanceof Access.ReadList(var key, var values) && key.equals(append.key())) {
                probes.always(
                        values.contains(append.value()),
                        "later transactions see an acknowledged append",
                        () -> append + " is missing in " + reader);
            }
        }
    }

    private static List<Access> accesses(Call<SqlRequest, List<Access>> call) {
        return call.outcome() instanceof Outcome.Returned(var accesses) ? accesses : List.of();
    }

    /** Returns the situations that a few dozen runs reach. */
    Set<Situation> expected() {
        return EnumSet.range(Situation.CONFLICT, Situation.WAIT_ACROSS_NODES);
    }

    /** Reports each situation that this run reaches, and returns this scenario. */
    SqlScenario onReaching(Consumer<Situation> listener) {
        world.onReaching(listener);
        return this;
    }

    @Override
    public List<String> situations() {
        Set<Situation> situations = EnumSet.copyOf(expected());
        if (world.hasFaults()) {
            situations.add(Situation.UNKNOWN_COMMIT);
        }
        return situations.stream().map(situation -> situation.description).toList();
    }
}
