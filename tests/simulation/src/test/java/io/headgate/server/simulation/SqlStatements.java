package io.headgate.server.simulation;

import io.headgate.history.Access;
import io.headgate.simulation.Probes;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlStatement;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The statements of each {@link SqlErrand}, on one session. Confined to that session's strand.
 *
 * <p>Lists 0 and 1 have a row of {@code entries} for each element. Each of the others is a row of {@code texts}:
 * clients append to 2 and 3 by upsert, and to 4 and 5 by {@code UPDATE}. Only {@link SqlErrand.Widen} writes the later
 * rows.
 */
final class SqlStatements {
    static final int LISTS = 6;
    static final int ACCOUNTS = 3;

    /** So few that transactions meet. */
    static final int OWNERS = 2;

    static final List<Integer> UPDATED_LISTS = List.of(4, 5);

    static final List<List<String>> MIGRATIONS = List.of(
            List.of("drop index things_by_owner", "create index things_by_owner on things (owner)"),
            List.of("drop index if exists accounts_by_balance"),
            List.of("create index if not exists accounts_by_balance on accounts (balance)"),
            List.of("create index concurrently if not exists accounts_by_balance on accounts (balance)"),
            List.of("alter table accounts alter column balance type bigint"),
            List.of("alter table accounts alter column balance type int"),
            List.of("alter table jobs add column if not exists note int default 7"),
            List.of("alter table jobs drop column if exists note"),
            List.of("drop index texts_by_size", "create index texts_by_size on texts (size)"),
            List.of("truncate things"));

    private static final int FIRST_UPSERTED_LIST = 2;
    private static final int FIRST_UPDATED_LIST = 4;
    private static final int LAST_TEXT = 11;
    private static final int OPENING_BALANCE = 100;

    /** Eight such rows exceed one commit. */
    private static final int PADDING_BYTES = 210_000;

    private static final List<String> SCHEMA = List.of(
            "create table lists (id int primary key)",
            "create table entries (list int references lists (id), position int,"
                    + " value bigint not null, primary key (list, position), unique (value, list))",
            "create table texts (id int primary key, items text not null, size int not null, padding text)",
            "create index texts_by_size on texts (size)",
            "create table accounts (id int primary key, balance int not null)",
            "create table jobs (id bigint primary key, done boolean not null)",
            "create table runs (job bigint not null references jobs (id))",
            "create table owners (id int primary key, badge int not null unique)",
            "create table things (owner int not null references owners (id), value bigint not null)",
            "create index things_by_owner on things (owner)",
            "insert into lists values (0), (1)",
            "insert into texts select x, '', 0 from generate_series(" + FIRST_UPDATED_LIST + ", " + LAST_TEXT
                    + ") as s(x)",
            "insert into accounts select x, " + OPENING_BALANCE + " from generate_series(1, " + ACCOUNTS + ") as s(x)");

    private final SqlSession session;
    private final Probes probes;

    /** Pauses a transfer that has its first lock, so that deadlocks are not too rare. */
    private final Runnable betweenLocks;

    /** Whether appends to {@code entries} lock their list first, as {@code READ COMMITTED} needs of all writers. */
    private final boolean locksLists;

    SqlStatements(SqlSession session, Probes probes, Runnable betweenLocks, boolean locksLists) {
        this.betweenLocks = betweenLocks;
        this.session = session;
        this.probes = probes;
        this.locksLists = locksLists;
    }

    /** Returns the rows of a statement as text. */
    List<List<String>> execute(String sql, Object... parameters) {
        SqlStatement statement = session.prepare(sql, List.of());
        List<List<String>> rows = new ArrayList<>();
        var texts = new ArrayList<@Nullable ByteBuffer>();
        for (Object parameter : parameters) {
            texts.add(StandardCharsets.UTF_8.encode(parameter.toString()));
        }
        try (SqlResult result =
                statement.execute(Arrays.<@Nullable Object>asList(statement.decode(texts, _ -> false)))) {
            while (result.next()) {
                rows.add(IntStream.range(0, statement.columns().size())
                        .mapToObj(column -> String.valueOf(result.value(column)))
                        .toList());
            }
        }
        return rows;
    }

    private List<Long> numbers(String sql, Object... parameters) {
        return execute(sql, parameters).stream()
                .flatMap(row -> elements(row.getFirst()).stream())
                .toList();
    }

