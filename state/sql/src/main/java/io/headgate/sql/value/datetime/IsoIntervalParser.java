package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads an ISO 8601 duration. The date and the time each have designators ({@code P1Y2M3DT4H}), separators ({@code
 * P0001-02-03T04:05:06}) or neither ({@code P00010203T040506}). Confined to one thread.
 */
final class IsoIntervalParser {
    private static final Pattern NUMBER = Pattern.compile("-?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

    /** The other forms that C's {@code strtod}, and so PostgreSQL, reads as a number. */
    private static final Pattern NOT_DECIMAL = Pattern.compile("(?i)-?0x\\.?\\p{XDigit}|-inf|-nan");

    /** Larger numbers have no exact integer part as a double. */
    private static final double MAX_QUANTITY = 1e15;

    private static final Section DATE = new Section(
            "YMDW", List.of(DateTimeUnit.YEAR, DateTimeUnit.MONTH, DateTimeUnit.DAY, DateTimeUnit.WEEK), '-', 8);
    private static final Section TIME =
            new Section("HMS", List.of(DateTimeUnit.HOUR, DateTimeUnit.MINUTE, DateTimeUnit.SECOND), ':', 6);

    /** The syntax of the date or of the time. The first three units are those of the forms without designators. */
    private record Section(String designators, List<DateTimeUnit> units, char separator, int compactDigits) {}

    private final DateTimeInput input;
    private final String text;
    private final Matcher number;
    private final IntervalSum sum = new IntervalSum();
    private int position = 1;

    private IsoIntervalParser(DateTimeInput input) {
        this.input = input;
        text = input.text();
        number = NUMBER.matcher(text);
    }

    static IntervalValue parse(DateTimeInput input) {
        if (input.text().length() < 2) {
            throw input.malformed();
        }
        if (input.text().length() > SqlLimits.MAX_ISO_DURATION_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "ISO 8601 duration is too long (expected: at most " + SqlLimits.MAX_ISO_DURATION_LENGTH
                            + " characters)");
        }
        var parser = new IsoIntervalParser(input);
        parser.section(DATE);
        while (parser.accept('T')) {
            parser.section(TIME);
        }
        return parser.sum.toInterval();
    }

    private void section(Section section) {
        for (boolean isFirst = true; !atEndOfSection(); isFirst = false) {
            double value = number();
            int designator = atEndOfSection() ? -1 : section.designators.indexOf(text.charAt(position));
            if (designator >= 0) {
                position++;
                add(section.units.get(designator), value);
            } else if (isFirst && (atEndOfSection() || text.charAt(position) == section.separator)) {
                withoutDesignators(section, value);
                if (position < text.length() && !(section.equals(DATE) && atEndOfSection())) {
                    throw input.malformed();
                }
            } else {
                throw input.malformed();
            }
        }
    }

    private void withoutDesignators(Section section, double first) {
        int digits = new FieldScanner(number.group(1), input).skip(FieldScanner::isDigit);
        if (atEndOfSection() && digits == section.compactDigits) {
            long whole = (long) first;
            sum.add(section.units.get(0), whole / 10_000, 0);
            sum.add(section.units.get(1), whole / 100 % 100, 0);
            sum.add(section.units.get(2), whole % 100, 0);
            sum.add(section.equals(DATE) ? DateTimeUnit.DAY : DateTimeUnit.MICROSECOND, 0, first - whole);
            return;
        }
        add(section.units.getFirst(), first);
        for (int i = 1; i < 3 && accept(section.separator); i++) {
            add(section.units.get(i), number());
        }
    }

    private double number() {
        if (NOT_DECIMAL.matcher(text).region(position, text.length()).lookingAt()) {
            throw SqlException.unsupported("a number that is not decimal in an ISO 8601 duration");
        }
        if (!number.region(position, text.length()).lookingAt()) {
            throw input.malformed();
        }
        position = number.end();
        double value = Double.parseDouble(number.group());
        if (Math.abs(value) > MAX_QUANTITY) {
            throw Double.isInfinite(value) ? input.malformed() : input.fieldOverflow();
        }
        return value;
    }

    private void add(DateTimeUnit unit, double value) {
        sum.add(unit, (long) value, value - (long) value);
    }

    private boolean accept(char c) {
        boolean matches = position < text.length() && text.charAt(position) == c;
        position += matches ? 1 : 0;
        return matches;
    }

    private boolean atEndOfSection() {
        return position == text.length() || text.charAt(position) == 'T';
    }
}
