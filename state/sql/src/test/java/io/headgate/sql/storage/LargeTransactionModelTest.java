package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random transactions on two databases. In one the rows are so wide that most statements exceed a commit. In the
 * other, the model, they are narrow and nothing is spilled.
 */
class LargeTransactionModelTest {
    private static final List<String> LEVELS = List.of("read committed", "repeatable read", "serializable");
    private static final List<String> QUERIES = List.of(
            "select id, u, v, left(pad, 1), length(pad) / WIDTH from t order by id",
            "select id, v from t where id between 7 and 130 order by id desc",
            "select u, left(pad, 1) from t where u > 3 order by u",
            "select u, left(pad, 1) from t where u < 140 order by u desc, pad desc",
            "select u, id from t where u < 150 order by u desc",
            "select v, id from t where v = 2 order by id",
            "select id, parent, left(pad, 1) from c order by id",
            "select id from c where parent < 30 order by parent, id");

    private final Database wide = new Database(40_000);
    private final Database model = new Database(1);
    private final List<String> history = new ArrayList<>();

    private static final class Database {
        final EphemeralMember member = new EphemeralMember();
        final MemberStore store = new MemberStore(member, Duration.ofMinutes(1));
        final InterceptedNode node = new InterceptedNode(member);
        final TestDatabase.Client client = node.client();
        final int width;

        Database(int width) {
            this.width = width;
        }

        List<String> outcome(String sql) {
            try {
                return sql.startsWith("copy") ? copy(sql) : client.run(sql.replace("WIDTH", "" + width));
            } catch (SqlException failed) {
                return List.of("error " + failed.state().code());
            }
        }

        private List<String> copy(String sql) {
            try (CopyFromClient copy = client.session().prepare(sql, List.of()).copyIn()) {
                for (int id = 200; id < 250; id++) {
                    copy.write(StandardCharsets.UTF_8.encode(id + "\t" + id + "\t2\t" + "c".repeat(width) + "\n"));
                }
                return List.of("copied " + copy.finish());
            }
        }
    }

    @AfterEach
    void close() {
        for (Database database : List.of(wide, model)) {
            database.node.close();
            database.member.close();
        }
    }

    @Tag("slow")
    @Test
    void spilledTransactionsGiveTheResultsOfSmallOnesWithOneSeed() {
        spilledTransactionsGiveTheResultsOfSmallOnes(0);
    }

    static IntStream seeds() {
        return IntStream.range(1, 12);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("seeds")
    void spilledTransactionsGiveTheResultsOfSmallOnes(int seed) {
        var random = new Random(seed);
        run("create table t (id int primary key, u int, v int, pad text)");
        run("create unique index on t (u)");
        run("create unique index on t (u, pad)");
        run("create index on t (v)");
        run("create table c (id int primary key, parent int references t on delete cascade on update cascade,"
                + " pad text)");
        run("create index on c (parent)");
        run(insertion(0, 'a'));
        run("insert into c select id, id, pad from t");
        for (int i = 0; i < 3; i++) {
            runTransaction(LEVELS.get((seed + i) % LEVELS.size()), random);
            QUERIES.forEach(this::run);
        }
        wide.node.maintain();
        model.node.maintain();

        assertThat(wide.store.get(StoreKeys.NEXT_STAGED_ID)).isPresent();
        assertThat(model.store.get(StoreKeys.NEXT_STAGED_ID)).isEmpty();
        assertThat(TestNode.storageKeys(wide.store))
                .as("the keys after %s", history)
                .isEqualTo(TestNode.storageKeys(model.store));
    }

    private void runTransaction(String level, Random random) {
        run("begin isolation level " + level);
        int savepoints = 0;
        for (int step = 0; step < 10; step++) {
            int choice = random.nextInt(12);
            boolean isOk = true;
            if (choice < 2) {
                run("savepoint s" + savepoints++);
            } else if (choice < 4 && savepoints > 0) {
                savepoints = random.nextInt(savepoints);
                run(choice == 2 ? "release s" + savepoints : "rollback to s" + savepoints++);
            } else if (choice == 4) {
                isOk = readAcrossChanges(random);
            } else {
                isOk = run(change(random)) && run(QUERIES.get(random.nextInt(QUERIES.size())));
            }
            if (!isOk && savepoints > 0) {
                run("rollback to s" + (savepoints - 1));
            } else if (!isOk) {
                run("rollback");
                run("begin isolation level " + level);
            }
        }
        run(random.nextInt(6) == 0 ? "rollback" : "commit");
    }

    private boolean readAcrossChanges(Random random) {
        return run("close all")
                && run("declare k cursor for " + QUERIES.get(random.nextInt(QUERIES.size())))
                && run("fetch " + (1 + random.nextInt(20)) + " from k")
                && run(change(random))
                && run("fetch 9 from k")
                && run(change(random))
                && run("fetch all from k");
    }

    private static String insertion(int first, char letter) {
        return "insert into t select i, i, i %% 5, repeat('%c', WIDTH) from generate_series(%d, %d) i"
                .formatted(letter, first, first + 59);
    }

    private static String change(Random random) {
        char letter = (char) ('a' + random.nextInt(26));
        String where = List.of("", " where id % 4 > 0", " where id < 20", " where v <> 2", " where id = 9")
                .get(random.nextInt(5));
        int shift = 100 * (random.nextBoolean() ? 1 : -1);
        return switch (random.nextInt(20)) {
            case 0, 1, 2 -> "update t set v = (v + 1) % 5, pad = repeat('" + letter + "', WIDTH)" + where;
            case 3, 4 -> "update t set id = id + " + shift + where;
            case 5, 6 -> "update t set u = u + " + shift + where;
            case 7 -> "delete from t" + where;
            case 8, 9 -> insertion(random.nextInt(3) * 40, letter) + " on conflict do nothing";
            case 10 -> insertion(random.nextInt(3) * 40, letter) + " on conflict (id) do update set pad = excluded.pad";
            case 11 -> insertion(random.nextInt(4) * 60, letter);
            case 12 -> "insert into c select id, id, pad from t" + where + " on conflict do nothing";
            case 13 -> "update t set v = 4 / (id - 57)";
            case 14 -> "truncate t, c";
            case 15 -> "copy t (id, u, v, pad) from stdin";
            case 16 -> "create index if not exists extra on t (v, pad)";
            case 17 -> "drop index if exists extra";
            case 18 -> "alter table t alter v type " + (random.nextBoolean() ? "bigint" : "int");
            default -> "select id from t" + where + " order by id for update";
        };
    }

    /** Runs a statement on both databases, and returns whether it has succeeded. */
    private boolean run(String sql) {
        history.add(sql);
        List<String> expected = model.outcome(sql);
        assertThat(wide.outcome(sql)).as("the last of %s", history).isEqualTo(expected);
        boolean isError = !expected.isEmpty() && expected.getFirst().startsWith("error");
        if (isError) {
            assertThat(expected.getFirst()).as(sql).isIn("error 23505", "error 22012", "error 55006");
        }
        return !isError;
    }
}
