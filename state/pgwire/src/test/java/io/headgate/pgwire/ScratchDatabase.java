package io.headgate.pgwire;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.pgwire.PgWireServer.Settings;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An empty database behind a listener on loopback, for tests of client libraries.
 *
 * <p>With {@code -Dheadgate.postgres.port=PORT} it is a new database of the PostgreSQL server on that port instead,
 * which shows that a scenario expects what PostgreSQL does.
 */
record ScratchDatabase(int port, String name, Cleanup cleanup) implements AutoCloseable {
    static final String USER = "postgres";

    private static final int MAX_CONNECTIONS = 20;

    interface Cleanup {
        void run() throws SQLException;
    }

    static ScratchDatabase create() throws IOException, SQLException {
        Integer postgresPort = Integer.getInteger("headgate.postgres.port");
        return postgresPort == null ? inHeadgate() : inPostgres(postgresPort);
    }

    static ScratchDatabase inHeadgate() throws IOException {
        var member = new EphemeralMember();
        var engine = new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of);
        var server = serve(engine);
        return new ScratchDatabase(server.address().getPort(), "headgate", () -> {
            server.close();
            member.close();
        });
    }

    static PgWireServer serve(SqlEngine engine) throws IOException {
        return new PgWireServer(
                new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getLoopbackAddress()),
                new Settings(MAX_CONNECTIONS, null, false),
                login -> new AuthResult.Admitted(client -> engine.open(new SqlUser(login.user(), true, true), client)),
                /* node= */ 1,
                _ -> {});
    }

    static ScratchDatabase inPostgres(int port) throws SQLException {
        var maintenance = new ScratchDatabase(port, "postgres", () -> {});
        String name = "scratch_" + UUID.randomUUID().toString().replace("-", "");
        maintenance.column("create database " + name);
        return new ScratchDatabase(port, name, () -> maintenance.column("drop database " + name + " with (force)"));
    }

    String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + name + "?user=" + USER;
    }

    /** Returns libpq's variables, which most other clients read too. */
    Map<String, String> environment() {
        return Map.of("PGHOST", "127.0.0.1", "PGPORT", Integer.toString(port), "PGUSER", USER, "PGDATABASE", name);
    }

    /** Runs a statement in a connection of its own, and returns the first column of its rows, if any. */
    List<String> column(String sql) throws SQLException {
        var values = new ArrayList<String>();
        try (Connection connection = DriverManager.getConnection(jdbcUrl());
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    @Override
    public void close() throws SQLException {
        cleanup.run();
    }
}
