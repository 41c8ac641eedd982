package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.text.LocaleCharacters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class DatabaseLocaleTest {
    private static final String LOWER = "SELECT lower('É')";

    @AutoClose
    private final TestDatabase database = new TestDatabase();

    private int fleetFormat = 3;

    @AutoClose
    private final SqlEngine unicodeNode =
            new SqlEngine(database.store(), List::of, SqlEnvironment.REAL, format -> format <= fleetFormat);

    private TestDatabase.Client unicodeClient() {
        unicodeNode.configure(SqlOptions.DEFAULT.withLocale(SqlLocale.C_UTF8));
        return database.client(unicodeNode, new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true));
    }

    private int storedFormat() {
        return CatalogCodec.format(
                database.store().get(StoreKeys.CATALOG).orElseThrow().value());
    }

    @Test
    void theFirstObjectFixesTheLocaleForAllNodes() {
        TestDatabase.Client plain = database.client();
        SqlStatement prepared = plain.session().prepare(LOWER, List.of());
        assertThat(plain.run(prepared)).containsExactly("É");

        unicodeClient().run("CREATE TABLE t (d text, c text COLLATE \"C\")");
        assertThat(plain.run("SHOW lc_ctype")).containsExactly("C.UTF-8");
        assertThat(plain.run(prepared)).containsExactly("é");
        assertThat(plain.run("INSERT INTO t VALUES ('É', 'É') RETURNING lower(d), lower(c)"))
                .containsExactly("é|É");

        plain.run("DROP TABLE t");
        assertThat(plain.run("SELECT datctype FROM pg_database")).containsExactly("C.UTF-8");
        assertThat(storedFormat()).isEqualTo(3);
    }

    @Test
    void anExistingDatabaseKeepsItsLocaleAndItsFormat() {
        database.client().run("CREATE TABLE t (d text)");
        TestDatabase.Client client = unicodeClient();
        assertThat(client.run(LOWER)).containsExactly("É");
        client.run("CREATE INDEX ON t (lower(d))");
        assertThat(storedFormat()).isEqualTo(2);
    }

    @Test
    void theLocaleIsNotRecordedWhileANodeCannotReadIt() {
        TestDatabase.Client client = unicodeClient();
        for (fleetFormat = 1; fleetFormat < 3; fleetFormat++) {
            assertThat(client.failure("CREATE TABLE t (d text)")).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);
        }
        client.run("CREATE TABLE t (d text)");
    }

    @Test
    void aNodeThatHasNeverReadTheStoreHandlesOnlyAscii() {
        database.loseStore();
        TestDatabase.Client client = database.client();
        assertThat(client.run("SELECT lower('E'), 'E' ILIKE 'e', 'E' ~ '\\w'")).containsExactly("e|t|t");
        assertThat(client.failure(LOWER)).isEqualTo(SqlState.CANNOT_CONNECT_NOW);
    }

    @Test
    void theClassesOfUnicodeCountTowardsTheSizeOfAPattern() {
        assertThat(unicodeClient().failure("SELECT 'é' ~ repeat('[\\w]', 10000)"))
                .isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
    }

    @Test
    void theLettersThatStoredIndexesDependOnNeverChange() {
        var checksum = new CRC32();
        FactTable.rows(LocaleCharacters.class, "unicode-14.tsv")
                .forEach(row -> checksum.update(row[1].getBytes(StandardCharsets.UTF_8)));
        assertThat(checksum.getValue()).isEqualTo(3340281937L);
        // Unicode 16, which Java has, gave this letter a capital.
        assertThat(unicodeClient().run("SELECT upper('ɤé')")).containsExactly("ɤÉ");
    }
}
