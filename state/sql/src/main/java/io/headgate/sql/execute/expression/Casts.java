package io.headgate.sql.execute.expression;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.function.BiFunction;

/** Evaluators of the casts that need no function. */
public final class Casts {
    private Casts() {}

    public static Evaluator of(Expr.Cast cast, Evaluator operand) {
        ValueCodec<Object> source = cast.operand().type().codec();
        ValueCodec<Object> target = cast.type().codec();
        boolean isExplicit = cast.notation() == Expr.Notation.EXPLICIT_CAST;
        return switch (cast.method()) {
            case RELABEL -> relabel(cast.operand().type(), cast.type(), operand);
            case TEXT_FORMAT ->
                convert(operand, (value, context) -> target.parse(source.format(value, context), context));
            case MODIFIER ->
                cast.modifier() == ValueCodec.NO_MODIFIER
                        ? operand
                        : convert(operand, (value, _) -> target.applyModifier(value, cast.modifier(), isExplicit));
        };
    }

    /** Also widens numbers without loss, with which the planner gives both keys of a join one type. */
    private static Evaluator relabel(DataType source, DataType target, Evaluator operand) {
        if (source == target || source.category() != 'N') {
            return operand;
        }
        if (target == Types.INT8) {
            return convert(operand, (value, _) -> ((Number) value).longValue());
        }
        if (target == Types.FLOAT8) {
            return convert(operand, (value, _) -> ((Number) value).doubleValue());
        }
        if (target == Types.INT4) {
            return convert(operand, (value, _) -> ((Number) value).intValue());
        }
        return source == Types.INT4 ? convert(operand, (value, _) -> Integer.toUnsignedLong((Integer) value)) : operand;
    }

    private static Evaluator convert(Evaluator operand, BiFunction<Object, FunctionContext, Object> conversion) {
        return (row, execution) -> {
            Object value = operand.evaluate(row, execution);
            return value == null ? null : conversion.apply(value, execution.context());
        };
    }
}
