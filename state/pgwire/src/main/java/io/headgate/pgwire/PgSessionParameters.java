package io.headgate.pgwire;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlSession;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The session parameters that a PostgreSQL client sets at start-up, and those that the server reports to it. Confined
 * to its connection's thread.
 */
final class PgSessionParameters {
    /** The entries of the startup message that are not run-time parameters. */
    private static final Set<String> NOT_PARAMETERS = Set.of("user", "database", "replication", "options");

    /** {@code -c name=value} or {@code --name=value}. A backslash escapes a space in the value. */
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\])*+)");

    private final SqlSession session;
    private final PgMessageWriter out;
    private Map<String, String> reported = Map.of();

    PgSessionParameters(SqlSession session, PgMessageWriter out) {
        this.session = session;
        this.out = out;
    }

    /**
     * Applies the startup message. An unknown parameter is only a warning, because drivers send some that their users
     * cannot turn off.
     *
     * @throws SqlException for a value that Headgate cannot honour
     */
    void apply(Map<String, String> startup) throws IOException {
        var all = new LinkedHashMap<String, String>();
        Matcher options = OPTION.matcher(startup.getOrDefault("options", ""));
        while (options.find()) {
            all.put(options.group(1).replace('-', '_'), options.group(2).replaceAll("\\\\(.)", "$1"));
        }
        all.putAll(startup);
        all.keySet().removeIf(name -> NOT_PARAMETERS.contains(name) || name.startsWith("_pq_."));
        for (Map.Entry<String, String> parameter : all.entrySet()) {
            try {
                session.configure(parameter.getKey(), parameter.getValue());
            } catch (SqlException e) {
                if (e.state() != SqlState.UNDEFINED_OBJECT) {
                    throw e;
                }
                out.notice(SqlNotice.warning(e.state(), String.valueOf(e.getMessage())));
            }
        }
    }

    /** Sends {@code ParameterStatus} for each value that has changed. */
    @SuppressWarnings("ReferenceEquality") // The session returns the same map while nothing changes.
    void report() throws IOException {
        Map<String, String> current = session.reportedSettings();
        if (current == reported) {
            return;
        }
        for (Map.Entry<String, String> parameter : current.entrySet()) {
            if (!parameter.getValue().equals(reported.get(parameter.getKey()))) {
                out.parameterStatus(parameter.getKey(), parameter.getValue());
            }
        }
        reported = current;
    }
}
