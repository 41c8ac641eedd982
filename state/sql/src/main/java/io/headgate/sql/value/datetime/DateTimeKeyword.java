package io.headgate.sql.value.datetime;

import java.time.DayOfWeek;
import java.time.Month;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A word of date and time input, other than a time zone. */
sealed interface DateTimeKeyword {
    Map<String, DateTimeKeyword> BY_WORD = table();

    record MonthName(int month) implements DateTimeKeyword {}

    /** A prefix that gives the next number its meaning, as in {@code J2451187} or {@code y2001m02d04}. */
    record Label(DateTimeUnit unit) implements DateTimeKeyword {}

    enum Plain implements DateTimeKeyword {
        NOW,
        TODAY,
        TOMORROW,
        YESTERDAY,
        ALLBALLS,
        EPOCH,
        INFINITY,
        NEGATIVE_INFINITY,
        AM,
        PM,
        AD,
        BC,
        DST,
        /** The {@code T} of ISO 8601. */
        TIME_FOLLOWS,
        WEEKDAY,
        NOISE
    }

    /** Finds a keyword in lower case. */
    static @Nullable DateTimeKeyword of(String word) {
        return BY_WORD.get(word);
    }

    private static Map<String, DateTimeKeyword> table() {
        var table = new HashMap<String, DateTimeKeyword>();
        for (Plain plain : EnumSet.range(Plain.NOW, Plain.DST)) {
            table.put(
                    plain == Plain.NEGATIVE_INFINITY
                            ? "-infinity"
                            : plain.name().toLowerCase(Locale.ROOT),
                    plain);
        }
        for (Month month : Month.values()) {
            putName(table, month.name(), new MonthName(month.getValue()));
        }
        for (DayOfWeek day : DayOfWeek.values()) {
            putName(table, day.name(), Plain.WEEKDAY);
        }
        List.of("tues", "weds", "thur", "thurs").forEach(word -> table.put(word, Plain.WEEKDAY));
        List.of("at", "on").forEach(word -> table.put(word, Plain.NOISE));
        for (String word : List.of("y", "d", "h", "mm", "s", "j", "jd", "julian", "dow", "doy", "isodow", "isoyear")) {
            table.put(word, new Label(DateTimeUnit.field(word).orElseThrow()));
        }
        table.put("m", new Label(DateTimeUnit.MONTH));
        table.put("sept", new MonthName(9));
        table.put("t", Plain.TIME_FOLLOWS);
        return Map.copyOf(table);
    }

    private static void putName(Map<String, DateTimeKeyword> table, String name, DateTimeKeyword keyword) {
        String word = name.toLowerCase(Locale.ROOT);
        table.put(word, keyword);
        table.put(word.substring(0, 3), keyword);
    }
}
