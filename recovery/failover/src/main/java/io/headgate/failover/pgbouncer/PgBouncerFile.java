package io.headgate.failover.pgbouncer;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a PgBouncer configuration file, in which the addresses of databases are replaced. Sans-I/O. */
record PgBouncerFile(String text) {
    private static final Pattern SECTION = Pattern.compile("\\s*\\[([^]]*)].*", Pattern.DOTALL);
    private static final Pattern ENTRY =
            Pattern.compile("(\\s*(?:\"((?:[^\"]|\"\")*+)\"|([^\\s=;#]+))\\s*=\\s*)(.*?)(\\s*)", Pattern.DOTALL);

    /** PgBouncer doubles a quote inside quotes, where libpq uses a backslash. */
    private static final Pattern PAIR = Pattern.compile("(\\w+)\\s*=\\s*('(?:[^']|'')*+'|\\S*)");

    /** Returns the names in {@code [databases]}. The file may be one that is included there, without a header. */
    Set<String> databases() {
        Set<String> names = new TreeSet<>();
        String _ = edit((name, value) -> {
            names.add(name);
            return value;
        });
        return names;
    }

    /** Points the named databases at a server. Every other byte stays as it is. */
    PgBouncerFile pointedAt(Collection<String> databases, String host, int port) {
        return new PgBouncerFile(edit((name, value) ->
                databases.contains(name) ? set(set(value, "host", host), "port", String.valueOf(port)) : value));
    }

    private String edit(BinaryOperator<String> newValue) {
        var edited = new StringBuilder();
        boolean isInDatabases = true;
        for (String line : text.split("(?<=\n)", -1)) {
            Matcher section = SECTION.matcher(line);
            Matcher entry = ENTRY.matcher(line);
            if (section.matches()) {
                isInDatabases = section.group(1).equals("databases");
            }
            if (isInDatabases && entry.matches()) {
                String name =
                        entry.group(2) == null ? entry.group(3) : entry.group(2).replace("\"\"", "\"");
                edited.append(entry.group(1))
                        .append(newValue.apply(name, entry.group(4)))
                        .append(entry.group(5));
            } else {
                edited.append(line);
            }
        }
        return edited.toString();
    }

    private static String set(String connection, String keyword, String value) {
        for (MatchResult pair : PAIR.matcher(connection).results().toList()) {
            if (pair.group(1).equals(keyword)) {
                return connection.substring(0, pair.start(2)) + value + connection.substring(pair.end(2));
            }
        }
        return keyword.equals("port") && value.equals("5432")
                ? connection
                : (connection + " " + keyword + "=" + value).strip();
    }
}
