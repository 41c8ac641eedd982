package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.SessionSetting;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** A value of the setting {@code DateStyle}: the output format, and the order of day, month and year. */
public record DateStyle(Format format, Order order) {
    /** The output formats. */
    public enum Format {
        ISO("ISO"),
        SQL("SQL"),
        POSTGRES("Postgres"),
        GERMAN("German");

        private final String label;

        Format(String label) {
            this.label = label;
        }
    }

    /** The orders in which ambiguous input is read. */
    public enum Order {
        MDY,
        DMY,
        YMD
    }

    static final DateStyle DEFAULT = new DateStyle(Format.ISO, Order.MDY);

    /** Parses a list of keywords. The part that it does not mention keeps its current value. */
    static DateStyle parse(String text, DateStyle current) {
        Set<Format> formats = EnumSet.noneOf(Format.class);
        Set<Order> orders = EnumSet.noneOf(Order.class);
        DateStyle fallback = current;
        for (String item : text.isBlank() ? new String[0] : text.split(",", -1)) {
            String word = unquote(item.strip()).toUpperCase(Locale.ROOT);
            switch (word) {
                case "ISO", "SQL" -> formats.add(Format.valueOf(word));
                case "GERMAN" -> {
                    formats.add(Format.GERMAN);
                    fallback = new DateStyle(Format.GERMAN, Order.DMY);
                }
                case "YMD", "DMY", "MDY" -> orders.add(Order.valueOf(word));
                case "US" -> orders.add(Order.MDY);
                case "DEFAULT" -> fallback = DEFAULT;
                case String _ when word.startsWith("POSTGRES") -> formats.add(Format.POSTGRES);
                case String _ when word.startsWith("EURO") -> orders.add(Order.DMY);
                case String _ when word.startsWith("NONEURO") -> orders.add(Order.MDY);
                default -> throw invalid(text);
            }
        }
        if (formats.size() > 1 || orders.size() > 1) {
            throw invalid(text);
        }
        return new DateStyle(
                formats.stream().findAny().orElse(fallback.format),
                orders.stream().findAny().orElse(fallback.order));
    }

    private static String unquote(String word) {
        return word.length() > 1 && word.startsWith("\"") && word.endsWith("\"")
                ? word.substring(1, word.length() - 1)
                : word;
    }

    private static SqlException invalid(String text) {
        return SessionSetting.invalidValue(
                "DateStyle", text, "one of ISO, SQL, Postgres and German, and one of MDY, DMY and YMD");
    }

    @Override
    public String toString() {
        return format.label + ", " + order;
    }
}
