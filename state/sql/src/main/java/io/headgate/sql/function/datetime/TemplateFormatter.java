package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.datetime.DateTimeTemplate.Placeholder;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.Timestamps;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.Set;

/** {@code to_char} for timestamps and intervals. Names are English, as in locale C. */
final class TemplateFormatter {
    /** The length of "September" and of "Wednesday". */
    private static final int NAME_WIDTH = 9;

    private static final int ROMAN_WIDTH = 4;

    private static final Set<TemplatePattern> NEED_CALENDAR = Set.of(
            TemplatePattern.ERA,
            TemplatePattern.MONTH_NAME,
            TemplatePattern.SHORT_MONTH_NAME,
            TemplatePattern.DAY_NAME,
            TemplatePattern.SHORT_DAY_NAME,
            TemplatePattern.DAY_OF_WEEK,
            TemplatePattern.ISO_DAY_OF_WEEK,
            TemplatePattern.ZONE_ABBREVIATION,
            TemplatePattern.ZONE_HOURS,
            TemplatePattern.ZONE_MINUTES,
            TemplatePattern.ZONE_OFFSET);

    private TemplateFormatter() {}

    static String format(TemplateFields fields, String text, ValueContext context) {
        var template = new DateTimeTemplate(text, context);
        var out = new StringBuilder();
        for (DateTimeTemplate.Item item = template.next(); item != null; item = template.next()) {
            switch (item) {
                case DateTimeTemplate.Verbatim verbatim -> out.appendCodePoint(verbatim.codePoint());
                case Placeholder placeholder -> out.append(expand(placeholder, fields));
            }
            if (out.length() > SqlLimits.MAX_VALUE_LENGTH) {
                throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "the result of to_char is too long");
            }
        }
        return out.toString();
    }

    private static String expand(Placeholder item, TemplateFields fields) {
        if (fields.isInterval() && NEED_CALENDAR.contains(item.pattern())) {
            throw new SqlException(
                            SqlState.INVALID_DATETIME_FORMAT, "invalid format specification for an interval value")
                    .withHint("An interval has no calendar date.");
        }
        if (item.pattern().kind == TemplatePattern.Kind.WORD) {
            return word(item, fields);
        }
        String number = number(item, fields);
        boolean takesOrdinal =
                !item.ordinal().isEmpty() && !number.isEmpty() && item.pattern() != TemplatePattern.ZONE_MINUTES;
        return takesOrdinal ? number + inCaseOf(item.ordinal(), ordinalSuffix(number)) : number;
    }

    private static String word(Placeholder item, TemplateFields fields) {
        int nameWidth = item.prefix().isEmpty() ? NAME_WIDTH : 0;
        int offset = Math.abs(fields.offsetSeconds());
        String sign = fields.offsetSeconds() < 0 ? "-" : "+";
        return switch (item.pattern()) {
            case MERIDIEM -> indicator(item, fields.hour() % 24 >= 12 ? "P.M." : "A.M.");
            case ERA -> indicator(item, fields.year() > 0 ? "A.D." : "B.C.");
            case MONTH_NAME -> name(item, Dates.monthName(fields.month()), nameWidth);
            case SHORT_MONTH_NAME -> name(item, Dates.monthName(fields.month()).substring(0, 3), 0);
            case DAY_NAME -> name(item, Dates.dayName(Dates.dayOfWeek(fields.days())), nameWidth);
            case SHORT_DAY_NAME ->
                name(item, Dates.dayName(Dates.dayOfWeek(fields.days())).substring(0, 3), 0);
            case ROMAN_MONTH -> romanMonth(item, fields);
            case ZONE_ABBREVIATION -> name(item, fields.abbreviation().get(), 0);
            case ZONE_HOURS -> sign + digits(offset / 3_600, 2);
            case ZONE_OFFSET ->
                sign
                        + digits(offset / 3_600, item.isFillMode() ? 0 : 2)
                        + (offset % 3_600 == 0 ? "" : ":" + digits(offset / 60 % 60, 2));
            default -> "";
        };
    }

    private static String number(Placeholder item, TemplateFields fields) {
        long time = fields.time();
        return switch (item.pattern()) {
            case HOUR_12 ->
                fields.hour() % 12 == 0 ? padded(item, 12, fields.hour()) : signed(item, fields.hour() % 12);
            case HOUR_24 -> signed(item, fields.hour());
            case MINUTE -> signed(item, time / Micros.MINUTE % 60);
            case SECOND -> signed(item, time / Micros.SECOND % 60);
            case MILLISECOND, MICROSECOND, FRACTION ->
                digits(
                        time % Micros.SECOND / Math.powExact(10L, Timestamps.MAX_PRECISION - item.width()),
                        item.width());
            case SECOND_OF_DAY -> Long.toString(time / Micros.SECOND);
            case YEAR_WITH_COMMA ->
                fields.shown(fields.year()) / 1_000 + "," + digits(fields.shown(fields.year()) % 1_000, 3);
            case YEAR -> year(item, fields.shown(fields.year()), fields);
            case ISO_YEAR -> year(item, fields.shown(fields.date().get(IsoFields.WEEK_BASED_YEAR)), fields);
            case CENTURY -> century(item, fields);
            case QUARTER -> fields.month() == 0 ? "" : Integer.toString((fields.month() - 1) / 3 + 1);
            case MONTH -> signed(item, fields.month());
            case WEEK_OF_YEAR -> padded(item, (fields.dayOfYear() - 1) / 7 + 1, 0);
            case ISO_WEEK -> signed(item, fields.date().get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            case WEEK_OF_MONTH -> Long.toString((fields.day() - 1) / 7 + 1);
            case DAY_OF_YEAR -> padded(item, fields.dayOfYear(), 0);
            case ISO_DAY_OF_YEAR ->
                signed(
                        item,
                        (fields.date().get(IsoFields.WEEK_OF_WEEK_BASED_YEAR) - 1) * 7L
                                + fields.date().getDayOfWeek().getValue());
            case DAY_OF_MONTH -> padded(item, fields.day(), 0);
            case DAY_OF_WEEK -> Integer.toString(Dates.dayOfWeek(fields.days()) + 1);
            case ISO_DAY_OF_WEEK ->
                Integer.toString(fields.date().getDayOfWeek().getValue());
            case JULIAN_DAY -> Long.toString(fields.days() + Dates.JULIAN_EPOCH);
            case ZONE_MINUTES -> digits(Math.abs(fields.offsetSeconds()) / 60 % 60, 2);
            default -> throw new IllegalArgumentException(item + " is not a number");
        };
    }

    private static String year(Placeholder item, int year, TemplateFields fields) {
        int width = item.width();
        int value = width == 4 ? year : year % Math.powExact(10, width);
        return width == 1 ? Integer.toString(value) : padded(item, value, fields.shown(fields.year()));
    }

    private static String century(Placeholder item, TemplateFields fields) {
        return signed(
                item, fields.isInterval() ? fields.year() / 100 : FieldExtraction.ordinalPeriod(fields.year(), 100));
    }

    /** The negative months of an interval count back from December. */
    private static String romanMonth(Placeholder item, TemplateFields fields) {
        if (fields.month() == 0 && fields.year() == 0) {
            return "";
        }
        int month = fields.month() > 0
                ? fields.month()
                : fields.month() < 0 ? 13 + fields.month() : fields.year() > 0 ? 12 : 1;
        return name(item, TemplateFields.ROMAN_MONTHS.get(month - 1), item.isFillMode() ? 0 : ROMAN_WIDTH);
    }

    private static String indicator(Placeholder item, String withPeriods) {
        return name(item, item.spelling().contains(".") ? withPeriods : withPeriods.replace(".", ""), 0);
    }

    private static String name(Placeholder item, String name, int width) {
        return inCaseOf(item.spelling(), name) + " ".repeat(Math.max(0, width - name.length()));
    }

    private static String inCaseOf(String spelling, String word) {
        if (Character.isLowerCase(spelling.charAt(0))) {
            return word.toLowerCase(Locale.ROOT);
        }
        return Character.isLowerCase(spelling.charAt(1)) ? word : word.toUpperCase(Locale.ROOT);
    }

    private static String ordinalSuffix(String number) {
        boolean isTeen = number.length() > 1 && number.charAt(number.length() - 2) == '1';
        return switch (isTeen ? '0' : number.charAt(number.length() - 1)) {
            case '1' -> "st";
            case '2' -> "nd";
            case '3' -> "rd";
            default -> "th";
        };
    }

    /** Pads a number whose sign comes in addition to the pattern's width. */
    private static String signed(Placeholder item, long value) {
        return padded(item, value, value);
    }

    /** Pads a number to the pattern's width, and by one more if {@code whole} is negative. */
    private static String padded(Placeholder item, long value, long whole) {
        return digits(value, item.isFillMode() ? 0 : item.width() + (whole < 0 ? 1 : 0));
    }

    /** Pads with zeros to a width that includes the sign. */
    private static String digits(long value, int width) {
        String sign = value < 0 ? "-" : "";
        String magnitude = Long.toString(Math.abs(value));
        return sign + "0".repeat(Math.max(0, width - sign.length() - magnitude.length())) + magnitude;
    }
}
