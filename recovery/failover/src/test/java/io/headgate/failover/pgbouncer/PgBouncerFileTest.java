package io.headgate.failover.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PgBouncerFileTest {
    private static final String FILE = """
            ; shop = host=old
            [databases]
            shop = host=10.0.1.20 port=5433 password='it''s host=x' pool_size=5
              "my shop" =dbname=shop
            wiki = host=10.0.9.9
            * = host='10.0.1.20'
            [users]
            shop = pool_mode=session
            """;

    @Test
    void onlyTheAddressesOfTheNamedDatabasesChange() {
        for (String lineEnd : List.of("\n", "\r\n")) {
            var file = new PgBouncerFile(FILE.replace("\n", lineEnd));

            assertThat(file.databases()).containsExactly("*", "my shop", "shop", "wiki");
            assertThat(file.pointedAt(List.of("shop", "my shop", "*"), "db-west", 5432)
                            .text())
                    .isEqualTo("""
                            ; shop = host=old
                            [databases]
                            shop = host=db-west port=5432 password='it''s host=x' pool_size=5
                              "my shop" =dbname=shop host=db-west
                            wiki = host=10.0.9.9
                            * = host=db-west
                            [users]
                            shop = pool_mode=session
                            """.replace("\n", lineEnd));
        }
    }

    @Test
    void anIncludedFileNeedsNoHeader() {
        assertThat(new PgBouncerFile("shop = host=a")
                        .pointedAt(List.of("shop"), "b", 5433)
                        .text())
                .isEqualTo("shop = host=b port=5433");
    }
}
