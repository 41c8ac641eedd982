package io.headgate.sql.differential;

import io.headgate.sql.differential.StatementComparison.Agreement;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.value.SqlLocale;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An empty Headgate database and an empty PostgreSQL database that run the same statements. If Headgate rejects a
 * statement as unsupported, PostgreSQL's changes are rolled back, so the two stay comparable. Confined to one thread.
 */
final class EnginePair implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String UNSUPPORTED = SqlState.FEATURE_NOT_SUPPORTED.code();
    private static final String TRANSACTION_CONTROL =
            "begin|start|commit|end|rollback|abort|savepoint|release|set\\s+(local\\s+)?transaction\\w*";
    private static final Pattern PREPARE = Pattern.compile("(?i)prepare\\s+(\\w+)");
    private static final ScriptStep SAVEPOINT = new ScriptStep("SAVEPOINT differential");
    private static final ScriptStep ROLLBACK = new ScriptStep("ROLLBACK TO differential");
    private static final ScriptStep RELEASE = new ScriptStep("RELEASE differential");

    private final PostgresDatabase postgres;
    private final HeadgateDatabase headgate;

    EnginePair() throws IOException {
        this(SqlLocale.C);
    }

    EnginePair(SqlLocale locale) throws IOException {
        postgres = new PostgresDatabase(locale);
        headgate = new HeadgateDatabase(locale);
    }

    /** Starts new sessions in the same databases. */
    void reconnect() throws IOException {
        postgres.reconnect();
        headgate.reconnect();
    }

    /** Runs a statement as it is. If Headgate rejects it inside a transaction block, the block fails there alone. */
    StatementComparison compare(ScriptStep step) {
        StatementOutcome actual = headgate.run(step);
        StatementOutcome expected =
                actual.failedWith(UNSUPPORTED) && !postgres.session().isInTransaction()
                        ? runAndUndo(step)
                        : postgres.session().run(step);
        return judge(step, expected, actual);
    }

    /** Runs a statement that Headgate may reject. Inside a transaction block, a savepoint protects the block. */
    StatementComparison compareAndRecover(ScriptStep step) {
        if (step.startsWith(TRANSACTION_CONTROL) || headgate.status() == SqlSession.Status.FAILED) {
            return compare(step);
        }
        boolean isInBlock = headgate.status() == SqlSession.Status.IN_TRANSACTION;
        if (isInBlock) {
            headgate.run(SAVEPOINT);
        }
        StatementOutcome actual = headgate.run(step);
        if (isInBlock && actual.failedWith(UNSUPPORTED) && step.startsWith("fetch|move")) {
            // No rollback would restore the position of PostgreSQL's cursor, so it does not get the statement.
            headgate.run(ROLLBACK);
            return judge(step, new StatementOutcome.Success(List.of(), List.of(), "(not run)"), actual);
        }
        // A defect that rejects a statement would otherwise also show in all statements that depend on it.
        boolean isSuspect = Stream.of(UNSUPPORTED, "42", "54", "57", "XX").anyMatch(actual::failedWith);
        StatementOutcome expected =
                isSuspect ? runAndUndo(step) : postgres.session().run(step);
        if (isInBlock && isSuspect) {
            if (expected instanceof StatementOutcome.Failure) {
                postgres.session().run(step);
            } else {
                headgate.run(ROLLBACK);
            }
        }
        if (isInBlock) {
            headgate.run(RELEASE);
        }
        return judge(step, expected, actual);
    }

    /** Runs a query on PostgreSQL alone. */
    boolean succeedsInPostgres(String query) {
        return postgres.session().run(new ScriptStep(query)) instanceof StatementOutcome.Success;
    }

    private StatementComparison judge(ScriptStep step, StatementOutcome expected, StatementOutcome actual) {
        Agreement agreement;
        if (new OutcomeMatcher(step, this::probe).matches(expected, actual)) {
            agreement = Agreement.SAME;
        } else if (actual.failedWith(UNSUPPORTED)) {
            agreement = Agreement.UNSUPPORTED;
        } else {
            agreement = expected.failedWith(SqlState.QUERY_CANCELED.code()) ? Agreement.UNDECIDED : Agreement.DIFFERENT;
        }
        return new StatementComparison(step, agreement, expected, actual);
    }

    /** Runs a query read-only, so that it cannot advance a sequence, which no rollback would undo. */
    private StatementOutcome probe(ScriptStep query) {
        return runAndUndo(new ScriptStep("SET TRANSACTION READ ONLY; " + query.sql()));
    }

    private StatementOutcome runAndUndo(ScriptStep step) {
        PostgresSocket session = postgres.session();
        if (step.startsWith("vacuum") || step.startsWith("reindex")) {
            // It cannot run in a transaction block, and leaves nothing to undo.
            return session.run(step);
        }
        boolean isInBlock = session.isInTransaction();
        session.run(isInBlock ? SAVEPOINT : new ScriptStep("BEGIN"));
        StatementOutcome outcome = session.run(step);
        session.run(new ScriptStep(isInBlock ? ROLLBACK.sql() + "; " + RELEASE.sql() : "ROLLBACK"));
        Matcher prepare = PREPARE.matcher(step.sql());
        if (outcome instanceof StatementOutcome.Success && prepare.lookingAt()) {
            session.run(new ScriptStep("DEALLOCATE " + prepare.group(1)));
        }
        return outcome;
    }

    @Override
    public void close() throws IOException {
        try (postgres) {
            headgate.close();
        }
    }
}
