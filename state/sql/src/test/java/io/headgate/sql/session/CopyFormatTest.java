package io.headgate.sql.session;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.session.copy.CopyDecoder;
import io.headgate.sql.session.copy.CopyEncoder;
import io.headgate.sql.session.copy.CopyOptions;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

class CopyFormatTest {
    private static final String[] OPTIONS = {
        "", "csv", "binary", "(format csv, delimiter ';', null 'NULL', header, quote '''', escape '\\')"
    };

    /** The characters that the formats give a meaning. */
    private static final String[] FRAGMENTS = {
        "a", "ü", "\\", "\"", "'", ",", ";", "\t", "\n", "\r", "N", "NULL", ".", " "
    };

    @HegelTest
    void encodedRowsAreDecodedFromPiecesOfAnySize(TestCase tc) {
        List<DataType.Field> columns =
                Collections.nCopies(tc.draw(integers(1, 3), "columns"), new DataType.Field("c", Types.TEXT));
        List<String> names = columns.stream().map(DataType.Field::name).toList();
        var copy = (SessionStatement.CopyFrom)
                SqlParser.statements("copy t from stdin " + tc.draw(sampledFrom(OPTIONS), "options"))
                        .getFirst()
                        .statement();
        CopyOptions options = CopyOptions.of(copy.options(), /* isInput= */ true, names, names);
        var rows = new ArrayList<List<@Nullable Object>>();
        for (int left = tc.draw(integers(0, 4), "rows"); left > 0; left--) {
            var row = new ArrayList<@Nullable Object>();
            columns.forEach(_ -> row.add(tc.draw(booleans(0.2), "null") ? null : value(tc)));
            rows.add(row);
        }

        try (var engine = new SqlEngine(/* store= */ null, List::of);
                SqlSession session = engine.open(new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            ByteBuffer bytes = encode(new CopyEncoder(options, columns, session.values()), rows);
            var decoded = new ArrayList<List<@Nullable Object>>();
            CopyDecoder decoder = CopyDecoder.of(
                    options, columns, session.values(), row -> decoded.add(Arrays.<@Nullable Object>asList(row)));
            while (bytes.hasRemaining()) {
                int length = Math.min(bytes.remaining(), tc.draw(integers(1, 9), "piece"));
                decoder.feed(bytes.slice(bytes.position(), length));
                bytes.position(bytes.position() + length);
            }
            decoder.end();
            assertThat(decoded).isEqualTo(rows);
        }
    }

    private static String value(TestCase tc) {
        return String.join("", tc.draw(lists(sampledFrom(FRAGMENTS)).maxSize(5), "value"));
    }

    private static ByteBuffer encode(CopyEncoder encoder, List<List<@Nullable Object>> rows) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(Objects.requireNonNullElse(encoder.header(), new byte[0]));
        rows.forEach(row -> bytes.writeBytes(encoder.row(row::get)));
        bytes.writeBytes(Objects.requireNonNullElse(encoder.trailer(), new byte[0]));
        return ByteBuffer.wrap(bytes.toByteArray());
    }
}
