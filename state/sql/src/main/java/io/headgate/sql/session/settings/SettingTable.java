package io.headgate.sql.session.settings;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.session.settings.SettingDefinition.Handling;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.datetime.DateTimeSettings;
import io.headgate.sql.value.number.NumberCodecs;
import io.headgate.sql.value.text.TextCodecs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The run-time parameters that every session has. The constants are those that the session itself interprets. */
public final class SettingTable {
    /** By name in lower case. Filled while this class is initialised, and constant afterwards. */
    private static final SortedMap<String, SettingDefinition> DEFINITIONS = new TreeMap<>();

    static {
        FactTable.rows(SettingTable.class, "parameters.tsv").forEach(row -> add(PlainSettings.fromRow(row)));
        define(DateTimeSettings.TIME_ZONE, "string");
        define(DateTimeSettings.DATE_STYLE, "string");
        defineChoice(DateTimeSettings.INTERVAL_STYLE, "postgres", "postgres_verbose", "sql_standard", "iso_8601");
        add(new SettingDefinition(
                NumberCodecs.EXTRA_FLOAT_DIGITS, Handling.APPLIED, "integer", "", "-15", "3", List.of()));
        defineChoice(TextCodecs.BYTEA_OUTPUT, "escape", "hex");

        add(SettingDefinition.of(PlainSettings.bool("is_superuser", false), Handling.CONSTANT, "bool"));
        add(SettingDefinition.of(PlainSettings.bool("default_with_oids", false), Handling.DEFAULT_ONLY, "bool"));
        add(SettingDefinition.of(PlainSettings.text("seed", ""), Handling.DEFAULT_ONLY, "real"));
    }

    /** The schemas of {@code search_path}, with the text that named them. */
    public record SearchPath(String text, List<String> schemas) {
        static SearchPath parse(String text) {
            List<String> schemas = Identifiers.split(text, ',');
            if (schemas == null) {
                throw SessionSetting.invalidValue("search_path", text, "names separated by commas");
            }
            return new SearchPath(text, schemas);
        }
    }

    public static final SessionSetting<SearchPath> SEARCH_PATH = define(
            new SessionSetting<>(
                    "search_path",
                    SearchPath.parse("\"$user\", public"),
                    (text, _) -> SearchPath.parse(text),
                    SearchPath::text),
            "string");

    /** The store revision that queries read; 0 for the current one. */
    public static final SessionSetting<Long> REVISION =
            define(PlainSettings.integer("headgate.revision", 0, "", 0, Long.MAX_VALUE), "integer");

    /** Whether {@code READ COMMITTED} runs as {@code REPEATABLE READ}. Only the node's configuration sets it. */
    public static final SessionSetting<Boolean> READ_COMMITTED_AS_SNAPSHOT = constant(
            "headgate.read_committed", false, isSnapshot -> isSnapshot ? "repeatable-read" : "statement-snapshots");

    public static final SessionSetting<String> CLIENT_ENCODING = define(
            new SessionSetting<>("client_encoding", "UTF8", (text, _) -> encoding(text), name -> name), "string");

    public static final SessionSetting<String> ROLE = define(PlainSettings.text("role", "none"), "string");
    public static final SessionSetting<String> SESSION_AUTHORIZATION =
            define(PlainSettings.text("session_authorization", ""), "string");

