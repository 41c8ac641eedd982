package io.headgate.sql.differential;

import static io.headgate.sql.type.Types.ANY;
import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.NUMERIC;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.function.OperatorSignature;
import io.headgate.sql.function.array.ArrayFunctions;
import io.headgate.sql.function.datetime.DateTimeFunctions;
import io.headgate.sql.function.json.JsonFunctions;
import io.headgate.sql.function.number.NumberFunctions;
import io.headgate.sql.function.text.TextFunctions;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates typed expressions from the table of functions, so a function is tested as soon as it has a body. The
 * leaves are {@link EdgeCases}.
 */
final class ExpressionGenerator {
    /** Functions whose results depend on the server, its catalog, the time, or an array's physical form. */
    private static final Pattern NOT_COMPARABLE =
            Pattern.compile("pg_(?!size_).*|now|(statement|transaction)_timestamp|current_.*|getdatabaseencoding"
                    + "|(any|anycompatible)?array_send|record_send");

    /** Functions that take a size, and so get only literals: a computed one can be valid, and cost a gigabyte. */
    private static final Pattern SIZED =
            Pattern.compile("repeat|[lr]pad|array_fill|format|factorial|generate_series|bit");

    private static final List<DataType> POLYMORPHIC =
            List.of(ANY, ANYELEMENT, Types.ANYNONARRAY, Types.ANYCOMPATIBLE, Types.ANYCOMPATIBLENONARRAY);
    private static final List<DataType> POLYMORPHIC_ARRAYS = List.of(ANYARRAY, Types.ANYCOMPATIBLEARRAY);
    private static final List<DataType> INSTANCES =
            List.of(INT4, TEXT, NUMERIC, FLOAT8, BOOL, Types.TIMESTAMPTZ, Types.JSONB);
    private static final int MAX_ROWS = 20;

    /** A function, operator or cast, with a format that takes its arguments. */
    private record Operation(
            String name, String format, List<DataType> parameters, DataType result, boolean isScalar) {}

    private final EdgeCases edgeCases = new EdgeCases();
    private final EnginePair pair;
    private final List<Operation> roots;
    private final Map<DataType, List<Operation>> scalarsByResult;

    /** Takes a regular expression for the names of the outermost operations. Casts have the name {@code cast}. */
    ExpressionGenerator(String rootNames, EnginePair pair) {
        this.pair = pair;
        List<Operation> all = operations(table())
                .filter(operation -> !NOT_COMPARABLE.matcher(operation.name()).matches())
                .flatMap(ExpressionGenerator::instances)
                .filter(operation -> edgeCases.types().containsAll(operation.parameters()))
                .distinct()
                .toList();
        roots = all.stream()
                .filter(operation -> operation.name().matches(rootNames))
                .toList();
        scalarsByResult = all.stream().filter(Operation::isScalar).collect(Collectors.groupingBy(Operation::result));
    }

    private static FunctionTable table() {
        var table = new FunctionTableBuilder();
        NumberFunctions.register(table);
        TextFunctions.register(table);
        DateTimeFunctions.register(table);
        JsonFunctions.register(table);
        ArrayFunctions.register(table);
        return table.build();
    }

    private Stream<Operation> operations(FunctionTable table) {
        Predicate<FunctionSignature> isTestable =
                function -> table.body(function).isPresent()
                        && function.volatility() != FunctionSignature.Volatility.VOLATILE
                        && function.kind() != FunctionSignature.Kind.WINDOW;
        Set<FunctionSignature> behindOperators =
                table.allOperators().map(OperatorSignature::function).collect(Collectors.toSet());
        Stream<Operation> functions = table.allFunctions()
                .filter(isTestable.and(function -> !behindOperators.contains(function)))
                .flatMap(ExpressionGenerator::calls);
        Stream<Operation> operators = table.allOperators()
                .filter(operator -> isTestable.test(operator.function()))
                .map(operator -> new Operation(
                        operator.name(),
                        (operator.operands().size() == 2 ? "(%s " : "(")
                                + operator.name().replace("%", "%%") + " %s)",
                        operator.operands(),
                        operator.function().result(),
                        /* isScalar= */ true));
        Stream<Operation> casts = table.allCasts()
                .filter(cast -> edgeCases.types().contains(cast.target()))
                .map(cast -> cast(cast.source(), cast.target()));
        Stream<Operation> throughText =
                edgeCases.types().stream().flatMap(type -> Stream.of(cast(type, TEXT), cast(TEXT, type)));
        return Stream.of(functions, operators, casts, throughText).flatMap(stream -> stream);
    }

