package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the calendar settings of a drill plan: recurring time windows and the practice schedule. Stateless. */
final class CalendarReader {
    /** As long as nobody forgets it, and a day's rhythm is seen. */
    private static final DurationBounds LASTING = new DurationBounds(Duration.ofMinutes(1), Duration.ofHours(24));

    private static final DurationBounds WITHIN = new DurationBounds(Duration.ZERO, Duration.ofHours(12));
    private static final int MOST_PERCENT = 50;

    private CalendarReader() {}

    static @Nullable TimeWindow hours(YamlValue value) {
        return value.object(section -> {
            Set<DayOfWeek> days = days(section);
            LocalTime from = section.read("from", LocalTime.MIN, CalendarReader::time);
            LocalTime to = section.read("to", LocalTime.MIN, CalendarReader::time);
            LocalDate first = section.read("first", CalendarReader::date);
            LocalDate last = section.read("last", CalendarReader::date);
            return new TimeWindow(days, from, to, zone(section), first, last);
        });
    }

    static @Nullable PracticeSchedule practice(YamlValue value) {
        return value.object(section -> {
            Integer percent = section.require("share", YamlValue::percent);
            if (percent != null && (percent < 1 || percent > MOST_PERCENT)) {
                section.conflict("share", percent + "% (expected: 1%.." + MOST_PERCENT + "%)");
            }
            Duration lasting = section.require("for", its -> its.duration(LASTING));
            Set<DayOfWeek> days = days(section);
            LocalTime at = section.read("at", LocalTime.of(10, 0), CalendarReader::time);
            Duration within = section.duration("within", Duration.ZERO, WITHIN);
            return percent == null || lasting == null
                    ? null
                    : new PracticeSchedule(percent, lasting, days, at, zone(section), within);
        });
    }

    /** All of them unless some are named. */
    private static Set<DayOfWeek> days(YamlSection section) {
        List<DayOfWeek> days =
                section.list("days", value -> value.oneOf(List.of(DayOfWeek.values()), CalendarReader::word));
        return days.isEmpty() ? EnumSet.allOf(DayOfWeek.class) : EnumSet.copyOf(days);
    }

    private static String word(DayOfWeek day) {
        return day.name().substring(0, 3).toLowerCase(Locale.ROOT);
    }

    private static ZoneId zone(YamlSection section) {
        return section.read("zone", (ZoneId) ZoneOffset.UTC, value -> parsed(value, ZoneId::of, "Europe/Berlin"));
    }

    private static @Nullable LocalTime time(YamlValue value) {
        return parsed(value, LocalTime::parse, "\"18:00\"");
    }

    private static @Nullable LocalDate date(YamlValue value) {
        return parsed(value, LocalDate::parse, "2030-12-24");
    }

    private static <T> @Nullable T parsed(YamlValue value, Function<String, T> parser, String example) {
        String text = PlanValues.scalar(value);
        try {
            return text == null ? null : parser.apply(text);
        } catch (DateTimeException _) {
            return value.wrong("a value such as " + example);
        }
    }
}