    public static final SessionSetting<String> APPLICATION_NAME =
            define(new SessionSetting<>("application_name", "", (text, _) -> printable(text), name -> name), "string");
    public static final SessionSetting<String> CLIENT_MIN_MESSAGES = listed("client_min_messages");
    public static final SessionSetting<Long> STATEMENT_TIMEOUT = listed("statement_timeout");
    public static final SessionSetting<Long> LOCK_TIMEOUT = listed("lock_timeout");
    public static final SessionSetting<Long> IDLE_TIMEOUT = listed("idle_session_timeout");
    public static final SessionSetting<Long> IDLE_IN_TRANSACTION_TIMEOUT =
            listed("idle_in_transaction_session_timeout");
    public static final SessionSetting<String> DEFAULT_ISOLATION = listed("default_transaction_isolation");
    public static final SessionSetting<Boolean> DEFAULT_READ_ONLY = listed("default_transaction_read_only");
    public static final SessionSetting<Boolean> DEFAULT_DEFERRABLE = listed("default_transaction_deferrable");
    public static final SessionSetting<String> ISOLATION = listed("transaction_isolation");
    public static final SessionSetting<Boolean> READ_ONLY = listed("transaction_read_only");
    public static final SessionSetting<Boolean> DEFERRABLE = listed("transaction_deferrable");

    /** The parameters that show the locale of the database. */
    static final Set<String> LOCALES = Set.of("lc_collate", "lc_ctype");

    /** The parameters of {@code ParameterStatus}. */
    static final List<String> REPORTED = List.of(
            "application_name",
            "client_encoding",
            "DateStyle",
            "default_transaction_read_only",
            "in_hot_standby",
            "integer_datetimes",
            "IntervalStyle",
            "is_superuser",
            "server_encoding",
            "server_version",
            "session_authorization",
            "standard_conforming_strings",
            "TimeZone");

    /** The parameters whose values are lists of identifiers. */
    static final Set<String> IDENTIFIER_LISTS = Set.of("search_path", "temp_tablespaces", "local_preload_libraries");

    /** The parameters that {@code SHOW ALL} leaves out, as in PostgreSQL. */
    private static final Set<String> HIDDEN =
            Set.of("role", "session_authorization", "is_superuser", "default_with_oids", "seed");

    private SettingTable() {}

    static @Nullable SettingDefinition find(String lowerCaseName) {
        return DEFINITIONS.get(lowerCaseName);
    }

    /** Returns the parameters of {@code SHOW ALL} and {@code pg_settings}, by name. */
    public static List<SettingDefinition> visible() {
        return DEFINITIONS.values().stream()
                .filter(each -> each.handling() != Handling.ABSENT && !HIDDEN.contains(each.name()))
                .toList();
    }

    /** With {@code SQL_ASCII}, PostgreSQL converts nothing, so the client gets UTF-8 too. */
    private static String encoding(String name) {
        return switch (name.replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT)) {
            case "utf8", "unicode", "auto" -> "UTF8";
            case "sqlascii" -> "SQL_ASCII";
            default ->
                throw SqlException.unsupported("client_encoding " + name)
                        .withHint("Use UTF8, for example with PGCLIENTENCODING=UTF8.");
        };
    }

    /** Truncates a text like a name, and replaces each of its bytes that is not printable ASCII. */
    private static String printable(String text) {
        byte[] bytes = Identifiers.truncate(text).getBytes(StandardCharsets.UTF_8);
        return new String(bytes, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", "?");
    }

    private static void defineChoice(SessionSetting<?> setting, String... choices) {
        add(new SettingDefinition(setting, Handling.APPLIED, "enum", "", "", "", List.of(choices)));
    }

    private static <T> SessionSetting<T> define(SessionSetting<T> setting, String type) {
        add(SettingDefinition.of(setting, Handling.APPLIED, type));
        return setting;
    }

    private static <T> SessionSetting<T> constant(String name, T initial, Function<T, String> formatter) {
        var setting = new SessionSetting<T>(name, initial, (_, current) -> current, formatter);
        add(SettingDefinition.of(setting, Handling.CONSTANT, "string"));
        return setting;
    }

    private static void add(SettingDefinition definition) {
        DEFINITIONS.put(definition.name().toLowerCase(Locale.ROOT), definition);
    }

    @SuppressWarnings("unchecked") // The constant's type follows the parameter's type in parameters.tsv.
    private static <T> SessionSetting<T> listed(String name) {
        return (SessionSetting<T>) Objects.requireNonNull(DEFINITIONS.get(name)).setting();
    }
}
