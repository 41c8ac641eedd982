package io.headgate.sql.session.settings;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.settings.SettingDefinition.Handling;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.SqlLocale;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The values of one session's run-time parameters. Confined to the session's thread.
 *
 * <p>The values are an immutable {@link State}, so a transaction or savepoint rolls them back by keeping a reference.
 */
@SuppressWarnings("ReferenceEquality") // The maps are never changed, so identity is a cheap test for changes.
public final class SessionSettings {
    private static final String NAME_PART = "[A-Za-z_\\x80-\\x{10FFFF}][\\w$\\x80-\\x{10FFFF}]*+";
    private static final Pattern CUSTOM_NAME = Pattern.compile(NAME_PART + "(?:\\." + NAME_PART + ")++");

    /** The values that differ from the defaults: those in effect, and those that remain after a commit. */
    public static final class State {
        private final IdentityHashMap<SessionSetting<?>, Object> current;
        private final IdentityHashMap<SessionSetting<?>, Object> committed;

        private State(
                IdentityHashMap<SessionSetting<?>, Object> current,
                IdentityHashMap<SessionSetting<?>, Object> committed) {
            this.current = current;
            this.committed = committed;
        }
    }

    /** The values of the node's configuration that differ from the built-in defaults. */
    private final IdentityHashMap<SessionSetting<?>, Object> configured = new IdentityHashMap<>(0);

    /** The values of the configuration and the startup message, which {@code RESET} returns to. */
    private IdentityHashMap<SessionSetting<?>, Object> startup = new IdentityHashMap<>(0);

    private State state = new State(startup, startup);

    /** Parameters such as {@code app.user}, by name in lower case. As in PostgreSQL, they are never removed. */
    private final Map<String, SettingDefinition> custom = new HashMap<>();

    private Supplier<SqlLocale> locale = () -> SqlLocale.C;

    private Map<String, String> reported = Map.of();

    /** The values that {@link #reported} was computed from. */
    private @Nullable IdentityHashMap<SessionSetting<?>, Object> reportedFrom;

    @SuppressWarnings("unchecked") // Only set() stores values.
    public <T> T get(SessionSetting<T> setting) {
        Object value = state.current.get(setting);
        if (value != null) {
            return (T) value;
        }
        return setting.initial();
    }

    /** Returns the value that {@code RESET} sets. */
    @SuppressWarnings("unchecked") // Only set() stores values.
    public <T> T resetValue(SessionSetting<T> setting) {
        return (T) startup.getOrDefault(setting, setting.initial());
    }

    /** Returns the value that the session had before its startup message. */
    @SuppressWarnings("unchecked") // Only configure() stores values.
    public <T> T configuredValue(SessionSetting<T> setting) {
        return (T) configured.getOrDefault(setting, setting.initial());
    }

    /** Replaces a built-in default, before the startup message is applied. */
    public <T> void configure(SessionSetting<T> setting, T value) {
        if (!value.equals(setting.initial())) {
            configured.put(setting, value);
            set(setting, value, /* isLocal= */ false);
            keepAsStartupValues();
        }
    }

    /** Sets a value without any checks. A local one lasts until the transaction ends. */
    public <T> void set(SessionSetting<T> setting, T value, boolean isLocal) {
        IdentityHashMap<SessionSetting<?>, Object> current = with(state.current, setting, value);
        if (isLocal) {
            state = new State(current, state.committed);
        } else {
            boolean hasLocals = state.current != state.committed;
            state = new State(current, hasLocals ? with(state.committed, setting, value) : current);
        }
    }

    private static IdentityHashMap<SessionSetting<?>, Object> with(
            IdentityHashMap<SessionSetting<?>, Object> values, SessionSetting<?> setting, Object value) {
        var changed = new IdentityHashMap<>(values);
        changed.put(setting, value);
        return changed;
    }

    /** Finds a parameter that can be read. */
    public Optional<SessionSetting<?>> find(String name) {
        SettingDefinition definition = definition(name);
        if (definition != null && definition.handling() == Handling.ABSENT) {
            throw SqlException.unsupported("parameter \"" + definition.name() + "\"");
        }
        return definition == null ? Optional.empty() : Optional.of(definition.setting());
    }

    public SessionSetting<?> require(String name) {
        return find(name).orElseThrow(() -> unrecognized(name));
    }

    /** Returns a parameter that can be set, and creates it if it has a custom name. */
    public SessionSetting<?> changeable(String name) {
        SettingDefinition definition = definition(name);
        if (definition == null) {
            return createCustom(name);
        }
        if (definition.handling() == Handling.CONSTANT || definition.handling() == Handling.ABSENT) {
            throw new SqlException(
                    SqlState.CANT_CHANGE_RUNTIME_PARAM, "parameter \"" + definition.name() + "\" cannot be changed");
        }
        return definition.setting();
    }

    private @Nullable SettingDefinition definition(String name) {
        String key = name.toLowerCase(Locale.ROOT);
        SettingDefinition definition = SettingTable.find(key);
        return definition != null ? definition : custom.get(key);
    }

