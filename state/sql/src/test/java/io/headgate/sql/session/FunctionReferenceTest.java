package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.function.CastSignature;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.function.OperatorSignature;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the reference of functions with the engine's table. {@code -Dheadgate.rewrite=true} regenerates it. */
final class FunctionReferenceTest {
    private static final Path PAGE = Path.of("../../docs/reference/sql-functions.md");
    private static final int LINE_LENGTH = 120;

    private static final String INTRODUCTION = """
            # SQL functions, operators and casts

            This page is generated from the function table of the [SQL engine](sql.md), whose page lists the
            restrictions. [PostgreSQL 15's manual](https://www.postgresql.org/docs/15/functions.html) describes what
            each function does. A function from that manual that is missing here fails with `0A000`.

            Types have their short names, such as `int4` for `integer`. Brackets enclose parameters that have defaults,
            and `...` marks a variadic one. `T` stands for each of the types that follow. Constructs that are syntax,
            such as `COALESCE`, `NULLIF`, `GREATEST` and `CURRENT_DATE`, are not listed.
            """;

    /** Types that exist only as the result of a function or as a placeholder in a signature. */
    private static final Set<String> PSEUDO_TYPES = Set.of(
            "any",
            "anyelement",
            "anyarray",
            "anynonarray",
            "anyenum",
            "anycompatible",
            "anycompatiblearray",
            "anycompatiblenonarray");

    /** The names of functions that exist for PostgreSQL's own use, and that its manual does not describe. */
    private static final String SUPPORT_FUNCTIONS = "_pg_.*|.*(send|cmp|_statefunc|larger|smaller)|in_range"
            + "|numeric_.*|int[48](inc|dec)|d(exp|log10?|round|trunc)|(not)?like|like_escape|textlen"
            + "|nameconcatoid|pg_stat_get_.*";

    private final FunctionTable table = BuiltInFunctions.TABLE;

