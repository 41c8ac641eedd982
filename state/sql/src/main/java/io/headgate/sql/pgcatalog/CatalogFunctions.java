package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.deparse.ExprLiterals;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.KeywordCategory;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ObjectNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions that describe the objects of the catalog. They return null for an oid of no such object. */
public final class CatalogFunctions {
    private static final Set<SqlState> NOT_FOUND = Set.of(
            SqlState.UNDEFINED_TABLE,
            SqlState.UNDEFINED_OBJECT,
            SqlState.UNDEFINED_FUNCTION,
            SqlState.AMBIGUOUS_FUNCTION,
            SqlState.INVALID_SCHEMA_NAME);

    private static final Map<Character, String> RELATION_KINDS =
            Map.of('r', "table", 'v', "view", 'i', "index", 'S', "sequence");

    /** The types for which {@code format_type} prints no modifier. */
    private static final Set<DataType> IGNORE_MODIFIER =
            Set.of(Types.BOOL, Types.INT2, Types.INT4, Types.INT8, Types.FLOAT4, Types.FLOAT8);

    private CatalogFunctions() {}

    public static void register(FunctionTableBuilder table) {
        definitions(table);
        names(table);
        missingFeatures(table);
        comments(table);
        rows(table);
        PrivilegeFunctions.register(table);
        SizeFunctions.register(table);
    }

    /** Gives all overloads of a function one body. */
    static void define(FunctionTableBuilder table, String name, FunctionBody.General body) {
        for (FunctionSignature function : table.overloads(name)) {
            table.function(name, function.parameters().toArray(DataType[]::new)).general(body);
        }
    }

    private static void byOid(
            FunctionTableBuilder table, String name, BiFunction<CatalogSnapshot, Long, Optional<?>> body) {
        define(
                table,
                name,
                arguments -> body.apply(snapshot(arguments), arguments.int8(0)).orElse(null));
    }

    private static void definitions(FunctionTableBuilder table) {
        define(table, "format_type", CatalogFunctions::formatType);
        define(
                table,
                "pg_get_expr",
                arguments -> printer(arguments)
                        .expression(NodeTree.parse(arguments.text(0)))
                        .orElse(null));
        define(
                table,
                "pg_get_constraintdef",
                arguments -> snapshot(arguments)
                        .constraint(arguments.int8(0))
                        .map(printer(arguments)::constraint)
                        .orElse(null));
        define(table, "pg_get_viewdef", CatalogFunctions::view);
        define(
                table,
                "pg_get_replica_identity_index",
                arguments -> relation(arguments) instanceof TableDefinition stored
                        ? stored.indexes().stream()
                                .filter(IndexDefinition::isPrimary)
                                .map(index -> (long) index.oid())
                                .findFirst()
                                .orElse(null)
                        : null);
        define(
                table,
                "oidvectortypes",
                arguments -> arguments.get(0, ArrayValue.class).elements().stream()
                        .map(oid -> snapshot(arguments)
                                .name(ObjectNames.Kind.TYPE, (Long) Objects.requireNonNull(oid))
                                .orElse("???"))
                        .collect(Collectors.joining(", ")));
        define(table, "pg_get_ruledef", CatalogFunctions::rule);
        define(table, "pg_describe_object", CatalogFunctions::describe);
        define(table, "pg_get_indexdef", arguments -> {
            if (!(relation(arguments) instanceof IndexDefinition index)) {
                return null;
            }
            return arguments.size() == 1 || arguments.int4(1) == 0
                    ? printer(arguments).index(index)
                    : printer(arguments).indexColumn(index, arguments.int4(1));
        });
        byOid(
                table,
                "pg_get_function_result",
                (snapshot, oid) -> snapshot.function(oid)
                        .map(function -> (function.returnsSet() ? "SETOF " : "") + function.result()));
        byOid(
                table,
                "pg_get_function_arguments",
                (snapshot, oid) -> snapshot.function(oid).map(function -> parameters(function, defaults(function))));
        byOid(
                table,
                "pg_get_function_identity_arguments",
                (snapshot, oid) -> snapshot.function(oid).map(function -> parameters(function, List.of())));
    }

