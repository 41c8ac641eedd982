package io.headgate.admin;

import io.headgate.base.Json;
import io.headgate.configuration.model.AdminRole;
import io.headgate.telemetry.ColumnValue;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Generates the OpenAPI 3.1 description of the admin API from the routes and their response records, so that it cannot
 * drift from them. Stateless; it uses reflection and is never on a hot path.
 */
public final class OpenApi {
    /** Generated clients take their type names from the schemas, so a renamed class keeps its released schema name. */
    private static final Map<String, String> RELEASED_NAMES = Map.of(
            "Autoscaler", "Capacity",
            "DnsExplainer", "DnsAnswers",
            "DnsReports", "DnsPages",
            "NodeAdmin", "Admin",
            "NodeEvent", "Event",
            "NodeRegistry", "NodeRoster");

    private OpenApi() {}

    /** {@code List<item>}, which Java has no literal for. */
    public static Type listOf(Type item) {
        return new ParameterizedType() {
            @Override
            public Type[] getActualTypeArguments() {
                return new Type[] {item};
            }

            @Override
            public Type getRawType() {
                return List.class;
            }

            @Override
            public @Nullable Type getOwnerType() {
                return null;
            }
        };
    }

    /**
     * A row of a relation, which Java has no type for either.
     *
     * @param relation asked for with the document only: a node that starts need not make the functions of all columns
     */
    public static Type rowOf(Supplier<Relation<?>> relation) {
        return new Row(relation);
    }

    private record Row(Supplier<Relation<?>> relation) implements Type {}

    /** The document, as maps and lists. */
    public static Map<String, Object> document(String version, List<AdminRoute> routes) {
        var schemas = new TreeMap<String, Object>();
        var paths = new LinkedHashMap<String, Map<String, Object>>();
        Object refusal = schema(AdminServer.Refusal.class, schemas);
        for (AdminRoute route : routes) {
            paths.computeIfAbsent(route.path(), _ -> new LinkedHashMap<>())
                    .put(route.method().toLowerCase(Locale.ROOT), operation(route, refusal, schemas));
        }
        var document = new LinkedHashMap<String, Object>();
        document.put("openapi", "3.1.0");
        document.put("info", Map.of("title", "Headgate admin API", "version", version));
        document.put("paths", paths);
        document.put(
                "components",
                Map.of(
                        "schemas",
                        schemas,
                        "securitySchemes",
                        Map.of("token", Map.of("type", "http", "scheme", "bearer"))));
        return document;
    }

    private static Map<String, Object> operation(AdminRoute route, Object refusal, Map<String, Object> schemas) {
        var operation = new LinkedHashMap<String, Object>();
        operation.put("operationId", route.path().substring(1).replaceAll("[^a-z0-9]+", "-"));
        operation.put("summary", route.summary());
        AdminRole role = route.role();
        if (role != null) {
            operation.put(
                    "description", "Requires a token with the role " + role.word() + " if tokens are configured.");
            operation.put("security", List.of(Map.of("token", List.of())));
        }
        operation.put(
                "parameters",
                route.parameters().stream().map(OpenApi::parameter).toList());
        if (route.body() != null) {
            operation.put(
                    "requestBody",
                    Map.of(
                            "description",
                            route.body(),
                            "required",
                            true,
                            "content",
                            Map.of(
                                    "application/yaml",
                                    Map.of("schema", Map.of("type", "object")),
                                    "application/json",
                                    Map.of("schema", Map.of("type", "object")))));
        }
        Type answer = route.answer();
        Map<String, Object> content = answer == null
                ? Map.of("*/*", Map.of())
                : Map.of("application/json", Map.of("schema", schema(answer, schemas)));
        var responses = new LinkedHashMap<String, Object>();
        responses.put("200", Map.of("description", route.summary(), "content", content));
        if (route.accepted() != null) {
            responses.put("202", Map.of("description", route.accepted(), "content", content));
        }
        responses.put(
                "default",
                Map.of(
                        "description",
                        "The error and the expected values",
                        "content",
                        Map.of("application/json", Map.of("schema", refusal))));
        operation.put("responses", responses);
        return operation;
    }

    private static Map<String, Object> parameter(AdminRoute.Parameter parameter) {
        var schema = new LinkedHashMap<String, Object>();
        schema.put(
                "type",
                switch (parameter.form()) {
                    case NUMBER -> "integer";
                    case FLAG -> "boolean";
                    case DURATION, TEXT -> "string";
                });
        if (parameter.form() == AdminRoute.Form.DURATION) {
            schema.put("pattern", "^" + parameter.form().pattern() + "$");
        }
        return Map.of(
                "name",
                parameter.name(),
                "in",
                "query",
                "required",
                parameter.isRequired(),
                "description",
                parameter.meaning(),
                "schema",
                schema);
    }

