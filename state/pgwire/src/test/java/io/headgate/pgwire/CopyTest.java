package io.headgate.pgwire;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.CopyFormat;
import io.headgate.sql.CopyIn;
import io.headgate.sql.SqlColumn;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CopyTest {
    private static final CopyFormat TEXT = new CopyFormat(true, false, '\t', "\\N", false, '"', '"');
    private static final CopyFormat CSV = new CopyFormat(true, true, ',', "", false, '"', '"');
    private static final CopyFormat ESCAPED = new CopyFormat(true, true, ';', "NULL", true, '\'', '\\');

    @HegelTest
    void rowsThatWentOutComeInAgainInWhateverPieces(TestCase tc) {
        CopyFormat format = tc.draw(sampledFrom(TEXT, CSV, ESCAPED), "format");
        List<List<@Nullable String>> rows = new ArrayList<>();
        int columns = tc.draw(integers(1, 3), "columns");
        for (int left = tc.draw(integers(0, 4), "rows"); left > 0; left--) {
            List<@Nullable String> row = new ArrayList<>();
            for (int i = 0; i < columns; i++) {
                row.add(tc.draw(booleans(0.2), "null") ? null : value(tc));
            }
            rows.add(row);
        }
        var writer = new CopyWriter(format);
        var bytes = new ByteArrayOutputStream();
        if (format.hasHeader()) {
            bytes.writeBytes("head;of;it\n".getBytes(StandardCharsets.UTF_8));
        }
        for (List<@Nullable String> row : rows) {
            bytes.writeBytes(writer.line(row));
        }
        ByteBuffer all = ByteBuffer.wrap(bytes.toByteArray());
        var taken = new Taken(columns);
        var reader = new CopyReader(format, taken);
        while (all.hasRemaining()) {
            int length = Math.min(all.remaining(), tc.draw(integers(1, 9), "piece"));
            reader.feed(all.slice(all.position(), length));
            all.position(all.position() + length);
        }
        reader.end();
        assertThat(taken.rows).isEqualTo(rows);
    }

    /** Of what the formats have a meaning for. */
    private static String value(TestCase tc) {
        return String.join(
                "",
                tc.draw(
                        lists(sampledFrom("a", "ü", "\\", "\"", "'", ",", ";", "\t", "\n", "\r", "N", "NULL", ".", " "))
                                .maxSize(5),
                        "value"));
    }

    @Test
    void aLineThatIsWrongIsNamed() {
        var reader = new CopyReader(TEXT, new Taken(2));
        ByteBuffer lines = ByteBuffer.wrap("a\tb\nc\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> reader.feed(lines))
                .isInstanceOf(SqlRefused.class)
                .hasMessage("line 2: missing data for column \"c1\"");
    }

    @Test
    void aRowThatTheTableRefusesIsNamedByItsLine() {
        var refusing = new Taken(1) {
            @Override
            public void row(List<@Nullable String> values) {
                throw new SqlRefused(SqlState.INVALID_TEXT, "no number", /* position= */ 7, "a number");
            }
        };
        var reader = new CopyReader(new CopyFormat(true, true, ',', "", true, '"', '"'), refusing);
        ByteBuffer lines = ByteBuffer.wrap("head\nx\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> reader.feed(lines)).isInstanceOfSatisfying(SqlRefused.class, refused -> {
            assertThat(refused).hasMessage("line 2: no number");
            assertThat(refused.state()).isEqualTo(SqlState.INVALID_TEXT);
            assertThat(refused.position()).isZero();
        });
    }

    private static class Taken implements CopyIn {
        private final List<List<@Nullable String>> rows = new ArrayList<>();
        private final List<SqlColumn> columns = new ArrayList<>();

        Taken(int columns) {
            for (int i = 0; i < columns; i++) {
                this.columns.add(new SqlColumn("c" + i, SqlType.TEXT));
            }
        }

        @Override
        public List<SqlColumn> columns() {
            return columns;
        }

        @Override
        public void row(List<@Nullable String> values) {
            rows.add(values);
        }

        @Override
        public String finish() {
            return "COPY " + rows.size();
        }

        @Override
        public void close() {}
    }
}
