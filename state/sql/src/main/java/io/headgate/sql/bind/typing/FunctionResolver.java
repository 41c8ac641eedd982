package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;

/** Chooses among the overloads of a function, and converts the arguments to its parameters. */
public final class FunctionResolver {
    private final FunctionTable functions;
    private final CastBuilder casts;

    public FunctionResolver(FunctionTable functions, CastBuilder casts) {
        this.functions = functions;
        this.casts = casts;
    }

    /**
     * Returns the overloads that take so many arguments.
     *
     * @param names of the last arguments
     */
    public List<Overload> candidates(String name, int count, List<String> names, boolean hasVariadicKeyword) {
        var candidates = new ArrayList<Overload>();
        for (FunctionSignature function : functions.functions(name)) {
            Overload.fit(function, count, names, hasVariadicKeyword).ifPresent(candidates::add);
        }
        // A function with fixed parameters hides a variadic one that expands to the same.
        List<Overload> fixed =
                candidates.stream().filter(each -> !each.isExpanded()).toList();
        candidates.removeIf(each -> each.isExpanded()
                && fixed.stream().anyMatch(other -> other.parameters().equals(each.parameters())));
        return candidates;
    }

    public static List<Overload> exact(List<Overload> candidates, List<DataType> arguments) {
        return candidates.stream()
                .filter(each -> areSame(each.parameters(), arguments))
                .toList();
    }

    /** Returns no overload if none accepts the arguments, and several if the call is ambiguous. */
    public List<Overload> best(List<Overload> candidates, List<DataType> arguments) {
        return new OverloadRanking(casts.rules(), arguments).best(candidates);
    }

    /** Calls a function by its exact signature. */
    public Expr.Call call(String name, List<Expr> arguments) {
        List<Overload> candidates = candidates(name, arguments.size(), List.of(), /* hasVariadicKeyword= */ false);
        return call(exact(candidates, types(arguments)).getFirst(), arguments, List.of(), false);
    }

    /**
     * Builds the call of a chosen overload.
     *
     * @param defaults the values for the function's last parameters
     */
    public Expr.Call call(Overload overload, List<Expr> arguments, List<Expr> defaults, boolean hasVariadicKeyword) {
        FunctionSignature function = overload.function();
        PolymorphicTypes actual = PolymorphicTypes.match(overload.parameters(), types(arguments), casts.rules())
                .orElseThrow(() -> new SqlException(
                        SqlState.DATATYPE_MISMATCH, "the arguments do not match the parameters of " + function));
        var converted = new ArrayList<Expr>();
        for (int i = 0; i < arguments.size(); i++) {
            DataType type = actual.resolve(overload.parameters().get(i));
            converted.add(type == Types.ANY ? arguments.get(i) : casts.implicit(arguments.get(i), type));
        }
        List<Expr> passed =
                overload.isExpanded() ? packed(function, converted) : ordered(overload, converted, defaults);
        boolean isVariadicArray = hasVariadicKeyword && function.variadic() == Types.ANY;
        if (isVariadicArray && !passed.getLast().type().isArray()) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "VARIADIC argument must be an array");
        }
        var types = new CallTypes(
                types(passed),
                result(function, actual),
                isVariadicArray,
                functions.isCollated(function) && ImplicitCollation.isAnyC(passed));
        return new Expr.Call(function, body(function), passed, types, Expr.Notation.FUNCTION, "");
    }

    /** Returns the overload of {@code in_range} that a {@code RANGE} frame needs, as a call without arguments. */
    public Expr.Call inRange(DataType key, DataType offset) {
        List<FunctionSignature> usable = functions.functions("in_range").stream()
                .filter(function -> function.parameters().getFirst() == key)
                .filter(function ->
                        casts.rules().isImplicit(offset, function.parameters().get(2)))
                .toList();
        DataType preferred = offset == Types.UNKNOWN ? key : offset;
        FunctionSignature function = usable.stream()
                .filter(each -> usable.size() == 1 || each.parameters().get(2) == preferred)
                .findFirst()
                .orElseThrow(() -> SqlException.unsupported(
                        "a RANGE frame with a column of type " + key + " and an offset of type " + offset));
        var types = new CallTypes(function.parameters(), function.result(), /* isVariadicArray= */ false);
        return new Expr.Call(function, body(function), List.of(), types, Expr.Notation.FUNCTION, "");
    }

    public static List<DataType> types(List<? extends Expr> exprs) {
        var types = new ArrayList<DataType>(exprs.size());
        for (Expr expr : exprs) {
            types.add(expr.type());
        }
        return types;
    }

    public static boolean areSame(List<DataType> left, List<DataType> right) {
        if (left.size() != right.size()) {
            return false;
        }
        for (int i = 0; i < left.size(); i++) {
            if (!left.get(i).isSame(right.get(i))) {
                return false;
            }
        }
        return true;
    }

    private FunctionBody body(FunctionSignature function) {
        if (function.name().equals("pg_typeof")) {
            return (FunctionBody.General)
                    arguments -> Integer.toUnsignedLong(arguments.type(0).oid());
        }
        return functions.body(function).orElseThrow(() -> SqlException.unsupported("function " + function));
    }

    private static DataType result(FunctionSignature function, PolymorphicTypes actual) {
        if (function.outputs().size() < 2) {
            return CastBuilder.requireSupported(actual.resolve(function.result()));
        }
        return DataType.record(function.outputs().stream()
                .map(output -> new DataType.Field(output.name(), actual.resolve(output.type())))
                .toList());
    }

    private static List<Expr> packed(FunctionSignature function, List<Expr> arguments) {
        if (function.variadic() == Types.ANY) {
            return arguments;
        }
        int fixed = function.parameters().size() - 1;
        List<Expr> elements = List.copyOf(arguments.subList(fixed, arguments.size()));
        var packed = new ArrayList<>(arguments.subList(0, fixed));
        packed.add(new Expr.ArrayOf(elements, elements.getFirst().type().array(), ValueCodec.NO_MODIFIER));
        return packed;
    }

    private List<Expr> ordered(Overload overload, List<Expr> arguments, List<Expr> defaults) {
        List<DataType> parameters = overload.function().parameters();
        int firstDefault = parameters.size() - defaults.size();
        var ordered = new ArrayList<Expr>();
        for (int i = 0; i < parameters.size(); i++) {
            int written = overload.positions().indexOf(i);
            ordered.add(
                    written >= 0
                            ? arguments.get(written)
                            : casts.implicit(defaults.get(i - firstDefault), parameters.get(i)));
        }
        return ordered;
    }
}
