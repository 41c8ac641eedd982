package io.headgate.sql.bind.typing;

import io.headgate.sql.catalog.LegacyJson;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.function.OperatorSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chooses among the overloads of an operator, and converts the operands to its parameters. */
public final class OperatorResolver {
    private record Usage(String name, List<DataType> operands) {}

    /** All operators of {@code json}. For any other, a column that may be of either JSON type is {@code jsonb}. */
    private static final Set<String> JSON_OPERATORS = Set.of("->", "->>", "#>", "#>>");

    private final FunctionTable functions;
    private final CastBuilder casts;

    /** Ranking visits every overload, and a long statement tends to repeat a few usages. */
    private final Map<Usage, List<FunctionSignature>> ranked = new HashMap<>();

    public OperatorResolver(FunctionTable functions, CastBuilder casts) {
        this.functions = functions;
        this.casts = casts;
    }

    public Expr.Call infix(String name, Expr left, Expr right) {
        return call(name, List.of(left, right));
    }

    /** Resolves a prefix operator for one operand, and an infix operator for two. */
    public Expr.Call call(String name, List<Expr> operands) {
        List<DataType> types = FunctionResolver.types(operands);
        FunctionSignature function = choose(name, types);
        PolymorphicTypes actual = polymorphicTypes(function, types);
        var converted = new ArrayList<Expr>(operands.size());
        for (int i = 0; i < operands.size(); i++) {
            converted.add(casts.implicit(
                    operands.get(i), actual.resolve(function.parameters().get(i))));
        }
        DataType result = actual.resolve(function.result());
        if (result == Types.JSON && types.contains(LegacyJson.TYPE)) {
            // A part of such a value can stand for jsonb too.
            result = LegacyJson.TYPE;
        }
        return call(name, function, converted, FunctionResolver.types(converted), result);
    }

    /** Resolves {@code left operator ANY (array)} or {@code ALL}. */
    public Expr arrayTest(String name, Expr left, Expr array, boolean isAll) {
        if (array.type() != Types.UNKNOWN && !array.type().isArray()) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "op ANY/ALL (array) requires array on right side");
        }
        List<DataType> types =
                List.of(left.type(), array.type().isArray() ? array.type().element() : Types.UNKNOWN);
        FunctionSignature function = choose(name, types);
        PolymorphicTypes actual = polymorphicTypes(function, types);
        if (actual.resolve(function.result()) != Types.BOOL) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "op ANY/ALL (array) requires operator to yield boolean");
        }
        Expr value = casts.implicit(left, actual.resolve(function.parameters().getFirst()));
        Expr elements = casts.implicit(
                array, actual.resolve(function.parameters().getLast()).array());
        List<DataType> compared = List.of(value.type(), elements.type().element());
        return new Expr.ArrayTest(call(name, function, List.of(value, elements), compared, Types.BOOL), isAll);
    }

    private static SqlException undefined(String name, List<DataType> operands) {
        return new SqlException(SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + describe(name, operands))
                .withHint("Check the operator's name, or cast its operands.");
    }

    private Expr.Call call(
            String name, FunctionSignature function, List<Expr> operands, List<DataType> types, DataType result) {
        FunctionBody body = functions
                .body(function)
                .orElseThrow(() -> SqlException.unsupported("operator " + describe(name, function.parameters())));
        var callTypes = new CallTypes(
                types,
                CastBuilder.requireSupported(result),
                /* isVariadicArray= */ false,
                functions.isCollated(function) && ImplicitCollation.isAnyC(operands));
        return new Expr.Call(function, body, operands, callTypes, Expr.Notation.OPERATOR, name);
    }

    private PolymorphicTypes polymorphicTypes(FunctionSignature function, List<DataType> operands) {
        return PolymorphicTypes.match(function.parameters(), operands, casts.rules())
                .orElseThrow(() -> SqlException.unsupported("an operand of a pseudo-type"));
    }

    private FunctionSignature choose(String name, List<DataType> operands) {
        List<FunctionSignature> best = best(name, operands);
        if (best.isEmpty()) {
            throw undefined(name, operands);
        }
        if (best.size() > 1) {
            throw new SqlException(SqlState.AMBIGUOUS_FUNCTION, "operator is not unique: " + describe(name, operands))
                    .withHint("Cast the operands to choose one.");
        }
        return best.getFirst();
    }

    private List<FunctionSignature> best(String name, List<DataType> operands) {
        // For an exact match, an untyped operand counts as having the type of the other.
        DataType first = operands.getFirst() == Types.UNKNOWN ? operands.getLast() : operands.getFirst();
        DataType last = operands.getLast() == Types.UNKNOWN ? first : operands.getLast();
        for (OperatorSignature operator : functions.operators(name)) {
            List<DataType> declared = operator.operands();
            if (declared.size() == operands.size() && declared.getFirst() == first && declared.getLast() == last) {
                return List.of(operator.function());
            }
        }
        if (operands.contains(LegacyJson.TYPE) && !JSON_OPERATORS.contains(name)) {
            return best(
                    name,
                    operands.stream()
                            .map(type -> type == LegacyJson.TYPE ? Types.JSONB : type)
                            .toList());
        }
        return ranked.computeIfAbsent(new Usage(name, operands), this::rank);
    }

    private List<FunctionSignature> rank(Usage usage) {
        var candidates = new ArrayList<Overload>();
        for (OperatorSignature operator : functions.operators(usage.name())) {
            if (operator.operands().size() == usage.operands().size()) {
                candidates.add(new Overload(operator.function(), operator.operands(), List.of(), false));
            }
        }
        return new OverloadRanking(casts.rules(), usage.operands())
                .best(candidates).stream().map(Overload::function).toList();
    }

    private static String describe(String name, List<DataType> operands) {
        return (operands.size() == 2 ? operands.getFirst() + " " : "") + name + " " + operands.getLast();
    }
}
