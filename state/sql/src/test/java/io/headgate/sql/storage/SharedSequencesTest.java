package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.session.TestDatabase;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedSequencesTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client first = new TestNode(database).client();
    private final TestDatabase.Client second = new TestNode(database).client();

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void nodesReserveDifferentValuesAndReportNoneBelowThem() {
        first.run("create sequence s");

        assertThat(first.run("select nextval('s')")).containsExactly("1");
        assertThat(second.run("select nextval('s')")).containsExactly("101");
        assertThat(first.run("select nextval('s')")).containsExactly("2");
        assertThat(first.run("select last_value from s")).containsExactly("200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"select setval('s', 499)", "alter sequence s restart with 500"})
    void reservedValuesDoNotSurviveAReset(String reset) {
        first.run("create sequence s");
        second.run("select nextval('s')");

        first.run(reset);

        assertThat(second.run("select nextval('s')")).containsExactly("500");
    }

    @Test
    void valuesOfTheCreatingTransactionAreNotReturnedAgain() {
        first.run("begin");
        first.run("create sequence s");
        first.run("select nextval('s')");
        first.run("commit");

        assertThat(second.run("select nextval('s')")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "read committed"})
    void transactionWithManyReadsDoesNotConflictWithItsOwnReservations(String level) {
        first.run("create table t (id serial primary key, v int unique)");
        first.run("begin isolation level " + level);
        first.run("insert into t (v) select generate_series(1, 1200)");
        first.run("commit");

        assertThat(second.run("select max(id) from t")).containsExactly("1200");
    }

    @Test
    void nodesShareAShortSequenceWithoutGaps() {
        first.run("create sequence short_one maxvalue 3 cycle");

        assertThat(Stream.of(first, second, first, second)
                        .flatMap(node -> node.run("select nextval('short_one')").stream()))
                .containsExactly("1", "2", "3", "1");
    }
}
