package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The literals and parameters of a statement, which get their types from the context in which they are used. */
public final class UntypedValues {
    /** Receives each string literal with the value that it turned out to have. */
    public interface LiteralListener {
        void parsed(int position, Expr.Constant value);
    }

    private final ValueContext context;
    private final LiteralListener listener;
    private final List<DataType> parameterTypes = new ArrayList<>();
    private final IdentityHashMap<Expr, Integer> literalPositions = new IdentityHashMap<>();

    /** The uses of parameters that no cast has reached yet, with their positions. */
    private final IdentityHashMap<Expr.Parameter, Integer> openParameters = new IdentityHashMap<>();

    private boolean acceptsParameters;

    public UntypedValues(ValueContext context, LiteralListener listener) {
        this.context = context;
        this.listener = listener;
    }

    /** Allows parameters. The type of one that is null or missing in the list is inferred. */
    public void declareParameters(List<@Nullable DataType> types) {
        acceptsParameters = true;
        for (DataType type : types) {
            parameterTypes.add(type == null ? Types.UNKNOWN : CastBuilder.requireSupported(type));
        }
    }

    public Expr literal(String text, int position) {
        var literal = new Expr.Constant(Types.UNKNOWN, text);
        literalPositions.put(literal, position);
        return literal;
    }

    public Expr parameter(int number, int position) {
        if (!acceptsParameters || number < 1 || number > SqlLimits.MAX_PARAMETERS) {
            throw new SqlException(SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + number).at(position);
        }
        while (parameterTypes.size() < number) {
            parameterTypes.add(Types.UNKNOWN);
        }
        var parameter = new Expr.Parameter(number - 1, parameterTypes.get(number - 1));
        if (parameter.type() == Types.UNKNOWN) {
            openParameters.put(parameter, position);
        }
        return parameter;
    }

    /** Returns an expression for a further use, in which a parameter has the type that an earlier use gave it. */
    public Expr reuse(Expr expr) {
        if (expr instanceof Expr.Parameter(int index, DataType type)
                && type == Types.UNKNOWN
                && parameterTypes.get(index) != Types.UNKNOWN) {
            return new Expr.Parameter(index, parameterTypes.get(index));
        }
        return expr;
    }

    /** Returns the types of the parameters once the whole statement is bound. */
    public List<DataType> parameterTypes() {
        if (parameterTypes.isEmpty()) {
            return List.of();
        }
        openParameters.entrySet().stream()
                .filter(use -> parameterTypes.get(use.getKey().index()) != Types.UNKNOWN)
                .min(Map.Entry.comparingByValue())
                .ifPresent(use -> {
                    throw undetermined(
                                    SqlState.AMBIGUOUS_PARAMETER, use.getKey().index())
                            .at(use.getValue());
                });
        int unknown = parameterTypes.indexOf(Types.UNKNOWN);
        if (unknown >= 0) {
            throw undetermined(SqlState.INDETERMINATE_DATATYPE, unknown);
        }
        return List.copyOf(parameterTypes);
    }

    /** Gives a type to an expression of type {@code unknown}. The modifier still has to be applied. */
    Expr resolve(Expr untyped, DataType type, int modifier) {
        return switch (untyped) {
            case Expr.Constant literal -> parse(literal, type, modifier);
            case Expr.Parameter parameter -> infer(parameter, type);
            default ->
                new Expr.Cast(
                        untyped,
                        type,
                        ValueCodec.NO_MODIFIER,
                        Expr.Cast.Method.TEXT_FORMAT,
                        Expr.Notation.IMPLICIT_CAST);
        };
    }

    private Expr parse(Expr.Constant literal, DataType type, int modifier) {
        if (!(literal.value() instanceof String text)) {
            return new Expr.Constant(type, null);
        }
        int position = literalPositions.getOrDefault(literal, 0);
        try {
            // The fields of an interval decide what a bare number means, so they cannot wait for the cast.
            Expr.Constant value = type == Types.INTERVAL
                    ? new Expr.Constant(type, modifier, type.codec().parse(text, modifier, context))
                    : new Expr.Constant(type, type.codec().parse(text, context));
            listener.parsed(position, value);
            return value;
        } catch (SqlException e) {
            throw e.at(position);
        }
    }

    private Expr infer(Expr.Parameter parameter, DataType type) {
        Integer position = openParameters.remove(parameter);
        DataType known = parameterTypes.get(parameter.index());
        if (known != Types.UNKNOWN && !known.isSame(type)) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_PARAMETER,
                            "inconsistent types deduced for parameter $" + (parameter.index() + 1))
                    .withDetail(known + " versus " + type)
                    .at(position == null ? 0 : position);
        }
        parameterTypes.set(parameter.index(), type);
        return new Expr.Parameter(parameter.index(), type);
    }

    private static SqlException undetermined(SqlState state, int index) {
        return new SqlException(state, "could not determine data type of parameter $" + (index + 1));
    }
}
