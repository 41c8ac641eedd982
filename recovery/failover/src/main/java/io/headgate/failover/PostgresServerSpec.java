package io.headgate.failover;

import java.nio.file.Path;
import java.util.List;

/**
 * The addresses, directories and control commands of a PostgreSQL server, version 13 or later.
 *
 * @param host the address that Headgate connects to
 * @param internalHost the address that other servers and PgBouncer connect to; usually {@code host}
 * @param internalPort the port that they connect to; usually {@code port}
 * @param data the data directory on the server's machine
 * @param configuration the directory with {@code postgresql.conf}: the data directory, or one such as {@code
 *     /etc/postgresql/15/main}
 * @param programs the directory with {@code pg_ctl} on the server's machine
 * @param machine runs programs there, as the server's OS user
 * @param start a local command that starts the server, such as {@code ssh root@db-east systemctl start
 *     postgresql@15-main}; empty for {@code pg_ctl}
 * @param stop a local command that shuts it down cleanly; empty for {@code pg_ctl}
 */
public record PostgresServerSpec(
        String host,
        int port,
        String internalHost,
        int internalPort,
        Path data,
        Path configuration,
        Path programs,
        CommandHost machine,
        List<String> start,
        List<String> stop) {
    private static final int MAX_PORT = 65_535;

    public PostgresServerSpec {
        start = List.copyOf(start);
        stop = List.copyOf(stop);
        checkAddress(host, port);
        checkAddress(internalHost, internalPort);
        for (Path directory : List.of(data, configuration, programs)) {
            if (!directory.isAbsolute()) {
                throw new IllegalArgumentException(directory + " (expected: an absolute path)");
            }
        }
    }

    /** A server that has one address for all clients. */
    public PostgresServerSpec(
            String host,
            int port,
            Path data,
            Path configuration,
            Path programs,
            CommandHost machine,
            List<String> start,
            List<String> stop) {
        this(host, port, host, port, data, configuration, programs, machine, start, stop);
    }

    /** A server that has its configuration in its data directory and is controlled with {@code pg_ctl}. */
    public static PostgresServerSpec of(String host, int port, Path data, Path programs, CommandHost machine) {
        return new PostgresServerSpec(host, port, data, data, programs, machine, List.of(), List.of());
    }

    /** A server that Headgate reaches only by SQL. */
    public static PostgresServerSpec withoutShell(String host, int port) {
        return of(host, port, Path.of("/"), Path.of("/"), CommandHost.NONE);
    }

    public boolean hasShell() {
        return !machine.equals(CommandHost.NONE);
    }

    static void checkAddress(String host, int port) {
        if (host.isBlank()) {
            throw new IllegalArgumentException("host: '" + host + "' (expected: a host name or IP address)");
        }
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("port: " + port + " (expected: 1.." + MAX_PORT + ")");
        }
    }
}