    private SessionSetting<?> createCustom(String name) {
        if (!name.contains(".")) {
            throw unrecognized(name);
        }
        if (custom.size() == SqlLimits.MAX_CUSTOM_SETTINGS || name.length() > SqlLimits.MAX_SETTING_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "too many custom parameters, or too long a name (expected: at most " + SqlLimits.MAX_CUSTOM_SETTINGS
                            + " parameters)");
        }
        if (!CUSTOM_NAME.matcher(name).matches()) {
            throw new SqlException(SqlState.INVALID_NAME, "invalid configuration parameter name \"" + name + "\"");
        }
        SessionSetting<String> setting = PlainSettings.text(name, "");
        custom.put(name.toLowerCase(Locale.ROOT), SettingDefinition.of(setting, Handling.APPLIED, "string"));
        return setting;
    }

    private static SqlException unrecognized(String name) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, "unrecognized configuration parameter \"" + name + "\"");
    }

    /** Parses a new value, and rejects it if Headgate cannot honour it. */
    public <T> T parse(SessionSetting<T> setting, String text) {
        if (text.length() > SqlLimits.MAX_SETTING_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "value of parameter \"" + setting.name() + "\" is too long (expected: at most "
                            + SqlLimits.MAX_SETTING_LENGTH + " characters)");
        }
        T value = setting.parser().apply(text, get(setting));
        SettingDefinition definition = definition(setting.name());
        if (definition != null && definition.handling() == Handling.DEFAULT_ONLY && !value.equals(setting.initial())) {
            throw SqlException.unsupported(setting.name() + " = " + text);
        }
        return value;
    }

    /** Joins the values of a {@code SET} statement into one text. */
    public static String join(String name, List<String> values) {
        if (SettingTable.IDENTIFIER_LISTS.contains(name.toLowerCase(Locale.ROOT))) {
            return values.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
        }
        if (values.size() > 1 && !name.equalsIgnoreCase("DateStyle")) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "SET " + name + " takes only one argument");
        }
        return String.join(", ", values);
    }

    /** Returns a value as {@code SHOW} does. */
    public <T> String show(SessionSetting<T> setting) {
        return format(setting, get(setting));
    }

    /** Formats the current or the reset value of a parameter. */
    public <T> String format(SessionSetting<T> setting, T value) {
        return SettingTable.LOCALES.contains(setting.name())
                ? locale.get().label()
                : setting.formatter().apply(value);
    }

    /** Sets the source of {@code lc_collate} and {@code lc_ctype}, which belong to the database. */
    public void followLocale(Supplier<SqlLocale> source) {
        locale = source;
    }

    /** Makes the current values those that {@code RESET} returns to. */
    public void keepAsStartupValues() {
        startup = state.committed;
    }

    /** Resets all parameters except the modes of the running transaction. */
    public void resetAll() {
        String isolation = get(SettingTable.ISOLATION);
        boolean isReadOnly = get(SettingTable.READ_ONLY);
        boolean isDeferrable = get(SettingTable.DEFERRABLE);
        state = new State(startup, startup);
        setModes(isolation, isReadOnly, isDeferrable);
    }

    /** Gives a new transaction the default modes, and returns the state to roll back to. */
    public State beginTransaction() {
        State before = state;
        setModes(
                get(SettingTable.DEFAULT_ISOLATION),
                get(SettingTable.DEFAULT_READ_ONLY),
                get(SettingTable.DEFAULT_DEFERRABLE));
        return before;
    }

    /** Sets the modes of the running transaction. */
    public void setModes(String isolation, boolean isReadOnly, boolean isDeferrable) {
        setMode(SettingTable.ISOLATION, isolation);
        setMode(SettingTable.READ_ONLY, isReadOnly);
        setMode(SettingTable.DEFERRABLE, isDeferrable);
    }

    private <T> void setMode(SessionSetting<T> mode, T value) {
        if (!get(mode).equals(value)) {
            set(mode, value, /* isLocal= */ true);
        }
    }

    /** Gives a mode of the running transaction the value that it had earlier. */
    public void restore(SessionSetting<Boolean> mode, State earlier) {
        setMode(mode, (Boolean) earlier.current.getOrDefault(mode, mode.initial()));
    }

    public State state() {
        return state;
    }

    public void rollBackTo(State earlier) {
        state = earlier;
    }

    /** Ends the values of {@code SET LOCAL}. */
    public void commit() {
        if (state.current != state.committed) {
            state = new State(state.committed, state.committed);
        }
    }

    /** Returns the values of {@code ParameterStatus}: the same instance until one of them changes. */
    public Map<String, String> reported() {
        if (reportedFrom != state.current) {
            reportedFrom = state.current;
            var values = new LinkedHashMap<String, String>();
            SettingTable.REPORTED.forEach(name -> values.put(name, show(require(name))));
            if (!values.equals(reported)) {
                reported = Collections.unmodifiableMap(values);
            }
        }
        return reported;
    }
}
