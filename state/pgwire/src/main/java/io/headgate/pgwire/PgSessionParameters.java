package io.headgate.pgwire;

import io.headgate.pgwire.PgMessageWriter.Severity;
import io.headgate.sql.SqlAnswer;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlState;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The session parameters that a PostgreSQL client sets at start-up, and those that the server reports to it. Confined
 * to its connection's thread.
 */
final class PgSessionParameters {
    /** What clients are told, at the beginning and when it changes, and what it is unless the engine says otherwise. */
    private static final SequencedMap<String, String> TOLD = new LinkedHashMap<>();

    static {
        TOLD.put("server_version", "15.0");
        TOLD.put("server_encoding", "UTF8");
        TOLD.put("client_encoding", "UTF8");
        TOLD.put("application_name", "");
        TOLD.put("DateStyle", "ISO, MDY");
        TOLD.put("IntervalStyle", "postgres");
        TOLD.put("TimeZone", "UTC");
        TOLD.put("integer_datetimes", "on");
        TOLD.put("standard_conforming_strings", "on");
        TOLD.put("is_superuser", "off");
        TOLD.put("default_transaction_read_only", "off");
        TOLD.put("in_hot_standby", "off");
    }

    /** No settings, or decided before there is a session. */
    private static final Set<String> NONE =
            Set.of("user", "database", "replication", "options", "client_encoding", "session_authorization");

    /** {@code -c name=value} and {@code --name=value}; a backslash stands before a space that belongs to the value. */
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\])*)");

    private final SqlSession session;
    private final String user;
    private final PgMessageWriter out;
    private final Map<String, String> told = new HashMap<>();

    /** The settings of the startup message that the engine has accepted. */
    private final Map<String, String> startup = new LinkedHashMap<>();

    private ZoneId zone = ZoneOffset.UTC;

    /** Those that the client was told of, as {@link SqlSession#settingChanges} has them; -1: nothing was told yet. */
    private long toldChanges = -1;

    PgSessionParameters(SqlSession session, String user, PgMessageWriter out) {
        this.session = session;
        this.user = user;
        this.out = out;
    }

    /** Takes over what the client wants, and tells it how things are. */
    void begin(Map<String, String> wanted) throws IOException {
        Map<String, String> all = new LinkedHashMap<>(wanted);
        Matcher options = OPTION.matcher(wanted.getOrDefault("options", ""));
        while (options.find()) {
            all.put(options.group(1).replace('-', '_'), options.group(2).replaceAll("\\\\(.)", "$1"));
        }
        for (Map.Entry<String, String> setting : all.entrySet()) {
            if (!NONE.contains(setting.getKey()) && !setting.getKey().startsWith("_pq_.")) {
                set(setting.getKey(), setting.getValue());
            }
        }
        out.setting("session_authorization", user);
        tell();
    }

    /** Applies the settings of the startup message again: they are the defaults that {@code DISCARD ALL} restores. */
    void restore() throws IOException {
        for (Map.Entry<String, String> setting : new LinkedHashMap<>(startup).entrySet()) {
            set(setting.getKey(), setting.getValue());
        }
    }

    /** A client that names what is not there has to be served all the same: most are told by their driver to. */
    private void set(String name, String value) throws IOException {
        if (!name.matches("[\\w.]+")) {
            return;
        }
        try (SqlAnswer answer = session.prepare("SET " + name + " = '" + value.replace("'", "''") + "'", List.of())
                .run(List.of())) {
            answer.next();
            startup.put(name, value);
        } catch (SqlRefused refused) {
            out.say(
                    Severity.WARNING,
                    refused.state(),
                    "setting " + name + ": " + refused.getMessage(),
                    /* position= */ 0,
                    refused.hint());
        }
    }

    /** Tells what is other than the client believes. */
    void tell() throws IOException {
        long changes = session.settingChanges();
        if (changes == toldChanges) {
            return;
        }
        toldChanges = changes;
        for (Map.Entry<String, String> setting : TOLD.entrySet()) {
            String now = session.setting(setting.getKey());
            String value = now == null ? setting.getValue() : now;
            if (!value.equals(told.put(setting.getKey(), value))) {
                out.setting(setting.getKey(), value);
                if (setting.getKey().equals("TimeZone")) {
                    zone = PgTimeZones.of(value);
                }
            }
        }
    }

    /** In which the client sees points in time. A change holds from the next {@link #tell} on. */
    ZoneId zone() {
        return zone;
    }

    /** @throws SqlRefused if the client writes in something else than UTF-8 */
    static void checkEncoding(Map<String, String> wanted) {
        String encoding = wanted.getOrDefault("client_encoding", "UTF8");
        if (!encoding.replaceAll("[^A-Za-z0-9]", "").matches("(?i)utf8|unicode|sqlascii|auto")) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "client_encoding " + encoding + " is not supported",
                    0,
                    "Use UTF8, for example with PGCLIENTENCODING=UTF8.");
        }
    }
}
