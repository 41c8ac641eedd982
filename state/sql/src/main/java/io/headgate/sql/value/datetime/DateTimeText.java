package io.headgate.sql.value.datetime;

import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/** Writes dates, times and timestamps in the formats of {@code DateStyle}. */
final class DateTimeText {
    private DateTimeText() {}

    static String date(int date, DateStyle style) {
        if (!Dates.isFinite(date)) {
            return infinity(date);
        }
        LocalDate day = JavaTime.toLocalDate(date);
        return withEra(appendDate(new StringBuilder(), day, style), day);
    }

    /** Formats a timestamp, in a zone if it is one with time zone. */
    static String timestamp(long timestamp, @Nullable SqlTimeZone zone, DateStyle style) {
        if (!Timestamps.isFinite(timestamp)) {
            return infinity(timestamp);
        }
        int offset = zone == null ? 0 : zone.offsetAt(timestamp);
        long local = timestamp + offset * Micros.SECOND;
        int date = Dates.ofTimestamp(local);
        LocalDate day = JavaTime.toLocalDate(date);
        long time = Math.floorMod(local, Micros.DAY);
        var out = new StringBuilder(32);
        if (style.format() == DateStyle.Format.POSTGRES) {
            String month = Dates.monthName(day.getMonthValue()).substring(0, 3);
            out.append(Dates.dayName(Dates.dayOfWeek(date)), 0, 3).append(' ');
            if (style.order() == DateStyle.Order.DMY) {
                pad(out, day.getDayOfMonth(), 2).append(' ').append(month);
            } else {
                pad(out.append(month).append(' '), day.getDayOfMonth(), 2);
            }
            pad(appendTime(out.append(' '), time).append(' '), Dates.yearOfEra(day.getYear()), 4);
        } else {
            appendTime(appendDate(out, day, style).append(' '), time);
        }
        if (zone != null && style.format() == DateStyle.Format.ISO) {
            out.append(offset(offset));
        } else if (zone != null) {
            String abbreviation = zone.designationAt(timestamp).abbreviation();
            out.append(' ').append(abbreviation, 0, Math.min(abbreviation.length(), 10));
        }
        return withEra(out, day);
    }

    static String time(long time) {
        return appendTime(new StringBuilder(), time).toString();
    }

    /** Formats an offset, with minutes and seconds only where needed. */
    static String offset(int offsetSeconds) {
        int seconds = Math.abs(offsetSeconds);
        StringBuilder out = pad(new StringBuilder(offsetSeconds < 0 ? "-" : "+"), seconds / 3_600, 2);
        if (seconds % 3_600 != 0) {
            pad(out.append(':'), seconds / 60 % 60, 2);
        }
        if (seconds % 60 != 0) {
            pad(out.append(':'), seconds % 60, 2);
        }
        return out.toString();
    }

    static String infinity(long value) {
        return value < 0 ? "-infinity" : "infinity";
    }

    static String withEra(StringBuilder out, LocalDate day) {
        return out.append(day.getYear() > 0 ? "" : " BC").toString();
    }

    static StringBuilder appendDate(StringBuilder out, LocalDate date, DateStyle style) {
        int year = Dates.yearOfEra(date.getYear());
        int month = date.getMonthValue();
        int day = date.getDayOfMonth();
        if (style.format() == DateStyle.Format.ISO) {
            return pad(pad(pad(out, year, 4).append('-'), month, 2).append('-'), day, 2);
        }
        boolean isDayFirst = style.order() == DateStyle.Order.DMY || style.format() == DateStyle.Format.GERMAN;
        char separator = switch (style.format()) {
            case SQL -> '/';
            case GERMAN -> '.';
            case ISO, POSTGRES -> '-';
        };
        pad(out, isDayFirst ? day : month, 2).append(separator);
        pad(out, isDayFirst ? month : day, 2).append(separator);
        return pad(out, year, 4);
    }

    /** Appends the magnitude of a time as {@code hh:mm:ss[.f]}. */
    static StringBuilder appendTime(StringBuilder out, long time) {
        return appendTime(out, time, 2);
    }

    static StringBuilder appendTime(StringBuilder out, long time, int hourDigits) {
        pad(out, Math.abs(time / Micros.HOUR), hourDigits).append(':');
        pad(out, Math.abs(time / Micros.MINUTE % 60), 2).append(':');
        return appendSeconds(out, time % Micros.MINUTE, 2);
    }

    /** Appends the magnitude of microseconds as seconds, without trailing zeros. */
    static StringBuilder appendSeconds(StringBuilder out, long micros, int digits) {
        pad(out, Math.abs(micros / Micros.SECOND), digits);
        long fraction = Math.abs(micros % Micros.SECOND);
        if (fraction == 0) {
            return out;
        }
        int places = Timestamps.MAX_PRECISION;
        for (; fraction % 10 == 0; fraction /= 10) {
            places--;
        }
        return pad(out.append('.'), fraction, places);
    }

    private static StringBuilder pad(StringBuilder out, long value, int digits) {
        long limit = 10;
        for (int i = 1; i < digits; i++, limit *= 10) {
            if (value < limit) {
                out.append('0');
            }
        }
        return out.append(value);
    }
}
