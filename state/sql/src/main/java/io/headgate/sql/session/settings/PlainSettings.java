package io.headgate.sql.session.settings;

import io.headgate.sql.value.SessionSetting;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Creates the parameters whose values are booleans, numbers, strings or one of several words. */
final class PlainSettings {
    private static final Pattern RADIX_PREFIXED =
            Pattern.compile("^\\s*+([+-]?0(?:[xX]\\p{XDigit}{1,15}+|[0-7]{1,20}+))(?![\\d.eE])");

    private PlainSettings() {}

    /** Creates a parameter from the fields of a line of {@code parameters.tsv}. */
    static SettingDefinition fromRow(String[] row) {
        String[] fields = Arrays.copyOf(row, 8);
        Arrays.fill(fields, row.length, fields.length, "");
        String name = fields[0];
        var handling = SettingDefinition.Handling.valueOf(fields[1].toUpperCase(Locale.ROOT));
        String type = fields[2];
        String initial = fields[3];
        String unit = fields[4];
        String minimum = fields[5];
        String maximum = fields[6];
        List<String> choices = fields[7].isEmpty() ? List.of() : List.of(fields[7].split(",", -1));
        SessionSetting<?> setting = switch (type) {
            case "bool" -> bool(name, initial.equals("on"));
            case "integer" ->
                integer(name, Long.parseLong(initial), unit, Long.parseLong(minimum), Long.parseLong(maximum));
            case "real" ->
                real(name, Double.parseDouble(initial), unit, Double.parseDouble(minimum), Double.parseDouble(maximum));
            case "enum" -> choice(name, initial, choices);
            default -> text(name, initial);
        };
        return new SettingDefinition(setting, handling, type, unit, minimum, maximum, choices);
    }

    static SessionSetting<String> text(String name, String initial) {
        return new SessionSetting<>(name, initial, (text, _) -> text, value -> value);
    }

    static SessionSetting<Boolean> bool(String name, boolean initial) {
        return new SessionSetting<>(
                name,
                initial,
                (text, _) -> parseBool(text).orElseThrow(() -> SessionSetting.invalidValue(name, text, "on or off")),
                value -> value ? "on" : "off");
    }

    static SessionSetting<Long> integer(String name, long initial, String unit, long minimum, long maximum) {
        return new SessionSetting<>(
                name,
                initial,
                (text, _) ->
                        (long) inRange(name, text, Math.rint(number(name, inDecimal(text), unit)), minimum, maximum),
                value -> value <= 0 || unit.isEmpty() ? value.toString() : SettingUnits.format(value, unit));
    }

    private static SessionSetting<Double> real(
            String name, double initial, String unit, double minimum, double maximum) {
        return new SessionSetting<>(
                name,
                initial,
                (text, _) -> inRange(name, text, number(name, text, unit), minimum, maximum),
                value -> SettingUnits.format(value, unit));
    }

    private static SessionSetting<String> choice(String name, String initial, List<String> choices) {
        return new SessionSetting<>(name, initial, (text, _) -> parseChoice(name, text, choices), value -> value);
    }

    private static String parseChoice(String name, String text, List<String> choices) {
        String word = text.toLowerCase(Locale.ROOT);
        String canonical = switch (word) {
            case "true", "yes", "1" -> "on";
            case "false", "no", "0" -> "off";
            case "debug" -> "debug2";
            default -> word;
        };
        // PostgreSQL accepts this message level without listing it.
        boolean isUnlisted = canonical.equals("info") && choices.contains("notice");
        if (!choices.contains(canonical) && !isUnlisted) {
            throw SessionSetting.invalidValue(name, text, String.join(", ", choices));
        }
        return canonical;
    }

    private static Optional<Boolean> parseBool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> Optional.of(true);
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Rewrites a leading hexadecimal or octal integer, which is written as in C. */
    private static String inDecimal(String text) {
        return RADIX_PREFIXED
                .matcher(text)
                .replaceFirst(number -> Long.decode(number.group(1)).toString());
    }

    private static double number(String name, String text, String unit) {
        String expected = unit.isEmpty() ? "a number" : "a number with an optional unit";
        return SettingUnits.parse(text, unit).orElseThrow(() -> SessionSetting.invalidValue(name, text, expected));
    }

    private static double inRange(String name, String text, double value, Number minimum, Number maximum) {
        if (value < minimum.doubleValue() || value > maximum.doubleValue()) {
            throw SessionSetting.invalidValue(name, text, minimum + ".." + maximum);
        }
        return value;
    }
}
