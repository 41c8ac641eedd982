package io.headgate.sql.value.datetime;

import io.headgate.sql.value.SessionSetting;
import java.util.Locale;

/** The values of the setting {@code IntervalStyle}. */
public enum IntervalStyle {
    POSTGRES,
    POSTGRES_VERBOSE,
    SQL_STANDARD,
    ISO_8601;

    static IntervalStyle parse(String text) {
        for (IntervalStyle style : values()) {
            if (style.name().equalsIgnoreCase(text)) {
                return style;
            }
        }
        throw SessionSetting.invalidValue(
                "IntervalStyle", text, "postgres, postgres_verbose, sql_standard or iso_8601");
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
