package io.headgate.sql.value.datetime;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.time.temporal.TemporalAdjusters;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A fixed offset, or a POSIX time zone specification such as {@code CET-1CEST,M3.5.0,M10.5.0/3}. */
record PosixZone(
        String name, Designation standard, @Nullable Daylight daylight) implements SqlTimeZone {
    private static final String ABBREVIATION = "(<[^>]*>|(?!<)[^-+,0-9]*+)";
    private static final String DURATION = "([-+]?\\d{1,9}(?::\\d{1,9}){0,2}+(?![:0-9]))";
    private static final String RULE = "(J?\\d{1,3}|M\\d{1,2}\\.[1-5]\\.[0-6])(?:/" + DURATION + ")?";
    private static final Pattern SPECIFICATION = Pattern.compile(
            ABBREVIATION + DURATION + "(?:" + ABBREVIATION + DURATION + "?(?:[,;]" + RULE + "," + RULE + ")?)?");
    private static final int SECONDS_PER_HOUR = 3_600;
    private static final int MAX_HOURS = 7 * 24 - 1;

    /** The yearly period of daylight saving time. */
    record Daylight(Designation designation, Rule start, Rule end) {}

    /** A yearly transition, at a time that is local before the transition. */
    record Rule(IntFunction<LocalDate> dateInYear, int seconds) {
        long instant(int year, Designation before) {
            return JavaTime.date(dateInYear.apply(year)) * Micros.DAY
                    + (seconds - before.offsetSeconds()) * Micros.SECOND;
        }
    }

    static PosixZone fixed(String name, Designation designation) {
        return new PosixZone(name, designation, null);
    }

    /** Parses a specification in upper case. Without rules, daylight saving time follows the United States. */
    static Optional<SqlTimeZone> parse(String text) {
        Matcher parts = SPECIFICATION.matcher(text);
        if (text.startsWith(":") || !parts.matches()) {
            return Optional.empty();
        }
        try {
            var standard = new Designation(unquote(parts.group(1)), -seconds(parts.group(2)), /* isDaylight= */ false);
            if (parts.end(2) == text.length()) {
                return Optional.of(fixed(text, standard));
            }
            String abbreviation = unquote(parts.group(3));
            int offset =
                    parts.group(4) == null ? standard.offsetSeconds() + SECONDS_PER_HOUR : -seconds(parts.group(4));
            var daylight = new Daylight(
                    new Designation(abbreviation, offset, /* isDaylight= */ true),
                    rule(Objects.requireNonNullElse(parts.group(5), "M3.2.0"), parts.group(6)),
                    rule(Objects.requireNonNullElse(parts.group(7), "M11.1.0"), parts.group(8)));
            return abbreviation.isEmpty() ? Optional.empty() : Optional.of(new PosixZone(text, standard, daylight));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    private static String unquote(String abbreviation) {
        return abbreviation.startsWith("<") ? abbreviation.substring(1, abbreviation.length() - 1) : abbreviation;
    }

    private static int seconds(String duration) {
        String[] parts = (duration + ":0:0").split(":", -1);
        int seconds = within(Math.abs(Integer.parseInt(parts[0])), 0, MAX_HOURS) * SECONDS_PER_HOUR
                + within(Integer.parseInt(parts[1]), 0, 59) * 60
                + within(Integer.parseInt(parts[2]), 0, 60);
        return duration.startsWith("-") ? -seconds : seconds;
    }

    private static Rule rule(String date, @Nullable String time) {
        int seconds = time == null ? 2 * SECONDS_PER_HOUR : seconds(time);
        if (date.startsWith("J")) {
            LocalDate inCommonYear = LocalDate.ofYearDay(2001, Integer.parseInt(date.substring(1)));
            return new Rule(inCommonYear::withYear, seconds);
        }
        if (!date.startsWith("M")) {
            int days = within(Integer.parseInt(date), 0, 365);
            return new Rule(year -> LocalDate.ofYearDay(year, 1).plusDays(days), seconds);
        }
        String[] parts = date.substring(1).split("\\.", -1);
        Month month = Month.of(Integer.parseInt(parts[0]));
        int week = Integer.parseInt(parts[1]);
        DayOfWeek day = DayOfWeek.SUNDAY.plus(Integer.parseInt(parts[2]));
        var adjuster = TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, day);
        return new Rule(year -> LocalDate.of(year, month, 1).with(adjuster), seconds);
    }

    private static int within(int value, int min, int max) {
        if (value < min || value > max) {
            throw new DateTimeException(value + " (expected: " + min + ".." + max + ")");
        }
        return value;
    }

    @Override
    public int offsetAt(long instant) {
        return designationAt(instant).offsetSeconds();
    }

    @Override
    public int offsetOfLocal(long local) {
        if (daylight == null) {
            return standard.offsetSeconds();
        }
        // Both in a gap and in an overlap, the smaller offset wins.
        int smaller = Math.min(standard.offsetSeconds(), daylight.designation().offsetSeconds());
        int larger = Math.max(standard.offsetSeconds(), daylight.designation().offsetSeconds());
        boolean isOnlyLarger = offsetAt(local - larger * Micros.SECOND) == larger
                && offsetAt(local - smaller * Micros.SECOND) == larger;
        return isOnlyLarger ? larger : smaller;
    }

    @Override
    public Optional<Designation> knownDesignationAt(long instant) {
        return Optional.of(designationAt(instant));
    }

    @Override
    public Designation designationAt(long instant) {
        if (daylight == null) {
            return standard;
        }
        int year = JavaTime.toLocalDateTime(instant + standard.offsetSeconds() * Micros.SECOND)
                .getYear();
        // Differences stay correct where a transition in the last year of the range overflows.
        long sinceStart = instant - daylight.start().instant(year, standard);
        long sinceEnd = instant - daylight.end().instant(year, daylight.designation());
        boolean isDaylight = sinceStart > sinceEnd ? sinceStart >= 0 && sinceEnd < 0 : sinceStart >= 0 || sinceEnd < 0;
        return isDaylight ? daylight.designation() : standard;
    }

    @Override
    public boolean isFixed() {
        return daylight == null;
    }
}