    private static void names(FunctionTableBuilder table) {
        byOid(
                table,
                "pg_get_userbyid",
                (snapshot, oid) -> snapshot.roleName(oid).or(() -> Optional.of("unknown (OID=" + oid + ")")));
        byOid(table, "pg_type_is_visible", (snapshot, oid) -> snapshot.type(oid).map(snapshot::isVisible));
        byOid(
                table,
                "pg_function_is_visible",
                (snapshot, oid) -> snapshot.name(ObjectNames.Kind.FUNCTION, oid).map(_ -> true));
        byOid(
                table,
                "pg_operator_is_visible",
                (snapshot, oid) -> snapshot.functions()
                        .allOperators()
                        .filter(operator -> operator.oid() == oid)
                        .findFirst()
                        .map(_ -> true));
        for (String kind : List.of("collation", "opclass", "opfamily")) {
            // These objects exist only in pg_catalog.
            Set<Long> oids = CatalogFacts.rows("pg_" + kind).stream()
                    .map(row -> (long) CatalogFacts.number(row, "oid"))
                    .collect(Collectors.toUnmodifiableSet());
            define(table, "pg_" + kind + "_is_visible", arguments -> oids.contains(arguments.int8(0)) ? true : null);
        }
        define(
                table,
                "pg_my_temp_schema",
                arguments -> snapshot(arguments)
                        .catalog()
                        .schema(SchemaCatalog.TEMPORARY)
                        .map(schema -> (long) schema.oid())
                        .orElse(0L));
        define(table, "pg_is_other_temp_schema", _ -> false);
        lookUp(table, "to_regclass", ObjectNames.Kind.RELATION);
        lookUp(table, "to_regtype", ObjectNames.Kind.TYPE);
        lookUp(table, "to_regnamespace", ObjectNames.Kind.SCHEMA);
        lookUp(table, "to_regrole", ObjectNames.Kind.ROLE);
        lookUp(table, "to_regproc", ObjectNames.Kind.FUNCTION);
        lookUp(table, "to_regprocedure", ObjectNames.Kind.FUNCTION_WITH_PARAMETERS);
    }

    /** Clients call these on every row of a catalog, whether or not the feature is in use. */
    private static void missingFeatures(FunctionTableBuilder table) {
        for (String name : List.of(
                "pg_get_triggerdef",
                "pg_get_partkeydef",
                "pg_get_partition_constraintdef",
                "pg_get_statisticsobjdef",
                "pg_get_statisticsobjdef_columns",
                "pg_get_statisticsobjdef_expressions",
                "pg_get_function_sqlbody",
                "pg_partition_root",
                "pg_conversion_is_visible",
                "pg_statistics_obj_is_visible",
                "pg_ts_config_is_visible",
                "pg_ts_dict_is_visible",
                "pg_ts_parser_is_visible",
                "pg_ts_template_is_visible",
                "shobj_description")) {
            define(table, name, _ -> null);
        }

        define(table, "pg_tablespace_location", _ -> "");
        byOid(
                table,
                "pg_relation_is_publishable",
                (snapshot, oid) -> snapshot.relation(oid)
                        .map(relation -> relation instanceof TableDefinition stored
                                && !stored.isTemporary()
                                && !stored.options().isUnlogged()));
        table.function("pg_partition_ancestors", Types.REGCLASS).setReturning(_ -> Collections.emptyIterator());
        define(table, "row_security_active", _ -> false);
        for (String counter : List.of(StatisticsViews.COUNTER, StatisticsViews.TIME)) {
            define(table, counter, _ -> {
                throw SqlException.unsupported("reading the counters of a statistics view");
            });
        }
    }

