package io.headgate.autoscale.trace;

import static io.headgate.autoscale.trace.TraceFixture.table;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that compact dates and Unix times are told apart. */
final class CompactTimesTest {
    private static final long LAST_HOUR = Instant.parse("2098-01-01T00:00:00Z").getEpochSecond() / 3_600;

    @TempDir
    static Path directory;

    private final TraceFixture trace = new TraceFixture(directory);

    private static String csv(List<String> times) {
        return table("time;v", times.size(), i -> times.get(i) + ";1");
    }

    private static String json(List<String> times) {
        return times.stream()
                .map(time -> time.matches("[0-9.E]+") ? time : '"' + time + '"')
                .collect(Collectors.joining(
                        ", \"1\"], [",
                        "{\"data\": {\"resultType\": \"matrix\", \"result\": [{\"metric\": {}, \"values\": [[",
                        ", \"1\"]]}]}}"));
    }

    private static String format(String pattern, Instant time) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(UTC).format(time);
    }

    private static String file(TestCase tc, List<String> times) {
        List<String> rows = tc.draw(booleans(), "newest first") ? times.reversed() : times;
        return tc.draw(booleans(), "JSON") ? json(rows) : csv(rows);
    }

    /** Asserts that a trace is read correctly, or else, if that is allowed, that the option it names settles it. */
    private void assertStart(String text, Instant start, TimeFormat format, boolean mayBeRejected) throws IOException {
        trace.timeFormat = null;
        String result = trace.rejection(text);
        if (mayBeRejected && !result.startsWith("accepted")) {
            assertThat(result).contains("--time-format");
            trace.timeFormat = format;
            result = trace.rejection(text);
        }
        assertThat(result).startsWith("accepted");
        assertThat(trace.start).as(result).isEqualTo(start.truncatedTo(MINUTES));
    }

    @Test
    void twoDigitYearsAreRejectedInsteadOfBeingReadAsUnixTime() throws IOException {
        Instant start = Instant.parse("2026-01-15T14:30:00Z");
        List<String> times = IntStream.range(0, 100)
                .mapToObj(i -> format("yyMMddHHmm", start.plusSeconds(300L * i)))
                .toList();

        assertThat(trace.rejection(csv(times))).contains("2601151430 looks like a date with a two-digit year");
        assertThat(trace.rejection(json(times))).contains("two-digit year");
    }

    @Test
    void daysAreFoundUnderTheHeadingDay() throws IOException {
        assertThat(trace.rejection(table("day;v", 9, i -> (20260115 + i) + ";1")))
                .startsWith("accepted");
        assertThat(trace.start).isEqualTo(Instant.parse("2026-01-15T00:00:00Z"));
    }

    @HegelTest(testCases = 150)
    void compactDatesAreNeverReadAsUnixTime(TestCase tc) throws IOException {
        String pattern = tc.draw(
                sampledFrom(
                        "yyyyMMddHH",
                        "yyyyMMddHH'.0'",
                        "yyyyMMddHHmm",
                        "yyyyMMddHHmmss",
                        "yyyyMMddHHmmssSSS",
                        "yyyyMMddHHmmss.SSS",
                        "yyyyMMdd'T'HH",
                        "yyyyMMdd'T'HHmmss'Z'",
                        "yyyyMMdd_HHmm"),
                "pattern");
        var start = Instant.ofEpochSecond(3_600 * tc.draw(longs(0, LAST_HOUR), "hour"));
        int stepHours = tc.draw(sampledFrom(1, 2, 6, 24), "step");
        int rows = tc.draw(integers(1, 50), "rows");
        List<String> times = IntStream.range(0, rows)
                .mapToObj(i -> format(pattern, start.plusSeconds(3_600L * stepHours * i)))
                .toList();

        boolean hasTenDigits = times.getFirst().matches("[0-9]{10}(\\.0)?");
        boolean isShort = rows < (stepHours == 1 ? 3 : stepHours == 24 ? 32 : 5);
        assertStart(file(tc, times), start, TimeFormat.COMPACT, hasTenDigits && isShort);
    }

    @HegelTest(testCases = 150)
    void unixTimesAreNeverReadAsCompactDates(TestCase tc) throws IOException {
        // The first time always looks like a date.
        var lookalike = Instant.ofEpochSecond(3_600 * tc.draw(longs(0, LAST_HOUR), "hour"));
        long first = Long.parseLong(format("yyyyMMddHH", lookalike));
        long step = tc.draw(sampledFrom(1, 10, 15, 60, 100, 300, 600, 3_600, 86_400), "step");
        int rows = tc.draw(integers(1, 70), "rows") + (int) (60 / step);
        String unit = tc.draw(sampledFrom("", "", "", ".0", "000", "000000", "000000000"), "unit");
        List<String> times = IntStream.range(0, rows)
                .mapToObj(i -> (first + step * i) + unit)
                .toList();

        assertStart(file(tc, times), Instant.ofEpochSecond(first), TimeFormat.UNIX, rows <= 31);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            20260115                 | 2026-01-15T00:00:00Z
            20260115.0               | 2026-01-15T00:00:00Z
            20260115 14:30           | 2026-01-15T14:30:00Z
            20260115-1430            | 2026-01-15T14:30:00Z
            20260115_143059_999      | 2026-01-15T14:30:00Z
            20260115T143000.250+0100 | 2026-01-15T13:30:00Z
            20260115143000Z          | 2026-01-15T14:30:00Z
            2.0260115143E+11         | 2026-01-15T14:30:00Z
            2,0260115143E13          | 2026-01-15T14:30:00Z
            202,601,151,430          | 2026-01-15T14:30:00Z
            202.601.151.430          | 2026-01-15T14:30:00Z
            '202601151430            | 2026-01-15T14:30:00Z
            ="202601151430"          | 2026-01-15T14:30:00Z
            1.768487401E+09          | 2026-01-15T14:30:00Z
            """)
    void notations(String cell, Instant time) throws IOException {
        trace.read(csv(List.of(cell)));
        assertThat(trace.start).isEqualTo(time);
    }

    @Test
    void hoursNeedNoHeadingAndGetTheZone() throws IOException {
        trace.zone = ZoneId.of("Europe/Berlin");
        assertThat(trace.read("2026011514,1\n2026011515,2\n2026011516,3").get("web"))
                .hasSize(180);
        assertThat(trace.start).isEqualTo("2026-01-15T13:00:00Z");
        assertThat(trace.report.get(1)).startsWith("time: column 1 as compact dates, in Europe/Berlin;");

        trace.read(json(List.of("2.026011514E9", "2.026011515E9", "2.026011516E9")));
        assertThat(trace.start).isEqualTo("2026-01-15T13:00:00Z");
    }

    @Test
    void anAmbiguousColumnNamesTheOption() throws IOException {
        assertThat(trace.rejection(csv(List.of("2026011514", "2026011814"))))
                .isEqualTo(
                        ":2:1: 2026011514 may be 2026-01-15T14:00 or the Unix time 2034-03-15T04:58:34Z, and the other"
                                + " times do not decide it. Use --time-format compact or --time-format unix.");
    }

    @Test
    void aMistypedDateDoesNotTurnItsColumnIntoUnixTime() throws IOException {
        assertThat(trace.rejection(csv(List.of("2026011522", "2026011523", "2026011524", "2026011601"))))
                .isEqualTo(":4:1: 2026011524 is not a valid time (expected: a compact date such as 2026011514; see"
                        + " --time-format)");
    }

    @ParameterizedTest
    @CsvSource({"2.02601E+11", "2.0260115E+13", "1.76849E+09"})
    void roundedNumbersAreRejected(String cell) throws IOException {
        assertThat(trace.rejection(csv(List.of(cell, cell)))).startsWith(":2:1: " + cell + " is rounded");
    }

    @Test
    void aCompactDayIsCompletedByTheTimeOfDay() throws IOException {
        assertThat(trace.read("date,time,v\n20260115,23:59,1\n20260116,00:00,2").get("web"))
                .containsExactly(1.0, 2.0);
        assertThat(trace.rejection("date,time,v\n20260115,2359,1\n20260116,0000,2"))
                .contains("\"time\" seems to be part of the time");
    }
}
