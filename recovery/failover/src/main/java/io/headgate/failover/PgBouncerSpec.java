package io.headgate.failover;

import java.nio.file.Path;
import java.util.List;

/**
 * The address, admin login and configuration file of a PgBouncer instance in front of a data store.
 *
 * @param login a user in {@code admin_users}; its database is {@code pgbouncer}
 * @param databases the entries of {@code [databases]} that lead to the data store; may include {@code *}
 * @param file the configuration file with those entries, on PgBouncer's machine
 * @param machine runs programs there, as a user that may write the file and its directory
 */
public record PgBouncerSpec(
        String host, int port, PostgresLogin login, List<String> databases, Path file, CommandHost machine) {
    public PgBouncerSpec {
        PostgresServerSpec.checkAddress(host, port);
        databases = List.copyOf(databases);
        if (databases.isEmpty()) {
            throw new IllegalArgumentException(
                    "databases is empty (expected: names from PgBouncer's [databases] section)");
        }
        if (!file.isAbsolute()) {
            throw new IllegalArgumentException(file + " (expected: an absolute path)");
        }
    }

    public String name() {
        return "PgBouncer at " + host + ":" + port;
    }
}
