package io.headgate.failover.postgres;

import io.headgate.base.ErrorText;
import io.headgate.base.SecretText;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServerSpec;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/** A JDBC connection to a PostgreSQL server, for queries and administrative statements. Confined to one thread. */
public final class PostgresConnection implements AutoCloseable {
    /** A server that does not answer by then is as good as none. */
    private static final Duration CONNECT = Duration.ofSeconds(5);

    /** What a server has to say is a few hundred lines. */
    private static final int MOST_ROWS = 10_000;

    private static final String SETTING_UP = "57P03";

    private final String site;
    private final Connection connection;

    private PostgresConnection(String site, Connection connection) {
        this.site = site;
        this.connection = connection;
    }

    /** A line of an answer. */
    public record Row(Map<String, @Nullable String> values) {
        /** Empty where there is none. */
        public String text(String column) {
            String value = values.get(column);
            return value == null ? "" : value;
        }

        public boolean is(String column) {
            return text(column).equals("t");
        }

        /** 0 where there is none. */
        public long number(String column) {
            String value = text(column);
            return value.isEmpty() ? 0 : new BigDecimal(value).longValue();
        }
    }

    /**
     * Connects.
     *
     * @param answer how long any question may take
     * @throws DataStoreException {@link Kind#SETUP} if the login is wrong
     */
    static PostgresConnection open(
            String site, PostgresServerSpec server, PostgresLogin login, String database, Duration answer) {
        try {
            String host = server.host().contains(":") ? "[" + server.host() + "]" : server.host();
            String url = "jdbc:postgresql://" + host + ":" + server.port() + "/"
                    + URLEncoder.encode(database, StandardCharsets.UTF_8);
            Connection connection = new Driver().connect(url, properties(site, login, answer));
            if (connection == null) {
                throw new IllegalStateException("the PostgreSQL driver rejects the URL " + url);
            }
            return new PostgresConnection(site, connection);
        } catch (SQLException e) {
            throw failure(site + " (" + server.host() + ":" + server.port() + ")", e);
        }
    }

    private static Properties properties(String site, PostgresLogin login, Duration answer) {
        var properties = new Properties();
        properties.setProperty("user", login.user());
        String password = password(site, login);
        if (password != null) {
            properties.setProperty("password", password);
        }
        Path authority = login.authority();
        if (authority != null) {
            properties.setProperty("sslmode", "verify-full");
            properties.setProperty("sslrootcert", authority.toString());
        }
        properties.setProperty("ApplicationName", "headgate");
        properties.setProperty("connectTimeout", String.valueOf(CONNECT.toSeconds()));
        properties.setProperty("socketTimeout", String.valueOf(Math.max(1, answer.toSeconds()))); // 0 would be no limit
        properties.setProperty("preferQueryMode", "simple");
        // Saves a round trip: the application name is sent at start-up instead of with SET.
        properties.setProperty("assumeMinServerVersion", "13");
        return properties;
    }

    /** Null if there is none. */
    static @Nullable String password(String site, PostgresLogin login) {
        Path file = login.password();
        return file == null ? null : readPassword(site, file);
    }

    public static String readPassword(String site, Path file) {
        try {
            return SecretText.of(Files.readString(file));
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, site + ": cannot read the password file " + file, e);
        }
    }

    /** All lines of an answer; its columns are texts, as PostgreSQL writes them. */
    List<Row> rows(String question) {
        try (Statement statement = connection.createStatement()) {
            statement.setMaxRows(MOST_ROWS);
            try (ResultSet answer = statement.executeQuery(question)) {
                ResultSetMetaData columns = answer.getMetaData();
                var rows = new ArrayList<Row>();
                while (answer.next()) {
                    var values = new LinkedHashMap<String, @Nullable String>();
                    for (int column = 1; column <= columns.getColumnCount(); column++) {
                        values.put(columns.getColumnLabel(column), answer.getString(column));
                    }
                    rows.add(new Row(values));
                }
                return rows;
            }
        } catch (SQLException e) {
            throw failure(site, e);
        }
    }

    /** An answer of one line. */
    Row row(String question) {
        return rows(question).getFirst();
    }

    void run(String command) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(command);
        } catch (SQLException e) {
            throw failure(site, e);
        }
    }

    /** Quotes a string for SQL, whatever {@code standard_conforming_strings} is. */
    static String literal(String text) {
        return "E'" + escape(text) + "'";
    }

    /** Returns a line of {@code postgresql.conf}. */
    static String configurationLine(String name, String value) {
        return name + " = '" + escape(value) + "'\n";
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n");
    }

    private static DataStoreException failure(String where, SQLException e) {
        String state = e.getSQLState() == null ? "" : e.getSQLState();
        boolean isLogin = state.startsWith("28") || state.startsWith("3D") || state.equals("42501");
        boolean isAway = state.startsWith("08") || state.equals(SETTING_UP);
        Kind kind = isLogin ? Kind.SETUP : isAway ? Kind.UNREACHABLE : Kind.FAILED;
        return new DataStoreException(
                kind, where + ": " + (e.getCause() == null ? e.getMessage() : ErrorText.of(e)), e);
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException _) {
            // It is gone.
        }
    }
}
