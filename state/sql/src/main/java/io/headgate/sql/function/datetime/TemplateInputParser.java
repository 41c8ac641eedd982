package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.datetime.DateTimeTemplate.Placeholder;
import io.headgate.sql.function.datetime.TemplateReading.Slot;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.datetime.DateTimeInput;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.FieldScanner;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the input of {@code to_date} and {@code to_timestamp} along a template. Unless {@code FX} is given, blanks
 * around fields are skipped, and any separator matches any other. Confined to one thread.
 */
final class TemplateInputParser {
    private static final List<String> MONTHS =
            IntStream.rangeClosed(1, 12).mapToObj(Dates::monthName).toList();
    private static final List<String> DAYS =
            IntStream.range(0, 7).mapToObj(Dates::dayName).toList();

    private final String text;
    private final FieldScanner in;
    private final TemplateReading reading;
    private boolean isFixedFormat;

    /** The characters skipped since the last field, less those that the template has accounted for. */
    private int surplus;

    /** The item after the current one. */
    private DateTimeTemplate.@Nullable Item following;

    private TemplateInputParser(String text) {
        this.text = text;
        var input = new DateTimeInput("timestamp", text);
        in = new FieldScanner(text, input);
        reading = new TemplateReading(input);
    }

    static TemplateReading parse(String text, String template, ValueContext context) {
        var parser = new TemplateInputParser(text);
        parser.read(new DateTimeTemplate(template, context));
        return parser.reading;
    }

    /** Requires each character of the template in the text, and nothing more but trailing blanks. */
    static TemplateReading parseStrictly(String text, String template, ValueContext context) {
        var parser = new TemplateInputParser(text);
        parser.readStrictly(new DateTimeTemplate(template, context));
        return parser.reading;
    }

    private void readStrictly(DateTimeTemplate template) {
        for (DateTimeTemplate.Item item = template.next(); item != null; item = following) {
            following = template.next();
            if (in.atEnd()) {
                throw mismatch();
            }
            switch (item) {
                case Placeholder placeholder -> field(placeholder);
                case DateTimeTemplate.Verbatim verbatim -> {
                    if (text.codePointAt(in.position()) != verbatim.codePoint()) {
                        throw mismatch();
                    }
                    in.skipOne();
                }
            }
        }
        in.skip(FieldScanner::isSpace);
        if (!in.atEnd()) {
            throw mismatch();
        }
    }