    /** A JSON Schema of how {@link Json} writes a type. Records are written once, among {@code schemas}. */
    private static Map<String, Object> schema(Type type, Map<String, Object> schemas) {
        if (type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw) {
            Type last = generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1];
            return Collection.class.isAssignableFrom(raw)
                    ? Map.of("type", "array", "items", schema(last, schemas))
                    : Map.of("type", "object", "additionalProperties", schema(last, schemas));
        }
        if (type instanceof Row(var relation)) {
            return row(relation.get(), schemas);
        }
        if (!(type instanceof Class<?> plain)) {
            return Map.of();
        }
        if (plain.isRecord()) {
            return record(plain, schemas);
        }
        if (plain.isEnum()) {
            return words(
                    Arrays.stream(plain.getEnumConstants()).map(OpenApi::word).toList());
        }
        if (plain == String.class) {
            return Map.of("type", "string");
        }
        if (plain == Instant.class) {
            return Map.of("type", "string", "format", "date-time");
        }
        if (plain == boolean.class || plain == Boolean.class) {
            return Map.of("type", "boolean");
        }
        if (plain == int.class || plain == long.class || plain == Integer.class || plain == Long.class) {
            return Map.of("type", "integer");
        }
        return plain == double.class || plain == Double.class ? Map.of("type", "number") : Map.of();
    }

    private static Map<String, Object> row(Relation<?> relation, Map<String, Object> schemas) {
        if (!schemas.containsKey(relation.name())) {
            var schema = new LinkedHashMap<String, Object>();
            schemas.put(relation.name(), schema);
            var properties = new LinkedHashMap<String, Object>();
            for (StatusColumn<?> column : relation.inJson()) {
                var its = new LinkedHashMap<>(schema(column.value(), schemas));
                its.put("description", column.help());
                properties.put(column.name(), its);
            }
            schema.put("type", "object");
            schema.put("properties", properties);
            schema.put("required", List.copyOf(properties.keySet()));
        }
        return reference(relation.name());
    }

    private static Map<String, Object> schema(ColumnValue<?> value, Map<String, Object> schemas) {
        return switch (value) {
            case ColumnValue.Text<?>(var _, var words, var isOptional) ->
                orNull(isOptional, words.isEmpty() ? schema(String.class, schemas) : words(words));
            case ColumnValue.Flag<?> _ -> schema(boolean.class, schemas);
            case ColumnValue.Count<?> _ -> schema(long.class, schemas);
            case ColumnValue.OptionalCount<?> _ -> orNull(true, schema(long.class, schemas));
            case ColumnValue.Decimal<?> _ -> schema(double.class, schemas);
            case ColumnValue.Time<?> _ -> orNull(true, schema(Instant.class, schemas));
            case ColumnValue.Items<?, ?>(var item, var _, var isOptional) ->
                orNull(isOptional, schema(listOf(item), schemas));
            case ColumnValue.Fields<?> _ -> Map.of("type", "object", "additionalProperties", Map.of());
            case ColumnValue.Counts<?> _ ->
                Map.of("type", "object", "additionalProperties", schema(long.class, schemas));
            case ColumnValue.Part<?, ?>(var relation, var _) -> orNull(true, row(relation, schemas));
            case ColumnValue.Rows<?, ?>(var relation, var _) -> schema(listOf(rowOf(() -> relation)), schemas);
            case ColumnValue.Distribution<?> _, ColumnValue.Words<?> _ -> Map.of();
        };
    }

    private static Map<String, Object> record(Class<?> type, Map<String, Object> schemas) {
        String name = schemaName(type);
        if (!schemas.containsKey(name)) {
            var schema = new LinkedHashMap<String, Object>();
            // First, since a record may contain its own kind.
            schemas.put(name, schema);
            var properties = new LinkedHashMap<String, Object>();
            List<String> required = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                Map<String, Object> its = schema(component.getGenericType(), schemas);
                boolean isNullable = isNullable(component.getAnnotatedType());
                properties.put(component.getName(), orNull(isNullable, its));
                required.add(component.getName());
            }
            schema.put("type", "object");
            schema.put("properties", properties);
            schema.put("required", required);
        }
        return reference(name);
    }

    private static String schemaName(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return outer == null
                ? RELEASED_NAMES.getOrDefault(type.getSimpleName(), type.getSimpleName())
                : schemaName(outer) + "." + type.getSimpleName();
    }

    private static Map<String, Object> reference(String name) {
        return Map.of("$ref", "#/components/schemas/" + name);
    }

    private static Map<String, Object> orNull(boolean isNullable, Map<String, Object> schema) {
        return isNullable ? Map.of("anyOf", List.of(schema, Map.of("type", "null"))) : schema;
    }

    private static Map<String, Object> words(List<String> words) {
        return Map.of("type", "string", "enum", words);
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    /** As {@link Json} writes it. */
    private static String word(Object constant) {
        return Json.line(constant).replace("\"", "");
    }
}
