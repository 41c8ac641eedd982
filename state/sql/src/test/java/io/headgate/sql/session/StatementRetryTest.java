package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A schema change of which every start takes an hour on the engine's clock, and conflicts with a session that ignores
 * its locks. Each attempt starts twice: again when it has locked the catalog, and then its commit fails.
 */
class StatementRetryTest {
    /** Each start sends one notice, because the first column exists. */
    private static final String CHANGE = "alter table t add column if not exists id int, add column extra int";

    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client other = database.clientWithOwnLocks();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final SqlEngine engine = new SqlEngine(database.store(), List::of, new SkippingClock(), _ -> true);
    private final TestDatabase.Client client = new TestDatabase.Client(engine.open(
            new SqlUser("test", /* mayWrite= */ true, /* mayReadAll= */ true),
            new SessionClient(1, /* address= */ null, _ -> interfere(), () -> {})));
    private int starts;

    private final class SkippingClock extends ForwardingEnvironment {
        @Override
        public long nanoTime() {
            return REAL.nanoTime() + skippedNanos.get();
        }
    }

    private void interfere() {
        starts++;
        other.run("alter table t add column c" + starts + " int");
        skippedNanos.addAndGet(Duration.ofHours(1).toNanos());
    }

    @BeforeEach
    void createTable() {
        other.run("create table t (id int primary key)");
    }

    @AfterEach
    void close() {
        client.session().close();
        engine.close();
        database.close();
    }

    @Test
    void withoutATimeoutAllAttemptsAreMade() {
        assertThat(client.failure(CHANGE)).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        assertThat(starts).isEqualTo(SqlLimits.STATEMENT_ATTEMPTS);
    }

    @Test
    void theTimeoutCoversAllAttemptsTogether() {
        client.run("set statement_timeout = '210min'");

        assertThat(client.failure(CHANGE)).isEqualTo(SqlState.QUERY_CANCELED);
        assertThat(starts).isEqualTo(4);
    }
}