    private static void comments(FunctionTableBuilder table) {
        define(
                table,
                "col_description",
                arguments -> relation(arguments) == null
                        ? null
                        : DatabaseRows.comment(snapshot(arguments), arguments.int8(0), arguments.int4(1))
                                .orElse(null));
        define(table, "obj_description", arguments -> {
            CatalogSnapshot snapshot = snapshot(arguments);
            long oid = arguments.int8(0);
            boolean isInCatalog = arguments.size() == 1
                    || snapshot.relation(DatabaseRows.catalogOf(snapshot, oid))
                            .filter(catalog -> catalog.name().equals(arguments.text(1)))
                            .isPresent();
            return isInCatalog ? DatabaseRows.comment(snapshot, oid, 0).orElse(null) : null;
        });
    }

    private static void rows(FunctionTableBuilder table) {
        table.function("pg_options_to_table", Types.TEXT.array())
                .setReturning(arguments -> arguments.get(0, ArrayValue.class).elements().stream()
                        .map(option -> row(
                                arguments, Arrays.copyOf(String.valueOf(option).split("=", 2), 2, Object[].class)))
                        .iterator());
        table.function("_pg_expandarray", Types.ANYARRAY).setReturning(arguments -> {
            ArrayValue array = arguments.get(0, ArrayValue.class);
            return IntStream.range(0, array.size())
                    .mapToObj(i -> row(arguments, array.get(i), i + 1))
                    .iterator();
        });
        table.function("pg_get_keywords")
                .setReturning(arguments -> KeywordCategory.keywords().stream()
                        .map(word -> {
                            KeywordCategory category = KeywordCategory.of(word);
                            boolean isBare = KeywordCategory.isBareLabel(word);
                            return row(
                                    arguments,
                                    word,
                                    category.name().substring(0, 1),
                                    isBare,
                                    description(category),
                                    isBare ? "can be bare label" : "requires AS");
                        })
                        .iterator());
    }

    private static String description(KeywordCategory category) {
        return switch (category) {
            case UNRESERVED -> "unreserved";
            case COLUMN_NAME -> "unreserved (cannot be function or type name)";
            case TYPE_OR_FUNCTION_NAME -> "reserved (can be function or type name)";
            case RESERVED -> "reserved";
        };
    }

    private static void lookUp(FunctionTableBuilder table, String name, ObjectNames.Kind kind) {
        define(table, name, arguments -> {
            try {
                return snapshot(arguments).oid(kind, arguments.text(0));
            } catch (SqlException e) {
                if (!NOT_FOUND.contains(e.state())) {
                    throw e;
                }
                return null;
            }
        });
    }

    private static @Nullable Object formatType(FunctionArguments arguments) {
        if (arguments.isNull(0)) {
            return null;
        }
        CatalogSnapshot snapshot = snapshot(arguments);
        return snapshot.type(arguments.int8(0))
                .map(type -> arguments.isNull(1) || IGNORE_MODIFIER.contains(type.isArray() ? type.element() : type)
                        ? snapshot.displayName(type)
                        : ExprLiterals.typeName(type, arguments.int4(1), arguments.context()))
                .orElse(arguments.int8(0) == 0 ? "-" : "???");
    }

    private static @Nullable Object view(FunctionArguments arguments) {
        if (!(relation(arguments) instanceof ViewDefinition view)) {
            return null;
        }
        if (!(arguments.value(arguments.size() - 1) instanceof Integer wrapColumn)) {
            return printer(arguments).view(view);
        }
        if (wrapColumn != 0) {
            throw SqlException.unsupported("pg_get_viewdef with a line width");
        }
        return new DefinitionPrinter(arguments.context(), /* isPretty= */ true).view(view);
    }

    private static @Nullable Object rule(FunctionArguments arguments) {
        CatalogSnapshot snapshot = snapshot(arguments);
        ViewDefinition view = snapshot.viewOfRule(arguments.int8(0)).orElse(null);
        if (view == null) {
            return null;
        }
        String name = Boolean.TRUE.equals(arguments.value(arguments.size() - 1))
                ? snapshot.displayName(view)
                : CatalogSnapshot.qualified(view.schema(), view.name());
        return "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO " + name + " DO INSTEAD "
                + printer(arguments).view(view);
    }

