package io.headgate.sql.session;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingDefinition;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.SessionSetting;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Registers the functions that read and change run-time parameters. */
final class SettingFunctions {
    private SettingFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("current_setting", TEXT).general(arguments -> show(arguments, /* isMissingOk= */ false));
        table.function("current_setting", TEXT, BOOL).general(arguments -> show(arguments, arguments.bool(1)));
        table.function("set_config", TEXT, TEXT, BOOL).general(SettingFunctions::set);
        table.function("pg_show_all_settings")
                .setReturning(arguments -> SettingTable.visible().stream()
                        .map(definition -> describe(arguments, definition, definition.setting()))
                        .iterator());
    }

    private static @Nullable String show(FunctionArguments arguments, boolean isMissingOk) {
        SessionSettings settings = SessionContext.of(arguments).settings();
        String name = arguments.text(0);
        return isMissingOk && settings.find(name).isEmpty() ? null : settings.show(settings.require(name));
    }

    private static String set(FunctionArguments arguments) {
        if (arguments.isNull(0)) {
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "SET requires parameter name");
        }
        return new SettingChanges(SessionContext.of(arguments))
                .set(arguments.text(0), (String) arguments.value(1), Boolean.TRUE.equals(arguments.value(2)));
    }

    private static <T> RowValue describe(
            FunctionArguments arguments, SettingDefinition definition, SessionSetting<T> setting) {
        SessionSettings settings = SessionContext.of(arguments).settings();
        Function<T, String> inBaseUnit =
                value -> value instanceof Long ? value.toString() : settings.format(setting, value);
        T value = settings.get(setting);
        T reset = settings.resetValue(setting);
        return SessionFunctions.row(
                arguments,
                definition.name(),
                inBaseUnit.apply(value),
                emptyToNull(definition.unit()),
                /* category */ "",
                /* short_desc */ "",
                /* extra_desc */ null,
                definition.handling() == SettingDefinition.Handling.CONSTANT ? "internal" : "user",
                definition.type(),
                source(settings, setting),
                emptyToNull(definition.minimum()),
                emptyToNull(definition.maximum()),
                definition.choices().isEmpty() ? null : ArrayValue.of(definition.choices()),
                inBaseUnit.apply(setting.initial()),
                inBaseUnit.apply(reset),
                /* sourcefile */ null,
                /* sourceline */ null,
                /* pending_restart */ false);
    }

    private static <T> String source(SessionSettings settings, SessionSetting<T> setting) {
        T value = settings.get(setting);
        if (!value.equals(settings.resetValue(setting))) {
            return "session";
        }
        if (!value.equals(settings.configuredValue(setting))) {
            return "client";
        }
        return value.equals(setting.initial()) ? "default" : "configuration file";
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
