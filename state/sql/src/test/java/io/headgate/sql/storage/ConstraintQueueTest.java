package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.value.number.NumericValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConstraintQueueTest {
    private static final List<@Nullable Object> VALUES = Arrays.asList(
            null,
            (short) -1,
            7,
            -7L,
            Long.MIN_VALUE,
            new UUID(1, -2),
            "",
            "é😀".repeat(500),
            1.5,
            true,
            NumericValue.parse("-1.50"),
            NumericValue.NAN,
            ArrayValue.of(List.of("a")));

    @Test
    void aLogBehavesLikeAList() {
        var random = new Random(1);
        var log = new CheckLog();
        var model = new ArrayList<PendingCheck>();
        for (int round = 0; round < 40; round++) {
            CheckLog.Mark mark = log.mark();
            int size = model.size();
            for (int left = random.nextInt(400); left > 0; left--) {
                model.add(anyCheck(random, round));
                log.add(model.getLast());
            }
            if (random.nextBoolean()) {
                log.truncate(mark);
                model.subList(size, model.size()).clear();
            }
            assertThat(log.involves(round)).isEqualTo(model.size() > size);
        }
        var drained = new ArrayList<PendingCheck>();
        log.drain(drained::add);
        assertThat(drained).isEqualTo(model);
        assertThat(log.heapBytes()).isZero();
    }

    private static PendingCheck anyCheck(Random random, int table) {
        int first = random.nextInt(VALUES.size() - 1);
        List<@Nullable Object> values = VALUES.subList(first, first + random.nextInt(1, 3));
        int constraint = random.nextInt(table + 1);
        Deferral deferral = random.nextBoolean() ? Deferral.INITIALLY_DEFERRED : Deferral.NOT_DEFERRABLE;
        return switch (random.nextInt(5)) {
            case 0 -> new PendingCheck.Referencing(table, constraint, deferral, values);
            case 1 -> new PendingCheck.Referenced(-1, constraint, deferral, table, values, null);
            case 2 -> new PendingCheck.Referenced(-1, constraint, deferral, table, values, values.reversed());
            case 3 -> new PendingCheck.Unique(table, constraint, deferral, values);
            default -> new PendingCheck.WholeTable(table, constraint, deferral);
        };
    }

    @Test
    void theSessionsOfANodeShareAQuarterOfItsHeap() {
        // A hundredth of a million rows with three UUID keys, in a hundredth of 256 MiB.
        var space = new CheckSpace((256 << 20) / 100);
        var first = new ConstraintQueue(space);
        var second = new ConstraintQueue(space);
        ConstraintQueue.State empty = first.state();
        fill(first, 30_000);
        assertThatThrownBy(() -> fill(second, 30_000)).hasMessageContaining("pending constraint checks");
        fill(new ConstraintQueue(space), 100);
        first.restore(empty);
        second.clear();
        fill(second, 30_000);
    }

    private static void fill(ConstraintQueue queue, int count) {
        for (int i = 0; i < count; i++) {
            queue.add(new PendingCheck.Referencing(1, i % 3, Deferral.INITIALLY_DEFERRED, List.of(new UUID(i, i))));
        }
    }

    @Test
    void aRollbackToASavepointRestoresChecksThatHaveRun() {
        try (var database = new TestDatabase()) {
            TestDatabase.Client client = database.client();
            client.run("CREATE TEMP TABLE p (id bytea PRIMARY KEY)");
            client.run(
                    "CREATE TEMP TABLE c (a bytea REFERENCES p INITIALLY DEFERRED, b int UNIQUE INITIALLY DEFERRED)");
            client.run("BEGIN");
            client.run("INSERT INTO c SELECT repeat(n::text, 99)::bytea, n FROM generate_series(1, 999) n");
            client.run("INSERT INTO p SELECT a FROM c WHERE b <> 500");
            client.run("SAVEPOINT s");
            client.run("UPDATE c SET a = NULL, b = 1 WHERE b = 500");
            client.run("SET CONSTRAINTS c_a_fkey IMMEDIATE");
            assertThat(client.failure("SET CONSTRAINTS ALL IMMEDIATE")).isEqualTo(SqlState.UNIQUE_VIOLATION);
            client.run("ROLLBACK TO s");
            assertThat(client.failure("COMMIT")).isEqualTo(SqlState.FOREIGN_KEY_VIOLATION);
        }
    }
}
