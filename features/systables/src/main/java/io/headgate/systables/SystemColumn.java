package io.headgate.systables;

import io.headgate.sql.spi.SqlColumn;
import io.headgate.sql.spi.SqlType;
import java.util.Locale;
import java.util.Map;

/**
 * The name, SQL type and description of a system table's column.
 *
 * @param name in lower case and not a reserved SQL word, so that queries need not quote it
 * @param help the human-readable description
 */
public record SystemColumn(String name, SqlType type, String help) {
    /** Names of ours that SQL keeps for itself, and what stands in their place. */
    private static final Map<String, String> RENAMED = Map.of("limit", "limit_name", "end", "ends");

    /** What {@code name} is called as a column: {@code latencyMillis} is {@code latency_millis}. */
    static String named(String name) {
        String snake = snake(name);
        return RENAMED.getOrDefault(snake, snake);
    }

    /** Words with underscores between them, whichever way they were written. */
    static String snake(String name) {
        return name.replaceAll("([a-z0-9])([A-Z])", "$1_$2").replace('-', '_').toLowerCase(Locale.ROOT);
    }

    SqlColumn sql() {
        return new SqlColumn(name, type);
    }
}