    private static @Nullable Object describe(FunctionArguments arguments) {
        CatalogSnapshot snapshot = snapshot(arguments);
        long oid = arguments.int8(1);
        int column = arguments.int4(2);
        return switch ((int) arguments.int8(0)) {
            case CatalogOids.PG_NAMESPACE ->
                snapshot.schema(oid).map(schema -> "schema " + schema.name()).orElse(null);
            case CatalogOids.PG_TYPE ->
                snapshot.type(oid)
                        .map(type -> "type " + snapshot.displayName(type))
                        .orElse(null);
            case CatalogOids.PG_CLASS ->
                snapshot.relation(oid)
                        .map(relation -> describe(snapshot, relation, column))
                        .orElse(null);
            case CatalogOids.PG_CONSTRAINT ->
                snapshot.constraint(oid)
                        .map(constraint ->
                                "constraint " + constraint.name() + " on " + describe(snapshot, constraint.table(), 0))
                        .orElse(null);
            case CatalogOids.PG_REWRITE ->
                snapshot.viewOfRule(oid)
                        .map(view -> "rule _RETURN on " + describe(snapshot, view, 0))
                        .orElse(null);
            default -> throw SqlException.unsupported("pg_describe_object for this catalog");
        };
    }

    private static @Nullable String describe(CatalogSnapshot snapshot, CatalogRelation relation, int column) {
        String whole = RELATION_KINDS.get(RelationRows.kind(relation)) + " " + snapshot.displayName(relation);
        return column == 0
                ? whole
                : RelationRows.columns(relation, snapshot.catalog()).stream()
                        .filter(each -> each.number() == column)
                        .findFirst()
                        .map(each -> "column " + each.name() + " of " + whole)
                        .orElse(null);
    }

    /** Returns the defaults of a function's last parameters. */
    static List<String> defaults(FunctionSignature function) {
        return function.defaults().isEmpty()
                ? List.of()
                : List.of(function.defaults().split(", ", -1));
    }

    private static String parameters(FunctionSignature function, List<String> defaults) {
        int firstDefault = function.parameters().size() - defaults.size();
        var items = new ArrayList<String>();
        List<String> names = function.parameterNames();
        for (int i = 0; i < function.parameters().size(); i++) {
            boolean isVariadic =
                    function.variadic() != null && i == function.parameters().size() - 1;
            items.add((isVariadic ? "VARIADIC " : "")
                    + (i < names.size() ? Identifiers.quote(names.get(i)) + " " : "")
                    + function.parameters().get(i)
                    + (i < firstDefault ? "" : " DEFAULT " + defaults.get(i - firstDefault)));
        }
        function.outputs()
                .forEach(output -> items.add("OUT " + Identifiers.quote(output.name()) + " " + output.type()));
        return String.join(", ", items);
    }

    private static RowValue row(FunctionArguments arguments, @Nullable Object... values) {
        return new RowValue(arguments.types().result().fields(), values);
    }

    /** Returns the relation that the first argument gives by oid or by name. */
    private static @Nullable CatalogRelation relation(FunctionArguments arguments) {
        return arguments.value(0) instanceof String name
                ? snapshot(arguments).relation(name)
                : snapshot(arguments).relation(arguments.int8(0)).orElse(null);
    }

    /** Returns a printer that is pretty if the last argument says so. */
    private static DefinitionPrinter printer(FunctionArguments arguments) {
        return new DefinitionPrinter(arguments.context(), Boolean.TRUE.equals(arguments.value(arguments.size() - 1)));
    }

    private static CatalogSnapshot snapshot(FunctionArguments arguments) {
        return CatalogSnapshot.of(arguments.context());
    }
}
