package io.headgate.sql.session.settings;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the values of numeric parameters, which may have a unit of time or memory. */
final class SettingUnits {
    private static final Pattern NUMBER =
            Pattern.compile("\\s*([+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d+)?)\\s*([a-zA-Z]*)\\s*");

    private record Unit(String name, long size) {}

    private static final List<Unit> TIME = List.of(
            new Unit("d", 86_400_000_000L),
            new Unit("h", 3_600_000_000L),
            new Unit("min", 60_000_000),
            new Unit("s", 1_000_000),
            new Unit("ms", 1_000),
            new Unit("us", 1));

    private static final List<Unit> MEMORY = List.of(
            new Unit("TB", 1L << 40),
            new Unit("GB", 1L << 30),
            new Unit("MB", 1L << 20),
            new Unit("kB", 1L << 10),
            new Unit("B", 1));

    private static final Unit PAGE = new Unit("8kB", 8L << 10);

    private SettingUnits() {}

    /** Returns the value in the parameter's base unit; empty if the text is no number with a suitable unit. */
    static OptionalDouble parse(String text, String baseUnit) {
        Matcher matcher = NUMBER.matcher(text);
        if (!matcher.matches()) {
            return OptionalDouble.empty();
        }
        double number = Double.parseDouble(matcher.group(1));
        String written = matcher.group(2);
        if (written.isEmpty()) {
            return OptionalDouble.of(number);
        }
        List<Unit> units = family(baseUnit);
        for (int i = 0; i < units.size(); i++) {
            if (units.get(i).name().equals(written)) {
                // A fraction is rounded to the next smaller unit.
                double step = units.get(Math.min(i + 1, units.size() - 1)).size();
                double steps = number * units.get(i).size() / step;
                return OptionalDouble.of((i + 1 < units.size() ? Math.rint(steps) : steps) * step / size(baseUnit));
            }
        }
        return OptionalDouble.empty();
    }

    /** Formats a value in the largest unit that divides it. */
    static String format(double value, String baseUnit) {
        if (value > 0) {
            for (Unit unit : family(baseUnit)) {
                double converted = value * size(baseUnit) / unit.size();
                if (converted == Math.rint(converted)) {
                    return (long) converted + unit.name();
                }
            }
        }
        return format(value);
    }

    /** Formats a number like C's {@code %g}. */
    static String format(double value) {
        BigDecimal rounded = new BigDecimal(value, new MathContext(6)).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= -4 && exponent < 6) {
            return rounded.toPlainString();
        }
        return rounded.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
    }

    private static List<Unit> family(String baseUnit) {
        return baseUnit.isEmpty() ? List.of() : baseUnit.endsWith("B") ? MEMORY : TIME;
    }

    private static long size(String baseUnit) {
        return family(baseUnit).stream()
                .filter(unit -> unit.name().equals(baseUnit))
                .findFirst()
                .orElse(PAGE)
                .size();
    }
}
