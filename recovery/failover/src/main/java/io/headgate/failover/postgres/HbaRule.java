package io.headgate.failover.postgres;

import io.headgate.failover.postgres.PostgresConnection.Row;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A rule of {@code pg_hba.conf}, as {@code pg_hba_file_rules} reports it.
 *
 * <p>The view removes quotes, so a database or role named like a keyword ({@code "all"}) is taken for the keyword.
 *
 * @param location the line, and from PostgreSQL 16 on the file
 * @param clientCertificate the {@code clientcert=...} option, or empty. Other options may hold secrets and are not read
 */
public record HbaRule(
        String location,
        String type,
        List<String> databases,
        List<String> roles,
        HbaAddress address,
        String method,
        String clientCertificate) {
    /** Rows are in evaluation order. {@code file_name} exists from PostgreSQL 16 on. By default only for superusers. */
    static final String QUERY = """
            SELECT line_number AS line, to_jsonb(rule) ->> 'file_name' AS file, type, address, netmask, error,
              array_to_string(database, chr(10)) AS databases, array_to_string(user_name, chr(10)) AS roles,
              auth_method AS method, (SELECT max(o) FROM unnest(options) o WHERE o LIKE 'clientcert=%') AS certificate
            FROM pg_hba_file_rules rule
            """;

    /** The database of a physical replication connection. No real database has an empty name. */
    static final String REPLICATION = "";

    private static final Pattern PLAIN = Pattern.compile("\\w+");

    public HbaRule {
        databases = List.copyOf(databases);
        roles = List.copyOf(roles);
    }

    /** The kinds of connection that the type field distinguishes. */
    enum Transport {
        SOCKET,
        PLAIN,
        TLS,
        GSS
    }

    /**
     * A role that can log in.
     *
     * @param groups the role itself and every role that it is a direct or indirect member of
     * @param replicates whether it may open a replication connection
     * @param isApplication false for superusers, replication roles and Headgate's own role
     */
    public record Login(String name, Set<String> groups, boolean replicates, boolean isApplication) {
        public Login {
            groups = Set.copyOf(groups);
        }
    }

    /** Returns the rules that can match a connection, from the rows of {@link #QUERY}. */
    static List<HbaRule> of(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.text("error").isEmpty() && !row.text("type").isEmpty())
                .map(row -> new HbaRule(
                        location(row),
                        row.text("type"),
                        row.text("databases").lines().toList(),
                        row.text("roles").lines().toList(),
                        HbaAddress.parse(row.text("address"), row.text("netmask")),
                        row.text("method"),
                        row.text("certificate")))
                .toList();
    }

    /** Describes the lines that prevent the file from loading. A {@code hostssl} rule without TLS is not one. */
    static List<String> errors(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.text("type").isEmpty())
                .map(row -> location(row) + (row.text("error").isEmpty() ? "" : " (" + row.text("error") + ")"))
                .toList();
    }

    private static String location(Row row) {
        return "line " + row.text("line") + " of " + (row.text("file").isEmpty() ? "pg_hba.conf" : row.text("file"));
    }

    boolean admits() {
        return !method.equals("reject");
    }

    /** Returns the method and the client certificate requirement. */
    String authentication() {
        return (method + " " + clientCertificate).strip();
    }

    HbaRule withAddress(HbaAddress other) {
        return new HbaRule(location, type, databases, roles, other, method, clientCertificate);
    }

    boolean matches(Transport transport, HbaAddress client) {
        boolean isOfType = switch (transport) {
            case SOCKET -> type.equals("local");
            case PLAIN -> type.equals("host") || type.equals("hostnossl") || type.equals("hostnogssenc");
            case TLS -> type.equals("host") || type.equals("hostssl") || type.equals("hostnogssenc");
            case GSS -> type.equals("host") || type.equals("hostnossl") || type.equals("hostgssenc");
        };
        return isOfType && address.contains(client);
    }

    boolean matches(String database, Login login) {
        return roles.stream().anyMatch(token -> matchesRole(token, login)) && matchesDatabase(database, login);
    }

    boolean matchesDatabase(String database, Login login) {
        if (database.equals(REPLICATION)) {
            return databases.contains("replication");
        }
        return databases.stream().anyMatch(token -> switch (token) {
            case "all" -> true;
            case "replication" -> false;
            case "sameuser" -> database.equals(login.name());
            case "samerole", "samegroup" -> login.groups().contains(database);
            default -> matchesName(token, database);
        });
    }

    private static boolean matchesRole(String token, Login login) {
        return token.startsWith("+")
                ? login.groups().contains(token.substring(1))
                : token.equals("all") || matchesName(token, login.name());
    }

    /** A leading slash marks a regular expression. Java's dialect agrees with PostgreSQL's on the common syntax. */
    private static boolean matchesName(String token, String name) {
        try {
            return token.startsWith("/")
                    ? Pattern.compile(token.substring(1)).matcher(name).find()
                    : token.equals(name);
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    /** Returns the rule as a line of {@code pg_hba.conf}. */
    String text() {
        return Stream.of(type, field(databases), field(roles), address.toString(), authentication())
                .filter(field -> !field.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private static String field(List<String> tokens) {
        return tokens.stream()
                .map(token -> token.startsWith("+") ? "+" + quoted(token.substring(1)) : quoted(token))
                .collect(Collectors.joining(","));
    }

    private static String quoted(String name) {
        return PLAIN.matcher(name).matches() ? name : "\"" + name.replace("\"", "\"\"") + "\"";
    }
}