    private static List<Long> elements(String text) {
        return Arrays.stream(text.split(" ", -1))
                .filter(element -> !element.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    void createTables() {
        SCHEMA.forEach(this::execute);
    }

    /** Runs an errand, and returns its accesses to lists. No other errand has the same value. */
    List<Access> run(SqlErrand errand, long value) {
        switch (errand) {
            case SqlErrand.Work work -> {
                return work(work, value);
            }
            case SqlErrand.Widen _ -> {
                execute(
                        "update texts set items = items || ' ' || $1::text, size = size + 1,"
                                + " padding = repeat('x', $2) where id >= $3",
                        value,
                        PADDING_BYTES,
                        FIRST_UPDATED_LIST);
                return errand.appends(value);
            }
            case SqlErrand.Transfer transfer -> transfer(transfer);
            case SqlErrand.Enqueue() -> execute("insert into jobs (id, done) values ($1, false)", value);
            case SqlErrand.Dequeue() -> dequeue();
            case SqlErrand.Hire(var owner, var badge) -> execute("insert into owners values ($1, $2)", owner, badge);
            case SqlErrand.Rebadge(var owner, var badge) ->
                execute("update owners set badge = $1 where id = $2", badge, owner);
            case SqlErrand.Dismiss(var owner) -> execute("delete from owners where id = $1", owner);
            case SqlErrand.Give(var owner) -> execute("insert into things values ($1, $2)", owner, value);
            case SqlErrand.Take(var owner) -> execute("delete from things where owner = $1", owner);
            case SqlErrand.Migrate(var statements) -> statements.forEach(this::execute);
            case SqlErrand.Audit() -> audit();
        }
        return List.of();
    }

    private List<Access> work(SqlErrand.Work work, long value) {
        List<Access> accesses = new ArrayList<>();
        if (work.isScan()) {
            Map<Integer, List<Long>> lists = new TreeMap<>();
            List<List<String>> rows = execute("select list, value from entries order by list, position");
            rows.addAll(execute("select id, items from texts where id < $1", LISTS));
            for (List<String> row : rows) {
                lists.computeIfAbsent(Integer.valueOf(row.getFirst()), _ -> new ArrayList<>())
                        .addAll(elements(row.getLast()));
            }
            for (int list = 0; list < LISTS; list++) {
                accesses.add(new Access.ReadList(SqlErrand.key(list), lists.getOrDefault(list, List.of())));
            }
        } else {
            work.reads().forEach(list -> accesses.add(read(list)));
        }
        for (int list : work.appends()) {
            append(list, value);
            accesses.add(Access.append(SqlErrand.key(list), value));
            accesses.add(read(list));
        }
        return accesses;
    }

    private void append(int list, long value) {
        if (list >= FIRST_UPDATED_LIST) {
            execute(
                    "update texts set items = items || ' ' || $2::text, size = size + 1, padding = null where id = $1",
                    list,
                    value);
        } else if (list >= FIRST_UPSERTED_LIST) {
            execute(
                    "insert into texts values ($1, $2, 1) on conflict (id)"
                            + " do update set items = texts.items || ' ' || excluded.items, size = texts.size + 1",
                    list,
                    value);
        } else {
            if (locksLists) {
                execute("select id from lists where id = $1 for no key update", list);
            }
            execute(
                    "insert into entries select $1::int, coalesce(max(position), 0) + 1, $2::bigint"
                            + " from entries where list = $1::int",
                    list,
                    value);
        }
    }

    private Access read(int list) {
        String query = list < FIRST_UPSERTED_LIST
                ? "select value from entries where list = $1 order by position"
                : "select items from texts where id = $1";
        return new Access.ReadList(SqlErrand.key(list), numbers(query, list));
    }

    private void transfer(SqlErrand.Transfer transfer) {
        // The cast keeps the result type of the prepared statement while a migration changes that of the column.
        String lock = "select balance::bigint from accounts where id = $1 for update";
        long from = numbers(lock, transfer.from()).getFirst();
        betweenLocks.run();
        long to = numbers(lock, transfer.to()).getFirst();
        if (from >= transfer.amount()) {
            String write = "update accounts set balance = $1 where id = $2";
            execute(write, from - transfer.amount(), transfer.from());
            execute(write, to + transfer.amount(), transfer.to());
        }
    }

    private void dequeue() {
        for (long job : numbers("select id from jobs where not done order by id limit 1 for update skip locked")) {
            execute("insert into runs values ($1)", job);
            execute("update jobs set done = true where id = $1", job);
        }
    }

    /** Each check is one statement, so it must hold at every level. */
    private void audit() {
        expectNoRows(
                "transfers keep the sum, and overdraw no account",
                "select sum(balance), min(balance) from accounts having sum(balance) <> " + ACCOUNTS * OPENING_BALANCE
                        + " or min(balance) < 0");
        expectNoRows(
                "each job commits once",
                "select id from jobs where (select count(*) from runs where job = id) <> done::int");
        expectNoRows("badges are unique", "select badge from owners group by badge having count(*) > 1");
        expectNoRows(
                "every thing has an owner",
                "select owner from things where not exists (select 1 from owners where owners.id = owner)");
        expectNoRows(
                "a large transaction is atomic",
                "select min(items), max(items) from texts where id >= " + LISTS + " having min(items) <> max(items)");
        compareIndex("owners", "badge", "id");
        compareIndex("things", "owner", "value");
        compareIndex("accounts", "balance", "id");
        compareIndex("texts", "size", "id");
    }

    /** Compares the rows that an index finds with those that a scan of the table finds. */
    private void compareIndex(String table, String column, String other) {
        String rows = "(select " + column + ", " + other + " from " + table + " where " + column;
        String byIndex = rows + " between 0 and 1000)";
        String byScan = rows + " + 0 between 0 and 1000)";
        expectNoRows(
                "indexes agree with their tables",
                "(" + byIndex + " except all " + byScan + ") union all (" + byScan + " except all " + byIndex + ")");
    }

    private void expectNoRows(String invariant, String query) {
        List<List<String>> rows = execute(query);
        probes.always(rows.isEmpty(), invariant, () -> query + " returns " + rows);
    }
}
