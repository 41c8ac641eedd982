package io.headgate.server.simulation;

import io.headgate.history.Access;
import io.headgate.replica.ClusterMessage;
import io.headgate.server.simulation.SqlMessage.Ending;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlStatement;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.spi.SqlEnvironment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client's session on a simulated node. It runs the real SQL engine on a {@link Strand}, with the simulator's store,
 * clock and randomness.
 */
final class SqlConnection {
    static final int LISTS = 4;

    static final String CONFLICT = "a transaction is in another one's way";
    static final String ORPHAN = "a foreign key refuses a row";
    static final String DOUBLE = "a unique index refuses a row";
    static final String UNKNOWN = "nobody knows what came of a commit";

    private static final List<String> TABLES = List.of(
            "create table if not exists lists (id int primary key)",
            "create table if not exists entries (list int references lists (id), position int,"
                    + " value bigint not null, primary key (list, position), unique (value, list))",
            "create table if not exists owners (id int primary key, badge int not null unique)",
            "create table if not exists things (owner int not null references owners (id), value bigint not null)",
            "create index if not exists things_by_owner on things (owner)");

    /** What a transaction may be refused for when others are in its way, or the store does not answer. */
    private static final Set<SqlState> ABORTS = Set.of(SqlState.SERIALIZATION_FAILURE, SqlState.CANNOT_CONNECT_NOW);

    private final NodeEnvironment<ClusterMessage> environment;
    private final int client;
    private final String isolation;
    private final Deque<SqlMessage.Run> waiting = new ArrayDeque<>();

    /** Whoever waits for the next transaction; null while one runs. */
    private @Nullable Consumer<SqlMessage.Run> idle;

    private boolean hasTables;

    private SqlConnection(NodeEnvironment<ClusterMessage> environment, int client, String isolation) {
        this.environment = environment;
        this.client = client;
        this.isolation = isolation;
    }

    static SqlConnection open(
            NodeEnvironment<ClusterMessage> environment, OwnStore store, int client, String isolation) {
        var connection = new SqlConnection(environment, client, isolation);
        Strand.start(strand -> connection.serve(
                new SqlEngine(
                        new StrandStore(strand, environment, store::ask),
                        List::of,
                        new Surroundings(strand, environment),
                        _ -> true),
                strand));
        return connection;
    }

    /** What an engine has beside its store. */
    private record Surroundings(Strand strand, NodeEnvironment<ClusterMessage> environment) implements SqlEnvironment {
        @Override
        public long nanoTime() {
            return environment.nanoTime();
        }

        @Override
        public long wallMillis() {
            return environment.wallMillis();
        }

        @Override
        public RandomGenerator random() {
            return environment.random();
        }

        @Override
        public void pause(long nanos) {
            boolean _ = strand.await(done -> environment.after(nanos, "pause", () -> done.accept(true)));
        }

        /** Tables are small here: nothing is left to do beside the sessions. */
        @Override
        public Thread background(String name, Runnable task) {
            return Thread.ofVirtual().name(name).unstarted(() -> {});
        }
    }

    /** Transactions come one after the other, as on a connection. */
    void accept(SqlMessage.Run run) {
        Consumer<SqlMessage.Run> then = idle;
        if (then == null) {
            waiting.add(run);
        } else {
            idle = null;
            then.accept(run);
        }
    }

    private void next(Consumer<SqlMessage.Run> then) {
        if (waiting.isEmpty()) {
            idle = then;
        } else {
            then.accept(waiting.remove());
        }
    }

    private void serve(SqlEngine engine, Strand strand) {
        SqlSession session = engine.open(new SqlUser("client" + client, /* mayWrite= */ true, /* mayReadAll= */ true));
        while (true) {
            SqlMessage.Run run = strand.await(this::next);
            Ending ending = ending(session, run);
            environment.send(client, new ClusterMessage.Beside(new SqlMessage.Ran(run.id(), ending)));
        }
    }

    private Ending ending(SqlSession session, SqlMessage.Run run) {
        try {
            makeTables(session);
            ask(session, "begin isolation level " + isolation);
            List<Access> accesses = carryOut(session, run);
            ask(session, "commit");
            return new Ending.Committed(accesses);
        } catch (SqlException refused) {
            ask(session, "rollback");
            return refusal(run.errand(), refused);
        }
    }

    private Ending refusal(SqlErrand errand, SqlException refused) {
        SqlState state = refused.state();
        environment.probes().sometimes(state == SqlState.SERIALIZATION_FAILURE, CONFLICT);
        environment.probes().sometimes(state == SqlState.FOREIGN_KEY_VIOLATION, ORPHAN);
        environment.probes().sometimes(state == SqlState.UNIQUE_VIOLATION, DOUBLE);
        environment.probes().sometimes(state == SqlState.STATEMENT_COMPLETION_UNKNOWN, UNKNOWN);
        String why = state.code() + " " + refused.getMessage();
        if (state == SqlState.STATEMENT_COMPLETION_UNKNOWN) {
            return new Ending.Unknown(why);
        }
        boolean isExpected = ABORTS.contains(state)
                || switch (errand) {
                    case SqlErrand.Hire _ -> state == SqlState.UNIQUE_VIOLATION;
                    case SqlErrand.Dismiss _, SqlErrand.Give _ -> state == SqlState.FOREIGN_KEY_VIOLATION;
                    case SqlErrand.Work _, SqlErrand.Take _, SqlErrand.Reindex _, SqlErrand.Audit _ -> false;
                };
        environment.probes().always(isExpected, "only what others do is in the way", () -> errand + ": " + why);
        return new Ending.Refused(why);
    }

