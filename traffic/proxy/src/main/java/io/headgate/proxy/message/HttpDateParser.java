package io.headgate.proxy.message;

import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Parses the dates of RFC 9110, section 5.6.7, ignoring case as RFC 9111, section 4.2 advises. It uses no exceptions,
 * because invalid dates such as {@code Expires: 0} are common.
 */
public final class HttpDateParser {
    /**
     * The layouts after the weekday: IMF-fixdate, RFC 850 and two of asctime. {@code d}, {@code y}, {@code h}, {@code
     * m} and {@code s} stand for digits, and {@code b} for the letters of the month.
     */
    private static final List<String> LAYOUTS = List.of(
            ", dd bbb yyyy hh:mm:ss GMT", ", dd-bbb-yy hh:mm:ss GMT", " bbb dd hh:mm:ss yyyy", " bbb  d hh:mm:ss yyyy");

    private static final List<String> WEEKDAYS =
            List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final int ABBREVIATION_LENGTH = 3;

    private HttpDateParser() {}

    /** Returns the seconds since the epoch; empty if the text is null or no date. */
    public static OptionalLong parse(@Nullable String text) {
        if (text != null) {
            for (String layout : LAYOUTS) {
                int start = text.length() - layout.length();
                if (start >= ABBREVIATION_LENGTH && fits(text, start, layout) && startsWithWeekday(text, start)) {
                    return seconds(text, start, layout);
                }
            }
        }
        return OptionalLong.empty();
    }

    private static boolean fits(String text, int start, String layout) {
        for (int i = 0; i < layout.length(); i++) {
            char c = text.charAt(start + i);
            boolean fits = switch (layout.charAt(i)) {
                case 'd', 'y', 'h', 'm', 's' -> c >= '0' && c <= '9';
                case 'b' -> true;
                default -> Character.toUpperCase(c) == layout.charAt(i);
            };
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    private static boolean startsWithWeekday(String text, int length) {
        for (String day : WEEKDAYS) {
            if ((length == ABBREVIATION_LENGTH || length == day.length())
                    && text.regionMatches(/* ignoreCase= */ true, 0, day, 0, length)) {
                return true;
            }
        }
        return false;
    }

    private static OptionalLong seconds(String text, int start, String layout) {
        int year = number(text, start, layout, 'y');
        if (!layout.contains("yyyy")) {
            year += year < 70 ? 2000 : 1900;
        }
        int month = month(text, start + layout.indexOf('b'));
        int day = number(text, start, layout, 'd');
        int hour = number(text, start, layout, 'h');
        int minute = number(text, start, layout, 'm');
        int second = number(text, start, layout, 's');
        boolean isDate = month > 0 && day > 0 && day <= Month.of(month).length(Year.isLeap(year));
        return isDate && hour < 24 && minute < 60 && second <= 60
                ? OptionalLong.of(((LocalDate.of(year, month, day).toEpochDay() * 24 + hour) * 60 + minute) * 60
                        + second)
                : OptionalLong.empty();
    }

    private static int number(String text, int start, String layout, char letter) {
        return Integer.parseInt(text, start + layout.indexOf(letter), start + layout.lastIndexOf(letter) + 1, 10);
    }

    /** Returns {@code 1..12}, or 0 if no month is named at {@code at}. */
    private static int month(String text, int at) {
        for (int i = 0; i < MONTHS.length(); i += ABBREVIATION_LENGTH) {
            if (text.regionMatches(/* ignoreCase= */ true, at, MONTHS, i, ABBREVIATION_LENGTH)) {
                return i / ABBREVIATION_LENGTH + 1;
            }
        }
        return 0;
    }
}
