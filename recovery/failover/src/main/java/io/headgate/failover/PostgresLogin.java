package io.headgate.failover;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The role, database, password file and CA for connections to a PostgreSQL server.
 *
 * <p>Who only looks needs a member of {@code pg_monitor}. Who fails over has to be a superuser, or needs {@code
 * pg_checkpoint} (from PostgreSQL 15 on) and the right to execute {@code pg_promote}. Who copies needs {@code
 * REPLICATION}; to go back to where two sites parted, {@code pg_rewind} has its own list of rights, or a superuser.
 *
 * @param database which one to connect to
 * @param password a file with the password, read at each connection; null where none is asked for
 * @param authority who signs the servers' certificates; null: connections are encrypted if the server offers that, and
 *     nobody checks who it is
 */
public record PostgresLogin(
        String user,
        String database,
        @Nullable Path password,
        @Nullable Path authority) {
    public PostgresLogin {
        if (user.isBlank()) {
            throw new IllegalArgumentException("user: '" + user + "' (expected: a role name)");
        }
        if (database.isBlank()) {
            throw new IllegalArgumentException("database: '" + database + "' (expected: a database name)");
        }
    }
}