    /** Whoever comes first makes them; all together or none. */
    private void makeTables(SqlSession session) {
        if (!hasTables) {
            ask(session, "begin");
            TABLES.forEach(table -> ask(session, table));
            ask(
                    session,
                    "insert into lists select x from generate_series(0, " + (LISTS - 1)
                            + ") as s(x) on conflict do nothing");
            ask(session, "commit");
            hasTables = true;
        }
    }

    private static List<List<Long>> ask(SqlSession session, String sql, Object... parameters) {
        SqlStatement statement = session.prepare(sql, List.of());
        List<List<Long>> rows = new ArrayList<>();
        var texts = new ArrayList<@Nullable ByteBuffer>();
        for (Object parameter : parameters) {
            texts.add(StandardCharsets.UTF_8.encode(parameter.toString()));
        }
        try (SqlResult answer =
                statement.execute(Arrays.<@Nullable Object>asList(statement.decode(texts, _ -> false)))) {
            while (answer.next()) {
                rows.add(IntStream.range(0, statement.columns().size())
                        .mapToObj(column -> Long.parseLong(String.valueOf(answer.value(column))))
                        .toList());
            }
        }
        return rows;
    }

    private List<Access> carryOut(SqlSession session, SqlMessage.Run run) {
        switch (run.errand()) {
            case SqlErrand.Work work -> {
                return work(session, work, run.value());
            }
            case SqlErrand.Hire(var owner, var badge) ->
                ask(session, "insert into owners values ($1, $2)", owner, badge);
            case SqlErrand.Dismiss(var owner) -> ask(session, "delete from owners where id = $1", owner);
            case SqlErrand.Give(var owner) -> ask(session, "insert into things values ($1, $2)", owner, run.value());
            case SqlErrand.Take(var owner) -> ask(session, "delete from things where owner = $1", owner);
            case SqlErrand.Reindex() -> {
                ask(session, "drop index if exists things_by_owner");
                ask(session, "create index things_by_owner on things (owner)");
            }
            case SqlErrand.Audit() -> audit(session);
        }
        return List.of();
    }

    private static List<Access> work(SqlSession session, SqlErrand.Work work, long value) {
        List<Access> accesses = new ArrayList<>();
        if (work.isScan()) {
            Map<Long, List<Long>> lists = new TreeMap<>();
            for (List<Long> row : ask(session, "select list, value from entries order by list, position")) {
                lists.computeIfAbsent(row.getFirst(), _ -> new ArrayList<>()).add(row.getLast());
            }
            for (int list = 0; list < LISTS; list++) {
                accesses.add(new Access.ReadList(SqlErrand.key(list), lists.getOrDefault((long) list, List.of())));
            }
        } else {
            work.reads().forEach(list -> accesses.add(read(session, list)));
        }
        for (int list : work.appends()) {
            ask(
                    session,
                    "insert into entries select $1::int, coalesce(max(position), 0) + 1, $2::bigint"
                            + " from entries where list = $1::int",
                    list,
                    value);
            accesses.add(Access.append(SqlErrand.key(list), value));
            accesses.add(read(session, list));
        }
        return accesses;
    }

    private static Access read(SqlSession session, int list) {
        return new Access.ReadList(
                SqlErrand.key(list),
                ask(session, "select value from entries where list = $1 order by position", list).stream()
                        .map(List::getFirst)
                        .toList());
    }

    private void audit(SqlSession session) {
        List<List<Long>> owners = ask(session, "select id, badge from owners order by id");
        Set<Long> badges = new HashSet<>();
        for (List<Long> owner : owners) {
            environment.probes().always(badges.add(owner.getLast()), "badges are unique", owners::toString);
            check(
                    ask(session, "select id from owners where badge = $1", owner.getLast()),
                    List.of(List.of(owner.getFirst())));
        }
        List<List<Long>> orphans = ask(
                session, "select owner from things where not exists (select 1 from owners where owners.id = owner)");
        environment.probes().always(orphans.isEmpty(), "every thing has an owner", orphans::toString);
        List<List<Long>> things = ask(session, "select owner, count(value) from things group by owner order by owner");
        for (List<Long> each : things) {
            check(
                    ask(session, "select count(*) from things where owner = $1", each.getFirst()),
                    List.of(List.of(each.getLast())));
        }
    }

    private void check(List<List<Long>> byIndex, List<List<Long>> byRows) {
        environment
                .probes()
                .always(byIndex.equals(byRows), "indexes find what rows say", () -> byIndex + ", and rows " + byRows);
    }
}