    @Test
    void theReferenceListsWhatTheEngineImplements() throws IOException {
        String expected = INTRODUCTION
                + functions("Functions", FunctionSignature.Kind.PLAIN)
                + functions("Aggregate functions", FunctionSignature.Kind.AGGREGATE)
                + functions(
                        "Aggregate functions with `WITHIN GROUP`",
                        FunctionSignature.Kind.ORDERED_SET,
                        FunctionSignature.Kind.HYPOTHETICAL_SET)
                + functions("Window functions", FunctionSignature.Kind.WINDOW)
                + operators()
                + casts();
        if (Boolean.getBoolean("headgate.rewrite")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(PAGE).content().as("regenerate with -Dheadgate.rewrite=true").isEqualTo(expected);
    }

    private String functions(String title, FunctionSignature.Kind... kinds) {
        Set<FunctionSignature> internal = internalFunctions();
        Map<String, List<FunctionSignature>> byName = table.allFunctions()
                .filter(function -> List.of(kinds).contains(function.kind()))
                .filter(function -> isAvailable(function) && !internal.contains(function))
                .filter(function -> !function.name().matches(SUPPORT_FUNCTIONS))
                .collect(Collectors.groupingBy(FunctionSignature::name, TreeMap::new, Collectors.toList()));
        var out = new StringBuilder("\n## " + title + "\n\n");
        byName.forEach((name, overloads) -> out.append(item("**" + name + "**", overloads(overloads))));
        return out.toString();
    }

    /** Returns the functions behind casts and operators, except those that the manual documents under their names. */
    private Set<FunctionSignature> internalFunctions() {
        Stream<FunctionSignature> ofCasts =
                table.allCasts().map(CastSignature::function).filter(Objects::nonNull);
        Stream<FunctionSignature> ofOperators = table.allOperators()
                .map(OperatorSignature::function)
                .filter(function ->
                        !function.name().matches("array_(append|prepend|cat)|jsonb?_extract_path(_text)?|starts_with"));
        return Stream.concat(ofCasts, ofOperators).collect(Collectors.toSet());
    }

    private static List<String> overloads(List<FunctionSignature> overloads) {
        var byArity = overloads.stream()
                .collect(Collectors.groupingBy(each -> each.parameters().size(), TreeMap::new, Collectors.toList()));
        var texts = new ArrayList<String>();
        byArity.forEach((arity, functions) -> texts.addAll(IntStream.range(0, Math.max(arity, 1))
                .mapToObj(position -> merge(functions, position))
                .min(Comparator.comparingInt(List::size))
                .orElseThrow()));
        return texts;
    }

    /** Merges the overloads that differ only in the type that they have at a position. */
    private static List<String> merge(List<FunctionSignature> overloads, int position) {
        Function<FunctionSignature, DataType> variable =
                function -> function.parameters().isEmpty()
                        ? Types.ANY
                        : function.parameters().get(position);
        var byPattern = overloads.stream()
                .collect(Collectors.groupingBy(
                        function -> signature(function, variable.apply(function)), TreeMap::new, Collectors.toList()));
        var texts = new ArrayList<String>();
        byPattern.forEach((pattern, same) -> texts.add(
                same.size() == 1
                        ? "`" + signature(same.getFirst(), null) + "`"
                        : "`" + pattern + "` for " + names(same.stream().map(variable))));
        return texts;
    }

    private static String signature(FunctionSignature function, @Nullable DataType variable) {
        Function<DataType, String> name = type -> type == variable ? "T" : name(type);
        int count = function.parameters().size();
        int required =
                count - (function.defaults().isEmpty() ? 0 : function.defaults().split(",", -1).length);
        var out = new StringBuilder("(");
        for (int i = 0; i < count; i++) {
            out.append(i == required ? (i == 0 ? "[" : " [") : "").append(i == 0 ? "" : ", ");
            DataType variadic = i == count - 1 ? function.variadic() : null;
            out.append(variadic == null ? name.apply(function.parameters().get(i)) : name.apply(variadic) + "...");
        }
        out.append(required < count ? "]) → " : ") → ").append(function.returnsSet() ? "setof " : "");
        return out.append(name.apply(function.result())).toString();
    }

    private String operators() {
        var bySymbol = new TreeMap<String, List<OperatorSignature>>();
        var comparable = new ArrayList<DataType>();
        table.allOperators()
                .filter(operator -> isAvailable(operator.function()))
                .forEach(operator -> {
                    if (!(table.body(operator.function()).orElseThrow()
                            instanceof FunctionBody.Comparison comparison)) {
                        bySymbol.computeIfAbsent(operator.name(), _ -> new ArrayList<>())
                                .add(operator);
                    } else if (comparison.operator() == ComparisonOperator.LESS && comparison.order() == null) {
                        comparable.add(operator.operands().getFirst());
                    }
                });
        var out = new StringBuilder("\n## Operators\n\n");
        out.append(item(
                "`=`, `<>`, `<`, `<=`, `>`, `>=`",
                List.of(
                        "within each of " + names(comparable.stream()),
                        "also among the integer types, among the floating-point types, between name and text,"
                                + " and among date, timestamp and timestamptz")));
        bySymbol.forEach((symbol, operators) -> {
            List<String> texts = overloads(
                    operators.stream().map(OperatorSignature::function).toList());
            // The function behind an operator may be variadic, but the operand is an array.
            out.append(item(
                    "`" + symbol + "`",
                    texts.stream().map(text -> text.replace("...", "[]")).toList()));
        });
        return out.toString();
    }

    private String casts() {
        Map<String, List<CastSignature>> bySource = table.allCasts()
                .filter(cast -> cast.source() != cast.target() && hasValues(cast.source()) && hasValues(cast.target()))
                .filter(cast -> cast.function() == null || isAvailable(cast.function()))
                .collect(Collectors.groupingBy(cast -> name(cast.source()), TreeMap::new, Collectors.toList()));
        var out = new StringBuilder("""

                ## Casts

                An implicit cast also applies in an assignment, and every cast can be written explicitly. In addition,
                any type can be assigned to a string type and cast explicitly from one, and an array is cast element by
                element.

                """);
        bySource.forEach((source, casts) -> {
            var targets = new ArrayList<String>();
            for (CastSignature.Context context : CastSignature.Context.values()) {
                String names = names(
                        casts.stream().filter(cast -> cast.context() == context).map(CastSignature::target));
                if (!names.isEmpty()) {
                    targets.add(context.name().toLowerCase(Locale.ROOT) + " to " + names);
                }
            }
            out.append(item("**" + source + "**", targets));
        });
        return out.toString();
    }

    private boolean isAvailable(FunctionSignature function) {
        return table.body(function).isPresent()
                && hasValues(function.result())
                && function.parameters().stream().allMatch(FunctionReferenceTest::hasValues);
    }

    private static boolean hasValues(DataType type) {
        return type.isSupported() || PSEUDO_TYPES.contains(type.name());
    }

    private static String name(DataType type) {
        return type.name().startsWith("_")
                ? name(type.element()) + "[]"
                : type == Types.CHAR ? "\"char\"" : type.name();
    }

    private static String names(Stream<DataType> types) {
        return types.map(FunctionReferenceTest::name).sorted().collect(Collectors.joining(", "));
    }

    /** Returns an item of a list, wrapped at spaces outside of code spans. */
    private static String item(String head, List<String> parts) {
        var out = new StringBuilder("- " + head);
        int lineStart = 0;
        for (String word : String.join("; ", parts).split(" (?=[^`]*(`[^`]*`[^`]*)*$)", -1)) {
            if (out.length() - lineStart + 1 + word.length() > LINE_LENGTH) {
                lineStart = out.append('\n').length();
                out.append(' ');
            }
            out.append(' ').append(word);
        }
        return out.append('\n').toString();
    }
}
