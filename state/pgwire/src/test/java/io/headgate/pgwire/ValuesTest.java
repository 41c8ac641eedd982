package io.headgate.pgwire;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.doubles;
import static io.headgate.property.Generators.floats;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ValuesTest {
    private static final ZoneId ZONE = ZoneId.of("America/St_Johns");

    @HegelTest
    void whatIsWrittenAsTextIsReadAsTheSame(TestCase tc) {
        SqlType type = tc.draw(sampledFrom(SqlType.values()), "type");
        Object value = value(type, tc);
        Object read = PgTextFormat.parse(type, PgTextFormat.format(type, value, ZONE), ZONE);
        assertThat(read instanceof OffsetDateTime its ? its.withOffsetSameInstant(ZoneOffset.UTC) : read)
                .isEqualTo(value);
    }

    @HegelTest
    void whatIsWrittenInBinaryIsReadAsTheSame(TestCase tc) {
        SqlType type = tc.draw(sampledFrom(SqlType.values()), "type");
        Object value = value(type, tc);
        assertThat(PgBinaryFormat.parse(type, ByteBuffer.wrap(PgBinaryFormat.format(type, value))))
                .isEqualTo(value);
    }

    @HegelTest
    void whatIsNoValueIsRefused(TestCase tc) {
        SqlType type = tc.draw(sampledFrom(SqlType.values()), "type");
        byte[] bytes = tc.draw(binary().maxSize(30), "bytes");
        try {
            PgBinaryFormat.parse(type, ByteBuffer.wrap(bytes));
        } catch (SqlRefused refused) {
            assertThat(refused).hasMessageContaining(type.postgresName());
        }
        String written = tc.draw(text().maxSize(30), "text");
        try {
            PgTextFormat.parse(type, written, ZONE);
        } catch (SqlRefused refused) {
            assertThat(refused).hasMessageContaining(type.postgresName());
        }
    }

    private static Object value(SqlType type, TestCase tc) {
        return switch (type) {
            case BOOLEAN -> tc.draw(booleans(), "value");
            case SMALLINT -> (short) (int) tc.draw(integers(Short.MIN_VALUE, Short.MAX_VALUE), "value");
            case INTEGER -> tc.draw(integers(), "value");
            case BIGINT -> tc.draw(longs(), "value");
            case OID -> tc.draw(longs(0, 0xffff_ffffL), "value");
            case REAL -> tc.draw(floats(), "value");
            case DOUBLE -> tc.draw(doubles(), "value");
            case NUMERIC ->
                new BigDecimal(
                        BigInteger.valueOf(tc.draw(longs(), "digits")).pow(tc.draw(integers(0, 3), "power")),
                        tc.draw(integers(0, 30), "scale"));
            case BYTEA -> tc.draw(binary().maxSize(20), "value");
            case DATE -> date(tc);
            case TIME -> time(tc);
            case TIMESTAMP -> date(tc).atTime(time(tc));
            case TIMESTAMPTZ ->
                Instant.ofEpochSecond(tc.draw(longs(-4_000_000_000L, 9_000_000_000L), "seconds"))
                        .atOffset(ZoneOffset.UTC);
            case UUID -> new UUID(tc.draw(longs(), "most"), tc.draw(longs(), "least"));
            case TEXT_ARRAY -> {
                List<@Nullable String> values = new ArrayList<>();
                for (String each : tc.draw(lists(text().maxSize(6)).maxSize(4), "values")) {
                    values.add(each.length() == 6 ? null : each);
                }
                yield values;
            }
            case TEXT, VARCHAR, CHAR, NAME, UNKNOWN -> tc.draw(text().maxSize(20), "value");
            case JSON -> "{\"a\": 1}";
        };
    }

    private static LocalDate date(TestCase tc) {
        return LocalDate.ofEpochDay(tc.draw(integers(-1_000_000, 3_000_000), "day"));
    }

    private static LocalTime time(TestCase tc) {
        return LocalTime.ofNanoOfDay(tc.draw(longs(0, 86_399_999_999L), "micros") * 1_000);
    }

    /** What Debian's PostgreSQL 15 prints for {@code SELECT value::type}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DOUBLE      | 1                          | 1
            DOUBLE      | 0.1                        | 0.1
            DOUBLE      | 1e15                       | 1e+15
            DOUBLE      | 123456789012345            | 123456789012345
            DOUBLE      | -0.0001                    | -0.0001
            DOUBLE      | 0.00001234                 | 1.234e-05
            DOUBLE      | 1e300                      | 1e+300
            REAL        | 100000                     | 100000
            REAL        | 1e6                        | 1e+06
            REAL        | 0.1                        | 0.1
            NUMERIC     | 1e3                        | 1000
            BOOLEAN     | yes                        | t
            BYTEA       | a\\001                     | \\x6101
            DATE        | 2026-02-03                 | 2026-02-03
            TIMESTAMP   | 2026-02-03T04:05:06.100    | 2026-02-03 04:05:06.1
            TIMESTAMPTZ | 2026-07-03 04:05:06+02     | 2026-07-02 23:35:06-02:30
            TIMESTAMPTZ | 2026-07-03                 | 2026-07-03 00:00:00-02:30
            TEXT_ARRAY  | {a, "b,c", null, "null"}   | {a,"b,c",NULL,"null"}
            TEXT_ARRAY  | {\u3000, a\u2003 }         | {\u3000,a\u2003}
            TEXT_ARRAY  | {\u3000}                   | {\u3000}
            TEXT_ARRAY  | {\t"a" , b\\ , \\null}      | {a,"b ","null"}
            TEXT_ARRAY  | { \t}                      | {}
            """)
    void valuesLookAsPostgresHasThem(SqlType type, String written, String shown) {
        String read = written.replace("\\\\", "\\");
        assertThat(PgTextFormat.format(type, PgTextFormat.parse(type, read, ZONE), ZONE))
                .isEqualTo(shown.replace("\\\\", "\\"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NUMERIC   | 1e999999999 | value overflows numeric format
            NUMERIC   | 1e-999999999 | value overflows numeric format
            INTEGER   | 3000000000  | value "3000000000" is out of range for type integer
            INTEGER   | x           | invalid input syntax for type integer: "x"
            DATE      | 2026-02-30  | invalid input syntax for type date: "2026-02-30"
            """)
    void whatCannotBeIsRefusedByName(SqlType type, String written, String why) {
        assertThatThrownBy(() -> PgTextFormat.parse(type, written, ZONE))
                .isInstanceOf(SqlRefused.class)
                .hasMessage(why);
    }
}
