package io.headgate.pgwire;

import io.headgate.sql.SqlAnswer;
import io.headgate.sql.SqlColumn;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlStatement;
import io.headgate.sql.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adds SQL cursors to a session: {@code DECLARE}, {@code FETCH}, {@code MOVE} and {@code CLOSE}. The engine has no
 * cursor statements, because its results can already be read incrementally. Confined to the session's thread.
 */
final class CursorSession implements SqlSession {
    /** Each holds what its query holds. */
    static final int MOST = 64;

    private static final String NAME = "(\"(?:[^\"]++|\"\")+\"|[\\p{L}_][\\p{L}\\p{N}_$]*)";
    private static final int FLAGS = Pattern.CASE_INSENSITIVE | Pattern.DOTALL;
    private static final Pattern DECLARE = Pattern.compile(
            "\\s*DECLARE\\s+" + NAME
                    + "((?:\\s+(?:BINARY|INSENSITIVE|ASENSITIVE|NO|SCROLL))*)\\s+CURSOR"
                    + "(\\s+WITH\\s+HOLD|\\s+WITHOUT\\s+HOLD)?\\s+FOR\\s+(.+)",
            FLAGS);
    private static final Pattern FETCH = Pattern.compile(
            "\\s*(FETCH|MOVE)\\s+(?:(NEXT|FORWARD|ALL|PRIOR|BACKWARD|FIRST|LAST|ABSOLUTE|RELATIVE)\\b\\s*)?"
                    + "(ALL\\b|[+-]?\\d{1,18})?\\s*(?:(?:FROM|IN)\\s+)?" + NAME + "\\s*",
            FLAGS);
    private static final Pattern CLOSE = Pattern.compile("\\s*CLOSE\\s+" + NAME + "\\s*", FLAGS);

    private final SqlSession engine;
    private final Map<String, Cursor> cursors = new HashMap<>();

    private record Cursor(SqlStatement statement, SqlAnswer answer, boolean isHeld) {}

    CursorSession(SqlSession engine) {
        this.engine = engine;
    }

    /** The transaction has ended, and with it the cursors that belong to it. */
    void endTransaction() {
        cursors.values().removeIf(cursor -> {
            if (!cursor.isHeld) {
                cursor.answer.close();
            }
            return !cursor.isHeld;
        });
    }

    /** Closes all cursors, including those declared {@code WITH HOLD}. */
    void closeAll() {
        cursors.values().forEach(cursor -> cursor.answer.close());
        cursors.clear();
    }

    @Override
    public SqlStatement prepare(String sql, List<@Nullable SqlType> parameterTypes) {
        Matcher declare = DECLARE.matcher(sql);
        if (declare.matches()) {
            return declare(declare, parameterTypes);
        }
        Matcher fetch = FETCH.matcher(sql);
        if (fetch.matches()) {
            return fetch(fetch);
        }
        Matcher close = CLOSE.matcher(sql);
        if (close.matches()) {
            return new Command(List.of(), () -> close(name(close.group(1))));
        }
        return engine.prepare(CatalogQueryRewriter.understandable(sql), parameterTypes);
    }

    /** As it is kept: in lower case unless it has quotes. */
    private static String name(String written) {
        return written.startsWith("\"")
                ? written.substring(1, written.length() - 1).replace("\"\"", "\"")
                : written.toLowerCase(Locale.ROOT);
    }