    private static Operation cast(DataType source, DataType target) {
        return new Operation(
                "cast", "(%s)::" + EdgeCases.sqlName(target), List.of(source), target, /* isScalar= */ true);
    }

    private static Stream<Operation> calls(FunctionSignature function) {
        var parameters = new ArrayList<>(function.parameters());
        DataType variadic = function.variadic();
        if (variadic != null) {
            parameters.removeLast();
            parameters.addAll(List.of(variadic, variadic));
        }
        String name = '"' + function.name() + '"';
        String arguments = String.join(", ", Collections.nCopies(parameters.size(), "%s"));
        String format = switch (function.kind()) {
            case PLAIN -> name + "(" + arguments + ")";
            case AGGREGATE -> aggregate(name, parameters.size());
            case ORDERED_SET, HYPOTHETICAL_SET, WINDOW -> "";
        };
        if (function.kind() == FunctionSignature.Kind.AGGREGATE) {
            parameters = new ArrayList<>(Collections.nCopies(3, parameters).stream()
                    .flatMap(List::stream)
                    .toList());
        }
        boolean isUsingClock = function.name().equals("age") && parameters.size() == 1;
        return format.isEmpty() || parameters.isEmpty() || isUsingClock
                ? Stream.empty()
                : Stream.of(
                        new Operation(function.name(), format, parameters, function.result(), !function.returnsSet()));
    }

    /** Returns the format of a subquery that aggregates three rows. */
    private static String aggregate(String name, int arity) {
        String columns = IntStream.range(0, arity).mapToObj(i -> "c" + i).collect(Collectors.joining(", ", "(", ")"));
        String row = "(" + String.join(", ", Collections.nCopies(arity, "%s")) + ")";
        return "(SELECT " + name + columns + " FROM (VALUES " + String.join(", ", row, row, row) + ") v " + columns
                + ")";
    }

    private static Stream<Operation> instances(Operation operation) {
        return INSTANCES.stream().map(element -> {
            UnaryOperator<DataType> resolve = type ->
                    POLYMORPHIC.contains(type) ? element : POLYMORPHIC_ARRAYS.contains(type) ? element.array() : type;
            return new Operation(
                    operation.name(),
                    operation.format(),
                    operation.parameters().stream().map(resolve).toList(),
                    resolve.apply(operation.result()),
                    operation.isScalar());
        });
    }

    /** Returns a query of one expression. */
    String query(Dice dice) {
        Operation root = dice.pick(roots);
        return "SELECT " + apply(root, dice, 2) + (root.isScalar() ? "" : " LIMIT " + MAX_ROWS);
    }

    private String apply(Operation operation, Dice dice, int depth) {
        int argumentDepth = SIZED.matcher(operation.name()).matches() ? 0 : depth;
        return String.format(
                Locale.ROOT,
                operation.format(),
                operation.parameters().stream()
                        .map(type -> expression(type, dice, argumentDepth))
                        .toArray());
    }

    private String expression(DataType type, Dice dice, int depth) {
        List<Operation> operations = scalarsByResult.get(type);
        if (depth > 0 && operations != null && dice.oneIn(6)) {
            String nested = apply(dice.pick(operations), dice, depth - 1);
            // SQL does not define which of several errors is reported, so only the outermost operation may fail.
            if (pair.succeedsInPostgres("SELECT " + nested)) {
                return nested;
            }
        }
        return edgeCases.pick(type, dice);
    }
}
