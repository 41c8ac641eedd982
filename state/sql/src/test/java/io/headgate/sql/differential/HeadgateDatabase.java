package io.headgate.sql.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.sql.differential.StatementOutcome.Failure;
import io.headgate.sql.differential.StatementOutcome.ResultColumn;
import io.headgate.sql.differential.StatementOutcome.Success;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.CopyToClient;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlOptions;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlStatement;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.SqlLocale;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Headgate's engine over a store in memory, with one session. Confined to one thread. */
final class HeadgateDatabase implements AutoCloseable {
    private static final int SHOWN_FRAMES = 5;

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, EnginePair.TIMEOUT);
    private final SqlEngine engine = new SqlEngine(store, List::of);
    private final ScheduledThreadPoolExecutor watchdog = new ScheduledThreadPoolExecutor(1);
    private SqlSession session = open();

    HeadgateDatabase(SqlLocale locale) {
        engine.configure(SqlOptions.DEFAULT.withLocale(locale));
    }

    private SqlSession open() {
        SqlSession opened = engine.open(new SqlUser("postgres", /* mayWrite= */ true, /* mayReadAll= */ true));
        opened.configure("TimeZone", "UTC");
        return opened;
    }

    void reconnect() {
        session.close();
        session = open();
    }

    SqlSession.Status status() {
        return session.status();
    }

    /** Returns the outcome of the last statement in a query. */
    StatementOutcome run(ScriptStep step) {
        Future<?> timeout = watchdog.schedule(session::cancel, EnginePair.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return run(session, step);
        } finally {
            timeout.cancel(/* mayInterruptIfRunning= */ false);
        }
    }

    /** Runs a query in any session, without a timeout. */
    static StatementOutcome run(SqlSession session, ScriptStep step) {
        try {
            List<SqlStatement> statements = session.parse(step.sql());

            var last = new Success(List.of(), List.of(), "");
            for (SqlStatement statement : statements) {
                if (statements.size() > 1) {
                    session.beginImplicitTransaction();
                }
                last = execute(session, statement, step.copyData());
            }
            session.commitImplicitTransaction();
            return last;
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            session.fail();
            return e instanceof SqlException error && error.state() != SqlState.INTERNAL_ERROR
                    ? new Failure(error.state().code(), String.valueOf(error.getMessage()))
                    : internalError(e);
        }
    }

    private static Failure internalError(Throwable error) {
        if (error.getCause() != null) {
            return internalError(error.getCause());
        }
        return new Failure(
                SqlState.INTERNAL_ERROR.code(),
                Arrays.stream(error.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith("io.headgate"))
                        .limit(SHOWN_FRAMES)
                        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                        .collect(Collectors.joining(" < ", error + " at ", "")));
    }

    private static Success execute(SqlSession session, SqlStatement statement, String copyData) {
        var rows = new ArrayList<List<@Nullable String>>();
        if (statement.kind() == SqlStatement.Kind.COPY_IN) {
            try (CopyFromClient copy = statement.copyIn()) {
                copy.write(UTF_8.encode(copyData));
                return new Success(List.of(), rows, copy.finish());
            }
        }
        if (statement.kind() == SqlStatement.Kind.COPY_OUT) {
            try (CopyToClient copy = statement.copyOut()) {
                for (byte[] line = copy.next(); line != null; line = copy.next()) {
                    rows.add(List.of(new String(line, UTF_8)));
                }
                return new Success(List.of(), rows, "COPY " + copy.rowCount());
            }
        }
        try (SqlResult result = statement.execute(List.of())) {
            while (result.next()) {
                if (statement.kind() == SqlStatement.Kind.ROWS) {
                    rows.add(row(session, result));
                }
            }
            List<ResultColumn> columns = result.columns().stream()
                    .map(field -> new ResultColumn(field.name(), field.type().oid(), field.modifier()))
                    .toList();
            return new Success(columns, rows, result.tag());
        }
    }

    private static List<@Nullable String> row(SqlSession session, SqlResult result) {
        var row = new ArrayList<@Nullable String>();
        for (DataType.Field column : result.columns()) {
            Object value = result.value(row.size());
            row.add(value == null ? null : column.type().codec().format(value, session.values()));
        }
        return row;
    }

    @Override
    public void close() {
        watchdog.shutdownNow();
        session.close();
        engine.close();
        store.close();
        member.close();
    }
}
