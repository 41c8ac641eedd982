package io.headgate.server.simulation;

import io.headgate.history.Access;
import io.headgate.replica.ClusterMessage;
import io.headgate.server.simulation.SqlMessage.Ending;
import io.headgate.server.simulation.SqlWorld.Situation;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SessionClient;
import io.headgate.sql.session.SqlUser;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's session on a simulated node. It runs on a {@link Strand}, and checks the reason of every failure. */
final class SqlConnection {
    private final NodeEnvironment<ClusterMessage> environment;
    private final SqlWorld world;
    private final SqlNode node;
    private final int client;
    private final int processId;

    /** The request that arrived during a transaction. The client has given up any earlier one. */
    private SqlMessage.@Nullable Run waiting;

    /** Resumes the strand with the next request; null while one runs. */
    private @Nullable Consumer<SqlMessage.Run> idle;

    private boolean isCommitting;

    private SqlConnection(NodeEnvironment<ClusterMessage> environment, SqlWorld world, SqlNode node, int client) {
        this.environment = environment;
        this.world = world;
        this.client = client;
        this.node = node;
        processId = world.open(node);
    }

    static SqlConnection open(NodeEnvironment<ClusterMessage> environment, SqlWorld world, SqlNode node, int client) {
        var connection = new SqlConnection(environment, world, node, client);
        Strand.start(connection::serve);
        return connection;
    }

    /** Transactions come one after the other, as on a connection. */
    void accept(SqlMessage.Run run) {
        Consumer<SqlMessage.Run> then = idle;
        if (then == null) {
            waiting = run;
        } else {
            idle = null;
            then.accept(run);
        }
    }

    private void next(Consumer<SqlMessage.Run> then) {
        SqlMessage.Run run = waiting;
        waiting = null;
        if (run == null) {
            idle = then;
        } else {
            then.accept(run);
        }
    }

    private void serve(Strand strand) {
        var user = new SqlUser("client" + client, /* mayWrite= */ true, /* mayReadAll= */ true);
        var session =
                node.awaitEngine().open(user, new SessionClient(processId, /* address= */ null, _ -> {}, () -> {}));
        var sql = new SqlStatements(session, environment.probes(), () -> pause(20), world.hasReadCommitted());
        while (true) {
            SqlMessage.Run run = strand.await(this::next);
            world.begin(processId, run.request().errand());
            Ending ending;
            try {
                ending = new Ending.Committed(transact(sql, run.request(), run.value()));
            } catch (SqlException failure) {
                sql.execute("rollback");
                ending = failed(run.request(), failure);
            }
            environment.send(client, new ClusterMessage.Beside(new SqlMessage.Ran(run.id(), ending)));
        }
    }

    private List<Access> transact(SqlStatements sql, SqlRequest request, long value) {
        isCommitting = false;
        sql.execute("set session characteristics as transaction isolation level " + request.isolation());
        createTables(sql);
        if (!request.isInBlock()) {
            return sql.run(request.errand(), value);
        }
        sql.execute("begin");
        List<Access> accesses = sql.run(request.errand(), value);
        switch (world.hasFaults() && !world.isHealed() ? request.upset() : SqlRequest.Upset.NONE) {
            case NONE -> {}
            case NEW_LEADER -> node.moveLeader();
            case CRASH -> node.crashIn(Duration.ZERO);
            case CRASH_IN_MERGE -> node.crashInMerge();
        }
        pause(request.idleMillis());
        isCommitting = true;
        sql.execute("commit");
        if (request.errand() instanceof SqlErrand.Widen) {
            world.reach(Situation.LARGE_COMMIT, environment);
        }
        return accesses;
    }

    private void pause(int millis) {
        Strand.current().sleep(environment, Duration.ofMillis(millis));
    }

    /** The first sessions race to create the tables. */
    private void createTables(SqlStatements sql) {
        if (!world.hasTables()) {
            try {
                sql.execute("begin");
                sql.createTables();
                sql.execute("commit");
            } catch (SqlException failure) {
                if (failure.state() != SqlState.DUPLICATE_TABLE) {
                    throw failure;
                }
                sql.execute("rollback");
            }
            world.tablesExist();
        }
    }

    private Ending failed(SqlRequest request, SqlException failure) {
        String why = failure.state().code() + " " + failure.getMessage();
        Situation situation = situation(request, failure);
        if (situation != null) {
            world.reach(situation, environment);
        }
        environment
                .probes()
                .always(
                        isExpected(request, failure),
                        "a transaction fails only by a constraint, a deadlock, a fault or its level",
                        () -> request + ": " + why);
        return failure.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN
                ? new Ending.Unknown(why)
                : new Ending.Refused(why);
    }

    private @Nullable Situation situation(SqlRequest request, SqlException failure) {
        return switch (failure.state()) {
            case SERIALIZATION_FAILURE -> {
                if (String.valueOf(failure.getMessage()).contains("lost its locks")) {
                    yield Situation.LOST_LOCK;
                }
                if (!request.isolation().equals(SqlRequest.READ_COMMITTED)) {
                    yield Situation.CONFLICT;
                }
                yield isCommitting ? Situation.REJECTED_COMMIT : null;
            }
            case DEADLOCK_DETECTED -> Situation.DEADLOCK;
            case FOREIGN_KEY_VIOLATION -> Situation.ORPHAN;
            case UNIQUE_VIOLATION -> Situation.DUPLICATE;
            case STATEMENT_COMPLETION_UNKNOWN -> Situation.UNKNOWN_COMMIT;
            default -> null;
        };
    }

    private boolean isExpected(SqlRequest request, SqlException failure) {
        SqlErrand errand = request.errand();
        return switch (failure.state()) {
            // SqlWorld.checkDeadlock has seen the cycle.
            case DEADLOCK_DETECTED -> true;
            case SERIALIZATION_FAILURE ->
                world.hasFaults() || !request.isolation().equals(SqlRequest.READ_COMMITTED);
            // Even without faults the simulated network reorders messages, which a peer connection does not.
            case CANNOT_CONNECT_NOW ->
                world.hasFaults() || String.valueOf(failure.getMessage()).contains("overtaken by a later batch");
            case STATEMENT_COMPLETION_UNKNOWN -> world.hasFaults();
            case UNIQUE_VIOLATION ->
                errand instanceof SqlErrand.Hire
                        || errand instanceof SqlErrand.Rebadge
                        // As in PostgreSQL, a snapshot may lack the entry that has taken the next position.
                        || (errand instanceof SqlErrand.Work
                                && request.isolation().equals(SqlRequest.REPEATABLE_READ));
            case FOREIGN_KEY_VIOLATION -> errand instanceof SqlErrand.Dismiss || errand instanceof SqlErrand.Give;
            default -> false;
        };
    }
}
