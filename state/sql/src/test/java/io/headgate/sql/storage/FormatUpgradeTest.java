package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Works on the keys that a release with format 1 wrote. */
class FormatUpgradeTest {
    private final TestDatabase database = new TestDatabase();
    private final Store store = database.store();
    private boolean isFleetUpgraded;
    private final TestDatabase.Client client = new TestNode(database, () -> isFleetUpgraded).client();

    @BeforeEach
    void load() throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("format-1.txt"))) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> {
                        List<Bytes> pair = Stream.of(line.split(" ", -1))
                                .map(HexFormat.of()::parseHex)
                                .map(Bytes::wrap)
                                .toList();
                        store.put(pair.getFirst(), pair.getLast());
                    });
        }
    }

    @AfterEach
    void close() {
        database.close();
    }

    private int format() {
        return CatalogCodec.format(store.get(StoreKeys.CATALOG).orElseThrow().value());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsViewsAndSequencesAreKept(boolean upgrades) {
        isFleetUpgraded = upgrades;
        client.run("create table later (id serial primary key, v varchar(3) check (v <> '') references words)");

        assertThat(format()).isEqualTo(upgrades ? 2 : 1);
        assertThat(client.run("select * from kinds"))
                .containsExactly("1|t|5000000000|1.5|-0.25|1200|12.50|aé|x  |\\x00ff|1969-12-31|01:02:03.5"
                        + "|2020-01-01 10:00:00+00"
                        + "|a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11|{\"b\":1,\"a\":[2]}|{\"k\":\"v\"}|7");
        assertThat(client.run("select * from counted")).containsExactly("2");
        assertThat(client.run("select w from short_words order by w")).containsExactly("a", "\ufffd");
        assertThat(client.run("select nextval('tickets')")).containsExactly("510");
        assertThat(client.run("insert into kinds default values returning id, late"))
                .containsExactly("101|7");
        assertThat(client.run("insert into notes default values returning id, body"))
                .containsExactly("101|none");
    }

    @Test
    void aDefaultNamesItsSequenceWhateverTheSearchPathIs() {
        client.run("create table drawn (id int default nextval('tickets'), note text)");
        // Format 1 has the name as it was written. The padding keeps the text's length.
        String catalog =
                new String(store.get(StoreKeys.CATALOG).orElseThrow().value().toArray(), StandardCharsets.ISO_8859_1);
        assertThat(catalog).contains("'public.tickets'");
        store.put(
                StoreKeys.CATALOG,
                Bytes.wrap(
                        catalog.replace("'public.tickets'", "'tickets'       ").getBytes(StandardCharsets.ISO_8859_1)));
        client.run("set search_path = ''");

        assertThat(client.run("insert into public.drawn (note) values ('a') returning id"))
                .containsExactly("510");
    }

    @Test
    void keysAreWrittenAsTheyWere() {
        List<Bytes> before = keys();

        client.run("with gone as (delete from kinds returning *) select count(*) from gone");
        assertThat(keys()).hasSize(before.size() - 2);
        client.run("insert into kinds (id, b, l, r, d, n, m, v, c, y, dt, u)"
                + " values (1, true, 5000000000, 1.5, -0.25, 1200.0,"
                + " 12.5, 'aé', 'x', '\\x00ff', '1969-12-31', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11')");

        assertThat(keys()).isEqualTo(before);
    }

    private List<Bytes> keys() {
        return store.range(KeyRange.ALL, 0).stream().map(KeyValue::key).toList();
    }

    @Test
    void textIsOrderedByCodePointThoughItsKeysAreNot() {
        assertThat(client.run("select n from words order by word")).containsExactly("1", "null", "2", "3");
        assertThat(client.run("select n from words where word > '\ufffd'")).containsExactly("3");
        assertThat(client.run("select n from words where word > 'z' and word < '😀'"))
                .containsExactly("2");
    }

    @Test
    void timesWithNanosecondsAreFoundAndChangedByTheirRoundedValues() {
        String rounded = "'2020-01-01 00:00:00.123457'";

        assertThat(client.run("select what from events where at = " + rounded)).containsExactly("z");
        assertThat(client.run("select what from events where seen <= '2020-01-02' order by seen, what"))
                .containsExactly("a", "z");
        assertThat(client.failure("insert into events values (" + rounded + ")"))
                .isEqualTo(SqlState.UNIQUE_VIOLATION);
        client.run("insert into notes (at) values (" + rounded + ")");
        client.run("update events set what = upper(what)");
        assertThat(client.run("select what from events where seen = '2020-01-02' order by 1"))
                .containsExactly("A", "Z");
        long before = TestNode.storageKeys(store);
        client.run("delete from events");

        assertThat(TestNode.storageKeys(store)).isEqualTo(before - 2 - 2 - 2);
    }

    @Test
    void aListOfTimesWithNanosecondsFindsEachRowOnce() {
        String neighbours = "'2020-01-01 00:00:00.123456', '2020-01-01 00:00:00.123457'";

        assertThat(client.run("select what from events where at in (" + neighbours + ")"))
                .containsOnlyOnce("z");
    }

    @Test
    void jsonColumnsWorkAsJsonAndAsJsonb() {
        client.run("update kinds set j = '[1]'::jsonb, jb = jb || '{\"n\": 1}'");

        assertThat(client.run("select distinct json_array_length(j), jb ->> 'n', jsonb_typeof(jb), j from kinds"
                        + " where jb @> '{\"k\": \"v\"}' and j = '[1]'"))
                .containsExactly("1|1|object|[1]");
        isFleetUpgraded = true;
        client.run("alter table kinds alter jb type jsonb, alter j type json");
        assertThat(client.run("select pg_typeof(jb), jb from kinds")).containsExactly("jsonb|{\"k\": \"v\", \"n\": 1}");
    }

    @Test
    void jsonColumnsAreEmbeddedAsJson() {
        assertThat(client.run("select json_agg(jb), jsonb_agg(jb) from kinds"))
                .containsExactly("[{\"k\":\"v\"}]|[{\"k\": \"v\"}]");
        assertThat(client.run("select (json_populate_record(kinds, '{\"j\": \"x\"}')).j from kinds"))
                .containsExactly("\"x\"");
    }

    @Test
    void partsOfJsonColumnsWorkAsJsonAndAsJsonb() {
        assertThat(client.run(
                        "select json_typeof(j -> 'a'), jsonb_typeof(j -> 'a' -> 0) from kinds where j -> 'a' @> '2'"))
                .containsExactly("array|number");
    }

    @Test
    void rejectedExpressionsHinderOnlyTheStatementsThatNeedThem() {
        assertThat(client.run("select * from lenient")).containsExactly("1|97|  ");
        assertThat(client.failure("select * from only_h2")).isEqualTo(SqlState.UNDEFINED_FUNCTION);
        assertThat(client.failure("insert into lenient values (2, 1, '')")).isEqualTo(SqlState.UNDEFINED_FUNCTION);

        client.run("delete from lenient");
        client.run("alter table lenient drop constraint lenient_a_check");
        client.run("insert into lenient values (2, 1, '')");
        client.run("drop view only_h2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table t (a int[])",
                "create schema s",
                "create index on words (n) where n > 0",
                "comment on table words is 'x'",
                "create sequence s cycle"
            })
    void newDefinitionsWaitForTheLastOlderNode(String statement) {
        assertThat(client.failure(statement)).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);

        isFleetUpgraded = true;
        client.run(statement);

        assertThat(format()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dt = 'infinity'", "m = 'NaN'", "c = '😀😀'", "j = '1e9999999999'", "j = '\"\\ud800\"'"})
    void valuesThatOlderNodesFailOnWaitForTheLastOfThem(String assignment) {
        assertThat(client.failure("update kinds set " + assignment)).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);

        isFleetUpgraded = true;
        client.run("update kinds set " + assignment);
    }

    @Test
    void tableWithoutColumnsFitsFormat1() {
        client.run("create table empty ()");

        assertThat(format()).isEqualTo(1);
    }

    @Test
    void rejectedExpressionIsNamedInTheError() {
        assertThatExceptionOfType(SqlException.class)
                .isThrownBy(() -> client.run("select * from only_h2"))
                .returns("view \"only_h2\"", SqlException::where);
        assertThatExceptionOfType(SqlException.class)
                .isThrownBy(() -> client.run("insert into lenient values (2, 1, '')"))
                .returns("check constraint \"lenient_a_check\"", SqlException::where);
    }

    @Test
    void laterFormatIsRejectedAndSystemTablesStayReadable() {
        store.put(StoreKeys.CATALOG, Bytes.wrap(new byte[] {99}));

        assertThat(client.failure("select * from words")).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);
        assertThat(client.run("select count(*) > 0 from pg_type")).containsExactly("t");
    }
}
