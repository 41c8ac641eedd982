package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statistics views on tables and indexes, in which clients look up names and oids. Headgate keeps no counters, so
 * the other columns call a function that fails with {@code 0A000}, unless the planner removes them as unused.
 */
final class StatisticsViews {
    static final String COUNTER = "pg_stat_get_numscans";
    static final String TIME = "pg_stat_get_last_vacuum_time";

    private static final Pattern NAME = Pattern.compile("pg_stat(?:io)?_(all|user)_(tables|indexes|sequences)");
    private static final Map<String, String> NAMING_COLUMNS = Map.of(
            "relid",
            "c.oid",
            "indexrelid",
            "i.oid",
            "schemaname",
            "n.nspname",
            "relname",
            "c.relname",
            "indexrelname",
            "i.relname");

    private StatisticsViews() {}

    /** Returns the query of a view; null if it is none of these. */
    static @Nullable String query(String view, List<ColumnDefinition> columns) {
        Matcher name = NAME.matcher(view);
        if (!name.matches()) {
            return null;
        }
        return columns.stream().map(StatisticsViews::value).collect(Collectors.joining(", ", "SELECT ", ""))
                + " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                + switch (name.group(2)) {
                    case "tables" -> " WHERE c.relkind = 'r'";
                    case "sequences" -> " WHERE c.relkind = 'S'";
                    default ->
                        " JOIN pg_catalog.pg_index x ON x.indrelid = c.oid"
                                + " JOIN pg_catalog.pg_class i ON i.oid = x.indexrelid WHERE true";
                }
                + (name.group(1).equals("user") ? " AND c.oid >= " + ObjectIds.FIRST : "");
    }

    private static String value(ColumnDefinition column) {
        String function = column.type() == Types.TIMESTAMPTZ ? TIME : COUNTER;
        return NAMING_COLUMNS.getOrDefault(column.name(), "pg_catalog." + function + "(c.oid)");
    }
}
