package io.headgate.pgwire;

import io.headgate.sql.SqlFunction;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The PostgreSQL functions that clients call to inspect the schema. */
final class PgCatalogFunctions {
    private static final Pattern PART = Pattern.compile("\\s*(?:\"((?:[^\"]|\"\")*)\"|([^\".]+))\\s*(?:\\.|$)");

    /** PostgreSQL's own names of types, where they are not those of the standard. */
    private static final Map<SqlType, String> INTERNAL = Map.of(
            SqlType.BOOLEAN, "bool",
            SqlType.SMALLINT, "int2",
            SqlType.INTEGER, "int4",
            SqlType.BIGINT, "int8",
            SqlType.REAL, "float4",
            SqlType.DOUBLE, "float8",
            SqlType.VARCHAR, "varchar",
            SqlType.CHAR, "bpchar",
            SqlType.TEXT_ARRAY, "_text");

    private PgCatalogFunctions() {}

    private record Function(
            String name, SqlType result, BiFunction<SqlSession, List<@Nullable Object>, @Nullable Object> body)
            implements SqlFunction {
        @Override
        public @Nullable Object apply(SqlSession session, List<@Nullable Object> arguments) {
            return body.apply(session, arguments);
        }
    }

    static List<SqlFunction> all() {
        List<SqlFunction> all = new ArrayList<>(List.of(
                new Function("format_type", SqlType.TEXT, (_, its) -> formatType(its)),
                new Function("pg_get_userbyid", SqlType.TEXT, (_, _) -> "headgate"),
                new Function("pg_get_expr", SqlType.TEXT, (_, its) -> its.getFirst()),
                new Function("pg_encoding_to_char", SqlType.TEXT, (_, _) -> "UTF8"),
                new Function("quote_ident", SqlType.TEXT, (_, its) -> text(its, PgCatalogFunctions::quoted)),
                new Function("parse_ident", SqlType.TEXT_ARRAY, (_, its) -> text(its, PgCatalogFunctions::parts)),
                new Function("current_setting", SqlType.TEXT, (session, its) -> text(its, session::setting)),
                new Function("pg_tablespace_location", SqlType.TEXT, (_, _) -> ""),
                new Function("pg_char_to_encoding", SqlType.INTEGER, (_, _) -> 6),
                new Function(
                        "headgate_parts",
                        SqlType.INTEGER,
                        (_, its) -> text(its, name -> parts(name).size())),
                new Function("headgate_part", SqlType.TEXT, (_, its) -> part(its)),
                new Function("current_schemas", SqlType.TEXT_ARRAY, (_, _) -> List.of("public", "headgate")),
                new Function("headgate_item", SqlType.INTEGER, (_, its) -> item(its)),
                new Function("headgate_place", SqlType.INTEGER, (_, its) -> place(its)),
                new Function("pg_backend_pid", SqlType.INTEGER, (_, _) -> 0),
                // Connection pools call it. No function takes an advisory lock, so there is none to release.
                new Function("pg_advisory_unlock_all", SqlType.TEXT, (_, _) -> ""),
                new Function("pg_size_pretty", SqlType.TEXT, (_, its) -> text(its, size -> size + " bytes")),
                new Function("pg_get_function_result", SqlType.TEXT, (_, _) -> ""),
                new Function("pg_get_function_arguments", SqlType.TEXT, (_, _) -> ""),
                new Function("shobj_description", SqlType.TEXT, (_, _) -> null),
                new Function("col_description", SqlType.TEXT, (_, _) -> null)));
        for (String always : List.of(
                "pg_table_is_visible",
                "pg_type_is_visible",
                "pg_function_is_visible",
                "has_table_privilege",
                "has_schema_privilege",
                "has_database_privilege",
                "has_column_privilege",
                "has_any_column_privilege")) {
            all.add(new Function(always, SqlType.BOOLEAN, (_, _) -> true));
        }
        for (String size : List.of(
                "pg_table_size", "pg_relation_size", "pg_total_relation_size", "pg_database_size", "pg_indexes_size")) {
            all.add(new Function(size, SqlType.BIGINT, (_, _) -> 0L));
        }
        return all;
    }

    private static @Nullable Object text(
            List<@Nullable Object> arguments, java.util.function.Function<String, @Nullable Object> body) {
        Object first = arguments.getFirst();
        return first == null ? null : body.apply(first.toString());
    }

    /** One part of a name, counted from 1. */
    private static @Nullable Object part(List<@Nullable Object> arguments) {
        List<String> parts = parts(String.valueOf(arguments.getFirst()));
        int index = Integer.parseInt(String.valueOf(arguments.get(1))) - 1;
        return index < parts.size() ? parts.get(index) : null;
    }

    /** What is in a list at a place that is counted from 1; null behind its end. */
    private static @Nullable Object item(List<@Nullable Object> arguments) {
        int index = Integer.parseInt(String.valueOf(arguments.get(1))) - 1;
        return arguments.getFirst() instanceof List<?> all && index < all.size()
                ? Integer.valueOf(String.valueOf(all.get(index)))
                : null;
    }

    /** Where something is in a list, counted from 1; null if nowhere. */
    private static @Nullable Object place(List<@Nullable Object> arguments) {
        int index = arguments.getFirst() instanceof List<?> all ? all.indexOf(String.valueOf(arguments.get(1))) : -1;
        return index < 0 ? null : index + 1;
    }

    /** A type as {@code pg_type} names it. */
    static String internalName(SqlType type) {
        return INTERNAL.getOrDefault(type, type.name().toLowerCase(Locale.ROOT));
    }

    /** The name that people know a type by, with its length or precision. */
    private static @Nullable String formatType(List<@Nullable Object> arguments) {
        Object number = arguments.getFirst();
        if (number == null) {
            return null;
        }
        SqlType type = Arrays.stream(SqlType.values())
                .filter(each -> each.oid() == Long.parseLong(number.toString()))
                .findFirst()
                .orElse(null);
        Object given = arguments.size() < 2 ? null : arguments.get(1);
        int modifier = given == null ? -1 : Integer.parseInt(given.toString());
        if (type == null) {
            return "???";
        }
        if (modifier < 4) {
            return type.postgresName();
        }
        return switch (type) {
            case NUMERIC -> "numeric(" + ((modifier - 4) >> 16) + "," + ((modifier - 4) & 0xffff) + ")";
            case VARCHAR, CHAR -> type.postgresName() + "(" + (modifier - 4) + ")";
            default -> type.postgresName();
        };
    }

    private static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_$]*") ? name : "\"" + name.replace("\"", "\"\"") + "\"";
    }

    private static List<String> parts(String name) {
        List<String> parts = new ArrayList<>();
        Matcher part = PART.matcher(name);
        while (part.lookingAt()) {
            parts.add(
                    part.group(1) != null
                            ? part.group(1).replace("\"\"", "\"")
                            : part.group(2).strip().toLowerCase(Locale.ROOT));
            int end = part.end();
            if (end == name.length()) {
                break;
            }
            part.region(end, name.length());
        }
        return parts;
    }
}
