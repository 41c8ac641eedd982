package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the rewriter leaves quoted text, comments and statements that modify rows unchanged, whatever they
 * mention.
 */
final class CatalogQueryRewriterTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into notes values ($$select * from pg_catalog.pg_trigger; current_database()$$)",
                "insert into notes values ($a$ $$ from pg_catalog.pg_cast $a$)",
                "insert into notes values (E'it\\'s from pg_catalog.pg_cast, current_database()')",
                "insert into notes values ('it''s from pg_catalog.pg_cast, current_database()')",
                "select 1 -- from pg_catalog.pg_cast, current_database()",
                "select /* from pg_catalog.pg_cast, current_database() */ \"from pg_catalog.pg_cast\" from notes",
                "delete from notes where id in (select oid from pg_catalog.pg_cast)"
            })
    void nothingInQuotesOrCommentsAndNoChangeOfRowsIsTouched(String sql) {
        assertThat(CatalogQueryRewriter.understandable(sql)).isEqualTo(sql);
    }

    @Test
    void whatIsOutsideIsUnderstood() {
        assertThat(CatalogQueryRewriter.understandable("select 'current_database()', current_database()"))
                .isEqualTo("select 'current_database()', 'headgate'");
        assertThat(CatalogQueryRewriter.understandable("select tgname from pg_catalog.pg_trigger"))
                .isEqualTo("SELECT '' AS nothing WHERE FALSE");
    }
}