    private SqlException mismatch() {
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT, "\"" + text + "\" does not match the datetime template");
    }

    private void read(DateTimeTemplate template) {
        DateTimeTemplate.Item item = template.next();
        if (item instanceof DateTimeTemplate.Verbatim) {
            skipBlanks();
        }
        for (; item != null && !in.atEnd(); item = following) {
            following = template.next();
            switch (item) {
                case DateTimeTemplate.Verbatim verbatim -> verbatim(verbatim);
                case Placeholder placeholder -> {
                    isFixedFormat |= placeholder.pattern() == TemplatePattern.FIXED_FORMAT;
                    skipBlanks();
                    field(placeholder);
                    surplus = 0;
                    skipBlanks();
                }
            }
        }
    }

    private void skipBlanks() {
        if (!isFixedFormat) {
            surplus += in.skip(FieldScanner::isSpace);
        }
    }

    private void verbatim(DateTimeTemplate.Verbatim item) {
        if (isFixedFormat) {
            in.skipOne();
        } else if (!item.isQuoted() && isSeparator(item.codePoint())) {
            if (isSeparator(in.peek())) {
                in.skipOne();
            } else {
                surplus--;
            }
        } else if (surplus > 0) {
            surplus--;
        } else {
            in.skipOne();
        }
    }

    private static boolean isSeparator(int c) {
        return FieldScanner.isSpace(c) || (c > ' ' && c < 0x7F && !FieldScanner.isLetterOrDigit(c));
    }

    private void field(Placeholder item) {
        reading.noteCalendar(item.pattern());
        switch (item.pattern()) {
            case FIXED_FORMAT -> {}
            case ZONE_ABBREVIATION, ZONE_OFFSET ->
                throw SqlException.unsupported("the pattern " + item.spelling() + " in input");
            case ZONE_HOURS -> zoneHours(item);
            case ZONE_MINUTES -> set(Slot.ZONE_MINUTES, item, integer(item));
            case MERIDIEM -> {
                set(Slot.AFTERNOON, item, indicator(item, "A.M.", "P.M."));
                reading.useTwelveHours();
            }
            case ERA -> set(Slot.BEFORE_CHRIST, item, indicator(item, "A.D.", "B.C."));
            case MONTH_NAME -> set(Slot.MONTH, item, 1 + choose(item, MONTHS));
            case SHORT_MONTH_NAME -> set(Slot.MONTH, item, 1 + choose(item, shortened(MONTHS)));
            case ROMAN_MONTH -> set(Slot.MONTH, item, 12 - choose(item, TemplateFields.ROMAN_MONTHS.reversed()));
            case DAY_NAME -> setAdjusted(Slot.DAY_OF_WEEK, item, choose(item, DAYS), day -> day + 1);
            case SHORT_DAY_NAME -> setAdjusted(Slot.DAY_OF_WEEK, item, choose(item, shortened(DAYS)), day -> day + 1);
            default -> {
                number(item);
                if (!item.ordinal().isEmpty()) {
                    in.skipOne();
                    in.skipOne();
                }
            }
        }
    }

    private void number(Placeholder item) {
        if (item.pattern() == TemplatePattern.YEAR_WITH_COMMA) {
            yearWithComma(item);
            return;
        }
        int start = in.position();
        int value = integer(item);
        int length = in.position() - start;
        switch (item.pattern()) {
            case HOUR_12 -> {
                set(Slot.HOUR, item, value);
                reading.useTwelveHours();
            }
            case MILLISECOND -> setAdjusted(Slot.MILLISECOND, item, value, digits -> scale(digits, length, 3));
            case MICROSECOND, FRACTION -> {
                setAdjusted(Slot.MICROSECOND, item, value, digits -> scale(digits, length, 6));
                if (item.pattern() == TemplatePattern.FRACTION) {
                    reading.replace(Slot.PRECISION, item.width());
                }
            }
            case YEAR, ISO_YEAR -> {
                setAdjusted(
                        Slot.YEAR, item, value, year -> item.width() < 4 && length < 4 ? nearestTo2020(year) : year);
                reading.replace(Slot.YEAR_DIGITS, item.width());
            }
            case ISO_DAY_OF_WEEK -> setAdjusted(Slot.DAY_OF_WEEK, item, value, day -> day >= 7 ? 1 : day + 1);
            case QUARTER -> {}
            default -> set(Slot.of(item.pattern()), item, value);
        }
    }

    private static int scale(int digits, int length, int places) {
        return length < places ? digits * Math.powExact(10, places - length) : digits;
    }

    private static int nearestTo2020(int year) {
        return year + (year < 70 ? 2_000 : year < 100 ? 1_900 : year < 520 ? 2_000 : 1_000);
    }

    private void yearWithComma(Placeholder item) {
        in.skip(FieldScanner::isSpace);
        int thousands = digits(item, text.length());
        if (!in.accept(',')) {
            throw invalid(item);
        }
        in.skip(FieldScanner::isSpace);
        set(Slot.YEAR, item, Math.clamp(thousands * 1_000L + digits(item, 3), Integer.MIN_VALUE, Integer.MAX_VALUE));
        reading.replace(Slot.YEAR_DIGITS, 4);
    }

    private void zoneHours(Placeholder item) {
        boolean isNegative = in.accept('-');
        if (!isNegative && !in.accept('+') && !in.accept(' ')) {
            // A minus that was skipped as a separator too many is the sign.
            isNegative = surplus > 0 && text.charAt(in.position() - 1) == '-';
        }
        reading.replace(Slot.ZONE_SIGN, isNegative ? -1 : 1);
        set(Slot.ZONE_HOURS, item, integer(item));
    }

    /** Reads all digits, or exactly the pattern's width where another number follows directly. */
    private int integer(Placeholder item) {
        in.skip(FieldScanner::isSpace);
        boolean touchesNumber = switch (following) {
            case null -> false;
            case Placeholder next -> next.pattern().kind == TemplatePattern.Kind.NUMBER;
            case DateTimeTemplate.Verbatim next -> FieldScanner.isDigit(next.codePoint());
        };
        if (item.isFillMode() || !item.ordinal().isEmpty() || !touchesNumber) {
            return digits(item, text.length());
        }
        int start = in.position();
        int value = digits(item, item.width());
        if (in.position() - start < item.width()) {
            throw invalid(item).withHint("If the input has no fixed width, use the FM modifier.");
        }
        return value;
    }

    private int digits(Placeholder item, int maxLength) {
        int start = in.position();
        int value = in.int4(maxLength);
        if (in.position() == start) {
            throw invalid(item);
        }
        return value;
    }

    private int indicator(Placeholder item, String... withPeriods) {
        boolean hasPeriods = item.spelling().contains(".");
        return choose(
                item,
                Stream.of(withPeriods)
                        .map(word -> hasPeriods ? word : word.replace(".", ""))
                        .toList());
    }

    private static List<String> shortened(List<String> names) {
        return names.stream().map(name -> name.substring(0, 3)).toList();
    }

    /** Consumes the first of the words that comes next, and returns its index. */
    private int choose(Placeholder item, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            if (in.acceptIgnoringCase(words.get(i))) {
                return i;
            }
        }
        throw invalid(item);
    }

    private void set(Slot slot, Placeholder item, int value) {
        setAdjusted(slot, item, value, IntUnaryOperator.identity());
    }

    /** As in PostgreSQL, a repeated field must equal the stored value before it is adjusted. */
    private void setAdjusted(Slot slot, Placeholder item, int value, IntUnaryOperator adjustment) {
        if (reading.get(slot) != 0 && reading.get(slot) != value) {
            throw new SqlException(
                    SqlState.INVALID_DATETIME_FORMAT,
                    "conflicting values for \"" + item.spelling() + "\" field in formatting string");
        }
        reading.replace(slot, adjustment.applyAsInt(value));
    }

    private SqlException invalid(Placeholder item) {
        String rest = text.substring(in.position());
        return new SqlException(
                SqlState.INVALID_DATETIME_FORMAT, "invalid value \"" + rest + "\" for \"" + item.spelling() + "\"");
    }
}