    private SqlStatement declare(Matcher parts, List<@Nullable SqlType> parameterTypes) {
        String options = parts.group(2).toUpperCase(Locale.ROOT);
        if (options.contains("BINARY") || (options.contains("SCROLL") && !options.contains("NO"))) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "BINARY and SCROLL cursors are not supported",
                    parts.start(2) + 1,
                    "Declare the cursor with NO SCROLL and without BINARY.");
        }
        boolean isHeld = parts.group(3) != null
                && parts.group(3).strip().toUpperCase(Locale.ROOT).startsWith("WITH ");
        String name = name(parts.group(1));
        SqlStatement query;
        try {
            query = engine.prepare(CatalogQueryRewriter.understandable(parts.group(4)), parameterTypes);
        } catch (SqlRefused e) {
            throw e.position() == 0
                    ? e
                    : new SqlRefused(
                            e.state(), String.valueOf(e.getMessage()), e.position() + parts.start(4), e.hint());
        }
        return new Declared(query, parameters -> {
            if (!isHeld && engine.standing() == Standing.IDLE) {
                throw new SqlRefused(
                        SqlState.NO_ACTIVE_TRANSACTION,
                        "DECLARE CURSOR can only be used in transaction blocks",
                        0,
                        "Run BEGIN first, or declare the cursor WITH HOLD.");
            }
            if (cursors.containsKey(name) || cursors.size() == MOST) {
                throw new SqlRefused(
                        cursors.containsKey(name) ? SqlState.DUPLICATE_CURSOR : SqlState.PROGRAM_LIMIT,
                        cursors.containsKey(name)
                                ? "cursor \"" + name + "\" already exists"
                                : "more than " + MOST + " cursors");
            }
            cursors.put(name, new Cursor(query, query.run(parameters), isHeld));
            return new Part(null, 0, _ -> "DECLARE CURSOR");
        });
    }

    private SqlStatement fetch(Matcher parts) {
        String direction = parts.group(2) == null ? "" : parts.group(2).toUpperCase(Locale.ROOT);
        String count = parts.group(3) == null ? "" : parts.group(3).toUpperCase(Locale.ROOT);
        long most = direction.equals("ALL") || count.equals("ALL")
                ? Long.MAX_VALUE
                : count.isEmpty() ? 1 : Long.parseLong(count);
        if (most < 0 || !(direction.isEmpty() || direction.matches("NEXT|FORWARD|ALL"))) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "cursor can only scan forward",
                    0,
                    "Use FETCH FORWARD with a count or ALL.");
        }
        Cursor cursor = cursor(name(parts.group(4)));
        boolean isMove = parts.group(1).equalsIgnoreCase("MOVE");
        return isMove
                ? new Command(List.of(), () -> {
                    long moved = 0;
                    while (moved < most && cursor.answer.next()) {
                        moved++;
                    }
                    return new Part(null, 0, "MOVE " + moved);
                })
                : new Command(cursor.statement.columns(), () -> new Part(cursor.answer, most, rows -> "FETCH " + rows));
    }

    private Cursor cursor(String name) {
        Cursor cursor = cursors.get(name);
        if (cursor == null) {
            throw new SqlRefused(SqlState.UNDEFINED_CURSOR, "cursor \"" + name + "\" does not exist");
        }
        return cursor;
    }

    private SqlAnswer close(String name) {
        if (name.equals("all")) {
            closeAll();
        } else {
            cursor(name).answer.close();
            cursors.remove(name);
        }
        return new Part(null, 0, "CLOSE CURSOR");
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Statements of its own.

    /** What a statement does with its parameters. */
    @FunctionalInterface
    private interface Run {
        SqlAnswer run(List<@Nullable Object> parameters);
    }

    /** Has the parameters of the cursor's query. */
    private record Declared(SqlStatement query, Run run) implements SqlStatement {
        @Override
        public List<SqlType> parameters() {
            return query.parameters();
        }

        @Override
        public SqlAnswer run(List<@Nullable Object> parameters) {
            return run.run(parameters);
        }
    }

    private record Command(List<SqlColumn> columns, Supplier<SqlAnswer> run) implements SqlStatement {
        @Override
        public SqlAnswer run(List<@Nullable Object> parameters) {
            return run.get();
        }
    }

    /** The next rows of a cursor, which stays open. */
    private static final class Part implements SqlAnswer {
        private final @Nullable SqlAnswer rows;
        private final long most;
        private final LongFunction<String> tag;
        private long read;

        Part(@Nullable SqlAnswer rows, long most, LongFunction<String> tag) {
            this.rows = rows;
            this.most = most;
            this.tag = tag;
        }

        Part(@Nullable SqlAnswer rows, long most, String tag) {
            this(rows, most, _ -> tag);
        }

        @Override
        public boolean next() {
            if (rows == null || read == most || !rows.next()) {
                return false;
            }
            read++;
            return true;
        }

        @Override
        public @Nullable Object value(int column) {
            if (rows == null) {
                throw new IllegalStateException("no row");
            }
            return rows.value(column);
        }

        @Override
        public String tag() {
            return tag.apply(read);
        }

        @Override
        public void close() {}
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The engine's.

    @Override
    public Standing standing() {
        return engine.standing();
    }

    @Override
    public List<String> split(String text) {
        return engine.split(text);
    }

    @Override
    public @Nullable String setting(String name) {
        return engine.setting(name);
    }

    @Override
    public long settingChanges() {
        return engine.settingChanges();
    }

    @Override
    public void fail() {
        engine.fail();
    }

    @Override
    public void cancel() {
        engine.cancel();
    }

    @Override
    public void close() {
        cursors.clear();
        engine.close();
    }
}
