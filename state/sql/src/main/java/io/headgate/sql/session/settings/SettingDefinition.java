package io.headgate.sql.session.settings;

import io.headgate.sql.value.SessionSetting;
import java.util.List;

/**
 * A run-time parameter with the facts that {@code pg_settings} shows.
 *
 * @param type {@code bool}, {@code integer}, {@code real}, {@code enum} or {@code string}
 * @param unit empty if there is none, like {@code minimum} and {@code maximum}
 */
public record SettingDefinition(
        SessionSetting<?> setting,
        Handling handling,
        String type,
        String unit,
        String minimum,
        String maximum,
        List<String> choices) {
    /** The ways in which Headgate handles a parameter of PostgreSQL. */
    public enum Handling {
        /** The value takes effect. */
        APPLIED,
        /** Any valid value is accepted, because it changes no result. */
        IGNORED,
        /** Other values than the default would change results, and are not supported. */
        DEFAULT_ONLY,
        /** The value can only be read. */
        CONSTANT,
        /** The parameter configures a part of PostgreSQL's server that Headgate lacks. */
        ABSENT
    }

    static SettingDefinition of(SessionSetting<?> setting, Handling handling, String type) {
        return new SettingDefinition(setting, handling, type, "", "", "", List.of());
    }

    public String name() {
        return setting.name();
    }
}
