package io.headgate.sql.value.datetime;

import java.util.List;
import java.util.Map;

/** Writes one interval in a format of {@code IntervalStyle}. Confined to one thread. */
final class IntervalFormatter {
    private final StringBuilder out = new StringBuilder();
    private final long years;
    private final long months;
    private final long days;
    private final long time;

    private IntervalFormatter(IntervalValue value) {
        years = value.months() / 12;
        months = value.months() % 12;
        days = value.days();
        time = value.micros();
    }

    static String format(IntervalValue value, IntervalStyle style) {
        var formatter = new IntervalFormatter(value);
        boolean isZero = value.equals(IntervalValue.ZERO);
        return switch (style) {
            case POSTGRES -> isZero ? "00:00:00" : formatter.postgres();
            case POSTGRES_VERBOSE -> isZero ? "@ 0" : formatter.verbose();
            case SQL_STANDARD -> isZero ? "0" : formatter.standard();
            case ISO_8601 -> isZero ? "PT0S" : formatter.iso();
        };
    }

    /** A positive part has a sign only after a negative one, so that every style reads the text alike. */
    private String postgres() {
        long previous = 0;
        for (var part : List.of(Map.entry("year", years), Map.entry("mon", months), Map.entry("day", days))) {
            long value = part.getValue();
            quantity(previous < 0 && value > 0 ? "+" : "", value, part.getKey());
            previous = value == 0 ? previous : value;
        }
        if (time != 0) {
            DateTimeText.appendTime(out.append(time < 0 ? " -" : previous < 0 ? " +" : " "), time);
        }
        return out.substring(1);
    }

    /** If the first part is negative, all are negated and {@code ago} follows. */
    private String verbose() {
        long first = years != 0 ? years : months != 0 ? months : days != 0 ? days : time;
        int sign = Long.signum(first);
        out.append('@');
        quantity("", sign * years, "year");
        quantity("", sign * months, "mon");
        quantity("", sign * days, "day");
        quantity("", sign * (time / Micros.HOUR), "hour");
        quantity("", sign * (time / Micros.MINUTE % 60), "min");
        long micros = sign * (time % Micros.MINUTE);
        if (micros != 0) {
            DateTimeText.appendSeconds(out.append(micros < 0 ? " -" : " "), micros, 1);
            out.append(Math.abs(micros) == Micros.SECOND ? " sec" : " secs");
        }
        return out.append(sign < 0 ? " ago" : "").toString();
    }

    private void quantity(String sign, long value, String unit) {
        if (value != 0) {
            out.append(' ').append(sign).append(value).append(' ').append(unit).append(value == 1 ? "" : "s");
        }
    }

    /** The standard has year-month and day-time intervals with one sign. Any other gets three explicit signs. */
    private String standard() {
        boolean hasMonths = years != 0 || months != 0;
        String yearMonth = Math.abs(years) + "-" + Math.abs(months);
        if (hasMonths && days == 0 && time == 0) {
            return (years + months < 0 ? "-" : "") + yearMonth;
        }
        if (hasMonths || Long.signum(days) * Long.signum(time) < 0) {
            out.append(sign(years + months)).append(yearMonth).append(' ');
            out.append(sign(days)).append(Math.abs(days)).append(' ').append(sign(time));
        } else {
            out.append(days < 0 || time < 0 ? "-" : "").append(days == 0 ? "" : Math.abs(days) + " ");
        }
        return DateTimeText.appendTime(out, time, 1).toString();
    }

    private static char sign(long value) {
        return value < 0 ? '-' : '+';
    }

    private String iso() {
        out.append('P');
        designated(years, 'Y');
        designated(months, 'M');
        designated(days, 'D');
        out.append(time == 0 ? "" : "T");
        designated(time / Micros.HOUR, 'H');
        designated(time / Micros.MINUTE % 60, 'M');
        long micros = time % Micros.MINUTE;
        if (micros != 0) {
            DateTimeText.appendSeconds(out.append(micros < 0 ? "-" : ""), micros, 1)
                    .append('S');
        }
        return out.toString();
    }

    private void designated(long value, char designator) {
        if (value != 0) {
            out.append(value).append(designator);
        }
    }
}
