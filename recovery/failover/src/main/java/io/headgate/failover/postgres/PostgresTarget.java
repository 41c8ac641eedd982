package io.headgate.failover.postgres;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hosts and credentials parsed from a libpq connection string, from which discovery starts. No message and no
 * {@code toString} repeats any part of the string, because a badly quoted password can end up in any field.
 *
 * @param hosts the servers, unresolved; at least one
 * @param password null if the string has none
 * @param authority the file of {@code sslrootcert}; null if the string has none
 */
public record PostgresTarget(
        List<InetSocketAddress> hosts,
        String user,
        String database,
        @Nullable String password,
        @Nullable Path authority) {
    private static final int DEFAULT_PORT = 5432;
    private static final int MAX_PORT = 65_535;

    private static final Pattern HOST = Pattern.compile("[\\w.-]+|[0-9A-Fa-f:.]+");
    private static final Set<String> MANDATORY_TLS = Set.of("require", "verify-ca", "verify-full");

    public PostgresTarget {
        hosts = List.copyOf(hosts);
    }

    /**
     * Parses {@code postgresql://user@host:5432,host2/db} or {@code host=a,b port=5432 user=u dbname=db}. The user and
     * the database default to {@code postgres}, as in a plan. Parameters that a plan has no key for are ignored.
     *
     * @throws IllegalArgumentException if the string is invalid, has no TCP host, or asks for TLS that a plan cannot
     *     enforce
     */
    public static PostgresTarget parse(String text) {
        Map<String, String> values = new HashMap<>(Conninfo.parse(text).keywords());
        values.values().removeIf(String::isBlank);
        String authority = values.get("sslrootcert");
        if ("system".equals(authority)
                || (authority == null && MANDATORY_TLS.contains(values.getOrDefault("sslmode", "")))) {
            throw new IllegalArgumentException("Headgate enforces TLS only with a CA file. Add sslrootcert=FILE, or"
                    + " remove sslmode to use TLS whenever the server offers it.");
        }
        return new PostgresTarget(
                hosts(
                        values.getOrDefault("host", values.getOrDefault("hostaddr", "")),
                        values.getOrDefault("port", "")),
                values.getOrDefault("user", "postgres"),
                values.getOrDefault("dbname", "postgres"),
                values.get("password"),
                authority == null ? null : Path.of(authority).toAbsolutePath());
    }

    private static List<InetSocketAddress> hosts(String hostList, String portList) {
        String[] hosts = hostList.split(",", -1);
        String[] ports = portList.split(",", -1);
        if (ports.length != 1 && ports.length != hosts.length) {
            throw new IllegalArgumentException("The connection string has " + hosts.length + " hosts and "
                    + ports.length + " ports. Give one port, or one for each host.");
        }
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int i = 0; i < hosts.length; i++) {
            if (!HOST.matcher(hosts[i]).matches()) {
                throw new IllegalArgumentException(
                        "The connection string needs a host name or IP address; a plan cannot use a Unix socket.");
            }
            addresses.add(InetSocketAddress.createUnresolved(hosts[i], port(ports[ports.length == 1 ? 0 : i])));
        }
        return addresses;
    }

    private static int port(String text) {
        int port = text.isEmpty() ? DEFAULT_PORT : text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "The connection string has an invalid port (expected: 1.." + MAX_PORT + ").");
        }
        return port;
    }

    @Override
    public String toString() {
        return "PostgresTarget[" + hosts.size() + " hosts]";
    }
}
