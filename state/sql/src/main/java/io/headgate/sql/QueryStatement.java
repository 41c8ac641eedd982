package io.headgate.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.h2.command.Command;
import org.h2.command.CommandContainer;
import org.h2.command.Prepared;
import org.h2.command.query.Query;
import org.h2.engine.DbObject;
import org.h2.expression.ParameterInterface;
import org.h2.result.ResultInterface;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/** A statement that the library runs: queries, and changes of rows. */
final class QueryStatement implements SqlStatement {
    /** How statements begin that the library may see: it has others, which are for its own administrators. */
    private static final Set<String> RUN_BY_LIBRARY =
            Set.of("select", "with", "values", "table", "(", "insert", "update", "delete", "merge");

    private static final Set<String> CHANGING = Set.of("insert", "update", "delete", "merge");

    private final ClientSession session;
    private final List<Token> tokens;
    private final Dialect.Translated translated;
    private final Prepared prepared;
    private final Command command;
    private final List<SqlType> parameters;
    private final List<SqlColumn> columns;

    /** Replaced once, when the statement has been translated, so that errors have positions. */
    private Refusals refusals;

    /** Whether rows are only looked at: a query may have changes in it, {@code for update} and {@code for share}. */
    private final boolean isReading;

    QueryStatement(ClientSession session, List<Token> tokens, List<@Nullable SqlType> declared) {
        this.session = session;
        this.tokens = tokens;
        Token first = tokens.getFirst();
        if (!RUN_BY_LIBRARY.contains(first.text())) {
            throw new SqlRefused(
                    SqlState.SYNTAX_ERROR,
                    "syntax error at or near \"" + first.text() + "\"",
                    first.position(),
                    /* hint= */ null);
        }
        refusals = new Refusals(tokens, /* translated= */ null);
        try {
            Compiled compiled = session.look(() -> compile(declared));
            translated = compiled.translated();
            prepared = compiled.prepared();
            if (prepared instanceof Query query) {
                // It would keep its last rows for as long as the client keeps the statement.
                query.disableCache();
            }
            command = new WatchedCommand(session, translated.sql(), prepared);
            parameters = parameters(declared);
            columns = columns(prepared, command.getMetaData());
            isReading = prepared instanceof Query
                    && tokens.stream()
                            .filter(token -> token.kind() == Token.Kind.WORD)
                            .map(Token::text)
                            .noneMatch(word -> CHANGING.contains(word) || word.equals("share"));
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            throw refusals.of(e);
        }
    }

    private record Compiled(Dialect.Translated translated, Prepared prepared) {}

    private Compiled compile(List<@Nullable SqlType> declared) {
        Dialect.Translated its = session.planner().translate(tokens, declared, /* owner= */ null);
        refusals = new Refusals(tokens, its);
        return new Compiled(its, session.planner().prepare(its.sql()));
    }

    /** Lets others pass, and ends in time, where the library computes without reading tables. */
    private static final class WatchedCommand extends CommandContainer {
        private final Watch watch;

        WatchedCommand(ClientSession session, String sql, Prepared prepared) {
            super(session.planner().session(), sql, prepared);
            watch = session.workspace().watch();
        }

        /** It asks for tables of its own to keep their rows as they are, and there are none. */
        @Override
        public Set<DbObject> getDependencies() {
            return Set.of();
        }

        @Override
        protected void checkCanceled() {
            watch.check();
            super.checkCanceled();
        }
    }

    /** Some may stand only in what the library does not see. */
    private List<SqlType> parameters(List<@Nullable SqlType> declared) {
        int count = 0;
        for (Token token : tokens) {
            count = token.kind() == Token.Kind.PARAMETER ? Math.max(count, Integer.parseInt(token.text())) : count;
        }
        List<? extends ParameterInterface> seen = command.getParameters();
        var types = new ArrayList<SqlType>();
        for (int i = 0; i < count; i++) {
            SqlType said = i < declared.size() ? declared.get(i) : null;
            SqlType inferred = i < seen.size() ? Values.type(seen.get(i).getType()) : SqlType.TEXT;
            types.add(said != null ? said : translated.parameterTypes().getOrDefault(i + 1, inferred));
        }
        return types;
    }

    private static List<SqlColumn> columns(Prepared prepared, @Nullable ResultInterface result) {
        var columns = new ArrayList<SqlColumn>();
        for (int i = 0; result != null && i < result.getVisibleColumnCount(); i++) {
            String name = result.getAlias(i);
            if (prepared instanceof Query query) {
                name = ColumnName.of(query.getExpressions().get(i), name);
            }
            columns.add(new SqlColumn(name, Values.type(result.getColumnType(i))));
        }
        return columns;
    }

    @Override
    public List<SqlType> parameters() {
        return parameters;
    }

    @Override
    public List<SqlColumn> columns() {
        return columns;
    }

    private boolean isChange() {
        return CHANGING.contains(tokens.getFirst().text());
    }

    Prepared prepared() {
        return prepared;
    }

    Refusals refusals() {
        return refusals;
    }

    @Override
    public SqlAnswer run(List<@Nullable Object> values) {
        return run(values, verb());
    }

    /** @param verb of the answer's tag */
    SqlAnswer run(List<@Nullable Object> values, String verb) {
        return session.run(refusals, () -> execute(values, verb));
    }

    /** Runs it as a part of what the session is doing. */
    SqlAnswer execute(List<@Nullable Object> values, String verb) {
        if (isChange()) {
            session.checkMayWrite();
        }
        var given = new ArrayList<Value>();
        for (int i = 0; i < values.size(); i++) {
            given.add(Values.fromJava(values.get(i), parameters.get(i)));
            if (i < command.getParameters().size()) {
                command.getParameters().get(i).setValue(given.get(i), true);
            }
        }
        StoredTable target =
                translated.onConflict() == null ? null : session.planner().table(translated.target());
        try {
            if (target != null && translated.onConflict() != null) {
                target.setOnConflict(new OnConflict(
                        translated.onConflict(), target, session.planner().session(), given));
            }
            session.workspace().setLocking(translated.isForUpdate() && session.keepsLocks());
            if (!command.isQuery()) {
                return Answers.done(verb + " " + command.executeUpdate(null).getUpdateCount());
            }
            session.workspace().setReading(isReading);
            ResultInterface result = command.executeQuery(SqlLimits.MAX_ROWS + 1L, 0, false);
            check(result);
            return new Answers.OfResult(result, columns, session.zone(), verb);
        } finally {
            session.workspace().setReading(false);
            session.workspace().setLocking(false);
            if (target != null) {
                target.setOnConflict(null);
            }
        }
    }

    private void check(ResultInterface result) {
        if (result.getRowCount() > SqlLimits.MAX_ROWS) {
            result.close();
            throw new SqlRefused(
                    SqlState.PROGRAM_LIMIT,
                    "the answer has more than " + SqlLimits.MAX_ROWS + " rows",
                    0,
                    "Ask for a part of them at a time.");
        }
        boolean isSame = result.getVisibleColumnCount() == columns.size();
        for (int i = 0; isSame && i < columns.size(); i++) {
            isSame = Values.type(result.getColumnType(i)) == columns.get(i).type();
        }
        if (!isSame) {
            // Drivers know these words, and prepare the statement anew.
            throw new SqlRefused(SqlState.NOT_SUPPORTED, "cached plan must not change result type");
        }
    }

    private String verb() {
        return switch (tokens.getFirst().text()) {
            case "insert" -> "INSERT 0";
            case "update" -> "UPDATE";
            case "delete" -> "DELETE";
            case "merge" -> "MERGE";
            default -> "SELECT";
        };
    }
}
