package io.headgate.console.view;

import io.headgate.console.data.StatusLevel;
import io.headgate.telemetry.DisplayText;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Formats values for people. An unknown value is a dash, never 0. Stateless. */
public final class Formats {
    public static final String UNKNOWN = "–";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Formats() {}

    /** Returns one line of at most {@code maxChars} characters and an ellipsis, without control characters. */
    public static String line(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return DisplayText.text(text);
        }
        int end = Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars;
        return DisplayText.text(text.substring(0, end)) + "…";
    }

    /** Returns a text with a capital first letter, unless it begins with a URL. */
    public static String sentence(String text) {
        return text.isEmpty() || text.startsWith("http")
                ? text
                : Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    /** Returns a number with thousands separators. */
    public static String count(long count) {
        var text = new StringBuilder(Long.toString(count));
        for (int at = text.length() - 3; at > (count < 0 ? 1 : 0); at -= 3) {
            text.insert(at, ',');
        }
        return text.toString();
    }

    /** Returns {@code 1 node} or {@code 3 nodes}. */
    public static String count(long count, String noun) {
        return count(count) + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns three significant digits, such as {@code 0.25} or {@code 12.5k}. */
    public static String compact(double value) {
        if (!Double.isFinite(value)) {
            return UNKNOWN;
        }
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(3));
        int thousands = Math.clamp((rounded.precision() - rounded.scale() - 1) / 3, 0, 3);
        return rounded.movePointLeft(3 * thousands).stripTrailingZeros().toPlainString()
                + List.of("", "k", "M", "G").get(thousands);
    }

    public static String withUnit(double value, String unit) {
        return Double.isFinite(value) ? compact(value) + unit : UNKNOWN;
    }

    public static String millis(double millis) {
        return millis >= 999.5 ? withUnit(millis / 1_000, " s") : withUnit(millis, " ms");
    }

    /** Returns a percentile with two digits and a tilde, because it is interpolated in a wide bucket. */
    public static String roughMillis(double millis) {
        if (!Double.isFinite(millis)) {
            return UNKNOWN;
        }
        double step = millis < 10 ? 0.1 : millis < 100 ? 1 : millis < 1_000 ? 10 : 100;
        return "~" + millis(step * Math.max(1, Math.rint(millis / step)));
    }

    public static String percent(long part, long whole) {
        return withUnit(100.0 * part / whole, "%");
    }

    public static String bytes(long bytes) {
        int unit = 0;
        double value = (double) bytes;
        for (; value >= 999.5 && unit < BYTE_UNITS.size() - 1; unit++) {
            value /= 1_024;
        }
        return compact(value) + " " + BYTE_UNITS.get(unit);
    }

    /** Returns a duration in the largest unit of which it has at least two. */
    public static String duration(Duration duration) {
        Duration length = duration.abs();
        if (length.toDays() >= 2) {
            return length.toDays() + " days";
        }
        if (length.toHours() >= 2) {
            return length.toHours() + " h";
        }
        return length.toMinutes() >= 2 ? length.toMinutes() + " min" : length.toSeconds() + " s";
    }

    /** Returns {@code 3 min ago} or {@code in 40 days}. */
    public static String relative(Instant time, Instant now) {
        Duration since = Duration.between(time, now);
        return since.isNegative() ? "in " + duration(since) : duration(since) + " ago";
    }

    public static String time(Instant time) {
        return TIME.format(time);
    }

    /** Returns the CSS class of a level. */
    static String style(StatusLevel level) {
        return level.name().toLowerCase(Locale.ROOT);
    }
}
