package io.headgate.sql.value.datetime;

import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.TestValueContext;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The properties of the date and time codecs. The differential scripts compare their answers with PostgreSQL's. */
final class DateTimeCodecsTest {
    private static final ValueContext DEFAULTS = new TestValueContext(Map.of());

    private static <T> void assertRoundTrip(ValueCodec<T> codec, T value, ValueContext context) {
        assertThat(codec.parse(codec.format(value, context), context)).isEqualTo(value);
        assertThat(codec.receive(ByteBuffer.wrap(codec.send(value, context)), context))
                .isEqualTo(value);
    }

    @HegelTest
    void datesAndTimesSurviveEveryDateStyle(TestCase tc) {
        String style = tc.draw(sampledFrom("ISO", "SQL, MDY", "SQL, DMY", "Postgres, MDY", "Postgres, DMY", "German"));
        var context = new TestValueContext(Map.of(DateTimeSettings.DATE_STYLE, style));
        int date = tc.draw(integers(Dates.MIN, Timestamps.END_DATE - 1));
        long time = tc.draw(longs(0, Micros.DAY - 1));

        assertRoundTrip(DateTimeCodecs.DATE, date, context);
        assertRoundTrip(DateTimeCodecs.TIME, time, context);
        assertRoundTrip(DateTimeCodecs.TIMETZ, new ZonedTimeValue(time, tc.draw(integers(-57_599, 57_599))), context);
        assertRoundTrip(DateTimeCodecs.TIMESTAMP, date * Micros.DAY + time, context);
    }

    @HegelTest
    void instantsSurviveEveryZone(TestCase tc) {
        String zone =
                tc.draw(sampledFrom(TimeZones.regions().map(SqlTimeZone::name).toList()));
        long instant = tc.draw(longs(-60_000 * Micros.DAY, 20_000 * Micros.DAY));

        assertRoundTrip(
                DateTimeCodecs.TIMESTAMPTZ, instant, new TestValueContext(Map.of(DateTimeSettings.TIME_ZONE, zone)));
    }

    @HegelTest
    void intervalsSurviveEveryIntervalStyle(TestCase tc) {
        var context = new TestValueContext(Map.of(
                DateTimeSettings.INTERVAL_STYLE,
                tc.draw(enums(IntervalStyle.class)).name()));
        // PostgreSQL cannot read back the most negative values either.
        var value = new IntervalValue(
                tc.draw(integers(-Integer.MAX_VALUE, Integer.MAX_VALUE)),
                tc.draw(integers(-Integer.MAX_VALUE, Integer.MAX_VALUE)),
                tc.draw(longs(-Long.MAX_VALUE, Long.MAX_VALUE)));

        assertRoundTrip(DateTimeCodecs.INTERVAL, value, context);
    }

    @HegelTest
    void badInputFailsWithADataException(TestCase tc) {
        String text = String.join(
                "",
                tc.draw(lists(sampledFrom(
                                " ",
                                "-",
                                "+",
                                ":",
                                ".",
                                "/",
                                "1",
                                "12",
                                "2021",
                                "2147483647",
                                "99999999999999999999",
                                "2021-03-07 ",
                                "04:05",
                                "jan",
                                "T",
                                "J",
                                "h",
                                "y",
                                "P",
                                "D",
                                "bc",
                                "msk",
                                "est5edt",
                                " days ",
                                "ago",
                                "é"))
                        .maxSize(8)));
        for (ValueCodec<?> codec : List.of(
                DateTimeCodecs.DATE, DateTimeCodecs.TIMETZ, DateTimeCodecs.TIMESTAMPTZ, DateTimeCodecs.INTERVAL)) {
            try {
                codec.parse(text, DEFAULTS);
            } catch (SqlException e) {
                assertThat(e.state().code()).startsWith("22");
            }
        }
    }

    @Test
    void theLengthOfAnIsoDurationIsLimited() {
        assertThatThrownBy(() ->
                        DateTimeCodecs.INTERVAL.parse("P" + "1D".repeat(SqlLimits.MAX_ISO_DURATION_LENGTH), DEFAULTS))
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.state()).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED));
    }

    @Test
    void binaryFormatsHavePostgresLayout() {
        assertThat(DateTimeCodecs.INTERVAL.send(new IntervalValue(1, 2, 3), DEFAULTS))
                .asHexString()
                .isEqualTo("0000000000000003" + "00000002" + "00000001");
        assertThat(DateTimeCodecs.TIMETZ.send(new ZonedTimeValue(1, 3_600), DEFAULTS))
                .asHexString()
                .isEqualTo("0000000000000001" + "FFFFF1F0");
    }

    @Test
    void binaryValuesOutOfRangeAreRejected() {
        for (ValueCodec<?> codec : List.of(DateTimeCodecs.TIME, DateTimeCodecs.TIMESTAMP)) {
            assertThatThrownBy(() -> codec.receive(ByteBuffer.allocate(8).putLong(0, Long.MAX_VALUE - 1), DEFAULTS))
                    .hasMessageEndingWith("out of range");
        }
    }
}
